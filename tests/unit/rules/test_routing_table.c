/*
 * Routes belong to carriers: a change of allocations writes no value, and a number
 * that keeps its carrier keeps its route. The answers come from the zone's own code.
 */
#include "rules/numbering/entry_expiry.h"

#include "base/text.h"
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

/* The name of a carrier's entry for a prefix such as "12". */
static const char *
entry(struct fixture *fixture, const char *ocn, const char *digits)
{
	char *out = arena_alloc(&fixture->arena, 64);

	snprintf(out, 64, "%s._route.%s", ocn, name(fixture, digits));
	return out;
}

static bool
has_entry(struct fixture *fixture, const char *ocn, const char *digits)
{
	return !fixture_is_empty(fixture, entry(fixture, ocn, digits));
}

static void
refused(struct fixture *fixture, const char *owner, const char *text, enum error_code error_code)
{
	fixture_add_txt(fixture, owner, text);
	fixture_expect(fixture, REFUSED, error_code);
}

/* Name the holder of what the authority moves, so that it need not force. */
static void
from_holder(struct fixture *fixture, const char *digits)
{
	char prereq[64];

	snprintf(prereq, sizeof prereq, "_force.%s", name(fixture, digits));
	fixture_prereq(fixture, prereq, CLASS_IN, TYPE_TXT, fixture_txt(fixture, "1"));
}

