/*
 * A change of allocations changes no assignment, and a number that keeps its
 * carrier keeps its route. The answers come from the zone's own code.
 */
#include "rules/numbering/kept_routes.h"

#include "rules/numbering/number_state.h"
#include "unit/rules/fixture.h"
#include "unit/unit.h"

#include <stdio.h>
#include <string.h>

/* The name of "120001" or "12*". */
static const char *
name(struct fixture *fixture, const char *digits)
{
	const size_t n = strlen(digits);
	char *out = arena_alloc(&fixture->arena, 2 * n);

	for (size_t i = 0; i < n; i++) {
		out[2 * i] = digits[n - 1 - i];
		out[2 * i + 1] = i + 1 < n ? '.' : '\0';
	}
	return out;
}

static void
add(struct fixture *fixture, const char *digits, const char *text)
{
	fixture_add_txt(fixture, name(fixture, digits), text);
}

static void
put(struct fixture *fixture, const char *digits, const char *text)
{
	add(fixture, digits, text);
	fixture_done(fixture);
}

static struct number_state
state_of(struct fixture *fixture, const char *digits)
{
	struct number_state state;

	assert_int_equal(
	    number_state_find(&state, number_reader_make(&fixture->arena, &fixture->fake.view),
		subject_of(fixture_owner(fixture, name(fixture, digits)))),
	    OK);
	return state;
}

/* "OCN LRN" as DNS serves them. The state of the number must agree. */
static const char *
served(struct fixture *fixture, const char *digits)
{
	const struct number_state state = state_of(fixture, digits);
	char *out = arena_alloc(&fixture->arena, 64);
	struct blob ocn = blob_of_text("");
	struct blob lrn = blob_of_text("");
	struct node node;

	fixture->fake.view.get_answer(
	    &fixture->fake, fixture_owner(fixture, name(fixture, digits)), &fixture->arena, &node);
	const struct blob records = node_served(&fixture->arena, &node);
	(void)attribute_in(records, ATTRIBUTE_OCN, &ocn);
	(void)attribute_in(records, ATTRIBUTE_LRN, &lrn);
	assert_true(blob_equal(ocn, state.holder) && blob_equal(lrn, state.lrn));
	snprintf(out, 64, "%.*s %.*s", (int)ocn.len, (const char *)ocn.data, (int)lrn.len,
	    (const char *)lrn.data);
	return out;
}

static uint64_t
warned(const struct fixture *fixture, enum warning_code code)
{
	uint64_t n = 0;

	for (size_t i = 0; i < fixture->out.n_warnings; i++) {
		if (fixture->out.warnings[i].code == code)
			n += warning_weight(&fixture->out.warnings[i]);
	}
	return n;
}

/* A has the routed block 12* with the subscriber 120001. B has a default. */
static int
setup(void **state)
{
	struct fixture *fixture = fixture_create();

	fixture_add_txt(fixture, "1._pool", "digits=6");
	fixture_add_txt(fixture, "A._ocn", "name=A");
	fixture_add_txt(fixture, "B._ocn", "default-lrn=B00");
	add(fixture, "12*", "ocn=A");
	put(fixture, "12*", "lrn=A01");
	put(fixture, "120001", "cnam=CLINIC");
	*state = fixture;
	return 0;
}

static void
transfer__assignment__stays_with_its_values(void **state)
{
	struct fixture *fixture = *state;
	const struct blob sms = fixture_naptr(fixture, 20, "E2U+sms:tel", "!^(.*)$!tel:\\1!");

	fixture_add(fixture, name(fixture, "12*"), TYPE_NAPTR, sms);
	fixture_set_pin(fixture, name(fixture, "120002"), 7);
	put(fixture, "120003", "ocn=C");
	put(fixture, "12*", "ocn=B");
	assert_int_equal(warned(fixture, WARNING_CODE_NUMBERS_STAY), 2);
	assert_int_equal(warned(fixture, WARNING_CODE_NO_ROUTE), 10000);
	assert_string_equal(served(fixture, "120001"), "A A01");
	assert_string_equal(served(fixture, "120002"), "A A01");
	assert_string_equal(served(fixture, "120003"), "C ");
	assert_string_equal(served(fixture, "120004"), "B ");
	assert_true(fixture_has(fixture, name(fixture, "120001"), TYPE_NAPTR, sms));
	assert_true(fixture_has_pin(fixture, name(fixture, "120002")));
	assert_true(state_of(fixture, "120001").is_ported);
}

