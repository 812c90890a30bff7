/*
 * A subscriber without a key, who presents the PIN of a number, may do there
 * what subscriber_rule.h lists, and nothing else.
 */
#include "unit/unit.h"

#include "model/failed_attempts.h"
#include "unit/rules/fixture.h"

#include <stdio.h>

enum { CODE = 77, HOUR = 3600 };

static int
setup(void **state)
{
	fixture_setup_carriers(state);
	struct fixture *fixture = *state;
	fixture->request.actor = (struct actor){ .role = ROLE_NONE };
	return 0;
}

#define FIXTURE setup, fixture_teardown, struct fixture *fixture

/* All of it in one message. */
TEST(subscriber__with_pin__may, FIXTURE)
{
	fixture_pin(fixture, "3.2.1", true);
	fixture_add_txt(fixture, "3.2.1.w", "contact=jo@example.org");
	fixture_set_code(fixture, "3.2.1", CODE, HOUR);
	fixture_done(fixture);
	fixture_pin(fixture, "3.2.1", true);
	fixture_add_txt(fixture, "3.2.1.w", "contact=jo@example.net");
	fixture_add_txt(fixture, "3.2.1", "lock=port");
	fixture_set_pin(fixture, "3.2.1", 9);
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "3.2.1", "lock=port"));
	assert_true(fixture_has_txt(fixture, "3.2.1.w", "assignee=Jo"));
	assert_int_equal(fixture_count(fixture, "3.2.1.w", TYPE_TXT), 2);
}

/* The subscriber, or a thief with the PIN, makes a code. */
static void
make_code(struct fixture *fixture)
{
	fixture->request.actor = (struct actor){ .role = ROLE_NONE };
	fixture_pin(fixture, "3.2.1", true);
	fixture_set_code(fixture, "3.2.1", CODE, HOUR);
	fixture_done(fixture);
}

/* Send the request, and see whether the code is still valid afterwards. */
static void
expect_code(struct fixture *fixture, bool is_valid)
{
	fixture_done(fixture);
	fixture_as(fixture, "5678");
	fixture_code(fixture, "3.2.1", CODE);
	assert_int_equal(fixture_send(fixture), is_valid ? NOERROR : NXRRSET);
	fixture->request.actor = (struct actor){ .role = ROLE_NONE };
}

/* A code that was made with the PIN ends with that PIN, or with a lock. */
TEST(code__new_pin_or_lock__void, FIXTURE)
{
	make_code(fixture);
	fixture_pin(fixture, "3.2.1", true);
	fixture_set_pin(fixture, "3.2.1", 9);
	expect_code(fixture, false);
	fixture_pin(fixture, "3.2.1", true);
	fixture_set_code(fixture, "3.2.1", CODE, HOUR);
	fixture_set_pin(fixture, "3.2.1", 10);
	expect_code(fixture, true); /* whoever made it knows the new PIN */
	fixture_as(fixture, "1510");
	fixture_delete_type(fixture, "_pin.3.2.1", TYPE_TXT);
	expect_code(fixture, false);
	fixture_as(fixture, "1510");
	fixture_set_pin(fixture, "3.2.1", 11);
	fixture_done(fixture);
	make_code(fixture);
	fixture_pin(fixture, "3.2.1", true);
	fixture_add_txt(fixture, "3.2.1", "lock=port");
	expect_code(fixture, false);
}

/* The carrier's code outlives both, but the subscriber can cancel it. */
TEST(code__of_the_carrier__stays_until_canceled, FIXTURE)
{
	fixture_as(fixture, "1510");
	fixture_set_code(fixture, "3.2.1", CODE, HOUR);
	expect_code(fixture, true);
	fixture_pin(fixture, "3.2.1", true);
	fixture_set_pin(fixture, "3.2.1", 9);
	fixture_add_txt(fixture, "3.2.1", "lock=port");
	expect_code(fixture, true);
	fixture_pin(fixture, "3.2.1", true);
	fixture_delete_type(fixture, "_code.3.2.1", TYPE_TXT);
	expect_code(fixture, false);
}

