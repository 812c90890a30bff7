/*
 * Undo: a number as before a request, for who made it.
 */
#include "unit/unit.h"

#include "unit/rules/fixture.h"

static int
setup(void **state)
{
	int failed = fixture_setup_carriers(state);
	struct fixture *fixture = *state;

	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "12._pool", "aging=45");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture->is_unforced = true;
	return failed;
}

#define FIXTURE setup, fixture_teardown, struct fixture *fixture

static void
undo(struct fixture *fixture, const char *name, size_t slot)
{
	fixture_change(fixture, name, CLASS_IN, TYPE_TXT, 0,
	    fixture_txt(fixture, fixture_action(fixture, slot)));
}

static void
set(struct fixture *fixture, const char *name, const char *text)
{
	fixture_add_txt(fixture, name, text);
	fixture_done(fixture);
}

static void
refused(struct fixture *fixture, const char *reason)
{
	fixture_expect(fixture, REFUSED, ERROR_CODE_UNDO);
	assert_non_null(strstr(fixture->out.reason.text, reason));
}

/* Records that were replaced or deleted are back, with their TTL. */
TEST(undo__edit__as_before, FIXTURE)
{
	fixture_delete_name(fixture, "3.2.1");
	fixture_change(fixture, "3.2.1", CLASS_IN, TYPE_TXT, 60, fixture_txt(fixture, "cnam=NEW"));
	fixture_done(fixture);
	undo(fixture, "_undo.3.2.1", fixture->n_slots);
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "3.2.1", "cnam=ACME"));
	assert_int_equal(fixture_ttl(fixture, "3.2.1", TYPE_TXT), 300);
	assert_true(fixture_count(fixture, "3.2.1", TYPE_NAPTR) > 0);
	/* and the undo can be undone */
	undo(fixture, "_undo.3.2.1", fixture->n_slots);
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "3.2.1", "cnam=NEW"));
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_NAPTR), 0);
}

/* What was stored comes back, even if a request could not add it any more. */
TEST(undo__value_outside_the_grammar__restored, FIXTURE)
{
	struct record all[8] = {
		{ TYPE_TXT, 300, fixture_txt(fixture, "cnam=<OLD>") },
		{ TYPE_NAPTR, 300, fixture_naptr(fixture, 10, "E2U+sip", "!^(1|.*)$!sip:a@b.c!") },
	};
	const struct blob owner = fixture_owner(fixture, "3.2.1");
	struct node node = fake_view_get(&fixture->fake, owner);
	size_t n = 2;
	struct rrset rrset;
	struct blob rdata;

	for (struct blob rest = node.rrsets; rrset_next(&rest, &rrset);) {
		while (rrset.type != TYPE_NAPTR && rrset_next_rdata(&rrset.rdatas, &rdata)) {
			if (!blob_equal(rdata, fixture_txt(fixture, "cnam=ACME")))
				all[n++] = (struct record){ rrset.type, rrset.ttl, rdata };
		}
	}
	assert_int_equal(rrsets_build(&fixture->arena, &node.rrsets, all, n), OK);
	fake_view_put(&fixture->fake, owner, &node);

	fixture_add_txt(fixture, "3.2.1", "ocn=1510");
	fixture_delete_name(fixture, "3.2.1");
	fixture_done(fixture);
	undo(fixture, "_undo.3.2.1", fixture->n_slots);
	fixture_done(fixture);
	set(fixture, "3.2.1", "status=released");
	set(fixture, "3.2.1", "status=reinstated");
	assert_true(fixture_has_txt(fixture, "3.2.1", "cnam=<OLD>"));
	assert_true(fixture_has(fixture, "3.2.1", TYPE_NAPTR,
	    fixture_naptr(fixture, 10, "E2U+sip", "!^(1|.*)$!sip:a@b.c!")));
}

/* "last" finds the slot, whatever others did since. */
TEST(undo__last__found, FIXTURE)
{
	set(fixture, "3.2.1", "cnam=NEW");
	fixture_as(fixture, "5678");
	set(fixture, "4.2.1", "cnam=OTHER");
	fixture_as(fixture, "1510");
	fixture_change(fixture, "_undo.3.2.1", CLASS_IN, TYPE_TXT, 0, fixture_txt(fixture, "last"));
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "3.2.1", "cnam=ACME"));
	assert_true(fixture_has_txt(fixture, "4.2.1", "cnam=OTHER"));
}

/* Rule: a new TTL of ocn= alone is a change that the index finds. */
TEST(undo__last__only_ttl_changed, FIXTURE)
{
	set(fixture, "7.5.2.1", "ocn=1510");
	fixture_change(
	    fixture, "7.5.2.1", CLASS_IN, TYPE_TXT, 77, fixture_txt(fixture, "ocn=1510"));
	fixture_done(fixture);
	set(fixture, "_undo.7.5.2.1", "last");
	assert_int_equal(fixture_ttl(fixture, "7.5.2.1", TYPE_TXT), 300);
}

/* Rule: an attribute whose name does not fit in an event still has an event, or
 * the undo would revert the change before it. */
TEST(undo__last__odd_attribute_name, FIXTURE)
{
	set(fixture, "3.2.1", "cnam=A");
	set(fixture, "3.2.1", "x-a,b=1");
	set(fixture, "_undo.3.2.1", "last");
	assert_true(fixture_has_txt(fixture, "3.2.1", "cnam=A"));
	assert_false(fixture_has_txt(fixture, "3.2.1", "x-a,b=1"));
}

/* Rule: a name below a number has no events, but may have the last change. */
TEST(undo__last__name_below_number, FIXTURE)
{
	set(fixture, "3.2.1", "cnam=A");
	fixture_as_authority(fixture);
	set(fixture, "host.3.2.1", "text");
	set(fixture, "_undo.3.2.1", "last");
	assert_true(fixture_has_txt(fixture, "3.2.1", "cnam=A"));
	assert_false(fixture_has_txt(fixture, "host.3.2.1", "text"));
}

/* Rule: an undo reads no slot that changed only other numbers. */
TEST(undo__many_other_slots__not_read, FIXTURE)
{
	set(fixture, "3.2.1", "cnam=A");
	for (unsigned i = 0; i < 20; i++)
		set(fixture, "7.5.2.1", i % 2 ? "cnam=B" : "cnam=C");
	fixture_add_txt(fixture, "_undo.9.9.9.9", "last");
	fixture_expect(fixture, REFUSED, ERROR_CODE_UNDO);
	assert_int_equal(fixture->n_slots_read, 0);
	set(fixture, "_undo.3.2.1", "last");
	assert_true(fixture_has_txt(fixture, "3.2.1", "cnam=ACME"));
	assert_in_range(fixture->n_slots_read, 1, 2);
}

/* Rule: changes of a number without a holder have no events, but count. */
TEST(undo__number_without_holder__later_change_seen, FIXTURE)
{
	fixture_as_authority(fixture);
	set(fixture, "9.9.9.9", "cnam=A");
	size_t slot = fixture->n_slots;
	set(fixture, "9.9.9.9", "x-note=later");
	undo(fixture, "_undo.9.9.9.9", slot);
	fixture_expect(fixture, REFUSED, ERROR_CODE_UNDO);
	set(fixture, "_undo.9.9.9.9", "last");
	assert_false(fixture_has_txt(fixture, "9.9.9.9", "x-note=later"));
}

