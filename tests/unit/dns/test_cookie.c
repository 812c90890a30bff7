/*
 * dns/cookie, crypto/seal: the examples of RFC 9018, times, and keys.
 */
#include "unit/unit.h"

#include "dns/cookie.h"
#include "crypto/seal.h"

#include <stdio.h>
#include <string.h>

static const char secret[] = "e5e973e5a6b2a43f48e7dc849e37bfcf";
static const char client_a[] = "c6336464"; /* 198.51.100.100 */
static const char cookie_a[] = "2464c4abcf10c957010000005cf79f111f8130c3eee29480";
enum { TIME_A = 1559731985 };

static struct cookie answer;

static struct blob
from_hex(uint8_t *out, const char *hex)
{
	size_t len = strlen(hex) / 2;
	unsigned byte = 0;

	for (size_t i = 0; i < len; i++) {
		assert_int_equal(sscanf(hex + 2 * i, "%2x", &byte), 1);
		out[i] = (uint8_t)byte;
	}
	return (struct blob){ out, len };
}

static enum cookie_kind
ask(const char *key, const char *option, const char *address, uint64_t now_s)
{
	static const struct cluster_secrets unused;
	struct cookie_keys keys;
	uint8_t bytes[2][64];

	cookie_keys_make(&keys, &unused, 1);
	from_hex(keys.of_day[0], key);
	from_hex(keys.of_day[1], key);
	cookie_answer(
	    &answer, &keys, from_hex(bytes[0], option), from_hex(bytes[1], address), now_s);
	return answer.kind;
}

static void
assert_answer(const char *hex)
{
	uint8_t bytes[COOKIE_LEN];

	assert_memory_equal(answer.bytes, from_hex(bytes, hex).data, COOKIE_LEN);
}

/* RFC 9018 A.1 to A.4. */
TEST(cookie_answer__examples_of_the_rfc__same_bytes)
{
	static const char reserved[] = "fc93fc62807ddb8601abcdef5cf78f71a314227b6679ebf5";
	static const char ipv6[] = "20010db80220000159ded0f4876982b8";
	static const char old[] = "22681ab97d52c298010000005cf7c57926556bd0934c72f8";

	assert_int_equal(ask(secret, "2464c4abcf10c957", client_a, TIME_A), COOKIE_FIRST);
	assert_answer(cookie_a);
	assert_int_equal(ask(secret, cookie_a, client_a, 1559734385), COOKIE_VALID);
	assert_answer("2464c4abcf10c957010000005cf7a871d4a564a1442aca77");
	assert_int_equal(ask(secret, reserved, "cb0071cb", 1559727985), COOKIE_VALID);
	(void)ask(secret, reserved, "cb0071cb", 1559734700);
	assert_answer("fc93fc62807ddb86010000005cf7a9acf73a7810aca2381e");
	assert_int_equal(
	    ask("dd3bdf9344b678b185a6f5cb60fca715", old, ipv6, 1559741961), COOKIE_VALID);
	assert_int_equal(
	    ask("445536bcd2513298075a5d379663c962", old, ipv6, 1559741961), COOKIE_INVALID);
	assert_answer("22681ab97d52c298010000005cf7c609a6bb79d16625507a");
}

/* RFC 9018 4.3: valid for an hour, and five minutes early. */
TEST(cookie_answer__age__valid_for_an_hour)
{
	assert_int_equal(ask(secret, cookie_a, client_a, TIME_A - 301), COOKIE_INVALID);
	assert_int_equal(ask(secret, cookie_a, client_a, TIME_A - 300), COOKIE_VALID);
	assert_int_equal(ask(secret, cookie_a, client_a, TIME_A + 1800), COOKIE_VALID);
	assert_answer(cookie_a);
	assert_int_equal(ask(secret, cookie_a, client_a, TIME_A + 3600), COOKIE_VALID);
	assert_int_equal(ask(secret, cookie_a, client_a, TIME_A + 3601), COOKIE_INVALID);
}

/* Rule: every digit of the cookie counts, and so does the address. */
TEST(cookie_answer__anything_changed__invalid)
{
	char changed[sizeof cookie_a];

	for (size_t i = 0; i < sizeof cookie_a - 1; i++) {
		memcpy(changed, cookie_a, sizeof changed);
		changed[i] = changed[i] == '0' ? '1' : '0';
		assert_int_equal(ask(secret, changed, client_a, TIME_A), COOKIE_INVALID);
	}
	assert_int_equal(ask(secret, cookie_a, "c6336465", TIME_A), COOKIE_INVALID);
}

/* RFC 7873 5.2.2: the lengths 8 and 16 to 40 are right. */
TEST(cookie_answer__lengths__checked)
{
	char option[2 * 50 + 1];

	for (size_t len = 0; len <= 50; len++) {
		memset(option, '0', 2 * len);
		option[2 * len] = '\0';
		assert_int_equal(ask(secret, option, client_a, TIME_A),
		    len == 8                   ? COOKIE_FIRST :
			len >= 16 && len <= 40 ? COOKIE_INVALID :
						 COOKIE_MALFORMED);
	}
}

static struct cookie
answer_of_cluster(uint8_t cluster, struct blob option, uint64_t now_s)
{
	const struct cluster_secrets secrets = { .pepper = { cluster } };
	struct cookie_keys keys;
	struct cookie out;

	cookie_keys_make(&keys, &secrets, cookie_last_day(now_s));
	cookie_answer(&out, &keys, option, blob_of_text("addr"), now_s);
	return out;
}

/* Rule: a cookie stays valid when the keys change at midnight, in its own
 * cluster only. No key comes again. */
TEST(cookie_keys_make__midnight__cookies_stay_valid)
{
	const uint64_t midnight_s = 20000 * (uint64_t)COOKIE_DAY_S;
	const struct cluster_secrets secrets = { .pepper = { 1 } };
	struct cookie_keys keys[2];

	for (uint64_t made_s = midnight_s - 3900; made_s < midnight_s + 600; made_s += 100) {
		const struct cookie made = answer_of_cluster(1, blob_of_text("a client"), made_s);
		const struct blob option = { made.bytes, COOKIE_LEN };
		assert_int_equal(answer_of_cluster(1, option, made_s - 300).kind, COOKIE_VALID);
		assert_int_equal(answer_of_cluster(1, option, made_s + 3600).kind, COOKIE_VALID);
		assert_int_equal(answer_of_cluster(2, option, made_s).kind, COOKIE_INVALID);
	}
	cookie_keys_make(&keys[0], &secrets, 20000);
	cookie_keys_make(&keys[1], &secrets, 20002);
	assert_memory_not_equal(keys[0].of_day[0], keys[1].of_day[0], COOKIE_KEY_LEN);
}

TEST_MAIN(NULL, NULL)
