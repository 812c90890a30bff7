/*
 * A change of allocations changes no assignment, and a number that keeps its
 * carrier keeps its route. The answers come from the zone's own code.
 */
#include "rules/numbering/kept_routes.h"

#include "rules/numbering/number_state.h"
#include "unit/rules/scene.h"
#include "unit/unit.h"

#include <stdio.h>
#include <string.h>

/* The name of "120001" or "12*". */
static const char *
name(struct scene *scene, const char *digits)
{
	const size_t n = strlen(digits);
	char *out = arena_alloc(&scene->arena, 2 * n);

	for (size_t i = 0; i < n; i++) {
		out[2 * i] = digits[n - 1 - i];
		out[2 * i + 1] = i + 1 < n ? '.' : '\0';
	}
	return out;
}

static void
add(struct scene *scene, const char *digits, const char *text)
{
	scene_add_txt(scene, name(scene, digits), text);
}

static void
put(struct scene *scene, const char *digits, const char *text)
{
	add(scene, digits, text);
	scene_done(scene);
}

static struct number_state
state_of(struct scene *scene, const char *digits)
{
	struct number_state state;

	assert_int_equal(
	    number_state_find(&state, number_reader_make(&scene->arena, &scene->fake.view),
		subject_of(scene_owner(scene, name(scene, digits)))),
	    OK);
	return state;
}

/* "OCN LRN" as DNS serves them. The state of the number must agree. */
static const char *
served(struct scene *scene, const char *digits)
{
	const struct number_state state = state_of(scene, digits);
	char *out = arena_alloc(&scene->arena, 64);
	struct blob ocn = blob_of_text("");
	struct blob lrn = blob_of_text("");
	struct node node;

	scene->fake.view.get_answer(
	    &scene->fake, scene_owner(scene, name(scene, digits)), &scene->arena, &node);
	const struct blob records = node_served(&scene->arena, &node);
	(void)attribute_in(records, ATTRIBUTE_OCN, &ocn);
	(void)attribute_in(records, ATTRIBUTE_LRN, &lrn);
	assert_true(blob_equal(ocn, state.holder) && blob_equal(lrn, state.lrn));
	snprintf(out, 64, "%.*s %.*s", (int)ocn.len, (const char *)ocn.data, (int)lrn.len,
	    (const char *)lrn.data);
	return out;
}

static uint64_t
warned(const struct scene *scene, enum warning_code code)
{
	uint64_t n = 0;

	for (size_t i = 0; i < scene->out.n_warnings; i++) {
		if (scene->out.warnings[i].code == code)
			n += warning_weight(&scene->out.warnings[i]);
	}
	return n;
}

/* A has the routed block 12* with the subscriber 120001. B has a default. */
static int
setup(void **state)
{
	struct scene *scene = scene_create();

	scene_add_txt(scene, "1._pool", "digits=6");
	scene_add_txt(scene, "A._ocn", "name=A");
	scene_add_txt(scene, "B._ocn", "port-lrn=B00");
	add(scene, "12*", "ocn=A");
	put(scene, "12*", "lrn=A01");
	put(scene, "120001", "cnam=CLINIC");
	*state = scene;
	return 0;
}

static void
transfer__assignment__stays_with_its_values(void **state)
{
	struct scene *scene = *state;
	const struct blob sms = scene_naptr(scene, 20, "E2U+sms:tel", "!^(.*)$!tel:\\1!");

	scene_add(scene, name(scene, "12*"), TYPE_NAPTR, sms);
	scene_set_pin(scene, name(scene, "120002"), 7);
	put(scene, "120003", "ocn=C");
	put(scene, "12*", "ocn=B");
	assert_int_equal(warned(scene, WARNING_CODE_NUMBERS_STAY), 2);
	assert_int_equal(warned(scene, WARNING_CODE_NO_ROUTE), 10000);
	assert_string_equal(served(scene, "120001"), "A A01");
	assert_string_equal(served(scene, "120002"), "A A01");
	assert_string_equal(served(scene, "120003"), "C ");
	assert_string_equal(served(scene, "120004"), "B ");
	assert_true(scene_has(scene, name(scene, "120001"), TYPE_NAPTR, sms));
	assert_true(scene_has_pin(scene, name(scene, "120002")));
	assert_true(state_of(scene, "120001").is_ported);
}

static void
transfer__sub_block__ends_and_its_numbers_keep_its_route(void **state)
{
	struct scene *scene = *state;

	put(scene, "1200*", "lrn=A02");
	put(scene, "120*", "ocn=B");
	assert_string_equal(served(scene, "120001"), "A A02");
	assert_string_equal(served(scene, "120002"), "B B00");
	assert_int_equal(state_of(scene, "1200*").records.len, 0);
}