/* Later work is not lost by mistake, only if the authority forces the undo. */
TEST(undo__changed_since__refused_unless_forced, FIXTURE)
{
	set(fixture, "3.2.1", "cnam=NEW");
	size_t slot = fixture->n_slots;
	set(fixture, "3.2.1", "x-note=later");
	set(fixture, "3.2.1", "cnam=LATER");
	undo(fixture, "_undo.3.2.1", slot);
	fixture_expect(fixture, REFUSED, ERROR_CODE_UNDO);
	fixture_as_authority(fixture);
	undo(fixture, "_undo.3.2.1", slot);
	fixture_expect(fixture, REFUSED, ERROR_CODE_UNDO);
	fixture_prereq(fixture, "_force", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "1"));
	undo(fixture, "_undo.3.2.1", slot);
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "3.2.1", "cnam=ACME"));
	assert_false(fixture_has_txt(fixture, "3.2.1", "x-note=later"));
}

/* Nobody undoes another's change, or supplies a history of its own. */
TEST(undo__anothers__refused, FIXTURE)
{
	set(fixture, "3.2.1", "cnam=NEW");
	size_t slot = fixture->n_slots;
	fixture_as(fixture, "5678");
	undo(fixture, "_undo.3.2.1", slot);
	fixture_expect(fixture, REFUSED, ERROR_CODE_UNDO);
	undo(fixture, "_undo.3.2.1", slot + 5);
	fixture_expect(fixture, REFUSED, ERROR_CODE_UNDO);
	undo(fixture, "_undo.4.2.1", slot);
	fixture_expect(fixture, REFUSED, ERROR_CODE_UNDO);
	fixture_add_txt(fixture, "4.2.1", "cnam=A");
	undo(fixture, "_undo.4.2.1", slot);
	fixture_expect(fixture, REFUSED, ERROR_CODE_UNDO);
}

/* The authority undoes a port: the earlier route and data return, but not the
 * PIN, which the thief knows. */
TEST(undo__port__holder_and_route_as_before, FIXTURE)
{
	fixture_as(fixture, "5678");
	fixture_pin(fixture, "3.2.1", true);
	set(fixture, "3.2.1", "ocn=5678");
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_NAPTR), 0);
	fixture_as_authority(fixture);
	undo(fixture, "_undo.3.2.1", fixture->n_slots);
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "3.2.1", "ocn=1510"));
	assert_true(fixture_count(fixture, "3.2.1", TYPE_NAPTR) > 0);
	assert_false(fixture_has_pin(fixture, "3.2.1"));
}

/* No PIN comes back, not even one that the authority had voided. */
TEST(undo__port_by_the_authority__pin_stays_void, FIXTURE)
{
	fixture_as_authority(fixture);
	fixture_prereq(fixture, "_force", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "1"));
	set(fixture, "3.2.1", "ocn=5678");
	assert_false(fixture_has_pin(fixture, "3.2.1"));
	undo(fixture, "_undo.3.2.1", fixture->n_slots);
	fixture_done(fixture);
	assert_false(fixture_has_pin(fixture, "3.2.1"));
}

/* Send a request as part of the fixture's import. */
static void
import(struct fixture *fixture, const char *name, const char *text)
{
	fixture->import |= UINT64_C(1) << (fixture->n_slots + 1);
	set(fixture, name, text);
}

TEST(undo__huge_block__done_without_its_index, FIXTURE)
{
	fixture->has_huge_blocks = true;
	set(fixture, "*.5.2.1", "cnam=BLOCK");
	set(fixture, "3.2.1", "cnam=OUTSIDE");
	set(fixture, "_undo.*.5.2.1", "last");
	assert_false(fixture_has_txt(fixture, "*.5.2.1", "cnam=BLOCK"));
	assert_true(fixture_has_txt(fixture, "3.2.1", "cnam=OUTSIDE"));

	/* an action of twenty slots */
	fixture->import = UINT64_C(0xfffff) << (fixture->n_slots + 1);
	set(fixture, "*.5.2.1", "cnam=BLOCK");
	for (int i = 1; i < 20; i++)
		set(fixture, "3.2.1", i % 2 ? "cnam=ODD" : "cnam=EVEN");
	undo(fixture, "_undo.*.5.2.1", fixture->n_slots);
	fixture_done(fixture);
	assert_false(fixture_has_txt(fixture, "*.5.2.1", "cnam=BLOCK"));
}

TEST(undo__future_slot__refused, FIXTURE)
{
	char text[64];

	snprintf(text, sizeof text, "%s %zu", fixture_action(fixture, 1), fixture->n_slots + 1);
	fixture_add_txt(fixture, "_undo", text);
	refused(fixture, "no such change");
}

TEST(undo__mixed_message__refused, FIXTURE)
{
	static const struct {
		const char *first;
		const char *second;
		size_t slot;
	} rows[] = { { "_undo", "_undo.3.2.1", 1 }, { "_undo.3.2.1", "_undo", 1 },
		{ "_undo.3.2.1", "host", 1 }, { "_undo.3.2.1", "_undo.4.2.1", 2 } };

	fixture_as_authority(fixture);
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		undo(fixture, rows[i].first, 1);
		undo(fixture, rows[i].second, rows[i].slot);
		refused(fixture, "for one action");
	}
}

TEST(undo__slot_expired__refused, FIXTURE)
{
	set(fixture, "3.2.1", "cnam=A");
	fixture->n_slots_expired = fixture->n_slots;
	undo(fixture, "_undo.3.2.1", fixture->n_slots);
	refused(fixture, "older than the retention period");
}

TEST(undo__index_search_too_long__refused, FIXTURE)
{
	set(fixture, "3.2.1", "cnam=A");
	fixture->has_huge_history = true;
	undo(fixture, "_undo.3.2.1", fixture->n_slots);
	refused(fixture, "too much has changed since");
}

TEST(undo__large_slots_since__only_by_the_authority, FIXTURE)
{
	static uint8_t rdatas[50][60000];
	char name[16];

	set(fixture, "3.2.1", "cnam=A");
	const size_t slot = fixture->n_slots;
	fixture_as_authority(fixture);
	for (unsigned round = 0; round < 12; round++) { /* 3 MB each */
		for (uint8_t i = 0; i < 50; i++) {
			snprintf(name, sizeof name, "host%u", i);
			rdatas[i][0] = i;
			fixture_change(fixture, name, round % 2 ? CLASS_NONE : CLASS_IN, 65400, 0,
			    (struct blob){ rdatas[i], sizeof rdatas[i] });
		}
		set(fixture, "3.2.1", round % 2 ? "x-note=A" : "x-note=B");
	}
	fixture_as(fixture, "1510");
	undo(fixture, "_undo.3.2.1", slot);
	refused(fixture, "too much has changed since");
	fixture_as_authority(fixture);
	set(fixture, "_undo.3.2.1", fixture_action(fixture, slot));
	assert_true(fixture_has_txt(fixture, "3.2.1", "cnam=ACME"));
}