static void
undo_slot(struct fixture *fixture, size_t slot)
{
	fixture_add_txt(fixture, "_undo", fixture_action(fixture, slot));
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

#define FIXTURE setup, fixture_teardown, struct fixture *fixture

/* R10 */
TEST(transfer__assignment__stays_on_its_entry, FIXTURE)
{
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
	assert_int_equal(fixture->out.transaction.n_changes, 2); /* the block, and a timer */
	assert_true(fixture_has(fixture, entry(fixture, "A", "12"), TYPE_NAPTR, sms));
	assert_true(fixture_has_pin(fixture, name(fixture, "120002")));
	assert_true(state_of(fixture, "120001").is_ported);
	fixture_as(fixture, "A");
	fixture_add_txt(fixture, entry(fixture, "A", "12"), "lrn=A09");
	fixture_done(fixture);
	assert_string_equal(served(fixture, "120001"), "A A09");
}

TEST(transfer__there_and_back__inner_entry_applies_again, FIXTURE)
{
	put(fixture, "1200*", "lrn=A02");
	put(fixture, "120*", "ocn=B");
	assert_string_equal(served(fixture, "120001"), "A A02");
	assert_string_equal(served(fixture, "120002"), "B B00");
	put(fixture, "120*", "ocn=A");
	assert_string_equal(served(fixture, "120002"), "A A02");
	assert_int_equal(warned(fixture, WARNING_CODE_OLD_ENTRY), 2);
}

TEST(transfer__to_the_gaining_carrier__only_blocks_lose_its_default, FIXTURE)
{
	put(fixture, "120001", "ocn=B");
	put(fixture, "129*", "ocn=B");
	put(fixture, "12*", "ocn=B");
	assert_int_equal(warned(fixture, WARNING_CODE_NO_ROUTE), 10000 + 1000);
	assert_string_equal(served(fixture, "120001"), "B B00");
	assert_string_equal(served(fixture, "129000"), "B ");
	assert_false(state_of(fixture, "120001").is_ported);
}

TEST(transfer__allocation_of_one_number__assignment_stays, FIXTURE)
{
	add(fixture, "120001*", "digits=6");
	put(fixture, "120001*", "ocn=B");
	assert_string_equal(served(fixture, "120001"), "A A01");
	put(fixture, "120001", "status=returned");
	assert_string_equal(served(fixture, "120001"), "B B00");
}

TEST(withdrawal__assignment__outlives_the_block, FIXTURE)
{
	fixture->is_unforced = true;
	fixture_as_authority(fixture);
	add(fixture, "12*", "status=released");
	fixture_expect(fixture, REFUSED, ERROR_CODE_IN_USE);
	fixture_force(fixture);
	put(fixture, "12*", "status=released");
	assert_int_equal(warned(fixture, WARNING_CODE_NUMBERS_STAY), 1);
	assert_string_equal(served(fixture, "120001"), "A A01");
	assert_int_equal(state_of(fixture, "120002").status, NUMBER_AGING);
}

TEST(split__in_one_request__the_part_keeps_the_route, FIXTURE)
{
	add(fixture, "12*", "status=returned");
	put(fixture, "120*", "ocn=A");
	assert_string_equal(served(fixture, "120002"), "A A01");
	put(fixture, "120*", "lrn=A02");
	assert_string_equal(served(fixture, "120001"), "A A02");
}

TEST(join__part_with_other_values__keeps_its_entry, FIXTURE)
{
	put(fixture, "13*", "ocn=A");
	put(fixture, "1*", "ocn=A");
	add(fixture, "13*", "status=returned");
	put(fixture, "12*", "status=returned");
	assert_string_equal(served(fixture, "120002"), "A A01");
	assert_int_equal(state_of(fixture, "12*").stored.kind, NUMBERING_ENTRY);
	assert_int_equal(state_of(fixture, "13*").records.len, 0);
	/* the authority might be repeating a withdrawal */
	refused(fixture, name(fixture, "12*"), "status=released", ERROR_CODE_NOT_ALLOCATED);
	fixture_as(fixture, "A");
	put(fixture, "12*", "status=released");
	assert_string_equal(served(fixture, "120002"), "A ");
}

TEST(lrn__held_by_another_carrier__warns, FIXTURE)
{
	put(fixture, "13*", "ocn=B");
	put(fixture, "120001", "lrn=+120000");
	assert_int_equal(warned(fixture, WARNING_CODE_FOREIGN_LRN), 0);
	put(fixture, "120001", "lrn=+130000");
	assert_int_equal(warned(fixture, WARNING_CODE_FOREIGN_LRN), 1);
	fixture_add_txt(fixture, "A._ocn", "default-lrn=+130000");
	fixture_done(fixture);
	assert_int_equal(warned(fixture, WARNING_CODE_FOREIGN_LRN), 1);
}

/* It does not help that the routing number itself is assigned, and stays. */
TEST(default_lrn__its_block_is_lost__warns_once)
{
	static const char *const rows[][2] = { { "12*", "ocn=B" }, { "120*", "ocn=B" },
		{ "12*", "status=released" } };

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		void *state;

		assert_int_equal(setup(&state), 0);
		struct fixture *fixture = state;
		fixture_add_txt(fixture, "A._ocn", "default-lrn=+120001");
		put(fixture, "129*", "ocn=B");
		assert_int_equal(warned(fixture, WARNING_CODE_FOREIGN_LRN_DEFAULT), 0);
		put(fixture, rows[i][0], rows[i][1]);
		assert_int_equal(warned(fixture, WARNING_CODE_FOREIGN_LRN_DEFAULT), 1);
		assert_int_equal(fixture_teardown(&state), 0);
	}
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

TEST(route__repeated__keeps_only_its_backup, FIXTURE)
{
	const char *number = name(fixture, "120001");
	const struct blob ahead = fixture_naptr(fixture, 5, "E2U+sip", "!^.*$!sip:x@x!");
	const struct blob backup = fixture_naptr(fixture, 20, "E2U+sip", "!^.*$!sip:y@y!");

	set_route(fixture, "120001", "!^.*$!sip:a@a!");
	fixture_add(fixture, number, TYPE_NAPTR, ahead);
	fixture_add(fixture, number, TYPE_NAPTR, backup);
	fixture_done(fixture);
	set_route(fixture, "120001", "!^.*$!sip:a@a!");
	assert_int_equal(warned(fixture, WARNING_CODE_NAPTR_REMOVED), 1);
	assert_false(fixture_has(fixture, number, TYPE_NAPTR, ahead));
	add(fixture, "120001", "cnam=NEW");
	set_route(fixture, "120001", "!^.*$!sip:a@a!");
	assert_int_equal(fixture->out.n_warnings, 0);
	assert_true(fixture_has(fixture, number, TYPE_NAPTR, backup));
	set_route(fixture, "120001", "!^.*$!sip:b@b!");
	assert_int_equal(warned(fixture, WARNING_CODE_BACKUP_STAYS), 1);
	assert_true(fixture_has(fixture, number, TYPE_NAPTR, backup));
}

TEST(backup__replaces_an_inherited_route__refused, FIXTURE)
{
	set_route(fixture, "12*", "!^.*$!sip:a@a!");
	fixture_as(fixture, "A");
	for (uint16_t preference = 20; preference <= 30; preference += 10) {
		fixture_add(fixture, name(fixture, "120001"), TYPE_NAPTR,
		    fixture_naptr(fixture, preference, "E2U+sip", "!^.*$!sip:y@y!"));
		fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	}
}

/* Make the authority's next requests unforced, and let it send one. */
static void
put_unforced(struct fixture *fixture, const char *digits, const char *text)
{
	fixture->is_unforced = true;
	fixture_as_authority(fixture);
	put(fixture, digits, text);
}

static void
add_pstn(struct fixture *fixture, unsigned preference, const char *rn)
{
	char regexp[80];

	snprintf(regexp, sizeof regexp, "!^(.*)$!tel:\\1;npdi;rn=%s!", rn);
	fixture_add(fixture, name(fixture, "120001"), TYPE_NAPTR,
	    fixture_naptr(fixture, preference, "E2U+pstn:tel", regexp));
}

TEST(lrn__beside_records_for_pstn__is_the_only_one, FIXTURE)
{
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
	add_pstn(fixture, 10, "+120900;rn-context=+1");
	fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	/* deleting lrn ends both forms, so the number inherits like its neighbor */
	for (int i = 0; i < 2; i++) {
		fixture_delete(
		    fixture, name(fixture, "120001"), TYPE_TXT, fixture_txt(fixture, "lrn"));
		fixture_done(fixture);
		assert_true(
		    blob_equal(state_of(fixture, "120001").lrn, state_of(fixture, "120002").lrn));
		add_pstn(fixture, 10, "+120800");
		fixture_done(fixture);
	}
}

/* Rule: where there is a holder, a record for pstn gives every caller a routing number, also for
 * the extensions that a number may get later. */
TEST(lrn__record_for_pstn_without_one__refused_even_with_force, FIXTURE)
{
	static const struct {
		const char *services;
		const char *regexp;
		bool is_accepted;
	} records[] = {
		{ "E2U+pstn:tel", "!^(.*)$!tel:\\1;npdi;rn=+120900!", true },
		{ "E2U+pstn:sip", "!^(.*)$!sip:\\1;npdi;rn=+120900@a;user=phone!", false },
		{ "E2U+pstn:tel", "!^(.*)$!tel:\\1;npdi!", false },
		{ "E2U+pstn:tel", "!^(.*)$!tel:\\1;npdi;rn=+120900;rn=+120800!", false },
		{ "E2U+pstn:tel", "!^(.{7})$!tel:\\1;npdi;rn=+120900!", false },
		{ "E2U+pstn:tel", "!^(.{8})$!tel:\\1;npdi;rn=+120900!", false },
		{ "E2U+pstn:tel", "!^(.*0)$!tel:\\1;npdi;rn=+120900!", false },
	};
	const char *const names[] = { "1.0.0.0.2.1", "*.0.2.1", "A._route.0.2.1" };

	for (size_t i = 0; i < sizeof records / sizeof records[0]; i++) {
		for (size_t k = 0; k < 3; k++) {
			fixture_delete_type(fixture, names[k], TYPE_NAPTR);
			fixture_add(fixture, names[k], TYPE_NAPTR,
			    fixture_naptr(fixture, 10, records[i].services, records[i].regexp));
			if (records[i].is_accepted) {
				fixture_done(fixture);
				continue;
			}
			fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
			assert_non_null(strstr(fixture->out.reason.text, "set lrn instead"));
		}
	}
}

/* Rule: a name without a holder may have any record for pstn, but cannot take it to a holder. */
TEST(lrn__record_for_pstn_without_holder__checked_when_it_gets_one, FIXTURE)
{
	static const char *const names[][2] = { { "170001", "170001" }, { "18*", "18*" },
		{ "195*", "19*" } };

	for (size_t i = 0; i < 3; i++) {
		fixture_add(fixture, name(fixture, names[i][0]), TYPE_NAPTR,
		    fixture_naptr(fixture, 10, "E2U+pstn:tel", "!^(.*)$!tel:\\1;npdi!"));
		fixture_done(fixture);
		add(fixture, names[i][1], "digits=6");
		refused(fixture, name(fixture, names[i][1]), "ocn=A", ERROR_CODE_INVALID_VALUE);
		assert_non_null(strstr(fixture->out.reason.text, "set lrn instead"));
	}
}

/* Rule: a carrier's records stop neither the authority's route nor its lrn, at a number or in an
 * entry. The carrier's own, and hand-written records, are still checked. */
TEST(authority__route_and_lrn__no_other_record_stops_them, FIXTURE)
{
	static const char *const names[] = { "120001", "120*" };

	fixture->is_unforced = true;
	for (size_t i = 0; i < 2; i++) {
		fixture_as(fixture, "A");
		const char *owner = name(fixture, names[i]);
		fixture_add(fixture, owner, TYPE_NAPTR,
		    fixture_naptr(fixture, 10, "E2U+sms:tel", "!^(.*)$!tel:\\1!"));
		fixture_add(fixture, owner, TYPE_NAPTR,
		    fixture_naptr(fixture, 100, "E2U+mms:tel", "!^(.*)$!tel:\\1!"));
		fixture_done(fixture);
		refused(fixture, name(fixture, names[i]), "lrn=+120900", ERROR_CODE_INVALID_VALUE);
		fixture_as_authority(fixture);
		fixture_add(fixture, name(fixture, names[i]), TYPE_NAPTR,
		    fixture_naptr(fixture, 10, "E2U+sip", "!^.*$!sip:a@a!"));
		fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
		put(fixture, names[i], "lrn=+120900");
		set_route(fixture, names[i], "!^.*$!sip:a@a!");
		assert_int_equal(fixture_count(fixture, name(fixture, names[i]), TYPE_NAPTR), 4);
	}
}

/* --- who writes which entry */

TEST(entry__carrier__adds_only_in_its_blocks, FIXTURE)
{
	put(fixture, "129*", "lrn=A02");
	put(fixture, "129*", "ocn=B");
	fixture_as(fixture, "A");
	refused(fixture, entry(fixture, "A", "1299"), "lrn=A03", ERROR_CODE_NOT_HOLDER);
	refused(fixture, entry(fixture, "A", "13"), "lrn=A03", ERROR_CODE_NOT_HOLDER);
	refused(fixture, entry(fixture, "B", "129"), "lrn=A03", ERROR_CODE_NOT_AUTHORIZED);
	refused(fixture, entry(fixture, "A", "12"), "ocn=B", ERROR_CODE_INVALID_VALUE);
	refused(fixture, name(fixture, "121*"), "locality=HERE", ERROR_CODE_NOT_AUTHORIZED);
	fixture_delete_name(fixture, entry(fixture, "A", "129"));
	fixture_done(fixture);
	assert_false(has_entry(fixture, "A", "129"));
	undo_slot(fixture, fixture->n_slots);
	assert_true(has_entry(fixture, "A", "129"));
}

TEST(entry__in_a_frozen_block__only_the_holders_is_fixed, FIXTURE)
{
	fixture_add_txt(fixture, entry(fixture, "B", "12"), "lrn=B01");
	put(fixture, "12*", "frozen=yes");
	fixture_as(fixture, "A");
	refused(fixture, entry(fixture, "A", "12"), "lrn=A02", ERROR_CODE_LOCKED);
	refused(fixture, entry(fixture, "A", "120"), "lrn=A02", ERROR_CODE_LOCKED);
	fixture_as(fixture, "B");
	fixture_add_txt(fixture, entry(fixture, "B", "12"), "lrn=B02");
	fixture_done(fixture);
}

TEST(entry__last_value_deleted__ends, FIXTURE)
{
	fixture_delete(fixture, name(fixture, "12*"), TYPE_TXT, fixture_txt(fixture, "lrn"));
	fixture_done(fixture);
	assert_false(has_entry(fixture, "A", "12"));
	assert_int_equal(warned(fixture, WARNING_CODE_NO_ROUTE), 10000);
}

TEST(entry__unknown_carrier_or_below_a_number__refused, FIXTURE)
{
	put(fixture, "121000", "digits=6-8");
	fixture_as(fixture, "A");
	put(fixture, "121000*", "lrn=A02");
	assert_int_equal(state_of(fixture, "121000*").stored.kind, NUMBERING_EXTENSION);
	refused(fixture, entry(fixture, "A", "1210001"), "lrn=A02", ERROR_CODE_OVERLAP);
	fixture->is_unforced = true;
	fixture_as_authority(fixture);
	refused(fixture, entry(fixture, "C", "12"), "lrn=C01", ERROR_CODE_UNKNOWN_OCN);
}

/* It would age under a number that is in service. */
TEST(release__extension_for_another_carrier__refused, FIXTURE)
{
	fixture_add_txt(fixture, "1._pool", "digits=4-6");
	fixture_add_txt(fixture, "1._pool", "aging=30");
	put(fixture, "1355", "ocn=B");
	put(fixture, "13555", "cnam=DESK");
	fixture->is_unforced = true;
	fixture_prereq(fixture, "_force", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "sync"));
	from_holder(fixture, "13555");
	add(fixture, "13555", "ocn=A");
	refused(fixture, name(fixture, "13555"), "status=released", ERROR_CODE_INVALID_VALUE);
}

