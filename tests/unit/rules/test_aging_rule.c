/*
 * A released number ages: nobody else can allocate it, but its last holder can
 * reinstate it and its subscriber can port it.
 */
#include "unit/unit.h"

#include "unit/rules/fixture.h"

#include "rules/validation.h"
#include "model/pin.h"
#include "model/aging.h"

#define UNTIL "1970-02-15" /* 45 days after the first */

enum { CODE = 77, HOUR = 3600 };
static const uint64_t day_ms = 86400000;

/* As fixture_setup_lengths, but with the default aging period. */
static int
setup(void **state)
{
	fixture_setup_lengths(state);
	struct fixture *fixture = *state;
	fixture_as_authority(fixture);
	fixture_delete(fixture, "12._pool", TYPE_TXT, fixture_txt(fixture, "aging"));
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	return 0;
}

#define FIXTURE setup, fixture_teardown, struct fixture *fixture

static void
release(struct fixture *fixture, const char *name)
{
	fixture_add_txt(fixture, name, "status=released");
	fixture_done(fixture);
}

/* Whether the name has saved records for aging until UNTIL. */
static bool
has_saved_records(struct fixture *fixture, const char *name)
{
	struct owner owner;

	aging_owner(&owner, fixture_owner(fixture, name), blob_of_text(UNTIL));
	return fake_view_get(&fixture->fake, owner_blob(&owner)).rrsets.len > 0;
}

/* Send the request with which the leader ends an aging period. */
static void
end_aging(struct fixture *fixture, const char *name, const char *text)
{
	struct actor actor = fixture->request.actor;

	fixture->request.actor = (struct actor){ .role = ROLE_REGISTRAR };
	fixture->request.channel = CHANNEL_CONTROL;
	fixture_delete(fixture, name, TYPE_TXT, fixture_txt(fixture, text));
	(void)fixture_send(fixture);
	fixture->request.actor = actor;
	fixture->request.channel = CHANNEL_UPDATE;
}

/* The zone shows the day and nothing else; PIN and whois data stay. */
TEST(release__number__ages, FIXTURE)
{
	release(fixture, "3.2.1");
	assert_true(fixture_has_txt(fixture, "3.2.1", "aging-until=" UNTIL));
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_TXT), 1);
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_NAPTR), 0);
	assert_true(fixture_has_pin(fixture, "3.2.1"));
	assert_false(fixture_is_empty(fixture, "3.2.1.w"));
	assert_true(has_saved_records(fixture, "3.2.1"));
	/* a second time is a slip */
	fixture_add_txt(fixture, "3.2.1", "status=released");
	fixture_expect(fixture, REFUSED, ERROR_CODE_AGING);
}

/* Otherwise the history would go on hiding the number from a later block. */
TEST(end__outside_of_blocks__has_an_event, FIXTURE)
{
	struct event_reader reader;
	struct history_event event;

	release(fixture, "3.2.1");
	fixture->now_ms = 45 * day_ms;
	end_aging(fixture, "3.2.1", "aging-until=" UNTIL);
	events_begin(&reader, fixture->out.transaction.events);
	assert_true(events_next(&reader, &event));
	assert_int_equal(event.kind, EVENT_RELEASED);
	assert_int_equal(strlen(event.from) + strlen(event.to) + event.detail.len, 0);
}

/* aging= of the innermost pool counts; 0 is none. */
TEST(release__pools_say_how_long__innermost_counts, FIXTURE)
{
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "12._pool", "aging=10");
	fixture_add_txt(fixture, "124._pool", "aging=0");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	release(fixture, "3.2.1");
	assert_true(fixture_has_txt(fixture, "3.2.1", "aging-until=1970-01-11"));
	fixture_as(fixture, "5678");
	release(fixture, "4.2.1");
	assert_true(fixture_is_empty(fixture, "4.2.1"));
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "12._pool", "aging=ten");
	fixture_send(fixture);
	assert_int_equal(fixture->out.n_warnings > 0 || fixture->out.rcode == REFUSED, 1);
}

static void
set_period(struct fixture *fixture, const char *name, const char *text)
{
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, name, text);
	fixture_done(fixture);
}