/* Force a change as the authority. @return its slot. */
static size_t
force(struct fixture *fixture, const char *name, const char *text)
{
	fixture_as_authority(fixture);
	fixture_force(fixture);
	set(fixture, name, text);
	return fixture->n_slots;
}

/* Allocate the block 129* to 1510. Its numbers can have extensions. */
static void
allocate(struct fixture *fixture)
{
	fixture_add_txt(fixture, "*.9.2.1", "ocn=1510");
	fixture_add_txt(fixture, "*.9.2.1", "lrn=+1290");
	(void)force(fixture, "*.9.2.1", "digits=4-5");
}

TEST(undo__forced_after_block_is_gone__assignment_ends, FIXTURE)
{
	allocate(fixture);
	const size_t slot = force(fixture, "1.9.2.1", "cnam=A");
	(void)force(fixture, "*.9.2.1", "status=returned");
	assert_true(fixture_has_txt(fixture, "1.9.2.1", "ocn=1510"));
	(void)force(fixture, "_undo", fixture_action(fixture, slot));
	assert_true(fixture_is_empty(fixture, "1.9.2.1"));
}

TEST(undo__entry_forced_twice__counted_as_unchanged, FIXTURE)
{
	const size_t slot = force(fixture, "*.5.2.1", "cnam=A");

	(void)force(fixture, "_undo", fixture_action(fixture, slot));
	(void)force(fixture, "_undo", fixture_action(fixture, slot));
	assert_int_equal(fixture->out.undone[UNDO_CHANGED], 0);
	assert_int_equal(fixture->out.undone[UNDO_UNCHANGED], 1);
}

TEST(undo__allocated_and_released_in_one_action__refused, FIXTURE)
{
	import(fixture, "1.4.4", "ocn=1510");
	import(fixture, "1.4.4", "status=released");
	undo(fixture, "_undo.1.4.4", fixture->n_slots);
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_ALLOCATED);
}

/* The authority need not wait until the mistaken number has aged. */
TEST(undo__extension_became_a_number_until_undone__restored, FIXTURE)
{
	fixture_add_txt(fixture, "1.9.2.1", "digits=4-5");
	(void)force(fixture, "1.9.2.1", "ocn=1510");
	set(fixture, "0.1.9.2.1", "cnam=DESK");
	const size_t slot = force(fixture, "1.9.2.1", "status=returned");
	set(fixture, "0.1.9.2.1", "ocn=1510");
	set(fixture, "_undo", fixture_action(fixture, fixture->n_slots));
	set(fixture, "_undo", fixture_action(fixture, slot));
	assert_true(fixture_has_txt(fixture, "0.1.9.2.1", "cnam=DESK"));
}

/* Only the authority ends or revives an allocation, but its holder may undo other changes of it. */
TEST(undo__locality_of_an_allocation__by_its_holder, FIXTURE)
{
	allocate(fixture);
	fixture_as(fixture, "1510");
	set(fixture, "*.9.2.1", "locality=HERE");
	undo(fixture, "_undo.9.2.1", fixture->n_slots);
	fixture_done(fixture);
	assert_false(fixture_has_txt(fixture, "*.9.2.1", "locality=HERE"));
}

/* A block with what is inside it. */
TEST(undo__block__numbers_inside_too, FIXTURE)
{
	fixture_add_txt(fixture, "*.5.2.1", "cnam=BLOCK");
	fixture_add_txt(fixture, "7.5.2.1", "cnam=INSIDE");
	fixture_add_txt(fixture, "3.2.1", "cnam=OUTSIDE");
	fixture_done(fixture);
	undo(fixture, "_undo.*.5.2.1", fixture->n_slots);
	fixture_done(fixture);
	assert_false(fixture_has_txt(fixture, "*.5.2.1", "cnam=BLOCK"));
	assert_false(fixture_has_txt(fixture, "7.5.2.1", "cnam=INSIDE"));
	assert_true(fixture_has_txt(fixture, "3.2.1", "cnam=OUTSIDE"));
}

/* All that an action changed; what has changed since stays. */
TEST(undo__whole_action__own_changes_that_stand, FIXTURE)
{
	fixture_add_txt(fixture, "3.2.1", "cnam=A");
	fixture_add_txt(fixture, "3.2.1.w", "zip=10027");
	fixture_add_txt(fixture, "7.5.2.1", "cnam=B");
	fixture_add_txt(fixture, "8.5.2.1", "cnam=C");
	fixture_done(fixture);
	size_t slot = fixture->n_slots;
	set(fixture, "7.5.2.1", "cnam=LATER");
	fixture_as(fixture, "5678");
	undo(fixture, "_undo", slot);
	fixture_expect(fixture, REFUSED, ERROR_CODE_UNDO);
	assert_true(fixture_has_txt(fixture, "3.2.1", "cnam=A"));
	fixture_as(fixture, "1510");
	undo(fixture, "_undo", slot);
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "3.2.1", "cnam=ACME"));
	assert_false(fixture_has_txt(fixture, "3.2.1.w", "zip=10027"));
	assert_true(fixture_has_txt(fixture, "7.5.2.1", "cnam=LATER"));
	assert_false(fixture_has_txt(fixture, "8.5.2.1", "cnam=C"));
	assert_int_equal(fixture->out.undone[UNDO_CHANGED], 2);
	assert_int_equal(fixture->out.undone[UNDO_REFUSED], 1);
	undo(fixture, "_undo", slot);
	fixture_done(fixture);
	assert_int_equal(fixture->out.undone[UNDO_UNCHANGED], 2);
	assert_int_equal(fixture->out.transaction.n_changes, 0);
}

/* An action of several requests is undone, and nothing that came between. */
TEST(undo__import__only_its_requests, FIXTURE)
{
	import(fixture, "3.2.1", "cnam=A");
	set(fixture, "8.5.2.1", "cnam=BEFORE");
	import(fixture, "7.5.2.1", "cnam=A");
	set(fixture, "7.5.2.1", "x-note=between");
	set(fixture, "9.5.2.1", "cnam=OTHER");
	import(fixture, "3.2.1.w", "zip=10027");
	import(fixture, "7.5.2.1", "cnam=B");
	import(fixture, "8.5.2.1", "cnam=A");
	undo(fixture, "_undo", fixture->n_slots);
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "3.2.1", "cnam=ACME"));
	assert_false(fixture_has_txt(fixture, "3.2.1.w", "zip=10027"));
	assert_true(fixture_has_txt(fixture, "7.5.2.1", "x-note=between"));
	assert_true(fixture_has_txt(fixture, "8.5.2.1", "cnam=BEFORE"));
	assert_true(fixture_has_txt(fixture, "9.5.2.1", "cnam=OTHER"));
}

/* Rule: the part of an action is found by the index, also if it is forced or
 * undone already. Otherwise a large undo takes quadratic time. */
TEST(undo__part_of_import__later_slots_not_read, FIXTURE)
{
	char text[64];

	import(fixture, "9.2.1", "ocn=1510");
	snprintf(text, sizeof text, "%s %zu", fixture_action(fixture, fixture->n_slots),
	    fixture->n_slots);
	for (unsigned i = 0; i < 20; i++)
		set(fixture, "7.5.2.1", i % 2 ? "cnam=B" : "cnam=C");
	fixture_as_authority(fixture);
	for (unsigned i = 0; i < 3; i++) {
		if (i == 2)
			fixture_force(fixture);
		fixture->n_slots_read = 0;
		set(fixture, "_undo", text);
		assert_in_range(fixture->n_slots_read, 1, 2);
	}
	assert_true(fixture_is_empty(fixture, "9.2.1"));
}