TEST(undo__entry_below_a_newer_number__stays_deleted, FIXTURE)
{
	add(fixture, "13*", "digits=4-8");
	put(fixture, "13*", "ocn=A");
	fixture_as(fixture, "A");
	put(fixture, "13555*", "lrn=A02");
	refused(fixture, name(fixture, "1355"), "cnam=SHORT", ERROR_CODE_OVERLAP);
	put(fixture, "13555*", "status=released");
	const size_t deletion = fixture->n_slots;
	put(fixture, "1355", "cnam=SHORT");
	undo_slot(fixture, deletion);
	assert_int_equal(fixture->out.undone[UNDO_REFUSED], 1);
	assert_false(has_entry(fixture, "A", "13555"));
}

/* The block 130* contains the number 130 only while its lengths say so. */
TEST(undo__block_would_lie_inside_its_prefix_number__refused, FIXTURE)
{
	put_unforced(fixture, "130*", "ocn=A");
	put(fixture, "130*", "digits=3-6");
	const size_t widened = fixture->n_slots;
	put(fixture, "130", "cnam=PBX");
	fixture_add_txt(fixture, "_undo", fixture_action(fixture, widened));
	fixture_expect(fixture, REFUSED, ERROR_CODE_OVERLAP);

	/* Force cannot cut the number off from an extension, whether by an undo or not. */
	put(fixture, "1301", "cnam=DESK");
	fixture_force(fixture);
	fixture_add_txt(fixture, "_undo", fixture_action(fixture, widened));
	fixture_expect(fixture, REFUSED, ERROR_CODE_LENGTH);
	fixture_force(fixture);
	refused(fixture, name(fixture, "130*"), "digits=6", ERROR_CODE_LENGTH);

	put(fixture, "130", "status=returned");
	undo_slot(fixture, widened);
	assert_int_equal(state_of(fixture, "130*").stored.digits.min, 6);
}