/* Reinstating voids any code, also if an undo does it. */
TEST(code__number_reinstated__void, FIXTURE)
{
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "12._pool", "aging=45");
	fixture_done(fixture);
	for (int is_undo = 0; is_undo <= 1; is_undo++) {
		fixture_as(fixture, "1510");
		fixture_set_code(fixture, "3.2.1", CODE, HOUR);
		fixture_add_txt(fixture, "3.2.1", "status=released");
		expect_code(fixture, true);
		fixture_as(fixture, "1510");
		fixture_add_txt(fixture, is_undo ? "_undo.3.2.1" : "3.2.1",
		    is_undo ? "last" : "status=reinstated");
		expect_code(fixture, false);
	}
}

/* An extension moves with its number, so a lock of its own would protect
 * nothing. */
TEST(lock__extension__refused, FIXTURE)
{
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "3.2.1", "digits=3-5");
	fixture_done(fixture);
	fixture_add_txt(fixture, "7.3.2.1", "lock=port");
	fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
}

/* A forced undo of an earlier change does not revive a PIN that was
 * replaced. */
TEST(pin__replaced_since__undo_does_not_revive_it, FIXTURE)
{
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "3.2.1", "cnam=OTHER");
	fixture_done(fixture);
	const size_t slot = fixture->n_slots;
	fixture->request.actor = (struct actor){ .role = ROLE_NONE };
	fixture_pin(fixture, "3.2.1", true);
	fixture_set_pin(fixture, "3.2.1", 9);
	fixture_done(fixture);
	fixture_as_authority(fixture);
	fixture_force(fixture);
	fixture_add_txt(fixture, "_undo.3.2.1", fixture_action(fixture, slot));
	fixture_done(fixture);
	assert_false(fixture_has_pin(fixture, "3.2.1"));
}

/* A thief with the PIN cannot get around the lock. */
TEST(subscriber__locked__no_code_and_no_unlock, FIXTURE)
{
	fixture_pin(fixture, "3.2.1", true);
	fixture_add_txt(fixture, "3.2.1", "lock=port");
	fixture_set_code(fixture, "3.2.1", CODE, HOUR);
	fixture_expect(fixture, REFUSED, ERROR_CODE_LOCKED);
	fixture_pin(fixture, "3.2.1", true);
	fixture_add_txt(fixture, "3.2.1", "lock=port");
	fixture_done(fixture);
	fixture_pin(fixture, "3.2.1", true);
	fixture_set_code(fixture, "3.2.1", CODE, HOUR);
	fixture_expect(fixture, REFUSED, ERROR_CODE_LOCKED);
	fixture_pin(fixture, "3.2.1", true);
	fixture_delete(fixture, "3.2.1", TYPE_TXT, fixture_txt(fixture, "lock=port"));
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	assert_true(fixture_has_txt(fixture, "3.2.1", "lock=port"));
}

/* Nothing without the right PIN, nothing at other numbers, nothing else. */
TEST(subscriber__anything_else__refused, FIXTURE)
{
	fixture_add_txt(fixture, "3.2.1", "lock=port");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	fixture_pin(fixture, "3.2.1", false);
	fixture_add_txt(fixture, "3.2.1", "lock=port");
	fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
	assert_int_equal(fixture_attempts(fixture, "3.2.1", "anon"), 1);
	static const char *const lines[][2] = {
		{ "3.2.1", "cnam=MINE" },
		{ "3.2.1", "ocn=1510" },
		{ "3.2.1", "status=released" },
		{ "3.2.1.w", "assignee=Me" },
		{ "4.2.1", "lock=port" },
		{ "4.2.1.w", "contact=me@example.net" },
		{ "1510._ocn", "contact=me" },
		{ "*.5.2.1", "cnam=X" },
		{ "host", "text" },
	};
	for (size_t i = 0; i < sizeof lines / sizeof lines[0]; i++) {
		fixture_pin(fixture, "3.2.1", true);
		fixture_add_txt(fixture, lines[i][0], lines[i][1]);
		fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	}
	fixture_pin(fixture, "3.2.1", true);
	fixture_add_txt(fixture, "3.2.1", "frozen=yes");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	fixture_pin(fixture, "3.2.1", true);
	fixture_delete_type(fixture, "_pin.3.2.1", TYPE_TXT);
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
}

