/* Reserved numbers and blocks. */
#include "unit/unit.h"

#include "model/numbering.h"
#include "unit/rules/fixture.h"

#define FIXTURE fixture_setup_carriers, fixture_teardown, struct fixture *fixture

static void
set(struct fixture *fixture, const char *name, const char *text)
{
	fixture_add_txt(fixture, name, text);
	fixture_done(fixture);
}

static void
refused(struct fixture *fixture, const char *name, const char *text, enum error_code error_code)
{
	fixture_add_txt(fixture, name, text);
	fixture_expect(fixture, REFUSED, error_code);
}

/* No carrier allocates at, inside or around it, or ends the reservation. */
TEST(reserved__carrier__refused, FIXTURE)
{
	refused(fixture, "*.1.9.2.1", "reserved=x", ERROR_CODE_NOT_AUTHORIZED);
	fixture_as_authority(fixture);
	set(fixture, "*.1.9.2.1", "reserved=x");
	set(fixture, "8.2.1", "reserved=x");
	fixture_as(fixture, "1510");
	refused(fixture, "*.1.9.2.1", "ocn=1510", ERROR_CODE_RESERVED);
	refused(fixture, "1.1.9.2.1", "ocn=1510", ERROR_CODE_RESERVED);
	refused(fixture, "*.9.2.1", "ocn=1510", ERROR_CODE_RESERVED);
	refused(fixture, "1.8.2.1", "ocn=1510", ERROR_CODE_RESERVED);
	refused(fixture, "8.2.1", "status=released", ERROR_CODE_RESERVED);
	fixture_delete(fixture, "8.2.1", TYPE_TXT, fixture_txt(fixture, "reserved"));
	fixture_expect(fixture, REFUSED, ERROR_CODE_RESERVED);
	set(fixture, "2.9.2.1", "ocn=1510");
}

/* One changeset cannot delete all its entries, so its aging cannot end at once. */
TEST(reserved__aging_block_with_a_large_table__refused, FIXTURE)
{
	char name[32];
	char text[256];

	fixture_as_authority(fixture);
	set(fixture, "12._pool", "aging=45");
	for (int i = 0; i < 400; i++) {
		snprintf(name, sizeof name, "*.%d.%d.%d.5.2.1", i % 10, i / 10 % 10, i / 100);
		for (int k = 0; k < 12; k++) {
			snprintf(text, sizeof text, "x-%d=%0240d", k, 0);
			fixture_add_txt(fixture, name, text);
		}
	}
	fixture_done(fixture);
	set(fixture, "*.5.2.1", "status=released");
	refused(fixture, "*.5.2.1", "reserved=x", ERROR_CODE_TOO_LARGE);
	assert_non_null(strstr(fixture->out.reason.text, "end its aging first"));
	/* The authority ends the aging, and the leader deletes the remaining entries. */
	for (int i = 0; i < 2; i++) {
		const char *until = i == 0 ? "aging-until=1970-02-15" : "aging-until=1970-01-01";
		assert_true(fixture_has_txt(fixture, "*.5.2.1", until));
		if (i == 0)
			fixture_force(fixture);
		fixture_delete(fixture, "*.5.2.1", TYPE_TXT, fixture_txt(fixture, until));
		fixture_done(fixture);
	}
	set(fixture, "*.5.2.1", "reserved=x");
}

/* The authority's assignment ends it, and an undo brings it back. */
TEST(reserved__assigned__ends, FIXTURE)
{
	fixture_as_authority(fixture);
	fixture->is_unforced = true;
	set(fixture, "8.2.1", "reserved=x");
	set(fixture, "8.2.1", "ocn=1510");
	assert_int_equal(fixture_count(fixture, "8.2.1", TYPE_TXT), 1);
	refused(fixture, "8.2.1", "reserved=x", ERROR_CODE_IN_USE);
	fixture_change(fixture, "_undo", CLASS_IN, TYPE_TXT, 0,
	    fixture_txt(fixture, fixture_action(fixture, fixture->n_slots - 1)));
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "8.2.1", "reserved=x"));
}