/* While the number had no extensions, a block could be allocated below it. */
TEST(undo__number_would_get_a_block_as_its_extension__refused, FIXTURE)
{
	add(fixture, "130001", "digits=6-8");
	put_unforced(fixture, "130001", "ocn=A");
	put(fixture, "130001", "digits=6");
	const size_t narrowed = fixture->n_slots;
	add(fixture, "1300012*", "digits=8");
	put(fixture, "1300012*", "ocn=B");
	fixture_add_txt(fixture, "_undo", fixture_action(fixture, narrowed));
	fixture_expect(fixture, REFUSED, ERROR_CODE_OVERLAP);
}

TEST(wildcard__gets_its_first_holder__values_move_to_the_entry, FIXTURE)
{
	add(fixture, "13*", "otc=OLD");
	put(fixture, "141*", "lrn=F02");
	add(fixture, "13*", "otc=NEW");
	add(fixture, "13*", "lrn=B01");
	add(fixture, "13*", "ocn=B");
	put(fixture, "14*", "ocn=B");
	assert_string_equal(served(fixture, "130000"), "B B01");
	assert_int_equal(fixture_count(fixture, entry(fixture, "B", "13"), TYPE_NAPTR), 1);
	assert_false(fixture_has_txt(fixture, entry(fixture, "B", "13"), "otc=OLD"));
	assert_string_equal(served(fixture, "141000"), "B F02");
	assert_true(has_entry(fixture, "B", "141"));
	put(fixture, "1410*", "lrn=B03");
	assert_string_equal(served(fixture, "141000"), "B B03");
}