TEST(release__carrier_and_pool_have_periods__longer_one_counts, FIXTURE)
{
	set_period(fixture, "1510._ocn", "aging=90");
	set_period(fixture, "5678._ocn", "aging=10");
	release(fixture, "3.2.1");
	assert_true(fixture_has_txt(fixture, "3.2.1", "aging-until=1970-04-01"));
	release(fixture, "4.2.1"); /* its pool has the default */
	assert_true(fixture_has_txt(fixture, "4.2.1", "aging-until=1970-02-15"));
	set_period(fixture, "12._pool", "aging=0");
	release(fixture, "1.6.2.1");
	assert_true(fixture_has_txt(fixture, "1.6.2.1", "aging-until=1970-01-11"));
	fixture_as(fixture, "5678");
	fixture_add_txt(fixture, "5678._ocn", "aging=0");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
}

TEST(release__outside_all_pools__carriers_period_replaces_the_default, FIXTURE)
{
	set_period(fixture, "1510._ocn", "aging=10");
	fixture_add_txt(fixture, "1.1.3", "ocn=1510");
	fixture_add_txt(fixture, "2.1.3", "ocn=1510");
	fixture_done(fixture);
	release(fixture, "1.1.3");
	assert_true(fixture_has_txt(fixture, "1.1.3", "aging-until=1970-01-11"));
	fixture->fake.view.version = VERSION_FIRST;
	release(fixture, "2.1.3");
	assert_true(fixture_has_txt(fixture, "2.1.3", "aging-until=1970-02-15"));
}

/* All is as it was. Refused for others, and for a number that is not aging. */
TEST(reinstate__by_the_last_holder__as_it_was, FIXTURE)
{
	release(fixture, "3.2.1");
	fixture_as(fixture, "5678");
	fixture_add_txt(fixture, "3.2.1", "status=reinstated");
	fixture_expect(fixture, REFUSED, ERROR_CODE_AGING);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "3.2.1", "status=reinstated");
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "3.2.1", "ocn=1510"));
	assert_true(fixture_has_txt(fixture, "3.2.1", "cnam=ACME"));
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_TXT), 2);
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_NAPTR), 1);
	assert_false(has_saved_records(fixture, "3.2.1"));
	assert_true(fixture_has_pin(fixture, "3.2.1"));
	fixture_add_txt(fixture, "3.2.1", "status=reinstated");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_ALLOCATED);
	/* and in the message that has released it */
	fixture_add_txt(fixture, "3.2.1", "status=released");
	fixture_add_txt(fixture, "3.2.1", "status=reinstated");
	fixture_done(fixture);
	assert_int_equal(fixture->out.transaction.n_changes, 0);
}

/* The old subscriber's callers do not reach a new one, whoever asks: its last
 * holder, another carrier, or the authority by mistake. */
TEST(aging__changes__refused, FIXTURE)
{
	static const char *const texts[] = { "ocn=1510", "ocn=5678", "cnam=X", "status=assigned" };
	static const char *const ocns[] = { "1510", "5678", "" };

	fixture->is_unforced = true;
	release(fixture, "3.2.1");
	for (size_t i = 0; i < 3; i++) {
		if (ocns[i][0] == '\0')
			fixture_as_authority(fixture);
		else
			fixture_as(fixture, ocns[i]);
		for (size_t j = 0; j < 4; j++) {
			fixture_add_txt(fixture, "3.2.1", texts[j]);
			fixture_expect(fixture, REFUSED, ERROR_CODE_AGING);
		}
		fixture_delete_name(fixture, "3.2.1");
		fixture_expect(fixture, REFUSED, ERROR_CODE_AGING);
		fixture_add(fixture, "3.2.1", TYPE_NAPTR,
		    fixture_naptr(fixture, 10, "E2U+sip", "!^.*$!sip:a@b.test!"));
		fixture_expect(fixture, REFUSED, ERROR_CODE_AGING);
		fixture_delete(
		    fixture, "3.2.1", TYPE_TXT, fixture_txt(fixture, "aging-until=" UNTIL));
		fixture_expect(fixture, REFUSED, ERROR_CODE_AGING);
	}
	assert_true(fixture_has_txt(fixture, "3.2.1", "aging-until=" UNTIL));
	/* the authority may force it, and the number starts empty */
	fixture_force(fixture);
	fixture_add_txt(fixture, "3.2.1", "ocn=5678");
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "3.2.1", "ocn=5678"));
	assert_false(fixture_has_txt(fixture, "3.2.1", "cnam=ACME"));
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_NAPTR), 0);
	assert_false(fixture_has_pin(fixture, "3.2.1"));
}

/* `prereq nxdomain` asks whether something is written there. Aging does not
 * count, so the answer is REFUSED, not YXDOMAIN. */