/* Rule: the authority's undo reads no slots of other numbers either. */
TEST(undo__last_of_authority__other_slots_not_read, FIXTURE)
{
	fixture_as_authority(fixture);
	set(fixture, "9.9.9.9", "cnam=A");
	for (unsigned i = 0; i < 20; i++)
		set(fixture, "7.5.2.1", i % 2 ? "cnam=B" : "cnam=C");
	fixture->n_slots_read = 0;
	set(fixture, "_undo.9.9.9.9", "last");
	assert_in_range(fixture->n_slots_read, 1, 2);
	assert_true(fixture_is_empty(fixture, "9.9.9.9"));
}

/* For one number of a large action, only its own slot is read. */
TEST(undo__number_of_large_import__one_slot_read, FIXTURE)
{
	char name[32];

	for (unsigned i = 0; i < 30; i++) {
		snprintf(name, sizeof name, "%u.%u.5.2.1", i % 10, i / 10);
		import(fixture, name, "cnam=A");
	}
	undo(fixture, "_undo.3.1.5.2.1", fixture->n_slots);
	fixture_done(fixture);
	assert_true(fixture_is_empty(fixture, "3.1.5.2.1"));
	assert_true(fixture_has_txt(fixture, "4.1.5.2.1", "cnam=A"));
	assert_int_equal(fixture->n_slots_read, 1);
}

/* The number goes back to its block, after an edit and after a port. It does
 * not age. */
TEST(undo__number_in_block__stays_reachable, FIXTURE)
{
	set(fixture, "7.5.2.1", "cnam=BOB");
	undo(fixture, "_undo.7.5.2.1", fixture->n_slots);
	fixture_done(fixture);
	assert_true(fixture_is_empty(fixture, "7.5.2.1"));
	fixture_as_authority(fixture);
	fixture_force(fixture);
	set(fixture, "7.5.2.1", "ocn=5678");
	fixture_as_authority(fixture);
	undo(fixture, "_undo.7.5.2.1", fixture->n_slots);
	fixture_done(fixture);
	assert_true(fixture_is_empty(fixture, "7.5.2.1"));
}

/* The number is aging again, with its records. */
TEST(undo__reinstate__can_be_reinstated_again, FIXTURE)
{
	set(fixture, "3.2.1", "status=released");
	set(fixture, "3.2.1", "status=reinstated");
	undo(fixture, "_undo.3.2.1", fixture->n_slots);
	fixture_done(fixture);
	set(fixture, "3.2.1", "status=reinstated");
	assert_true(fixture_has_txt(fixture, "3.2.1", "cnam=ACME"));
}

/* A later change that was undone is no obstacle. */
TEST(undo__two_slots__both_reverted, FIXTURE)
{
	set(fixture, "3.2.1", "cnam=A");
	set(fixture, "3.2.1", "cnam=B");
	size_t slot = fixture->n_slots;
	undo(fixture, "_undo", slot);
	fixture_done(fixture);
	undo(fixture, "_undo", slot - 1);
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "3.2.1", "cnam=ACME"));
}

/* An undo is no way around frozen=yes. */
TEST(undo__in_frozen_block__refused, FIXTURE)
{
	set(fixture, "7.5.2.1", "cnam=A");
	set(fixture, "7.5.2.1", "cnam=B");
	size_t slot = fixture->n_slots;
	fixture_as_authority(fixture);
	set(fixture, "*.5.2.1", "frozen=yes");
	fixture_as(fixture, "1510");
	undo(fixture, "_undo.7.5.2.1", slot);
	fixture_expect(fixture, REFUSED, ERROR_CODE_LOCKED);
}

/* A change of the block is not the number's last change. */
TEST(undo__last__passes_over_inherited_changes, FIXTURE)
{
	set(fixture, "7.5.2.1", "cnam=A");
	set(fixture, "7.5.2.1", "cnam=B");
	set(fixture, "*.5.2.1", "x-site=1");
	set(fixture, "_undo.7.5.2.1", "last");
	assert_true(fixture_has_txt(fixture, "7.5.2.1", "cnam=A"));
}

/* If each line searched the whole slot, a long message could keep the leader busy for many
 * seconds. */
TEST(undo__many_lines_for_a_large_slot__one_search, FIXTURE)
{
	char name[32];

	SLOW_TEST();
	for (unsigned i = 0; i < 2000; i++) {
		snprintf(name, sizeof name, "%u.%u.%u.%u.5.2.1.w", i % 10, i / 10 % 10,
		    i / 100 % 10, i / 1000);
		fixture_add_txt(fixture, name, "zip=00476");
	}
	fixture_done(fixture);
	for (unsigned i = 0; i < 5000; i++)
		undo(fixture, "_undo.0.0.0.0.5.2.1", fixture->n_slots);
	fixture_done(fixture);
	assert_in_range(fixture->out.work, 1, 10000);
}

/* Rule: a corrupt journal stops an undo, not the leader. */
TEST(undo__slot_is_corrupt__refused, FIXTURE)
{
	set(fixture, "3.2.1", "cnam=A");
	fixture->slots[fixture->n_slots - 1].len--;
	undo(fixture, "_undo.3.2.1", fixture->n_slots);
	fixture_expect(fixture, REFUSED, ERROR_CODE_UNDO);
}

/* Rule: so do changes that do not lead to the present records. */
TEST(undo__slots_do_not_fit__refused, FIXTURE)
{
	set(fixture, "3.2.1", "cnam=A");
	set(fixture, "3.2.1", "cnam=B");
	fixture->slots[fixture->n_slots - 1] = fixture->slots[fixture->n_slots - 2];
	undo(fixture, "_undo.3.2.1", fixture->n_slots);
	fixture_expect(fixture, REFUSED, ERROR_CODE_UNDO);
	undo(fixture, "_undo.3.2.1", fixture->n_slots - 2);
	refused(fixture, "do not lead to the present records");
}

/* Also if the number has had to keep its default route since. */
TEST(undo__port_after_block_moved__earlier_holder, FIXTURE)
{
	static const char *const ways[] = { "ocn=9999", "ocn=5678", "status=returned",
		"status=released" };
	char name[] = "0.9.2.1";

	(void)force(fixture, "5678._ocn", "default-lrn=+1260");
	for (size_t i = 0; i < 4; i++, name[0]++) {
		allocate(fixture);
		const size_t slot = force(fixture, name, "ocn=5678");
		(void)force(fixture, "*.9.2.1", ways[i]);
		set(fixture, "_undo", fixture_action(fixture, slot));
		assert_true(fixture_has_txt(fixture, name, "ocn=1510"));
	}
}

