/*
 * The table of options: look-up, suggestions, defaults.
 */
#include "unit/unit.h"

#include "conf/conf.h"
#include "conf/schema.h"
#include "conf/value.h"

#include <stdbool.h>

/* Rule: every option has a text for the manual and a path of its own. */
TEST(option_table__all_rows__have_help_and_own_path)
{
	for (size_t i = 0; i < option_table_len; i++) {
		assert_true(strlen(option_table[i].help) > 0);
		assert_true(strlen(option_table[i].path) < OPTION_PATH_MAX);
		assert_ptr_equal(option_find(option_table[i].path), &option_table[i]);
	}
}

/* Rule: the first letters of a cluster are not a cluster. */
TEST(option_is_section__names__whole_ones_only)
{
	assert_true(option_is_section("listen"));
	assert_true(option_is_section(""));
	assert_false(option_is_section("list"));
	assert_false(option_is_section("listen.dns"));
	assert_int_equal(option_section_first("nothing"), option_table_len);
}

static void
expect_suggestion(const char *path, const char *want)
{
	char near[OPTION_PATH_MAX] = "";

	assert_true(option_suggest(near, path));
	assert_string_equal(near, want);
}

/* Rule: a similar name in the same cluster is suggested, else the same name in
 * another cluster. */
TEST(option_suggest__misspelt__nearest)
{
	char near[OPTION_PATH_MAX] = "";

	expect_suggestion("listn", "listen");
	expect_suggestion("regsitrar", "registrar");
	expect_suggestion("low_disk", "low-disk");
	expect_suggestion("listen.dsn", "dns");
	expect_suggestion("dns", "listen.dns");
	expect_suggestion("listen.threads", "threads");
	assert_false(option_suggest(near, "completely-else"));
	assert_false(option_suggest(near, ""));
}

/* Rule: all defaults are valid. Required options have none. */
TEST(value_set_defaults__nothing_given__as_in_the_table)
{
	static struct conf s;

	value_set_defaults(&s);
	assert_string_equal(s.registrar, "");
	assert_string_equal(s.control, "/run/e164d/control.sock");
	assert_int_equal(s.cache_bytes, 192 << 20);
	assert_true(s.image_bytes == UINT64_C(16) << 30);
	assert_int_equal(s.ballast_bytes, 64 << 20);
	assert_int_equal(s.low_disk_bytes, 64 << 20);
	assert_int_equal(s.tcp.tcp_clients, 1024);
	assert_int_equal(s.tcp.tcp_idle_ms, 10000);
	assert_true(s.threads >= 1);
	assert_int_equal(s.n_dns, 0);
	assert_int_equal(s.n_peer, 0);
}

/* Rule: a time needs a unit. Errors show limits with units. */
TEST(value_set__sizes_and_times__units_and_limits)
{
	static struct conf s;
	struct reason why = { "" };

	value_set_defaults(&s);
	assert_int_equal(value_set(&s, option_find("store-cache-size"), "2G", &why), OK);
	assert_true(s.cache_bytes == UINT64_C(2) << 30);
	assert_int_equal(value_set(&s, option_find("store-cache-size"), "2097152", &why), OK);
	assert_int_equal(s.cache_bytes, 2 << 20);
	assert_int_equal(value_set(&s, option_find("tcp.idle-timeout"), "1500ms", &why), OK);
	assert_int_equal(s.tcp.tcp_idle_ms, 1500);
	assert_int_equal(value_set(&s, option_find("tcp.idle-timeout"), "2m", &why), OK);
	assert_int_equal(s.tcp.tcp_idle_ms, 120000);

	assert_int_equal(value_set(&s, option_find("tcp.idle-timeout"), "10", &why), ERR_BAD_VALUE);
	assert_int_equal(
	    value_set(&s, option_find("store-cache-size"), "512K", &why), ERR_BAD_VALUE);
	assert_string_equal(why.text, "'store-cache-size': expected 1M to 64T, found '512K'");
	assert_int_equal(
	    value_set(&s, option_find("store-cache-size"), "99999999999999999999", &why),
	    ERR_BAD_VALUE);
	assert_int_equal(value_set(&s, option_find("store-cache-size"), "-1", &why), ERR_BAD_VALUE);
	assert_int_equal(s.cache_bytes, 2 << 20);
}

/* Rule: a reload changes only the options that can change, and names the
 * others. */
TEST(conf_apply__some_differ__by_the_table)
{
	static struct conf now;
	static struct conf loaded;
	struct conf_changes applied;
	struct conf_changes waiting;
	struct reason reason;

	value_set_defaults(&now);
	value_set_defaults(&loaded);
	conf_apply(&now, &loaded, &applied, &waiting);
	assert_int_equal(applied.n + waiting.n, 0);
	for (size_t i = 0; i < option_table_len; i++) {
		static const char *const values[] = { "yes", "other", "/other", "127.0.0.1@4242",
			"17", "777M", "8M", "2s", "json", "debug", "192.0.2.1", "7d",
			"https://tiles.example/{z}/{x}/{y}.png" };
		const struct option *option = &option_table[i];
		bool is_set = false;
		for (size_t v = 0; v < sizeof values / sizeof values[0] && !is_set; v++)
			is_set = value_set(&loaded, option, values[v], &reason) == OK;
		assert_true(is_set);
		conf_apply(&now, &loaded, &applied, &waiting);
		size_t n_before = waiting.n;
		if (option->when == AT_RELOAD) {
			assert_int_equal(applied.n, 1);
			assert_string_equal(applied.paths[0], option->path);
			conf_apply(&now, &loaded, &applied, &waiting);
			assert_int_equal(applied.n, 0);
			assert_int_equal(waiting.n, n_before);
		} else {
			assert_int_equal(applied.n, 0);
			assert_string_equal(waiting.paths[waiting.n - 1], option->path);
		}
	}
	assert_int_equal(now.log_level, LOG_LEVEL_DEBUG);
	assert_int_equal(now.n_dns, 1);
}

/* Rule: a list has changed if an address, a key or the order has. */
TEST(conf_apply__secondaries__keys_count)
{
	static struct conf now;
	static struct conf loaded;
	struct conf_changes applied;
	struct conf_changes waiting;
	const struct option *option = option_find("secondaries");
	struct reason reason;

	value_set_defaults(&now);
	value_set_defaults(&loaded);
	assert_int_equal(value_set(&now, option, "::1@53 a.key", &reason), OK);
	assert_int_equal(value_set(&loaded, option, "::1@53 b.key", &reason), OK);
	conf_apply(&now, &loaded, &applied, &waiting);
	assert_int_equal(applied.n, 1);
	assert_string_equal(now.secondary_keys[0], "b.key");
}

TEST_MAIN(NULL, NULL)