TEST(aging__prerequisites__nothing_is_there, FIXTURE)
{
	release(fixture, "3.2.1");
	fixture_prereq(fixture, "3.2.1", CLASS_ANY, TYPE_ANY, none);
	fixture_expect(fixture, NXDOMAIN, ERROR_CODE_PREREQ_NAME_MISSING);
	fixture_as(fixture, "5678");
	fixture_prereq(fixture, "3.2.1", CLASS_NONE, TYPE_ANY, none);
	fixture_add_txt(fixture, "3.2.1", "ocn=5678");
	fixture_expect(fixture, REFUSED, ERROR_CODE_AGING);
}

/* The subscriber has left the carrier, and ports the number with the PIN. */
TEST(aging__port_with_pin__as_if_in_use, FIXTURE)
{
	release(fixture, "3.2.1");
	fixture_as(fixture, "5678");
	fixture_pin(fixture, "3.2.1", false);
	fixture_add_txt(fixture, "3.2.1", "ocn=5678");
	fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
	assert_int_equal(fixture_attempts(fixture, "3.2.1", "5678"), 1);
	fixture_pin(fixture, "3.2.1", true);
	fixture_add(fixture, "3.2.1", TYPE_NAPTR,
	    fixture_naptr(fixture, 10, "E2U+sip", "!^.*$!sip:new@b.test!"));
	fixture_add_txt(fixture, "3.2.1", "ocn=5678");
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "3.2.1", "ocn=5678"));
	assert_true(fixture_has_txt(fixture, "3.2.1", "cnam=ACME"));
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_TXT), 2);
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_NAPTR), 1);
	assert_false(fixture_has_pin(fixture, "3.2.1"));
	assert_false(has_saved_records(fixture, "3.2.1"));
}

/* Or with a code of the last holder; nobody else gives one out. */
TEST(aging__port_with_code__by_the_last_holder, FIXTURE)
{
	release(fixture, "3.2.1");
	fixture_as(fixture, "5678");
	fixture_set_code(fixture, "3.2.1", CODE, HOUR);
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	fixture_as(fixture, "1510");
	fixture_set_code(fixture, "3.2.1", CODE, HOUR);
	fixture_done(fixture);
	fixture_as(fixture, "5678");
	fixture_code(fixture, "3.2.1", CODE);
	fixture_add_txt(fixture, "3.2.1", "ocn=5678");
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "3.2.1", "ocn=5678"));
}

/* In a block the rule is the same, whoever had the number. The block's holder
 * has no right to it before the day; then it is the block's again. */
TEST(aging__in_a_block__then_the_blocks, FIXTURE)
{
	fixture_add(fixture, "*.5.2.1", TYPE_NAPTR,
	    fixture_naptr(fixture, 10, "E2U+sip", "!^.*$!sip:a@b.test!"));
	fixture_set_pin(fixture, "1.5.2.1", 9);
	fixture_done(fixture);
	release(fixture, "1.5.2.1");
	assert_true(fixture_has_txt(fixture, "1.5.2.1", "aging-until=" UNTIL));
	/* no route of the block answers for it, nor its holder */
	assert_int_equal(fixture_count(fixture, "1.5.2.1", TYPE_NAPTR), 0);
	assert_int_equal(fixture_count(fixture, "1.5.2.1", TYPE_TXT), 1);
	fixture_add_txt(fixture, "1.5.2.1", "cnam=NEW");
	fixture_expect(fixture, REFUSED, ERROR_CODE_AGING);
	fixture->now_ms = 45 * day_ms;
	end_aging(fixture, "1.5.2.1", "aging-until=" UNTIL);
	assert_true(fixture_is_empty(fixture, "1.5.2.1"));
	assert_false(fixture_has_pin(fixture, "1.5.2.1"));
	assert_false(has_saved_records(fixture, "1.5.2.1"));
	fixture_add_txt(fixture, "1.5.2.1", "cnam=NEW");
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "1.5.2.1", "ocn=1510"));
}

/* The leader ends an aging period on its day, not before, whatever its clock
 * says, and only the one that it has seen. */