static void
transfer__sub_block__ends_and_its_numbers_keep_its_route(void **state)
{
	struct fixture *fixture = *state;

	put(fixture, "1200*", "lrn=A02");
	put(fixture, "120*", "ocn=B");
	assert_string_equal(served(fixture, "120001"), "A A02");
	assert_string_equal(served(fixture, "120002"), "B B00");
	assert_int_equal(state_of(fixture, "1200*").records.len, 0);
}

static void
transfer__to_the_gaining_carrier__its_default_ends(void **state)
{
	struct fixture *fixture = *state;

	put(fixture, "120001", "ocn=B");
	put(fixture, "129*", "ocn=B");
	put(fixture, "12*", "ocn=B");
	assert_int_equal(warned(fixture, WARNING_CODE_NO_ROUTE), 10000 + 1000 + 1);
	assert_string_equal(served(fixture, "120001"), "B ");
	assert_string_equal(served(fixture, "129000"), "B ");
	assert_false(state_of(fixture, "120001").is_ported);
}

static void
transfer__allocation_of_one_number__assignment_stays(void **state)
{
	struct fixture *fixture = *state;

	add(fixture, "120001*", "digits=6");
	put(fixture, "120001*", "ocn=B");
	assert_string_equal(served(fixture, "120001"), "A A01");
	put(fixture, "120001", "status=returned");
	assert_string_equal(served(fixture, "120001"), "B B00");
}

static void
withdrawal__assignment__outlives_the_block(void **state)
{
	struct fixture *fixture = *state;

	fixture_as(fixture, "A");
	add(fixture, "12*", "status=released");
	fixture_expect(fixture, REFUSED, ERROR_CODE_IN_USE);
	fixture_force(fixture);
	put(fixture, "12*", "status=released");
	assert_int_equal(warned(fixture, WARNING_CODE_NUMBERS_STAY), 1);
	assert_string_equal(served(fixture, "120001"), "A A01");
	assert_int_equal(state_of(fixture, "120002").status, NUMBER_AGING);
}

static void
split__in_one_request__the_part_keeps_the_route(void **state)
{
	struct fixture *fixture = *state;

	add(fixture, "12*", "status=returned");
	put(fixture, "120*", "ocn=A");
	assert_string_equal(served(fixture, "120002"), "A A01");
	put(fixture, "120*", "lrn=A02");
	assert_string_equal(served(fixture, "120001"), "A A02");
}

static void
join__part_with_other_values__stays_as_a_sub_block(void **state)
{
	struct fixture *fixture = *state;

	put(fixture, "13*", "ocn=A");
	put(fixture, "1*", "ocn=A");
	add(fixture, "13*", "status=returned");
	put(fixture, "12*", "status=returned");
	assert_string_equal(served(fixture, "120002"), "A A01");
	assert_int_equal(state_of(fixture, "12*").stored.kind, NUMBERING_ENTRY);
	assert_int_equal(state_of(fixture, "13*").records.len, 0);
	put(fixture, "12*", "status=released");
	assert_string_equal(served(fixture, "120002"), "A ");
}

static void
renaming__block_with_its_numbers__copies_nothing(void **state)
{
	struct fixture *fixture = *state;

	fixture_add_txt(fixture, "A._ocn", "successor=B");
	add(fixture, "120002", "cnam=LATER");
	put(fixture, "129*", "lrn=A02");
	fixture_as(fixture, "B");
	add(fixture, "120001", "ocn=B");
	put(fixture, "12*", "ocn=B");
	assert_string_equal(served(fixture, "120001"), "B A01");
	assert_false(state_of(fixture, "120001").has_own_lrn);
	assert_string_equal(served(fixture, "120002"), "A A01");
	assert_string_equal(served(fixture, "129000"), "B A02");
}