/* A new block may make an entry of N* only if N has no route, which would take its calls. */
TEST(wildcard__of_a_pbx_in_a_new_block__refused_if_its_number_has_a_route, FIXTURE)
{
	const struct blob sip = fixture_naptr(fixture, 10, "E2U+sip", "!^.*$!sip:pbx@a.example!");

	fixture_add(fixture, name(fixture, "4930555*"), TYPE_NAPTR, sip);
	fixture_add(fixture, name(fixture, "4930555"), TYPE_NAPTR, sip);
	fixture_done(fixture);
	add(fixture, "4930*", "digits=7-15");
	refused(fixture, name(fixture, "4930*"), "ocn=B", ERROR_CODE_OVERLAP);
	fixture_delete_name(fixture, name(fixture, "4930555"));
	fixture_done(fixture);
	add(fixture, "4930*", "digits=7-15");
	put(fixture, "4930*", "ocn=B");
	assert_true(has_entry(fixture, "B", "4930555"));
}

/* An undo can bring a wildcard's values back beside an entry that has the same ones. */
TEST(wildcard__has_the_value_of_its_entry__is_read, FIXTURE)
{
	const struct record record = { TYPE_TXT, 300, blob_of_text("\7lrn=A02") };
	struct node node = { .rrsets.len = 0 };

	put(fixture, "121*", "lrn=A02");
	assert_int_equal(rrsets_build(&fixture->arena, &node.rrsets, &record, 1), OK);
	fake_view_put(&fixture->fake, fixture_owner(fixture, name(fixture, "121*")), &node);
	assert_string_equal(served(fixture, "121*"), "A A02");
}

/* --- inherit */

TEST(inherit__ported_in__skips_the_table_until_its_holder_says_so, FIXTURE)
{
	fixture_add_txt(fixture, entry(fixture, "B", "12"), "lrn=B01");
	put(fixture, "120001", "ocn=B");
	assert_string_equal(served(fixture, "120001"), "B B00");
	fixture_as(fixture, "B");
	refused(fixture, name(fixture, "120001"), "inherit=block", ERROR_CODE_INVALID_VALUE);
	put(fixture, "120001", "inherit=table");
	assert_string_equal(served(fixture, "120001"), "B B01");
	assert_false(fixture_has_txt(fixture, name(fixture, "120001"), "inherit=table"));
	put(fixture, "120001", "cnam=LATER");
	assert_string_equal(served(fixture, "120001"), "B B01");
}

TEST(inherit__taken_outside_blocks_under_an_entry__defaults, FIXTURE)
{
	fixture_add_txt(fixture, entry(fixture, "B", "13"), "lrn=B01");
	fixture_done(fixture);
	add(fixture, "140000", "ocn=B");
	put(fixture, "130000", "ocn=B");
	assert_string_equal(served(fixture, "130000"), "B B00");
	assert_string_equal(served(fixture, "140000"), "B ");
}

/* --- warnings about entries outside their carrier's blocks */

TEST(transfer__entry_above_the_block__is_named, FIXTURE)
{
	put(fixture, "12*", "ocn=B");
	assert_int_equal(warned(fixture, WARNING_CODE_OLD_ENTRY), 0);
	add(fixture, "128*", "ocn=A");
	put(fixture, "127*", "ocn=A");
	assert_int_equal(warned(fixture, WARNING_CODE_OLD_ENTRY), 1);
	assert_non_null(strstr(fixture->out.warnings[0].reason.text, "of A for +12*"));
}

TEST(entry__deleted_outside_its_carriers_blocks__counts_unrouted_numbers, FIXTURE)
{
	add(fixture, "120002", "cnam=B");
	put(fixture, "120003", "lrn=A03");
	put(fixture, "12*", "ocn=B");
	fixture_as(fixture, "A");
	fixture_delete_name(fixture, entry(fixture, "A", "12"));
	fixture_done(fixture);
	assert_int_equal(warned(fixture, WARNING_CODE_NO_ROUTE), 2);
}

TEST(transfer__takes_the_lrn_of_numbers_that_stay__warns_once, FIXTURE)
{
	add(fixture, "120002", "cnam=B");
	put(fixture, "12*", "lrn=+120000");
	assert_int_equal(warned(fixture, WARNING_CODE_FOREIGN_LRN), 0);
	put(fixture, "12*", "ocn=B");
	assert_int_equal(warned(fixture, WARNING_CODE_FOREIGN_LRN), 1);
	fixture_add_txt(fixture, entry(fixture, "A", "12"), "lrn=+120009");
	fixture_done(fixture);
	assert_int_equal(warned(fixture, WARNING_CODE_FOREIGN_LRN), 1);
}

/* --- the end of a block's aging */

/* End an aging period as the leader does, once it has run out. */
static void
expire(struct fixture *fixture, const char *digits)
{
	const struct blob date = state_of(fixture, digits).aging_until;
	char text[32];

	snprintf(text, sizeof text, "aging-until=%.*s", (int)date.len, (const char *)date.data);
	fixture_as_authority(fixture);
	fixture_delete(fixture, name(fixture, digits), TYPE_TXT, fixture_txt(fixture, text));
	fixture_done(fixture);
}