TEST(end__on_the_day__all_goes, FIXTURE)
{
	release(fixture, "3.2.1");
	fixture->now_ms = 45 * day_ms - 1;
	end_aging(fixture, "3.2.1", "aging-until=" UNTIL);
	assert_int_equal(fixture->out.error_code, ERROR_CODE_AGING);
	fixture->now_ms = 45 * day_ms;
	end_aging(fixture, "3.2.1", "aging-until=1970-02-14");
	assert_int_equal(fixture->out.rcode, NOERROR);
	assert_int_equal(fixture->out.transaction.n_changes, 0);
	end_aging(fixture, "3.2.1", "aging-until=" UNTIL);
	assert_int_equal(fixture->out.rcode, NOERROR);
	assert_true(fixture_is_empty(fixture, "3.2.1"));
	assert_true(fixture_is_empty(fixture, "3.2.1.w"));
	assert_false(fixture_has_pin(fixture, "3.2.1"));
	assert_false(has_saved_records(fixture, "3.2.1"));
	end_aging(fixture, "3.2.1", "aging-until=" UNTIL); /* again: nothing to do */
	assert_int_equal(fixture->out.rcode, NOERROR);
	fixture_as(fixture, "5678");
	fixture_add_txt(fixture, "3.2.1", "ocn=5678");
	fixture_done(fixture);
}

/* The authority may end the aging period early. */
TEST(end__early__authority_forces, FIXTURE)
{
	release(fixture, "3.2.1");
	fixture_as_authority(fixture);
	fixture_force(fixture);
	fixture_delete(fixture, "3.2.1", TYPE_TXT, fixture_txt(fixture, "aging-until=" UNTIL));
	fixture_done(fixture);
	assert_true(fixture_is_empty(fixture, "3.2.1"));
}

/* Nobody allocates a number of an aging block, not even its last holder. Only
 * the last holder allocates a block around an aging name. */
TEST(aging__block__numbers_inside_and_blocks_around, FIXTURE)
{
	fixture->is_unforced = true;
	fixture_as_authority(fixture);
	release(fixture, "*.5.2.1");
	assert_true(fixture_has_txt(fixture, "*.5.2.1", "aging-until=" UNTIL));
	for (unsigned i = 0; i < 2; i++) {
		fixture_as(fixture, i == 0 ? "1510" : "5678");
		fixture_add_txt(fixture, "1.5.2.1", "ocn=1510");
		assert_int_equal(fixture_send(fixture), REFUSED);
		fixture_add_txt(fixture, "*.1.5.2.1", i == 0 ? "ocn=1510" : "ocn=5678");
		fixture_expect(fixture, REFUSED, ERROR_CODE_AGING);
		fixture_add_txt(fixture, "1.5.2.1", "cnam=X");
		fixture_expect(fixture, REFUSED, ERROR_CODE_AGING);
	}
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "1.5.2.1", "ocn=5678");
	fixture_expect(fixture, REFUSED, ERROR_CODE_AGING);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "*.5.2.1", "status=reinstated");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "*.5.2.1", "status=reinstated");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "1.7.2.1", "ocn=1510");
	fixture_done(fixture);
	release(fixture, "1.7.2.1");
	fixture_as(fixture, "5678");
	fixture_add_txt(fixture, "*.7.2.1", "ocn=5678");
	fixture_expect(fixture, REFUSED, ERROR_CODE_AGING);
	fixture_add_txt(fixture, "9.1.7.2.1", "ocn=5678");
	fixture_expect(fixture, REFUSED, ERROR_CODE_AGING);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "*.7.2.1", "ocn=1510");
	fixture_done(fixture);
}

/* A block that routes calls is in use: the authority has to force the release. */
TEST(release__block_in_use__refused, FIXTURE)
{
	fixture_add(fixture, "*.5.2.1", TYPE_NAPTR,
	    fixture_naptr(fixture, 10, "E2U+sip", "!^.*$!sip:a@b.test!"));
	fixture_add_txt(fixture, "1.5.2.1", "cnam=BOB");
	fixture_done(fixture);
	release(fixture, "1.5.2.1");
	fixture_force(fixture);
	fixture_add_txt(fixture, "*.5.2.1", "status=released");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	fixture->is_unforced = true;
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "*.5.2.1", "status=released");
	fixture_expect(fixture, REFUSED, ERROR_CODE_IN_USE);
	fixture_force(fixture);
	release(fixture, "*.5.2.1");
	assert_int_equal(fixture_count(fixture, "*.5.2.1", TYPE_NAPTR), 0);
	fixture_add_txt(fixture, "*.5.2.1", "status=reinstated");
	fixture_add_txt(fixture, "1.5.2.1", "status=reinstated");
	fixture_done(fixture);
	assert_int_equal(fixture_count(fixture, "*.5.2.1", TYPE_NAPTR), 1);
	assert_true(fixture_has_txt(fixture, "1.5.2.1", "cnam=BOB"));
}