static void
transfer__too_many_numbers__passes_after_batches(void **state)
{
	enum { COUNT = 8000 };
	struct fixture *fixture = *state;
	char digits[16];

	for (unsigned i = 0; i < COUNT; i++) {
		snprintf(digits, sizeof digits, "12%04u", i);
		add(fixture, digits, "ocn=A");
	}
	fixture_done(fixture);
	add(fixture, "12*", "ocn=B");
	fixture_expect(fixture, REFUSED, ERROR_CODE_KEEP_ROUTES);
	fixture_force(fixture);
	fixture_prereq(fixture, "_force", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "keep-routes"));
	put(fixture, "12*", "ocn=B");
	assert_string_equal(served(fixture, "129999"), "A A01");
	put(fixture, "12*", "ocn=B");
	assert_int_equal(warned(fixture, WARNING_CODE_NUMBERS_STAY), COUNT);
	assert_string_equal(served(fixture, "120000"), "A A01");
	assert_string_equal(served(fixture, "127999"), "A A01");
	assert_string_equal(served(fixture, "129999"), "B ");
}

static void
lrn__held_by_another_carrier__warns(void **state)
{
	struct fixture *fixture = *state;

	put(fixture, "13*", "ocn=B");
	put(fixture, "120001", "lrn=+120000");
	assert_int_equal(warned(fixture, WARNING_CODE_FOREIGN_LRN), 0);
	put(fixture, "120001", "lrn=+130000");
	assert_int_equal(warned(fixture, WARNING_CODE_FOREIGN_LRN), 1);
	fixture_add_txt(fixture, "A._ocn", "default-lrn=+130000");
	fixture_done(fixture);
	assert_int_equal(warned(fixture, WARNING_CODE_FOREIGN_LRN), 1);
}

/* The buyer's own number would otherwise go back to the network that it has left. */
static void
renaming__ported_to_the_buyer__keeps_its_default(void **state)
{
	struct fixture *fixture = *state;

	put(fixture, "13*", "ocn=A");
	put(fixture, "130001", "ocn=B");
	fixture_add_txt(fixture, "A._ocn", "successor=B");
	fixture_done(fixture);
	put(fixture, "13*", "ocn=B");
	assert_string_equal(served(fixture, "130001"), "B B00");
}

/* It does not help that the routing number itself is assigned, and stays. */
static void
default_lrn__its_block_is_lost__warns_once(void **state)
{
	static const char *const rows[][2] = { { "12*", "ocn=B" }, { "120*", "ocn=B" },
		{ "12*", "status=released" } };

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct fixture *fixture = *state;
		fixture_add_txt(fixture, "A._ocn", "default-lrn=+120001");
		put(fixture, "129*", "ocn=B");
		assert_int_equal(warned(fixture, WARNING_CODE_FOREIGN_LRN_DEFAULT), 0);
		put(fixture, rows[i][0], rows[i][1]);
		assert_int_equal(warned(fixture, WARNING_CODE_FOREIGN_LRN_DEFAULT), 1);
		assert_int_equal(fixture_teardown(state) + setup(state), 0);
	}
}

static void
reinstatement__block_has_moved__warns(void **state)
{
	struct fixture *fixture = *state;

	fixture_add_txt(fixture, "A._ocn", "default-lrn=A00");
	add(fixture, "120002", "status=released");
	put(fixture, "120001", "status=released");
	put(fixture, "120002", "status=reinstated");
	assert_int_equal(warned(fixture, WARNING_CODE_BLOCK_GONE), 0);
	put(fixture, "12*", "ocn=B");
	put(fixture, "120001", "status=reinstated");
	assert_int_equal(warned(fixture, WARNING_CODE_BLOCK_GONE), 1);
}

static void
add_pstn(struct fixture *fixture, unsigned preference, const char *rn)
{
	char regexp[80];

	snprintf(regexp, sizeof regexp, "!^(.*)$!tel:\\1;npdi;rn=%s!", rn);
	fixture_add(fixture, name(fixture, "120001"), TYPE_NAPTR,
	    fixture_naptr(fixture, preference, "E2U+pstn:tel", regexp));
}

static void
lrn__beside_records_for_pstn__is_the_only_one(void **state)
{
	struct fixture *fixture = *state;

	add_pstn(fixture, 10, "\\1");
	fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	fixture->is_unforced = true;
	add_pstn(fixture, 100, "+12-0900");
	add_pstn(fixture, 10, "+12-0800");
	fixture_done(fixture);
	assert_true(blob_is(state_of(fixture, "120001").lrn, "+120800"));
	put(fixture, "120001", "lrn=+120900");
	assert_int_equal(fixture_count(fixture, name(fixture, "120001"), TYPE_NAPTR), 1);
	add_pstn(fixture, 10, "+120800");
	fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	for (int i = 0; i < 2; i++) {
		fixture_delete(
		    fixture, name(fixture, "120001"), TYPE_TXT, fixture_txt(fixture, "lrn"));
		fixture_done(fixture);
		assert_int_equal(warned(fixture, WARNING_CODE_LRN_REMAINS), 1);
	}
}