TEST(aging__ends__only_entries_without_numbers_go, FIXTURE)
{
	fixture_add_txt(fixture, "1._pool", "aging=30");
	fixture_add_txt(fixture, entry(fixture, "B", "121"), "lrn=B01");
	add(fixture, "125*", "ocn=A");
	for (char prefix[] = "120*"; prefix[2] <= '4'; prefix[2]++)
		add(fixture, prefix, "lrn=A02");
	add(fixture, "1255*", "lrn=A03");
	add(fixture, "122000", "cnam=LEFT WITH THE BLOCK");
	add(fixture, "123000", "cnam=LEFT LATER");
	put(fixture, "124000", "ocn=B");
	add(fixture, "122000", "status=released");
	put(fixture, "12*", "status=released");
	assert_true(has_entry(fixture, "A", "121"));
	fixture->now_ms += DAY_MS;
	put(fixture, "123000", "status=released");
	fixture->now_ms += 29 * (uint64_t)DAY_MS;
	expire(fixture, "12*");
	assert_string_equal(served(fixture, "120001"), "A A02");
	assert_true(has_entry(fixture, "A", "12") && has_entry(fixture, "A", "123") &&
	    has_entry(fixture, "A", "1255") && has_entry(fixture, "B", "121"));
	assert_false(has_entry(fixture, "A", "121") || has_entry(fixture, "A", "122") ||
	    has_entry(fixture, "A", "124"));
}

TEST(aging__ends_inside_a_new_block_of_its_carrier__entries_stay, FIXTURE)
{
	fixture_add_txt(fixture, "1._pool", "aging=30");
	put(fixture, "135*", "ocn=A");
	put(fixture, "1355*", "lrn=A02");
	put(fixture, "135*", "status=released");
	put(fixture, "13*", "ocn=A");
	fixture->now_ms += 30 * (uint64_t)DAY_MS;
	expire(fixture, "135*");
	assert_string_equal(served(fixture, "135501"), "A A02");
}

TEST(release__without_aging__entries_go_unless_by_a_sync_or_undo, FIXTURE)
{
	fixture_add_txt(fixture, "1._pool", "aging=0");
	add(fixture, "13*", "ocn=A");
	put(fixture, "14*", "ocn=A");
	put(fixture, "15*", "ocn=A");
	const size_t allocation = fixture->n_slots;
	for (char prefix[] = "131*"; prefix[1] <= '5'; prefix[1]++)
		put(fixture, prefix, "lrn=A02");
	put(fixture, "13*", "status=released");
	fixture_prereq(fixture, "_force", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "sync"));
	put(fixture, "14*", "status=released");
	undo_slot(fixture, allocation);
	assert_int_equal(state_of(fixture, "15*").records.len, 0);
	assert_false(has_entry(fixture, "A", "131"));
	assert_true(has_entry(fixture, "A", "141") && has_entry(fixture, "A", "151"));
}

TEST(release__without_aging__ordered_number_keeps_its_entry, FIXTURE)
{
	fixture_add_txt(fixture, "1._pool", "aging=0");
	put(fixture, "125*", "lrn=A02");
	fixture_as(fixture, "B");
	add(fixture, "125000", "ocn=B");
	fixture_add_txt(fixture, "_port", "order");
	fixture_add_txt(fixture, "_port", "activation=manual");
	fixture_done(fixture);
	fixture_as(fixture, "A");
	fixture_add_txt(fixture, "_port.0.0.0.5.2.1", "approve");
	fixture_done(fixture);
	fixture_as_authority(fixture);
	put(fixture, "12*", "status=released");
	expire(fixture, "12*");
	assert_string_equal(served(fixture, "125000"), "A A02");
}

TEST(release__table_exceeds_a_changeset__block_ages_until_it_is_deleted, FIXTURE)
{
	enum { COUNT = 2000, VALUES = 12 };
	unsigned n_requests = 0;
	char digits[16];
	char text[256];

	fixture_add_txt(fixture, "1._pool", "aging=0");
	add(fixture, "13*", "digits=8");
	put(fixture, "13*", "ocn=A");
	for (unsigned i = 0; i < COUNT; i++) {
		snprintf(digits, sizeof digits, "13%04u*", i);
		for (unsigned k = 0; k < VALUES; k++) {
			snprintf(text, sizeof text, "x-%u=%0200u", k, i);
			add(fixture, digits, text);
		}
		if (i % 200 == 199)
			fixture_done(fixture);
	}
	put(fixture, "13*", "status=released");
	for (; state_of(fixture, "13*").status == NUMBER_AGING; n_requests++) {
		assert_true(has_entry(fixture, "A", "131999"));
		assert_in_range(n_requests, 0, 9);
		expire(fixture, "13*");
	}
	assert_true(n_requests >= CHANGESET_MAX / ENTRY_EXPIRY_BYTES_MAX);
	assert_false(has_entry(fixture, "A", "131999"));
}

/* --- undo */

