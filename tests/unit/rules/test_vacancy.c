/*
 * The vacancy check promises success only where the rules agree.
 */
#include "unit/unit.h"

#include "unit/rules/scene.h"

#include "rules/numbering/import_check.h"

#include <stdio.h>

/* Each first digit has something that may stand in a new number's way. */
static int
setup(void **state)
{
	struct scene *scene = scene_create();

	scene->now_ms = UINT64_C(1600000000000); /* 2020-09-13 */
	scene_add_txt(scene, "1510._ocn", "lock=all");
	scene_add_txt(scene, "5678._ocn", "lock=all");
	scene_add_txt(scene, "*.1.1", "ocn=1510");
	scene_add_txt(scene, "*.1.1", "digits=3-15");
	scene_add_txt(scene, "*.1.1", "lock=all");
	scene_add_txt(scene, "1.1.1.1", "ocn=1510");
	scene_add_txt(scene, "*.1.2", "ocn=1510");
	scene_add_txt(scene, "*.1.2", "digits=3-15");
	scene_add_txt(scene, "*.1.1.2", "ocn=5678");
	scene_add_txt(scene, "2.2", "ocn=1510");
	scene_add(scene, "1.3", TYPE_NS, scene_name(scene, "ns.test."));
	scene_add_txt(scene, "*.2.3", "reserved=test");
	scene_add(scene, "3.3", TYPE_CNAME, scene_name(scene, "1.1"));
	scene_add_txt(scene, "4._pool", "digits=3");
	scene_add_txt(scene, "41._pool", "digits=3-4");
	scene_add_txt(scene, "1.1.4", "ocn=1510");
	scene_add_txt(scene, "2.1.4", "ocn=1510");
	scene_done(scene);
	scene_add_txt(scene, "*.1.2", "status=released");
	scene_add_txt(scene, "2.2", "status=released");
	scene_add_txt(scene, "2.1.4", "status=released");
	scene_done(scene);
	scene->is_unforced = true;
	*state = scene;
	return 0;
}

struct vacancy {
	bool is_vacant;
	struct blob holder;
};

static struct vacancy
find(struct scene *scene, const char *number)
{
	const struct subject subject = subject_of(scene_owner(scene, number));
	const struct view *view = &scene->fake.view;
	struct number_state state;

	assert_int_equal(
	    number_state_find(&state, number_reader_make(&scene->arena, view), subject), OK);
	return (struct vacancy){ vacancy_has(view, subject, &state), state.holder };
}

/* Give a number to 5678 in a dry run, as an import does. @param holder the
 * carrier that it may be ported from. @return the RCODE. */
static uint16_t
rehearse(struct scene *scene, const char *number, struct blob holder, bool is_sync)
{
	char name[32];
	char text[32];

	scene->request.channel = CHANNEL_CONTROL;
	scene_prereq(scene, "_dryrun", CLASS_IN, TYPE_TXT, scene_txt(scene, "1"));
	scene_prereq(
	    scene, "_force", CLASS_IN, TYPE_TXT, scene_txt(scene, is_sync ? "sync" : "import"));
	if (holder.len > 0) {
		snprintf(name, sizeof name, "_force.%s", number);
		snprintf(text, sizeof text, "ocn=%.4s", (const char *)holder.data);
		scene_prereq(scene, name, CLASS_IN, TYPE_TXT, scene_txt(scene, text));
	}
	snprintf(name, sizeof name, "%s.w", number);
	scene_add_txt(scene, number, "ocn=5678");
	scene_add_txt(scene, number, is_sync ? "list=ports" : "lrn=+12012000000");
	scene_add_txt(scene, number, "since=2019-03-01");
	scene_add_txt(scene, name, "assignee=A");
	return scene_send(scene);
}

/* Rule: the rules accept every vacant number. Tried for all numbers of up to
 * five digits from 1 to 4. */
static void
vacancy_has__vacant__rules_accept(void **state)
{
	struct scene *scene = *state;
	unsigned n_vacant = 0;
	unsigned n_refused = 0;

	for (unsigned i = 1; i <= 4 + 16 + 64 + 256 + 1024; i++) {
		char number[16];
		size_t len = 0;
		for (unsigned rest = i; rest > 0; rest = (rest - 1) / 4) {
			number[len++] = (char)('1' + (rest - 1) % 4);
			number[len++] = '.';
		}
		number[len - 1] = '\0';
		const struct vacancy vacancy = find(scene, number);
		const bool is_refused =
		    rehearse(scene, number, vacancy.holder, i % 3 == 0) != NOERROR;
		if (vacancy.is_vacant && is_refused)
			fail_msg("%s: %s", number, scene->out.reason.text);
		for (size_t k = 0; vacancy.is_vacant && k < scene->out.n_warnings; k++)
			assert_true(vacancy_may_warn(scene->out.warnings[k].code));
		n_vacant += vacancy.is_vacant;
		n_refused += is_refused;
	}
	assert_true(n_vacant > 500 && n_refused > 500);
}