/* A smaller block in a block of its holder does not age. */
TEST(release__smaller_block__larger_one_answers, FIXTURE)
{
	fixture_add_txt(fixture, "*.1.5.2.1", "cnam=WEST");
	fixture_done(fixture);
	release(fixture, "*.1.5.2.1");
	assert_true(fixture_is_empty(fixture, "*.1.5.2.1"));
	fixture_add_txt(fixture, "1.1.5.2.1", "cnam=X");
	fixture_done(fixture);
}

/* Extensions age with their number, come back with it, and go with it. */
TEST(release__number_with_extensions__all_age, FIXTURE)
{
	fixture_add_txt(fixture, "9.2.1", "ocn=1510");
	fixture_add_txt(fixture, "1.9.2.1", "cnam=BOSS");
	fixture_add_txt(fixture, "1.9.2.1.w", "zip=1");
	fixture_done(fixture);
	release(fixture, "9.2.1");
	assert_true(fixture_has_txt(fixture, "1.9.2.1", "aging-until=" UNTIL));
	fixture_add_txt(fixture, "1.9.2.1", "status=reinstated");
	fixture_expect(fixture, REFUSED, ERROR_CODE_AGING);
	fixture_add_txt(fixture, "9.2.1", "status=reinstated");
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "1.9.2.1", "cnam=BOSS"));
	release(fixture, "9.2.1");
	fixture->now_ms = 45 * day_ms;
	end_aging(fixture, "9.2.1", "aging-until=" UNTIL);
	assert_true(fixture_is_empty(fixture, "1.9.2.1"));
	assert_true(fixture_is_empty(fixture, "1.9.2.1.w"));
	assert_false(has_saved_records(fixture, "1.9.2.1"));
}

/* A transfer leaves the aging numbers of a block to their last holders. */
TEST(aging__block_transferred__last_holder_stays, FIXTURE)
{
	fixture_add_txt(fixture, "1.5.2.1", "cnam=ONE");
	fixture_set_pin(fixture, "1.5.2.1", 9);
	fixture_done(fixture);
	release(fixture, "1.5.2.1");
	fixture_as_authority(fixture);
	fixture_force(fixture);
	fixture_add_txt(fixture, "2.5.2.1", "ocn=9999");
	fixture_done(fixture);
	fixture_as(fixture, "9999");
	release(fixture, "2.5.2.1");
	fixture_as_authority(fixture);
	fixture_force(fixture);
	fixture_add_txt(fixture, "*.5.2.1", "ocn=5678");
	fixture_done(fixture);
	assert_true(fixture_has_pin(fixture, "1.5.2.1"));
	fixture_as(fixture, "5678");
	fixture_add_txt(fixture, "1.5.2.1", "status=reinstated");
	fixture_expect(fixture, REFUSED, ERROR_CODE_AGING);
	fixture_add_txt(fixture, "2.5.2.1", "status=reinstated");
	fixture_expect(fixture, REFUSED, ERROR_CODE_AGING);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "1.5.2.1", "status=reinstated");
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "1.5.2.1", "ocn=1510"));
	assert_true(fixture_has_txt(fixture, "1.5.2.1", "cnam=ONE"));
}

/* The authority imports the zone of another registry: what is aging there ages
 * here, until the same day. Nobody else writes aging-until=. */
TEST(aging__imported__ages, FIXTURE)
{
	fixture_add_txt(fixture, "3.2.1", "aging-until=" UNTIL);
	fixture_expect(fixture, REFUSED, ERROR_CODE_AGING);
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "3.2.1", "aging-until=" UNTIL);
	fixture_expect(fixture, REFUSED, ERROR_CODE_AGING);
	for (unsigned i = 0; i < 2; i++) { /* the second changes nothing */
		fixture_add_txt(fixture, "9.2.1", "aging-until=" UNTIL);
		fixture_done(fixture);
		assert_true(has_saved_records(fixture, "9.2.1"));
	}
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "9.2.1", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_AGING);
	fixture_add_txt(fixture, "9.2.1", "status=reinstated");
	fixture_expect(fixture, REFUSED, ERROR_CODE_AGING);
	fixture->now_ms = 45 * day_ms;
	end_aging(fixture, "9.2.1", "aging-until=" UNTIL);
	assert_true(fixture_is_empty(fixture, "9.2.1"));
	assert_false(has_saved_records(fixture, "9.2.1"));
}