TEST(undo__transfer_with_values__entry_goes_unless_it_is_needed)
{
	static const char *const since[][2] = { { "12*", "ocn=B" }, { "12*", "locality=HERE" },
		{ "129000", "cnam=NEW" } };
	static const char *const expected[] = { "A A01", "B B01", "B B01" };

	for (size_t i = 0; i < 3; i++) {
		void *state;

		assert_int_equal(setup(&state), 0);
		struct fixture *fixture = state;
		add(fixture, "12*", "ocn=B");
		put(fixture, "12*", "lrn=B01");
		const size_t transfer = fixture->n_slots;
		put(fixture, since[i][0], since[i][1]);
		fixture->is_unforced = true;
		undo_slot(fixture, transfer);
		assert_string_equal(served(fixture, "129000"), expected[i]);
		assert_int_equal(has_entry(fixture, "B", "12"), i > 0);
		assert_int_equal(fixture_teardown(&state), 0);
	}
}

/* The entry stays for a number that its carrier has kept, although the block has moved on. */
TEST(undo__transfer_of_a_block_that_moved_on__needed_entry_stays, FIXTURE)
{
	add(fixture, "12*", "ocn=B");
	put(fixture, "12*", "lrn=B01");
	const size_t transfer = fixture->n_slots;
	put(fixture, "129000", "cnam=NEW");
	put(fixture, "12*", "ocn=A");
	fixture->is_unforced = true;
	undo_slot(fixture, transfer);
	assert_string_equal(served(fixture, "129000"), "B B01");
}

/* --- where lengths vary */

/* A has the block 13* with numbers of 4 to 10 digits, and acts. */
static void
allocate_varied(struct fixture *fixture)
{
	add(fixture, "13*", "digits=4-10");
	put(fixture, "13*", "ocn=A");
	fixture_as(fixture, "A");
}

/* The entry of a company's PBX must not keep its number from being assigned or ported. */
TEST(number__with_an_entry_of_its_own__is_assigned_and_follows_it, FIXTURE)
{
	allocate_varied(fixture);
	put(fixture, "1355*", "lrn=A02");
	put(fixture, "1355", "cnam=COMPANY");
	put(fixture, "1355*", "lrn=A03");
	assert_string_equal(served(fixture, "1355"), "A A03");
	assert_string_equal(served(fixture, "135501"), "A A03");
	/* a request that repeats the holder means the same */
	add(fixture, "1355*", "ocn=A");
	put(fixture, "1355*", "lrn=A05");
	assert_string_equal(served(fixture, "1355"), "A A05");
	put(fixture, "1355*", "status=released");
	assert_false(has_entry(fixture, "A", "1355"));
	put(fixture, "1366*", "lrn=A04");
	fixture_as_authority(fixture);
	fixture->is_unforced = true;
	from_holder(fixture, "1366");
	add(fixture, "1366*", "lrn=B04");
	put(fixture, "1366", "ocn=B");
	assert_int_equal(state_of(fixture, "1366*").stored.kind, NUMBERING_EXTENSION);
	assert_string_equal(served(fixture, "1366"), "B B00");
}

TEST(entries__of_a_former_holder__exhaust_nobodys_budget, FIXTURE)
{
	char digits[16];

	SLOW_TEST();
	allocate_varied(fixture);
	fixture_add_txt(fixture, entry(fixture, "A", "13"), "cnam=X");
	fixture_done(fixture);
	const struct node node =
	    fake_view_get(&fixture->fake, fixture_owner(fixture, entry(fixture, "A", "13")));
	fixture_as_authority(fixture);
	add(fixture, "14*", "digits=4-11");
	put(fixture, "14*", "ocn=B");
	for (unsigned i = 0; i <= WORK_MAX; i++) {
		snprintf(digits, sizeof digits, "1455%06u", i);
		fake_view_put(
		    &fixture->fake, fixture_owner(fixture, entry(fixture, "A", digits)), &node);
	}
	fixture_as(fixture, "B");
	put(fixture, "1455", "cnam=NEW");
	assert_true(fixture->out.work > WORK_MAX);
	fixture_as_authority(fixture);
	put(fixture, "14*", "status=released");
}

TEST(inherit__outside_blocks__no_old_entry_applies, FIXTURE)
{
	fixture_add_txt(fixture, "14._pool", "digits=4-6");
	fixture_add_txt(fixture, entry(fixture, "B", "13"), "lrn=B01");
	fixture_add_txt(fixture, entry(fixture, "B", "14001"), "lrn=B02");
	fixture_done(fixture);
	add(fixture, "1400", "ocn=B");
	put(fixture, "130000", "ocn=B");
	put(fixture, "130000", "ocn=A");
	put(fixture, "130000", "ocn=B");
	assert_string_equal(served(fixture, "130000"), "B B00");
	assert_string_equal(served(fixture, "140012"), "B B00");
}

/* --- lists */

TEST(listed_route__another_beside_it__refused, FIXTURE)
{
	fixture_prereq(fixture, "_force", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "sync"));
	fixture_add_txt(fixture, entry(fixture, "A", "12"), "list=plan");
	set_route(fixture, "12*", "!^.*$!sip:list@a!");
	fixture_as(fixture, "A");
	fixture_add(fixture, name(fixture, "12*"), TYPE_NAPTR,
	    fixture_naptr(fixture, 5, "E2U+sip", "!^.*$!sip:own@a!"));
	fixture_expect(fixture, REFUSED, ERROR_CODE_LISTED);
	fixture_add(fixture, name(fixture, "12*"), TYPE_NAPTR,
	    fixture_naptr(fixture, 20, "E2U+sip", "!^.*$!sip:backup@a!"));
	fixture_expect(fixture, REFUSED, ERROR_CODE_LISTED);
}