/* Rule: a new number in a block is vacant and has the block's holder. Blocks,
 * and numbers above or below another, are left to the rules. */
static void
vacancy_has__kinds_of_names__only_plain_numbers(void **state)
{
	struct scene *scene = *state;

	assert_true(find(scene, "2.1.1.1").is_vacant);
	assert_true(blob_is(find(scene, "2.1.1.1").holder, "1510"));
	assert_false(find(scene, "*.2.1.1").is_vacant);
	assert_true(blob_is(find(scene, "*.2.1.1").holder, "1510"));
	assert_false(find(scene, "1.1.1.1").is_vacant);
	assert_false(find(scene, "1.1.1").is_vacant);
	assert_false(find(scene, "1.1.1.4").is_vacant);
	assert_true(find(scene, "3.1.4").is_vacant);
	assert_true(find(scene, "1.3.1.4").is_vacant);
}

/* Rule: a reader that caches pools gives each number its own pool's
 * digits. */
static void
vacancy_has__one_reader__each_pool_counts(void **state)
{
	static const char *const numbers[] = { "2.2.2.4", "2.2.2.5", "3.2.2.4" };
	struct scene *scene = *state;
	const struct view *view = &scene->fake.view;
	struct number_reader *reader = number_reader_make(&scene->arena, view);
	struct number_state found;

	for (size_t i = 0; i < 3; i++) {
		const struct subject subject = subject_of(scene_owner(scene, numbers[i]));
		assert_int_equal(number_state_find(&found, reader, subject), OK);
		assert_int_equal(vacancy_has(view, subject, &found), i == 1);
	}
}

/* Rule: a reader loads nothing for further unassigned numbers of a block, but
 * notices an assigned one among them, and the next block. */
static void
number_state_find__neighbours__one_load(void **state)
{
	static const struct {
		const char *number;
		enum number_status status;
		bool loads;
	} rows[] = {
		{ "2.1.1.1", NUMBER_ALLOCATED, true },
		{ "3.1.1.1", NUMBER_ALLOCATED, false },
		{ "1.1.1.1", NUMBER_ASSIGNED, true },
		{ "9.9.1.1", NUMBER_ALLOCATED, false },
		{ "9.9.2.3", NUMBER_RESERVED, true },
	};
	struct scene *scene = *state;
	struct number_reader *reader = number_reader_make(&scene->arena, &scene->fake.view);
	struct number_state found;

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		const struct blob owner = scene_owner(scene, rows[i].number);
		const size_t n_gets = scene->fake.n_gets;
		assert_int_equal(number_state_find(&found, reader, subject_of(owner)), OK);
		assert_int_equal(found.status, rows[i].status);
		assert_int_equal(scene->fake.n_gets > n_gets, rows[i].loads);
	}
}

/* Rule: only valid attributes without side effects need no dry run. */
static void
vacancy_accepts__changes__only_plain_attributes(void **state)
{
	static const struct {
		const char *name;
		const char *text;
		bool is_plain;
	} rows[] = {
		{ "9", "ocn=1510", true },
		{ "9", "lrn=+12012000000", true },
		{ "9", "lrn=D2701", false },
		{ "7", "lrn=D2701", true },
		{ "9.w", "zip=07605", true },
		{ "9", "since=2020-09-13", true },
		{ "9", "since=2020-09-14", false },
		{ "9", "since=2020-02-30", false },
		{ "9.w", "since=2020-09-13", false },
		{ "9", "lrn=12", false },
		{ "9", "zip=07605", false },
		{ "9", "status=released", false },
		{ "9", "aging-until=2030-01-01", false },
		{ "9", "no attribute", false },
		{ "*.9", "ocn=1510", false },
	};
	struct scene *scene = *state;

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		scene_add_txt(scene, rows[i].name, rows[i].text);
		assert_int_equal(
		    vacancy_accepts(&scene->changes[i], scene->now_ms), rows[i].is_plain);
	}

	scene->changes[1].rclass = CLASS_NONE;
	scene->changes[2].type = TYPE_URI;
	for (size_t i = 1; i < 3; i++)
		assert_false(vacancy_accepts(&scene->changes[i], scene->now_ms));
}

int
main(void)
{
#define TEST(function) cmocka_unit_test_setup_teardown(function, setup, scene_teardown)
	const struct CMUnitTest tests[] = {
		TEST(vacancy_has__vacant__rules_accept),
		TEST(vacancy_has__kinds_of_names__only_plain_numbers),
		TEST(vacancy_has__one_reader__each_pool_counts),
		TEST(number_state_find__neighbours__one_load),
		TEST(vacancy_accepts__changes__only_plain_attributes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