/* The registry finds an aging name by its day, and ends the aging then. */
TEST(aging__imported_without_a_day__refused, FIXTURE)
{
	static const char *const texts[] = { "aging-until=tomorrow",
		"aging-until=", "aging-until=2027-02-30", "aging-until=2027-2-3" };

	fixture_as_authority(fixture);
	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
		fixture_add_txt(fixture, "9.2.1", texts[i]);
		fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	}
}

/* A subscriber has ported a number out of 1510's block, and may use its
 * extensions: 1510 gets none of them, whatever it writes there. */
TEST(release__behind_a_ported_number__refused, FIXTURE)
{
	fixture_set_pin(fixture, "1.5.2.1", 9);
	fixture_done(fixture);
	fixture_as(fixture, "5678");
	fixture_pin(fixture, "1.5.2.1", true);
	fixture_add_txt(fixture, "1.5.2.1", "ocn=5678");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "2.1.5.2.1", "status=released");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	fixture_add_txt(fixture, "2.1.5.2.1", "status=released");
	fixture_add_txt(fixture, "2.1.5.2.1", "status=reinstated");
	assert_int_equal(fixture_send(fixture), REFUSED);
	/* nor when the ported number is aging */
	fixture_as(fixture, "5678");
	release(fixture, "1.5.2.1");
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "2.1.5.2.1", "status=released");
	fixture_expect(fixture, REFUSED, ERROR_CODE_AGING);
	/* elsewhere in the block, an unassigned number ages */
	release(fixture, "2.5.2.1");
	assert_true(fixture_has_txt(fixture, "2.5.2.1", "aging-until=" UNTIL));
}

/* Scripts delete what is at a name before they write there. */
TEST(release__with_deletes__ages, FIXTURE)
{
	fixture_delete_name(fixture, "3.2.1");
	fixture_delete(fixture, "3.2.1", TYPE_TXT, fixture_txt(fixture, "cnam=ACME"));
	fixture_add_txt(fixture, "3.2.1", "status=released");
	fixture_delete_type(fixture, "3.2.1", TYPE_NAPTR);
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "3.2.1", "aging-until=" UNTIL));
	assert_true(has_saved_records(fixture, "3.2.1"));
	fixture_delete_name(fixture, "3.2.1"); /* in the next one */
	fixture_expect(fixture, REFUSED, ERROR_CODE_AGING);
}

/* Such a record can be older than the rule. It stops no leader, and the
 * authority gets rid of it. */
TEST(aging__stored_without_a_day__can_be_deleted, FIXTURE)
{
	static const char *const texts[] = { "aging-until=tomorrow", "aging-until=2027-02-30" };

	for (size_t i = 0; i < 2; i++) {
		const struct record record = { .type = TYPE_TXT,
			.rdata = fixture_txt(fixture, texts[i]) };
		struct node node = { 0 };
		assert_int_equal(rrsets_build(&fixture->arena, &node.rrsets, &record, 1), OK);
		fake_view_put(&fixture->fake, fixture_owner(fixture, "9.2.1"), &node);
		fixture_as(fixture, "1510");
		fixture_add_txt(fixture, "9.2.1", "status=reinstated");
		fixture_expect(fixture, REFUSED, ERROR_CODE_AGING);
		fixture_as_authority(fixture);
		fixture_delete(fixture, "9.2.1", TYPE_TXT, record.rdata);
		fixture_done(fixture);
		assert_true(fixture_is_empty(fixture, "9.2.1"));
	}
}

/* aging-until= is plain text at a name that is neither number nor block. */
TEST(aging__text_at_another_name__means_nothing, FIXTURE)
{
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "x.7.2.1", "aging-until=" UNTIL);
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "*.7.2.1", "ocn=1510");
	fixture_done(fixture);
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "*.7.2.1", "ocn=5678");
	fixture_done(fixture);
}

/* Rule: a state that only a liar can make ends no leader. */
TEST(release__holder_and_aging__refused, FIXTURE)
{
	const struct record records[] = {
		{ TYPE_TXT, 300, fixture_txt(fixture, "ocn=1510") },
		{ TYPE_TXT, 300, fixture_txt(fixture, "aging-until=2020-01-01") },
	};
	struct node node = { 0 };

	assert_int_equal(rrsets_build(&fixture->arena, &node.rrsets, records, 2), OK);
	fake_view_put(&fixture->fake, fixture_owner(fixture, "3.2.1"), &node);
	fixture_add_txt(fixture, "3.2.1", "status=released");
	fixture_expect(fixture, REFUSED, ERROR_CODE_AGING);
}

TEST_MAIN(NULL, NULL)