TEST(undo__transfer__later_assignments_stay, FIXTURE)
{
	allocate(fixture);
	set(fixture, "1.9.2.1", "cnam=OLD");
	fixture_add_txt(fixture, "*.9.2.1", "lrn=+1260");
	const size_t slot = force(fixture, "*.9.2.1", "ocn=5678");
	set(fixture, "2.9.2.1", "cnam=NEW");
	fixture_add_txt(fixture, "_undo.*.9.2.1", "last");
	fixture_expect(fixture, REFUSED, ERROR_CODE_UNDO);
	set(fixture, "_undo.*.9.2.1", fixture_action(fixture, slot));
	assert_true(fixture_has_txt(fixture, "*.9.2.1", "lrn=+1290"));
	set(fixture, "*.9.2.1", "lrn=+1291"); /* it is inherited again */
	assert_true(fixture_has_txt(fixture, "1.9.2.1", "lrn=+1291"));
	assert_true(fixture_has_txt(fixture, "2.9.2.1", "ocn=5678"));
	assert_true(fixture_has_txt(fixture, "2.9.2.1", "lrn=+1260"));
}

/* The gaining carrier's entries are no part of the allocation, so they do not hold it up. */
TEST(undo__transfer_before_a_new_entry__both_tables_stay, FIXTURE)
{
	allocate(fixture);
	set(fixture, "1.9.2.1", "cnam=OLD");
	set(fixture, "*.2.9.2.1", "lrn=+1291");
	const size_t slot = force(fixture, "*.9.2.1", "ocn=5678");
	set(fixture, "*.9.2.1", "lrn=+1260");
	set(fixture, "_undo", fixture_action(fixture, slot));
	assert_int_equal(fixture->out.transaction.n_changes, 2); /* the block, and a timer */
	assert_true(fixture_has_txt(fixture, "1510._route.2.9.2.1", "lrn=+1291"));
	assert_true(fixture_has_txt(fixture, "5678._route.9.2.1", "lrn=+1260"));
}

TEST(undo__port__newer_extensions_go_back_too, FIXTURE)
{
	allocate(fixture);
	set(fixture, "1.9.2.1", "cnam=COMPANY");
	fixture_add_txt(fixture, "2.9.2.1", "ocn=5678");
	const size_t slot = force(fixture, "1.9.2.1", "ocn=5678");
	set(fixture, "0.1.9.2.1", "lrn=+1260");
	set(fixture, "0.2.9.2.1", "lrn=+1260");
	set(fixture, "_undo", fixture_action(fixture, slot));
	assert_true(fixture_has_txt(fixture, "0.1.9.2.1", "ocn=1510"));
	assert_false(fixture_has_txt(fixture, "0.1.9.2.1", "lrn=+1260"));
	assert_true(fixture_is_empty(fixture, "0.2.9.2.1"));
}

TEST(undo__assignment_with_newer_extension__needs_force, FIXTURE)
{
	allocate(fixture);
	const size_t slot = force(fixture, "1.9.2.1", "cnam=COMPANY");
	set(fixture, "0.1.9.2.1", "lrn=+1260");
	set(fixture, "_undo", fixture_action(fixture, slot));
	assert_int_equal(fixture->out.undone[UNDO_REFUSED], 1);
	assert_int_equal(fixture->out.transaction.n_changes, 0);
	force(fixture, "_undo", fixture_action(fixture, slot));
	assert_true(fixture_is_empty(fixture, "0.1.9.2.1"));
	assert_int_equal(fixture->out.n_warnings, 1);
	assert_int_equal(fixture->out.warnings[0].code, WARNING_CODE_ALSO_REMOVED);
}

/* The records that are saved during aging include the numbering record. */
TEST(undo__reinstated_block__keeps_its_lengths, FIXTURE)
{
	const struct blob owner = fixture_owner(fixture, "*.9.2.1");

	allocate(fixture);
	const struct node before = fake_view_get(&fixture->fake, owner);
	(void)force(fixture, "*.9.2.1", "status=released");
	set(fixture, "*.9.2.1", "status=reinstated");
	set(fixture, "_undo.*.9.2.1", "last");
	set(fixture, "*.9.2.1", "status=reinstated");
	assert_true(blob_equal(fake_view_get(&fixture->fake, owner).rrsets, before.rrsets));
}

/* Both leave the number with the holder of its block, but only the release ends a subscription. */
TEST(events_permit__limited_key_in_its_block__undoes_but_does_not_release, FIXTURE)
{
	fixture_as_authority(fixture);
	fixture_force(fixture);
	set(fixture, "12._pool", "aging=0");
	fixture_use_scoped_key(fixture, "robot.1510.", ROLE_CARRIER, "1510", KEY_SCOPE_CHANGE);
	set(fixture, "7.5.2.1", "cnam=NEW");
	const size_t slot = fixture->n_slots;
	fixture_add_txt(fixture, "7.5.2.1", "status=released");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	undo(fixture, "_undo.7.5.2.1", slot);
	fixture_done(fixture);
	assert_false(fixture_has_txt(fixture, "7.5.2.1", "cnam=NEW"));
}

/* The authority need not wait until a number with a digit too many has aged. A carrier must. */
TEST(nesting_rule_check__longer_number_undone__gives_way_to_the_authority, FIXTURE)
{
	fixture_as_authority(fixture);
	set(fixture, "1.9.2.1", "ocn=1510");
	undo(fixture, "_undo.1.9.2.1", fixture->n_slots);
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "9.2.1", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_OVERLAP);
	fixture_as_authority(fixture);
	set(fixture, "9.2.1", "ocn=1510");
}

/* The subscriber's PIN outlasts a mistaken release. */
TEST(undo__release__pin_stays, FIXTURE)
{
	set(fixture, "3.2.1", "status=released");
	undo(fixture, "_undo.3.2.1", fixture->n_slots);
	fixture_done(fixture);
	assert_true(fixture_has_pin(fixture, "3.2.1"));
}

/* --- a change of values, and later changes of other values */

static struct blob
route_to(struct fixture *fixture, unsigned preference, const char *host)
{
	char regexp[64];

	snprintf(regexp, sizeof regexp, "!^.*$!sip:123@%s!", host);
	return fixture_naptr(fixture, preference, "E2U+sip", regexp);
}

/* Set the value `route`. @return the slot. */
static size_t
reroute(struct fixture *fixture, const char *name, const char *host)
{
	fixture_delete(fixture, name, TYPE_TXT, fixture_txt(fixture, "route"));
	fixture_add(fixture, name, TYPE_NAPTR, route_to(fixture, 10, host));
	fixture_done(fixture);
	return fixture->n_slots;
}

static bool
has_route(struct fixture *fixture, const char *name, const char *host)
{
	return fixture_has(fixture, name, TYPE_NAPTR, route_to(fixture, 10, host));
}

static void
unset(struct fixture *fixture, const char *name, const char *text)
{
	fixture_delete(fixture, name, TYPE_TXT, fixture_txt(fixture, text));
	fixture_done(fixture);
}

/* Undo a whole action, which has changed one name. */
static void
expect_undo(struct fixture *fixture, size_t slot, enum undo_result result)
{
	undo(fixture, "_undo", slot);
	fixture_done(fixture);
	assert_int_equal(fixture->out.undone[result], 1);
	assert_int_equal(fixture->out.transaction.n_changes > 0, result == UNDO_CHANGED);
}

static struct numbering
numbering_at(struct fixture *fixture, const char *name)
{
	return numbering_in(
	    fake_view_get(&fixture->fake, fixture_owner(fixture, name)).rrsets, false);
}