/* Unauthenticated clients cannot lock the subscriber out, and write to the
 * state only once an hour. */
TEST(subscriber__after_wrong_pins__does_not_wait, FIXTURE)
{
	for (size_t i = 0; i < 20; i++) {
		fixture_pin(fixture, "3.2.1", false);
		fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
	}
	fixture_pin(fixture, "3.2.1", true);
	fixture_add_txt(fixture, "3.2.1", "lock=port");
	fixture_done(fixture);
	assert_int_equal(fixture_attempts(fixture, "3.2.1", "anon"), 1);
}

TEST(sign_out__malformed_or_unproven__refused, FIXTURE)
{
	static const struct {
		size_t n_changes;
		const char *session; /* 8 bytes with its length */
		size_t n_pins;
		bool is_right;
	} rows[] = { { 0, "1234567", 1, true }, { 2, "1234567", 1, true }, { 1, "123456", 1, true },
		{ 1, "1234567", 0, true }, { 1, "1234567", 1, false } };

	fixture->request.channel = CHANNEL_SIGN_OUT;
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		for (size_t k = 0; k < rows[i].n_changes; k++)
			fixture_add_txt(fixture, "@", rows[i].session);
		if (rows[i].n_pins > 0)
			fixture_pin(fixture, "3.2.1", rows[i].is_right);
		fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	}
}

/* A subscriber whose carrier has released the number gets a code and ports
 * it. */
TEST(subscriber__aging__gets_a_code, FIXTURE)
{
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "12._pool", "aging=45");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "3.2.1", "status=released");
	fixture_done(fixture);
	fixture->request.actor = (struct actor){ .role = ROLE_NONE };
	fixture_pin(fixture, "3.2.1", true);
	fixture_set_code(fixture, "3.2.1", CODE, HOUR);
	fixture_done(fixture);
	fixture_as(fixture, "5678");
	fixture_code(fixture, "3.2.1", CODE);
	fixture_add_txt(fixture, "3.2.1", "ocn=5678");
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "3.2.1", "ocn=5678"));
}

/* Whois data are the holder's. Anybody can ask without a key, with a PIN that
 * may be wrong, and gets a refusal: nobody looks for the OCN of such a
 * client. */
TEST(subscriber__tests_whois_data__refused, FIXTURE)
{
	static const char *const names[] = { "3.2.1.w", "1.5.2.1.w", "9.2.1.w" };

	for (size_t i = 0; i < 6; i++) {
		fixture_pin(fixture, "3.2.1", i < 3);
		fixture_prereq(fixture, names[i % 3], CLASS_NONE, TYPE_ANY, none);
		fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	}
}

/* Otherwise anybody could fill the history, and flood the subscriber with notices. */
TEST(wrong_pin__again_within_an_hour__not_recorded, FIXTURE)
{
	static const struct {
		uint64_t wait_ms;
		bool is_recorded;
	} tries[] = { { 0, true }, { ATTEMPTS_REPORT_MS - 1, false }, { 1, true } };

	for (size_t i = 0; i < sizeof tries / sizeof tries[0]; i++) {
		fixture->now_ms += tries[i].wait_ms;
		fixture_pin(fixture, "3.2.1", false);
		fixture_add_txt(fixture, "3.2.1", "lock=port");
		fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
		assert_int_equal(fixture->out.transaction.events.len > 0, tries[i].is_recorded);
	}
}

TEST_MAIN(NULL, NULL)