/* So reservation_imply runs before numbering_rule_apply. */
TEST(reserved__implied_by_a_lock__is_a_numbering_fact, FIXTURE)
{
	fixture_as_authority(fixture);
	set(fixture, "*.1.9.2.1", "frozen=yes");
	assert_true(fixture_has_txt(fixture, "*.1.9.2.1", "reserved=by freeze"));
	const struct node node = fake_view_get(&fixture->fake, fixture_owner(fixture, "*.1.9.2.1"));
	assert_true(rrset_find(node.rrsets, TYPE_NUMBERING, &(struct rrset){ 0 }));
}

/* Inside a carrier's block it needs force, and no transfer takes it along.
 * Assignments in it stay. */
TEST(reserved__in_held_block__no_holder, FIXTURE)
{
	set(fixture, "1.1.5.2.1.w", "assignee=Jo");
	fixture_as_authority(fixture);
	fixture->is_unforced = true;
	refused(fixture, "*.1.5.2.1", "reserved=x", ERROR_CODE_IN_USE);
	fixture->is_unforced = false;
	set(fixture, "*.1.5.2.1", "reserved=x");
	assert_true(fixture_has_txt(fixture, "1.1.5.2.1", "ocn=1510"));
	assert_true(fixture_has_txt(fixture, "1.1.5.2.1.w", "assignee=Jo"));
	set(fixture, "2.1.5.2.1", "ocn=1510");
	set(fixture, "*.5.2.1", "ocn=5678");
	assert_int_equal(fixture_count(fixture, "*.1.5.2.1", TYPE_TXT), 1);
	assert_true(fixture_has_txt(fixture, "2.1.5.2.1", "ocn=1510"));
	fixture_as(fixture, "5678");
	refused(fixture, "3.1.5.2.1", "cnam=X", ERROR_CODE_RESERVED);
}

/* A reservation ends no assignment, so a release there is as reversible as elsewhere. Otherwise it
 * would let the losing carrier escape a port order. */
TEST(reserved__around_aging__reinstated_or_ported, FIXTURE)
{
	fixture_as_authority(fixture);
	set(fixture, "12._pool", "aging=45");
	fixture_as(fixture, "1510");
	set(fixture, "1.9.2.1", "ocn=1510");
	set(fixture, "1.9.2.1", "status=released");
	const size_t release = fixture->n_slots;
	fixture_as_authority(fixture);
	set(fixture, "*.9.2.1", "reserved=x");
	fixture_as(fixture, "1510");
	fixture_change(fixture, "_undo", CLASS_IN, TYPE_TXT, 0,
	    fixture_txt(fixture, fixture_action(fixture, release)));
	fixture_done(fixture);
	set(fixture, "1.9.2.1", "status=released");
	set(fixture, "1.9.2.1", "status=reinstated");

	fixture_as(fixture, "5678");
	fixture_add_txt(fixture, "_port", "order");
	set(fixture, "1.9.2.1", "ocn=5678");
	fixture_as(fixture, "1510");
	set(fixture, "1.9.2.1", "status=released");
	set(fixture, "_port.1.9.2.1", "approve");
	assert_true(fixture_has_txt(fixture, "1.9.2.1", "ocn=5678"));
}

/* A block without a holder is closed for as long as it is frozen. */
TEST(lock__no_holder__reserves, FIXTURE)
{
	fixture_as_authority(fixture);
	set(fixture, "*.9.2.1", "frozen=yes");
	fixture_as(fixture, "1510");
	refused(fixture, "1.9.2.1", "ocn=1510", ERROR_CODE_RESERVED);
	fixture_as_authority(fixture);
	fixture_delete(fixture, "*.9.2.1", TYPE_TXT, fixture_txt(fixture, "frozen=yes"));
	fixture_done(fixture);
	assert_true(fixture_is_empty(fixture, "*.9.2.1"));
}

/* Another lock does not hide it. */
TEST(lock__beside_port_lock__reserves, FIXTURE)
{
	fixture_as_authority(fixture);
	set(fixture, "9.2.1", "lock=port");
	set(fixture, "9.2.1", "frozen=yes");
	assert_true(fixture_has_txt(fixture, "9.2.1", "reserved=by freeze"));
}

TEST_MAIN(NULL, NULL)