TEST(undo_values__other_values_changed_since__they_stay, FIXTURE)
{
	fixture_add_txt(fixture, "3.2.1.w", "zip=10027");
	const size_t slot = reroute(fixture, "3.2.1", "wrong.test");
	set(fixture, "3.2.1.w", "note=later");
	set(fixture, "3.2.1", "lrn=+1250");
	unset(fixture, "3.2.1", "cnam=ACME");
	fixture_set_pin(fixture, "3.2.1", 8);
	fixture_done(fixture);
	expect_undo(fixture, slot, UNDO_CHANGED);
	assert_true(has_route(fixture, "3.2.1", "example.net"));
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_NAPTR), 2);
	assert_true(fixture_has_txt(fixture, "3.2.1", "lrn=+1250"));
	assert_false(fixture_has_txt(fixture, "3.2.1", "cnam=ACME"));
	assert_true(fixture_has_txt(fixture, "3.2.1.w", "note=later"));
	assert_false(fixture_has_txt(fixture, "3.2.1.w", "zip=10027"));
	assert_true(fixture_has_pin(fixture, "3.2.1"));
	/* a second run has nothing to do, and the undo can be undone */
	const size_t undo_slot = fixture->n_slots;
	expect_undo(fixture, slot, UNDO_UNCHANGED);
	set(fixture, "3.2.1.w", "note=last");
	expect_undo(fixture, undo_slot, UNDO_CHANGED);
	assert_true(has_route(fixture, "3.2.1", "wrong.test"));
}

/* The backup would otherwise fail over from a route that it was not meant for. */
TEST(undo_values__backup_added_since__route_stays, FIXTURE)
{
	const size_t slot = reroute(fixture, "3.2.1", "new.test");

	fixture_add(fixture, "3.2.1", TYPE_NAPTR, route_to(fixture, 20, "backup.test"));
	fixture_done(fixture);
	expect_undo(fixture, slot, UNDO_REFUSED);
}

TEST(undo_values__one_of_two_changed_since__both_stay, FIXTURE)
{
	fixture_add_txt(fixture, "3.2.1", "cnam=NEW");
	const size_t slot = reroute(fixture, "3.2.1", "new.test");
	set(fixture, "3.2.1", "cnam=ACME");
	expect_undo(fixture, slot, UNDO_REFUSED);
}

TEST(undo_values__new_subscriber_since__refused, FIXTURE)
{
	const size_t slot = reroute(fixture, "3.2.1", "new.test");

	fixture_same_subscriber(fixture, "3.2.1");
	set(fixture, "3.2.1.w", "assignee=Jo Smith");
	expect_undo(fixture, slot, UNDO_REFUSED);
}

/* The next customer is on the same host, and may even have the same records. */
TEST(undo_values__released_and_assigned_since__refused, FIXTURE)
{
	(void)force(fixture, "12._pool", "aging=0");
	fixture_as(fixture, "1510");
	(void)reroute(fixture, "7.5.2.1", "old.test");
	const size_t slot = reroute(fixture, "7.5.2.1", "new.test");
	set(fixture, "7.5.2.1", "status=released");
	(void)reroute(fixture, "7.5.2.1", "new.test");
	expect_undo(fixture, slot, UNDO_REFUSED);
	set(fixture, "7.5.2.1.w", "note=later");
	expect_undo(fixture, slot, UNDO_REFUSED);
}

TEST(undo_values__release_since__no_obstacle_once_undone, FIXTURE)
{
	const size_t slot = reroute(fixture, "3.2.1", "new.test");

	set(fixture, "3.2.1.w", "note=later");
	set(fixture, "3.2.1", "status=released");
	const size_t release = fixture->n_slots;
	expect_undo(fixture, slot, UNDO_REFUSED);
	set(fixture, "_undo", fixture_action(fixture, release));
	expect_undo(fixture, slot, UNDO_CHANGED);
}

TEST(undo_values__earlier_subscriber__gets_no_later_pin_or_contact, FIXTURE)
{
	fixture_as_authority(fixture);
	const size_t slot = force(fixture, "3.2.1.w", "assignee=Bob");
	set(fixture, "3.2.1", "otc=LATER");
	set(fixture, "3.2.1.w", "contact=bob@mail.test");
	expect_undo(fixture, slot, UNDO_REFUSED);
	unset(fixture, "3.2.1.w", "contact=bob@mail.test");
	expect_undo(fixture, slot, UNDO_CHANGED);
	assert_true(fixture_has_txt(fixture, "3.2.1.w", "assignee=Jo"));

	const size_t again = force(fixture, "3.2.1.w", "assignee=Bob");
	fixture_set_pin(fixture, "3.2.1", 8);
	fixture_done(fixture);
	expect_undo(fixture, again, UNDO_REFUSED);
}

TEST(undo_values__pin_of_the_action__voided_unless_replaced, FIXTURE)
{
	for (uint8_t i = 8; i < 10; i++) {
		fixture_set_pin(fixture, "3.2.1", i);
		fixture_done(fixture);
	}
	const size_t slot = fixture->n_slots;
	set(fixture, "3.2.1.w", "note=later");
	expect_undo(fixture, slot - 1, UNDO_REFUSED);
	expect_undo(fixture, slot, UNDO_CHANGED);
	assert_false(fixture_has_pin(fixture, "3.2.1"));
}

/* Whoever sets a value again after its undo means it. */
TEST(undo_values__set_again_after_undo__refused, FIXTURE)
{
	const size_t slot = reroute(fixture, "3.2.1", "new.test");

	set(fixture, "3.2.1", "cnam=LATER");
	set(fixture, "_undo.3.2.1", "last");
	set(fixture, "3.2.1.w", "note=later");
	expect_undo(fixture, slot, UNDO_CHANGED);
	(void)reroute(fixture, "3.2.1", "new.test");
	expect_undo(fixture, slot, UNDO_REFUSED);
}

/* One frozen number must not fail the undo of all others. */
TEST(undo_values__frozen_since__skipped_for_its_carrier, FIXTURE)
{
	const size_t slot = reroute(fixture, "3.2.1", "new.test");

	(void)force(fixture, "3.2.1", "frozen=yes");
	fixture_as(fixture, "1510");
	expect_undo(fixture, slot, UNDO_REFUSED);
	fixture_as_authority(fixture);
	expect_undo(fixture, slot, UNDO_CHANGED);
	assert_true(fixture_has_txt(fixture, "3.2.1", "frozen=yes"));
}

TEST(undo_values__inherit__is_a_value, FIXTURE)
{
	set(fixture, "7.5.2.1", "cnam=A");
	set(fixture, "7.5.2.1", "cnam=B");
	set(fixture, "7.5.2.1", "inherit=defaults");
	const size_t slot = fixture->n_slots;
	expect_undo(fixture, slot - 1, UNDO_CHANGED);
	assert_true(numbering_at(fixture, "7.5.2.1").skips_table);
	expect_undo(fixture, slot, UNDO_CHANGED);
	assert_false(numbering_at(fixture, "7.5.2.1").skips_table);
	assert_true(fixture_has_txt(fixture, "7.5.2.1", "cnam=A"));
}