static void
transfer__to_the_gaining_carrier__its_default_ends(void **state)
{
	struct scene *scene = *state;

	put(scene, "120001", "ocn=B");
	put(scene, "129*", "ocn=B");
	put(scene, "12*", "ocn=B");
	assert_int_equal(warned(scene, WARNING_CODE_NO_ROUTE), 10000 + 1000 + 1);
	assert_string_equal(served(scene, "120001"), "B ");
	assert_string_equal(served(scene, "129000"), "B ");
	assert_false(state_of(scene, "120001").is_ported);
}

static void
transfer__allocation_of_one_number__assignment_stays(void **state)
{
	struct scene *scene = *state;

	add(scene, "120001*", "digits=6");
	put(scene, "120001*", "ocn=B");
	assert_string_equal(served(scene, "120001"), "A A01");
	put(scene, "120001", "status=returned");
	assert_string_equal(served(scene, "120001"), "B B00");
}

static void
withdrawal__assignment__outlives_the_block(void **state)
{
	struct scene *scene = *state;

	scene_as(scene, "A");
	add(scene, "12*", "status=released");
	scene_expect(scene, REFUSED, ERROR_CODE_IN_USE);
	scene_force(scene);
	put(scene, "12*", "status=released");
	assert_int_equal(warned(scene, WARNING_CODE_NUMBERS_STAY), 1);
	assert_string_equal(served(scene, "120001"), "A A01");
	assert_int_equal(state_of(scene, "120002").status, NUMBER_AGING);
}

static void
split__in_one_request__the_part_keeps_the_route(void **state)
{
	struct scene *scene = *state;

	add(scene, "12*", "status=returned");
	put(scene, "120*", "ocn=A");
	assert_string_equal(served(scene, "120002"), "A A01");
	put(scene, "120*", "lrn=A02");
	assert_string_equal(served(scene, "120001"), "A A02");
}

static void
join__part_with_other_values__stays_as_a_sub_block(void **state)
{
	struct scene *scene = *state;

	put(scene, "13*", "ocn=A");
	put(scene, "1*", "ocn=A");
	add(scene, "13*", "status=returned");
	put(scene, "12*", "status=returned");
	assert_string_equal(served(scene, "120002"), "A A01");
	assert_int_equal(state_of(scene, "12*").stored.kind, NUMBERING_SUB_BLOCK);
	assert_int_equal(state_of(scene, "13*").records.len, 0);
	put(scene, "12*", "status=released");
	assert_string_equal(served(scene, "120002"), "A ");
}

static void
renaming__block_with_its_numbers__copies_nothing(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "A._ocn", "successor=B");
	add(scene, "120002", "cnam=LATER");
	put(scene, "129*", "lrn=A02");
	scene_as(scene, "B");
	add(scene, "120001", "ocn=B");
	put(scene, "12*", "ocn=B");
	assert_string_equal(served(scene, "120001"), "B A01");
	assert_false(state_of(scene, "120001").has_own_lrn);
	assert_string_equal(served(scene, "120002"), "A A01");
	assert_string_equal(served(scene, "129000"), "B A02");
}

static void
transfer__too_many_numbers__passes_after_batches(void **state)
{
	enum { COUNT = 8000 };
	struct scene *scene = *state;
	char digits[16];

	for (unsigned i = 0; i < COUNT; i++) {
		snprintf(digits, sizeof digits, "12%04u", i);
		add(scene, digits, "ocn=A");
	}
	scene_done(scene);
	add(scene, "12*", "ocn=B");
	scene_expect(scene, REFUSED, ERROR_CODE_KEEP_ROUTES);
	scene_force(scene);
	scene_prereq(scene, "_force", CLASS_IN, TYPE_TXT, scene_txt(scene, "keep-routes"));
	put(scene, "12*", "ocn=B");
	assert_string_equal(served(scene, "129999"), "A A01");
	put(scene, "12*", "ocn=B");
	assert_int_equal(warned(scene, WARNING_CODE_NUMBERS_STAY), COUNT);
	assert_string_equal(served(scene, "120000"), "A A01");
	assert_string_equal(served(scene, "127999"), "A A01");
	assert_string_equal(served(scene, "129999"), "B ");
}

static void
lrn__held_by_another_carrier__warns(void **state)
{
	struct scene *scene = *state;

	put(scene, "13*", "ocn=B");
	put(scene, "120001", "lrn=+120000");
	assert_int_equal(warned(scene, WARNING_CODE_FOREIGN_LRN), 0);
	put(scene, "120001", "lrn=+130000");
	assert_int_equal(warned(scene, WARNING_CODE_FOREIGN_LRN), 1);
	scene_add_txt(scene, "A._ocn", "port-lrn=+130000");
	scene_done(scene);
	assert_int_equal(warned(scene, WARNING_CODE_FOREIGN_LRN), 1);
}