static void
lrn__from_a_sync__no_other_record_stops_it(void **state)
{
	struct fixture *fixture = *state;

	fixture_add(fixture, name(fixture, "120001"), TYPE_NAPTR,
	    fixture_naptr(fixture, 100, "E2U+sms:tel", "!^(.*)$!tel:\\1!"));
	fixture_done(fixture);
	fixture_prereq(fixture, "_force", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "sync"));
	put(fixture, "120001", "lrn=+120900");
}

static void
reinstatement__number_has_a_copy__warns(void **state)
{
	struct fixture *fixture = *state;

	fixture_force(fixture);
	put(fixture, "12*", "status=released");
	assert_int_equal(warned(fixture, WARNING_CODE_OWN_ROUTE), 0);
	put(fixture, "12*", "status=reinstated");
	assert_int_equal(warned(fixture, WARNING_CODE_OWN_ROUTE), 1);
	assert_string_equal(served(fixture, "120001"), "A A01");
}

/* Set a route as the API does. @param regexp NULL: unset it. */
static void
set_route(struct fixture *fixture, const char *digits, const char *regexp)
{
	fixture_delete(fixture, name(fixture, digits), TYPE_TXT, blob_of_text("\5route"));
	if (regexp != NULL)
		fixture_add(fixture, name(fixture, digits), TYPE_NAPTR,
		    fixture_naptr(fixture, 10, "E2U+sip", regexp));
	fixture_done(fixture);
}

static void
route__replaced__only_its_backup_stays(void **state)
{
	struct fixture *fixture = *state;
	const char *number = name(fixture, "120001");
	const struct blob ahead = fixture_naptr(fixture, 5, "E2U+sip", "!^.*$!sip:x@x!");
	const struct blob backup = fixture_naptr(fixture, 20, "E2U+sip", "!^.*$!sip:y@y!");

	set_route(fixture, "120001", "!^.*$!sip:a@a!");
	fixture_add(fixture, number, TYPE_NAPTR, ahead);
	fixture_add(fixture, number, TYPE_NAPTR, backup);
	fixture_done(fixture);
	set_route(fixture, "120001", "!^.*$!sip:b@b!");
	assert_int_equal(warned(fixture, WARNING_CODE_BACKUP_STAYS), 1);
	assert_int_equal(warned(fixture, WARNING_CODE_NAPTR_REMOVED), 1);
	assert_false(fixture_has(fixture, number, TYPE_NAPTR, ahead));
	add(fixture, "120001", "cnam=NEW");
	set_route(fixture, "120001", "!^.*$!sip:b@b!");
	assert_int_equal(fixture->out.n_warnings, 0);
	assert_true(fixture_has(fixture, number, TYPE_NAPTR, backup));
	set_route(fixture, "120001", NULL);
	assert_int_equal(warned(fixture, WARNING_CODE_NAPTR_REMOVED), 1);
	assert_false(fixture_has(fixture, number, TYPE_NAPTR, backup));
}

static void
backup__replaces_an_inherited_route__warns(void **state)
{
	struct fixture *fixture = *state;

	set_route(fixture, "12*", "!^.*$!sip:a@a!");
	fixture_add(fixture, name(fixture, "120001"), TYPE_NAPTR,
	    fixture_naptr(fixture, 20, "E2U+sip", "!^.*$!sip:y@y!"));
	fixture_done(fixture);
	assert_int_equal(warned(fixture, WARNING_CODE_ROUTE_HIDDEN), 1);
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, fixture_teardown)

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
		TEST(reinstatement__number_has_a_copy__warns),
		TEST(route__replaced__only_its_backup_stays),
		TEST(backup__replaces_an_inherited_route__warns),
		TEST(lrn__beside_records_for_pstn__is_the_only_one),
		TEST(lrn__from_a_sync__no_other_record_stops_it),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