TEST(undo_values__entry__comes_and_goes_with_its_values, FIXTURE)
{
	const char *entry = "1510._route.5.2.1";
	const size_t first = reroute(fixture, "*.5.2.1", "a.test");

	set(fixture, "*.5.2.1", "cnam=LATER");
	const size_t second = fixture->n_slots;
	expect_undo(fixture, first, UNDO_CHANGED);
	assert_int_equal(fixture_count(fixture, entry, TYPE_NAPTR), 0);
	assert_true(fixture_has_txt(fixture, entry, "cnam=LATER"));
	const size_t third = fixture->n_slots;
	expect_undo(fixture, second, UNDO_CHANGED);
	assert_true(fixture_is_empty(fixture, entry));
	expect_undo(fixture, third, UNDO_CHANGED);
	assert_true(has_route(fixture, entry, "a.test"));
	assert_true(fixture_has_txt(fixture, entry, "ocn=1510"));
}

TEST(undo_values__assignment__still_stopped_by_any_edit, FIXTURE)
{
	const size_t slot = reroute(fixture, "7.5.2.1", "a.test");

	set(fixture, "7.5.2.1.w", "note=later");
	expect_undo(fixture, slot, UNDO_REFUSED);
}

/* The assignment stays, so it must not lose the route that the same import gave it. */
TEST(undo_values__part_after_the_assignment__stays_too, FIXTURE)
{
	char text[64];

	import(fixture, "7.5.2.1", "cnam=A");
	import(fixture, "7.5.2.1", "lrn=+1250");
	snprintf(text, sizeof text, "%s %zu", fixture_action(fixture, fixture->n_slots),
	    fixture->n_slots);
	set(fixture, "7.5.2.1.w", "note=later");
	set(fixture, "_undo", text);
	assert_int_equal(fixture->out.undone[UNDO_REFUSED], 1);
}

TEST(undo_values__beyond_the_limit_of_a_name__refused, FIXTURE)
{
	char text[256];
	size_t slot = 0;

	for (unsigned round = 0; round < 2; round++) {
		for (unsigned i = 0; i < 3; i++) {
			snprintf(text, sizeof text, "x-%u%u=%0240u", round, i, 0u);
			set(fixture, "3.2.1.w", text);
		}
		if (round > 0)
			break;
		fixture_delete_name(fixture, "3.2.1.w");
		set(fixture, "3.2.1.w", "assignee=Jo");
		slot = fixture->n_slots;
	}
	expect_undo(fixture, slot, UNDO_REFUSED);
}

/* --- labels, reservations and suspension */

TEST(undo_values__labels__each_is_a_value, FIXTURE)
{
	static const char *const names[][2] = { { "3.2.1.w", "3.2.1.w" },
		{ "*.5.2.1.w", "5.2.1.1510._ocn.w" } };

	for (size_t i = 0; i < 2; i++) {
		set(fixture, names[i][0], "my-account=C12");
		set(fixture, names[i][0], "my-account=WRONG");
		const size_t slot = fixture->n_slots;
		set(fixture, names[i][0], "my-ticket=T1");
		expect_undo(fixture, slot, UNDO_CHANGED);
		assert_true(fixture_has_txt(fixture, names[i][1], "my-account=C12"));
		expect_undo(fixture, slot + 1, UNDO_CHANGED);
		assert_false(fixture_has_txt(fixture, names[i][1], "my-ticket=T1"));
		expect_undo(fixture, slot - 1, UNDO_CHANGED);
	}
	assert_true(fixture_is_empty(fixture, names[1][1]));
}

TEST(undo_values__prefix__route_and_label_are_independent, FIXTURE)
{
	const size_t slot = reroute(fixture, "*.5.2.1", "a.test");

	set(fixture, "*.5.2.1.w", "my-supplier=Acme");
	expect_undo(fixture, slot, UNDO_CHANGED);
	assert_true(fixture_is_empty(fixture, "1510._route.5.2.1"));
	assert_true(fixture_has_txt(fixture, "5.2.1.1510._ocn.w", "my-supplier=Acme"));
	set(fixture, "_undo.*.5.2.1", fixture_action(fixture, slot + 1));
	assert_true(fixture_is_empty(fixture, "5.2.1.1510._ocn.w"));
}

TEST(undo__allocation_for_a_quote__reservation_returns, FIXTURE)
{
	const char *entry = "7.5.2.1.1510._ocn.w";

	set(fixture, entry, "reserved-for=Q1");
	const size_t slot = fixture->n_slots;
	fixture_add_txt(fixture, "7.5.2.1", "cnam=A");
	unset(fixture, entry, "reserved-for=Q1");
	set(fixture, "_undo", fixture_action(fixture, fixture->n_slots));
	assert_true(fixture_is_empty(fixture, "7.5.2.1"));
	assert_true(fixture_has_txt(fixture, entry, "reserved-for=Q1"));
	/* an extension belongs to the reservation, and must not be left alone */
	set(fixture, entry, "reserved-until=2099-01-01T00:00:00Z");
	expect_undo(fixture, slot, UNDO_REFUSED);
}

TEST(undo_values__route_of_a_number_suspended_since__parked_route_changes, FIXTURE)
{
	const size_t slot = reroute(fixture, "3.2.1", "wrong.test");

	set(fixture, "3.2.1.w", "suspended=yes");
	expect_undo(fixture, slot, UNDO_CHANGED);
	assert_true(fixture_has_txt(fixture, "3.2.1", "route=none"));
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_NAPTR), 0);
	unset(fixture, "3.2.1.w", "suspended");
	assert_true(has_route(fixture, "3.2.1", "example.net"));
}

TEST(undo_values__suspension__keeps_a_route_edited_meanwhile, FIXTURE)
{
	set(fixture, "3.2.1.w", "suspended=sip:barred@media.test");
	const size_t slot = fixture->n_slots;
	(void)reroute(fixture, "3.2.1", "new.test");
	expect_undo(fixture, slot, UNDO_CHANGED);
	assert_true(has_route(fixture, "3.2.1", "new.test"));
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_NAPTR), 1);
	assert_false(numbering_at(fixture, "3.2.1").is_parked);
	/* that edit can be undone after the suspension too */
	expect_undo(fixture, slot + 1, UNDO_CHANGED);
	assert_true(has_route(fixture, "3.2.1", "example.net"));
}

TEST(undo_values__parked_service__stays_a_value_of_its_own, FIXTURE)
{
	const struct blob mail =
	    fixture_naptr(fixture, 30, "E2U+email:mailto", "!^.*$!mailto:jo@a.test!");

	fixture_add(fixture, "3.2.1", TYPE_NAPTR, mail);
	fixture_done(fixture);
	const size_t slot = reroute(fixture, "3.2.1", "wrong.test");
	set(fixture, "3.2.1.w", "suspended=yes");
	expect_undo(fixture, slot, UNDO_CHANGED);
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_NAPTR), 0);
	expect_undo(fixture, slot + 1, UNDO_CHANGED);
	assert_true(has_route(fixture, "3.2.1", "example.net"));
	assert_true(fixture_has(fixture, "3.2.1", TYPE_NAPTR, mail));
}