/* The buyer's own number would otherwise go back to the network that it has left. */
static void
renaming__ported_to_the_buyer__keeps_its_default(void **state)
{
	struct scene *scene = *state;

	put(scene, "13*", "ocn=A");
	put(scene, "130001", "ocn=B");
	scene_add_txt(scene, "A._ocn", "successor=B");
	scene_done(scene);
	put(scene, "13*", "ocn=B");
	assert_string_equal(served(scene, "130001"), "B B00");
}

/* It does not help that the routing number itself is assigned, and stays. */
static void
default_lrn__its_block_is_lost__warns_once(void **state)
{
	static const char *const rows[][2] = { { "12*", "ocn=B" }, { "120*", "ocn=B" },
		{ "12*", "status=released" } };

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct scene *scene = *state;
		scene_add_txt(scene, "A._ocn", "port-lrn=+120001");
		put(scene, "129*", "ocn=B");
		assert_int_equal(warned(scene, WARNING_CODE_FOREIGN_LRN_DEFAULT), 0);
		put(scene, rows[i][0], rows[i][1]);
		assert_int_equal(warned(scene, WARNING_CODE_FOREIGN_LRN_DEFAULT), 1);
		assert_int_equal(scene_teardown(state) + setup(state), 0);
	}
}

static void
reinstatement__block_has_moved__warns(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "A._ocn", "port-lrn=A00");
	add(scene, "120002", "status=released");
	put(scene, "120001", "status=released");
	put(scene, "120002", "status=reinstated");
	assert_int_equal(warned(scene, WARNING_CODE_BLOCK_GONE), 0);
	put(scene, "12*", "ocn=B");
	put(scene, "120001", "status=reinstated");
	assert_int_equal(warned(scene, WARNING_CODE_BLOCK_GONE), 1);
}

static void
add_pstn(struct scene *scene, unsigned preference, const char *rn)
{
	char regexp[80];

	snprintf(regexp, sizeof regexp, "!^(.*)$!tel:\\1;npdi;rn=%s!", rn);
	scene_add(scene, name(scene, "120001"), TYPE_NAPTR,
	    scene_naptr(scene, preference, "E2U+pstn:tel", regexp));
}

static void
lrn__beside_records_for_pstn__is_the_only_one(void **state)
{
	struct scene *scene = *state;

	add_pstn(scene, 10, "\\1");
	scene_expect(scene, REFUSED, ERROR_CODE_INVALID_VALUE);
	scene->is_unforced = true;
	add_pstn(scene, 100, "+12-0900");
	add_pstn(scene, 10, "+12-0800");
	scene_done(scene);
	assert_true(blob_is(state_of(scene, "120001").lrn, "+120800"));
	put(scene, "120001", "lrn=+120900");
	assert_int_equal(scene_count(scene, name(scene, "120001"), TYPE_NAPTR), 1);
	add_pstn(scene, 10, "+120800");
	scene_expect(scene, REFUSED, ERROR_CODE_INVALID_VALUE);
	for (int i = 0; i < 2; i++) {
		scene_delete(scene, name(scene, "120001"), TYPE_TXT, scene_txt(scene, "lrn"));
		scene_done(scene);
		assert_int_equal(warned(scene, WARNING_CODE_LRN_REMAINS), 1);
	}
}

static void
lrn__from_a_sync__no_other_record_stops_it(void **state)
{
	struct scene *scene = *state;

	scene_add(scene, name(scene, "120001"), TYPE_NAPTR,
	    scene_naptr(scene, 100, "E2U+sms:tel", "!^(.*)$!tel:\\1!"));
	scene_done(scene);
	scene_prereq(scene, "_force", CLASS_IN, TYPE_TXT, scene_txt(scene, "sync"));
	put(scene, "120001", "lrn=+120900");
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, scene_teardown)

int
main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(transfer__assignment__stays_with_its_values),
		TEST(transfer__sub_block__ends_and_its_numbers_keep_its_route),
		TEST(transfer__to_the_gaining_carrier__its_default_ends),
		TEST(transfer__allocation_of_one_number__assignment_stays),
		TEST(withdrawal__assignment__outlives_the_block),
		TEST(split__in_one_request__the_part_keeps_the_route),
		TEST(join__part_with_other_values__stays_as_a_sub_block),
		TEST(renaming__block_with_its_numbers__copies_nothing),
		TEST(transfer__too_many_numbers__passes_after_batches),
		TEST(lrn__held_by_another_carrier__warns),
		TEST(renaming__ported_to_the_buyer__keeps_its_default),
		TEST(default_lrn__its_block_is_lost__warns_once),
		TEST(reinstatement__block_has_moved__warns),
		TEST(lrn__beside_records_for_pstn__is_the_only_one),
		TEST(lrn__from_a_sync__no_other_record_stops_it),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