static void
as_file(struct fixture *fixture, const char *kind)
{
	fixture_prereq(fixture, "_force", CLASS_IN, TYPE_TXT, fixture_txt(fixture, kind));
}

TEST(sheet__value_of_a_list__refused_and_its_own_not_marked, FIXTURE)
{
	as_file(fixture, "sync");
	fixture_add_txt(fixture, entry(fixture, "A", "12"), "list=plan");
	set_route(fixture, "12*", "!^.*$!sip:list@a!");
	as_file(fixture, "sheet");
	fixture_delete(fixture, name(fixture, "12*"), TYPE_TXT, blob_of_text("\5route"));
	fixture_expect(fixture, REFUSED, ERROR_CODE_LISTED);
	as_file(fixture, "sheet");
	put(fixture, "12*", "lrn=A77");
	fixture_as(fixture, "A");
	put(fixture, "12*", "lrn=A78");
}

/* --- a change of OCN */

static void
relabel(struct fixture *fixture, const char *digits)
{
	fixture_prereq(fixture, "_force", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "relabel"));
	from_holder(fixture, digits);
	add(fixture, digits, "ocn=B");
}

TEST(relabeling__other_values__refused_until_the_tables_agree, FIXTURE)
{
	fixture_set_pin(fixture, name(fixture, "120001"), 7);
	put(fixture, "12*", "otc=X");
	fixture->is_unforced = true;
	for (size_t i = 0; i < 2; i++) {
		relabel(fixture, "120001");
		fixture_expect(fixture, REFUSED, ERROR_CODE_REROUTES);
		fixture_add_txt(fixture, entry(fixture, "B", "12"), i == 0 ? "lrn=A01" : "otc=X");
		fixture_done(fixture);
	}
	relabel(fixture, "120001");
	fixture_done(fixture);
	assert_string_equal(served(fixture, "120001"), "B A01");
	assert_true(fixture_has_txt(fixture, name(fixture, "120001"), "cnam=CLINIC"));
	assert_true(fixture_has_pin(fixture, name(fixture, "120001")));
}

TEST(relabeling__value_only_in_the_new_table__refused, FIXTURE)
{
	fixture_add_txt(fixture, entry(fixture, "B", "12"), "lrn=A01");
	fixture_add_txt(fixture, entry(fixture, "B", "12"), "otc=X");
	fixture_done(fixture);
	fixture->is_unforced = true;
	relabel(fixture, "120001");
	fixture_expect(fixture, REFUSED, ERROR_CODE_REROUTES);
	put(fixture, "12*", "otc=X");
	relabel(fixture, "120001");
	fixture_done(fixture);
}

TEST(entry__would_reroute_its_carriers_inner_block__refused, FIXTURE)
{
	put(fixture, "129*", "ocn=B");
	fixture->is_unforced = true;
	refused(fixture, entry(fixture, "B", "12"), "lrn=A01", ERROR_CODE_REROUTES);
	add(fixture, "129*", "lrn=B00");
	fixture_add_txt(fixture, entry(fixture, "B", "12"), "lrn=A01");
	fixture_done(fixture);
	assert_string_equal(served(fixture, "129000"), "B B00");
}

TEST(entry__would_reroute_its_carriers_number__refused, FIXTURE)
{
	put(fixture, "129000", "ocn=B");
	put(fixture, "129001", "ocn=B");
	put(fixture, "129000", "inherit=table");
	fixture->is_unforced = true;
	refused(fixture, entry(fixture, "B", "12"), "lrn=A01", ERROR_CODE_REROUTES);
	add(fixture, "129000", "lrn=B00");
	fixture_add_txt(fixture, entry(fixture, "B", "12"), "lrn=A01");
	fixture_done(fixture);
	assert_string_equal(served(fixture, "129000"), "B B00");
}

/* An UPDATE replaces the route's record without naming the route. It gets the same warning. */
TEST(route__record_replaced__warns_of_its_backup, FIXTURE)
{
	const char *number = name(fixture, "120001");
	const struct blob old = fixture_naptr(fixture, 10, "E2U+sip", "!^.*$!sip:a@a!");
	const struct blob new = fixture_naptr(fixture, 10, "E2U+sip", "!^.*$!sip:b@b!");
	const struct blob backup = fixture_naptr(fixture, 20, "E2U+sip", "!^.*$!sip:y@y!");

	fixture_add(fixture, number, TYPE_NAPTR, old);
	fixture_add(fixture, number, TYPE_NAPTR, backup);
	fixture_done(fixture);
	fixture_delete(fixture, number, TYPE_NAPTR, old);
	fixture_add(fixture, number, TYPE_NAPTR, new);
	fixture_done(fixture);
	assert_int_equal(warned(fixture, WARNING_CODE_BACKUP_STAYS), 1);
	assert_true(fixture_has(fixture, number, TYPE_NAPTR, backup));
}

TEST_MAIN(NULL, NULL)