TEST(undo_values__resumption__parks_a_route_edited_since, FIXTURE)
{
	set(fixture, "3.2.1.w", "suspended=yes");
	unset(fixture, "3.2.1.w", "suspended");
	const size_t slot = fixture->n_slots;
	(void)reroute(fixture, "3.2.1", "new.test");
	expect_undo(fixture, slot, UNDO_CHANGED);
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_NAPTR), 0);
	unset(fixture, "3.2.1.w", "suspended");
	assert_true(has_route(fixture, "3.2.1", "new.test"));
}

TEST(undo__suspension__newer_extension_resumes_too, FIXTURE)
{
	allocate(fixture);
	(void)reroute(fixture, "1.9.2.1", "pbx.test");
	const size_t slot = reroute(fixture, "0.1.9.2.1", "old.test") + 1;
	(void)reroute(fixture, "0.1.9.2.1", "wrong.test");
	set(fixture, "1.9.2.1.w", "suspended=yes");
	(void)reroute(fixture, "1.1.9.2.1", "desk.test");
	expect_undo(fixture, slot, UNDO_CHANGED);
	assert_int_equal(fixture_count(fixture, "0.1.9.2.1", TYPE_NAPTR),
	    fixture_count(fixture, "1.9.2.1", TYPE_NAPTR));
	set(fixture, "_undo", fixture_action(fixture, slot + 1));
	assert_true(has_route(fixture, "1.9.2.1", "pbx.test"));
	assert_true(has_route(fixture, "0.1.9.2.1", "old.test"));
	assert_true(has_route(fixture, "1.1.9.2.1", "desk.test"));
}

TEST(undo__port__labels_and_suspension_return, FIXTURE)
{
	set(fixture, "3.2.1.w", "my-account=C12");
	set(fixture, "3.2.1.w", "suspended=yes");
	const size_t slot = force(fixture, "3.2.1", "ocn=5678");
	assert_false(fixture_has_txt(fixture, "3.2.1.w", "my-account=C12"));
	expect_undo(fixture, slot, UNDO_CHANGED);
	assert_true(fixture_has_txt(fixture, "3.2.1.w", "my-account=C12"));
	assert_true(fixture_has_txt(fixture, "3.2.1", "route=none"));
	unset(fixture, "3.2.1.w", "suspended");
	assert_true(has_route(fixture, "3.2.1", "example.net"));
}

/* --- later changes that lead to the same records */

TEST(undo_values__changed_and_changed_back__stays_until_both_are_undone, FIXTURE)
{
	set(fixture, "3.2.1.w", "suspended=yes");
	const size_t slot = fixture->n_slots;
	unset(fixture, "3.2.1.w", "suspended");
	set(fixture, "3.2.1.w", "suspended=yes");
	expect_undo(fixture, slot, UNDO_REFUSED);
	/* a resumption by mistake, and its undo, leave the second suspension in force */
	unset(fixture, "3.2.1.w", "suspended");
	expect_undo(fixture, fixture->n_slots, UNDO_CHANGED);
	expect_undo(fixture, slot, UNDO_REFUSED);
	for (size_t i = 3; i-- > 0;)
		expect_undo(fixture, slot + i, UNDO_CHANGED);
	assert_true(has_route(fixture, "3.2.1", "example.net"));
}

TEST(undo_values__one_of_two_changed_back__both_stay, FIXTURE)
{
	fixture_add_txt(fixture, "3.2.1", "cnam=NEW");
	const size_t slot = reroute(fixture, "3.2.1", "new.test");
	set(fixture, "3.2.1", "cnam=OTHER");
	(void)reroute(fixture, "3.2.1", "other.test");
	(void)reroute(fixture, "3.2.1", "new.test");
	expect_undo(fixture, slot + 1, UNDO_CHANGED);
	expect_undo(fixture, slot, UNDO_REFUSED);
}

TEST(undo_values__other_value_changed_back__no_obstacle, FIXTURE)
{
	const size_t slot = reroute(fixture, "3.2.1", "new.test");

	set(fixture, "3.2.1.w", "suspended=yes");
	unset(fixture, "3.2.1.w", "suspended");
	expect_undo(fixture, slot, UNDO_CHANGED);
	assert_true(has_route(fixture, "3.2.1", "example.net"));
}

TEST(undo__released_again__stays_released, FIXTURE)
{
	set(fixture, "3.2.1", "status=released");
	const size_t slot = fixture->n_slots;
	set(fixture, "3.2.1", "status=reinstated");
	set(fixture, "3.2.1", "status=released");
	expect_undo(fixture, slot, UNDO_REFUSED);
}

/* --- a sheet that agrees with a change by hand */

/* Let a sheet repeat the holder of a number that was changed by hand. @return the slot. */
static size_t
agree(struct fixture *fixture, const char *name)
{
	assert_true(numbering_at(fixture, name).is_edited);
	fixture_as_authority(fixture);
	fixture_prereq(fixture, "_force", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "sheet"));
	set(fixture, name, "ocn=1510");
	assert_false(numbering_at(fixture, name).is_edited);
	return fixture->n_slots;
}

/* The sheet still has the wrong route, so its next job must leave the number alone. */
TEST(undo__last__passes_over_an_agreement, FIXTURE)
{
	(void)reroute(fixture, "3.2.1", "wrong.test");
	undo(fixture, "_undo.3.2.1", agree(fixture, "3.2.1"));
	refused(fixture, "no such change");
	set(fixture, "_undo.3.2.1", "last");
	assert_true(has_route(fixture, "3.2.1", "example.net"));
	assert_true(numbering_at(fixture, "3.2.1").is_edited);
}

TEST(undo__assignment__not_stopped_by_an_agreement, FIXTURE)
{
	const size_t slot = reroute(fixture, "7.5.2.1", "a.test");

	(void)agree(fixture, "7.5.2.1");
	expect_undo(fixture, slot, UNDO_CHANGED);
	assert_true(fixture_is_empty(fixture, "7.5.2.1"));
}

/* --- reservations */

TEST(undo__reservation_of_a_number_sold_since__stays_canceled, FIXTURE)
{
	const char *entry = "7.5.2.1.1510._ocn.w";

	set(fixture, entry, "reserved-for=Q1");
	unset(fixture, entry, "reserved-for=Q1");
	const size_t slot = fixture->n_slots;
	set(fixture, "7.5.2.1", "cnam=SOLD");
	expect_undo(fixture, slot, UNDO_REFUSED);
	expect_undo(fixture, slot + 1, UNDO_CHANGED);
	expect_undo(fixture, slot, UNDO_CHANGED);
	assert_true(fixture_has_txt(fixture, entry, "reserved-for=Q1"));
}

TEST(undo__allocation_for_a_quote__stays_or_goes_as_one, FIXTURE)
{
	const char *entry = "7.5.2.1.1510._ocn.w";

	set(fixture, entry, "reserved-for=Q1");
	fixture_add_txt(fixture, "7.5.2.1", "cnam=A");
	unset(fixture, entry, "reserved-for=Q1");
	const size_t slot = fixture->n_slots;
	set(fixture, "7.5.2.1", "cnam=B");
	expect_undo(fixture, slot, UNDO_REFUSED);
	expect_undo(fixture, slot + 1, UNDO_CHANGED);
	expect_undo(fixture, slot, UNDO_CHANGED);
}

TEST_MAIN(NULL, NULL)
