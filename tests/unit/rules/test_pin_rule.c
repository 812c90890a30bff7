/*
 * The rules for PINs: who sets one, what a port does, what guessing costs; and
 * port codes, which travel in the clear in place of a PIN. Here a code is its
 * id (crypto/pin_hash.h), which includes the gaining OCN.
 */
#include "unit/unit.h"

#include "unit/rules/fixture.h"

#include "model/pin.h"
#include "model/failed_attempts.h"

#define FIXTURE fixture_setup_lengths, fixture_teardown, struct fixture *fixture
#define CODES setup_codes, fixture_teardown, struct fixture *fixture

enum { HOUR = 3600, RIGHT = 77, WRONG = 78 };

/* "set PIN: holder". */
TEST(pin__set__holder_only, FIXTURE)
{
	fixture_set_pin(fixture, "1.5.2.1", 9); /* by a block */
	fixture_done(fixture);
	assert_true(fixture_has_pin(fixture, "1.5.2.1"));
	fixture_set_pin(fixture, "3.2.1", 9);
	fixture_done(fixture);
	assert_false(fixture->out.is_public);
	fixture_set_pin(fixture, "4.2.1", 9);
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	fixture_set_pin(fixture, "9.2.1", 9);
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_ALLOCATED);
	fixture_delete_name(fixture, "_pin.4.2.1");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	fixture_delete_type(fixture, "_pin.3.2.1", TYPE_TXT);
	fixture_done(fixture);
	assert_false(fixture_has_pin(fixture, "3.2.1"));
	/* one in the clear never comes here, whoever sends it */
	fixture_add_txt(fixture, "_pin.3.2.1", "493821");
	fixture_expect(fixture, REFUSED, ERROR_CODE_PIN_INVALID);
	fixture_delete(fixture, "_pin.3.2.1", TYPE_TXT, fixture_txt(fixture, "493821"));
	fixture_expect(fixture, REFUSED, ERROR_CODE_PIN_INVALID);
}

/* Release 1.3 marked a PIN that outlived its subscriber's name. */
TEST(pin__with_a_stored_mark__mark_goes_with_it, FIXTURE)
{
	fixture_as_authority(fixture);
	fixture->request.channel = CHANNEL_CONTROL;
	fixture_add_txt(fixture, "3.2.1._unnamed._registry", "ab");
	fixture_done(fixture);
	assert_false(fixture_is_empty(fixture, "3.2.1._unnamed._registry"));
	fixture_as(fixture, "5678");
	fixture_pin(fixture, "3.2.1", true);
	fixture_add_txt(fixture, "3.2.1", "ocn=5678");
	fixture_done(fixture);
	assert_true(fixture_is_empty(fixture, "3.2.1._unnamed._registry"));
}

/* A PIN belongs to a holder: not even the authority leaves one at a number
 * that nobody holds. */
TEST(pin__authority_at_available_number__refused, FIXTURE)
{
	fixture_as_authority(fixture);
	fixture_set_pin(fixture, "9.2.1", 9);
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_ALLOCATED);
	fixture_set_pin(fixture, "4.2.1", 9);
	fixture_done(fixture);
}

/* M7. "port": the PIN shown, ocn= the gaining carrier's. What goes, what
 * stays. */
TEST(port__pin_shown__number_moves, FIXTURE)
{
	fixture_as(fixture, "5678");
	fixture_pin(fixture, "3.2.1", true);
	fixture_add_txt(fixture, "3.2.1", "ocn=5678");
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "3.2.1", "ocn=5678"));
	assert_false(fixture_has_txt(fixture, "3.2.1", "ocn=1510"));
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_NAPTR), 0);
	assert_true(fixture_has_txt(fixture, "3.2.1", "cnam=ACME"));
	assert_false(fixture_has_txt(fixture, "3.2.1.w", "assignee=Jo"));
	/* the PIN is void */
	assert_false(fixture_has_pin(fixture, "3.2.1"));
	fixture_as(fixture, "1510");
	fixture_pin(fixture, "3.2.1", true);
	fixture_add_txt(fixture, "3.2.1", "ocn=1510");
	fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
}

/* Numbers that share a PIN share its backoff, and do not say so. */
TEST(pin__guessed_at_another_number__right_one_waits, FIXTURE)
{
	fixture_set_pin(fixture, "1.5.2.1", 9);
	fixture_set_pin(fixture, "3.2.1", 9);
	fixture_done(fixture);
	fixture_as(fixture, "5678");
	for (unsigned i = 0; i <= ATTEMPTS_ALLOWANCE; i++) {
		fixture_pin(fixture, "1.5.2.1", false);
		fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
	}
	fixture_pin(fixture, "3.2.1", true);
	fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
	fixture->now_ms += 60 * 1000;
	fixture_pin(fixture, "3.2.1", true);
	fixture_add_txt(fixture, "3.2.1", "ocn=5678");
	fixture_done(fixture);
}

/* New NAPTR and new PIN in the same message, whatever the order. */
TEST(port__with_new_naptr_and_pin__kept, FIXTURE)
{
	fixture_as(fixture, "5678");
	fixture_pin(fixture, "3.2.1", true);
	fixture_set_pin(fixture, "3.2.1", 11);
	fixture_add(fixture, "3.2.1", TYPE_NAPTR,
	    fixture_naptr(fixture, 10, "E2U+sip", "!^.*$!sip:123@gaining.example!"));
	fixture_add_txt(fixture, "3.2.1.w", "zip=00476");
	fixture_add_txt(fixture, "3.2.1", "ocn=5678");
	fixture_done(fixture);
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_NAPTR), 1);
	assert_true(fixture_has_pin(fixture, "3.2.1"));
	assert_true(fixture_has_txt(fixture, "3.2.1.w", "zip=00476"));
}

/* A number without records inside the losing carrier's block. */
TEST(port__out_of_block__number_moves, FIXTURE)
{
	fixture_set_pin(fixture, "1.5.2.1", 9);
	fixture_done(fixture);
	fixture_as(fixture, "5678");
	fixture_pin(fixture, "1.5.2.1", true);
	fixture_add_txt(fixture, "1.5.2.1", "ocn=5678");
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "1.5.2.1", "ocn=5678"));
	assert_false(fixture_has_pin(fixture, "1.5.2.1"));
}

/* PINs may come in any order, and more than once. Each proves only its own number. */
TEST(port__pins_in_any_order__each_proves_its_number, FIXTURE)
{
	static const char *const shown[] = { "4.5.2.1", "8.5.2.1", "2.5.2.1", "4.5.2.1",
		"6.5.2.1" };
	static const char *const others[] = { "1.5.2.1", "5.5.2.1", "9.5.2.1" };
	const size_t n_shown = sizeof shown / sizeof shown[0];

	for (size_t i = 0; i < n_shown; i++) {
		fixture_set_pin(fixture, shown[i], 9);
		fixture_done(fixture);
	}
	fixture_as(fixture, "5678");
	for (size_t other = 0; other < sizeof others / sizeof others[0]; other++) {
		for (size_t i = 0; i < n_shown; i++)
			fixture_pin(fixture, shown[i], true);
		fixture_add_txt(fixture, others[other], "ocn=5678");
		fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	}
	for (size_t i = 0; i < n_shown; i++) {
		fixture_pin(fixture, shown[i], true);
		fixture_add_txt(fixture, shown[i], "ocn=5678");
	}
	fixture_done(fixture);
	for (size_t i = 0; i < n_shown; i++)
		assert_true(fixture_has_txt(fixture, shown[i], "ocn=5678"));
}

/* "[NXRRSET] wrong PIN", or none set; without any: the holder's. */
TEST(port__wrong_or_no_pin__refused, FIXTURE)
{
	fixture_as(fixture, "5678");
	fixture_pin(fixture, "3.2.1", false);
	fixture_add_txt(fixture, "3.2.1", "ocn=5678");
	fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
	assert_int_equal(fixture_attempts(fixture, "3.2.1", "5678"), 1);
	assert_true(fixture_has_txt(fixture, "3.2.1", "ocn=1510"));
	fixture_pin(fixture, "1.5.2.1", false);
	fixture_add_txt(fixture, "1.5.2.1", "ocn=5678");
	fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
	fixture_add_txt(fixture, "3.2.1", "ocn=5678");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	/* the PIN of another number */
	fixture_pin(fixture, "3.2.1", true);
	fixture_add_txt(fixture, "1.5.2.1", "ocn=5678");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	/* the PIN gives the number, not the right to write for its holder */
	fixture_pin(fixture, "3.2.1", true);
	fixture_add_txt(fixture, "3.2.1", "cnam=X");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	/* nor to release it */
	fixture_pin(fixture, "3.2.1", true);
	fixture_add_txt(fixture, "3.2.1", "status=released");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
}

/* Five wrong ones cost nothing; then 1 min, 2, 4 ... up to 24 h; a right one
 * is not honored meanwhile. */
TEST(attempts__pause__doubles, FIXTURE)
{
	uint64_t pause_s = 60;

	fixture_as(fixture, "5678");
	for (unsigned i = 0; i < ATTEMPTS_ALLOWANCE; i++) {
		fixture_pin(fixture, "3.2.1", false);
		fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
	}
	for (unsigned i = 0; i < 14; i++) {
		fixture_pin(fixture, "3.2.1", false);
		fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
		assert_int_equal(
		    fixture_attempts(fixture, "3.2.1", "5678"), ATTEMPTS_ALLOWANCE + i + 1);
		fixture->now_ms += pause_s * 1000 - 1;
		fixture_pin(fixture, "3.2.1", true);
		fixture_add_txt(fixture, "3.2.1", "ocn=5678");
		fixture_expect(fixture, REFUSED, ERROR_CODE_PIN_LOCKED);
		fixture->now_ms++;
		pause_s = pause_s * 2 < 86400 ? pause_s * 2 : 86400;
	}
	/* others are not locked out by that */
	fixture_as(fixture, "9999");
	fixture_pin(fixture, "3.2.1", true);
	fixture_add_txt(fixture, "3.2.1", "ocn=9999");
	fixture_done(fixture);
	assert_int_equal(fixture_attempts(fixture, "3.2.1", "5678"), 0);
}

/* At the end of the allowance a correct PIN is accepted and resets the
 * counter. */
TEST(attempts__right_after_five__accepted, FIXTURE)
{
	fixture_as(fixture, "5678");
	for (unsigned i = 0; i < ATTEMPTS_ALLOWANCE; i++) {
		fixture_pin(fixture, "3.2.1", false);
		fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
	}
	fixture_pin(fixture, "3.2.1", true);
	fixture_done(fixture);
	assert_int_equal(fixture_attempts(fixture, "3.2.1", "5678"), 0);
}

/* However many wrong PINs other OCNs give, and however many OCNs: this one may
 * try. Otherwise a carrier could keep a number from ever being ported. */
TEST(attempts__of_others__nobody_waits, FIXTURE)
{
	char ocn[5];

	for (unsigned i = 0; i < 2 * RRSET_RECORDS_MAX; i++) {
		snprintf(ocn, sizeof ocn, "%04u", i);
		fixture_as(fixture, ocn);
		fixture_pin(fixture, "3.2.1", false);
		fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
		assert_int_equal(fixture_attempts(fixture, "3.2.1", ocn), 1);
		fixture->now_ms++;
	}
	/* the oldest counts made space */
	assert_int_equal(fixture_attempts(fixture, "3.2.1", "0000"), 0);
	fixture_as(fixture, "5678");
	fixture_pin(fixture, "3.2.1", true);
	fixture_add_txt(fixture, "3.2.1", "ocn=5678");
	fixture_done(fixture);
}

/* Numbers in 1510's block *.5.2.1, each with a PIN. */
static void
name_number(char out[32], unsigned i)
{
	snprintf(out, 32, "%u.%u.%u.5.2.1", i % 10, i / 10 % 10, i / 100);
}

/* 5678 tries wrong PINs at so many numbers, one at each. */
static void
guess_everywhere(struct fixture *fixture, unsigned n)
{
	char number[32];

	fixture_as(fixture, "5678");
	for (unsigned i = 0; i < n; i++) {
		name_number(number, i);
		fixture_pin(fixture, number, false);
		fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
		assert_int_equal(
		    fixture->out.guesses.wrong, i + 1 == GUESSES_ALLOWANCE ? GUESSES_ALLOWANCE : 0);
	}
}

/* An OCN that tries one PIN at each of many numbers has to wait at all of them,
 * also with the right one. Port codes and other OCNs go on. */
TEST(guesses__at_many_numbers__pause, FIXTURE)
{
	fixture_set_code(fixture, "3.2.1", RIGHT, HOUR);
	fixture_done(fixture);
	guess_everywhere(fixture, GUESSES_ALLOWANCE + 1);
	fixture_pin(fixture, "3.2.1", true);
	fixture_add_txt(fixture, "3.2.1", "ocn=5678");
	fixture_expect(fixture, REFUSED, ERROR_CODE_PIN_LOCKED);
	/* the handler saves the hash while that is so */
	fixture_pin(fixture, "3.2.1", false);
	fixture->pin_results[0].outcome = PIN_NOT_CHECKED;
	fixture_expect(fixture, REFUSED, ERROR_CODE_PIN_LOCKED);
	fixture_as(fixture, "9999");
	fixture_pin(fixture, "3.2.1", true);
	fixture_done(fixture);
	fixture_as(fixture, "5678");
	fixture_code(fixture, "3.2.1", RIGHT);
	fixture_add_txt(fixture, "3.2.1", "ocn=5678");
	fixture_done(fixture);
	/* after the pause it may try again */
	fixture_as(fixture, "1510");
	fixture_set_pin(fixture, "2.5.2.1", 9);
	fixture_done(fixture);
	fixture->now_ms += 60000;
	fixture_as(fixture, "5678");
	fixture_pin(fixture, "2.5.2.1", true);
	fixture_add_txt(fixture, "2.5.2.1", "ocn=5678");
	fixture_done(fixture);
}

/* Only the authority raises the limit, and for one carrier. */
TEST(guesses__limit_of_the_carrier__counts, FIXTURE)
{
	guess_everywhere(fixture, GUESSES_ALLOWANCE + 1);
	fixture_add_txt(fixture, "5678._ocn", "pin-attempts-per-day=1000");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	for (int is_own = 0; is_own <= 1; is_own++) {
		fixture_as_authority(fixture);
		fixture_add_txt(
		    fixture, is_own ? "5678._ocn" : "1510._ocn", "pin-attempts-per-day=1000");
		fixture_done(fixture);
		fixture_as(fixture, "5678");
		fixture_pin(fixture, "3.2.1", true);
		assert_int_equal(fixture_send(fixture), is_own ? NOERROR : REFUSED);
	}
	fixture_delete(
	    fixture, "5678._ocn", TYPE_TXT, fixture_txt(fixture, "pin-attempts-per-day=1000"));
	fixture_delete_name(fixture, "5678._ocn");
	(void)fixture_send(fixture);
	assert_true(fixture_has_txt(fixture, "5678._ocn", "pin-attempts-per-day=1000"));
}

/* A port earns no guesses. It only refunds a wrong PIN at its own number, so
 * corrected typos cause no backoff. */
TEST(guesses__many_ports__earn_nothing, FIXTURE)
{
	for (unsigned i = 0; i < 8 * GUESSES_ALLOWANCE; i++) {
		fixture_as(fixture, i % 2 == 0 ? "1510" : "5678");
		fixture_set_pin(fixture, "3.2.1", 9);
		fixture_done(fixture);
		fixture_as(fixture, i % 2 == 0 ? "5678" : "1510");
		if (i % 4 == 0) {
			fixture_pin(fixture, "3.2.1", false);
			fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
		}
		fixture_pin(fixture, "3.2.1", true);
		fixture_add_txt(fixture, "3.2.1", i % 2 == 0 ? "ocn=5678" : "ocn=1510");
		fixture_done(fixture);
	}
	fixture_set_pin(fixture, "3.2.1", 9);
	fixture_set_pin(fixture, "2.5.2.1", 9);
	fixture_done(fixture);
	guess_everywhere(fixture, GUESSES_ALLOWANCE);
	fixture_pin(fixture, "2.5.2.1", true);
	fixture_add_txt(fixture, "2.5.2.1", "ocn=5678");
	fixture_done(fixture);
	fixture_pin(fixture, "3.2.1", false);
	fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
	fixture_pin(fixture, "3.2.1", true);
	fixture_expect(fixture, REFUSED, ERROR_CODE_PIN_LOCKED);
}

/* A new PIN forgets the wrong ones. */
TEST(attempts__new_pin__forgotten, FIXTURE)
{
	fixture_as(fixture, "5678");
	for (unsigned i = 0; i < ATTEMPTS_ALLOWANCE + 1; i++) {
		fixture_pin(fixture, "3.2.1", false);
		fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
	}
	fixture_pin(fixture, "3.2.1", true);
	fixture_expect(fixture, REFUSED, ERROR_CODE_PIN_LOCKED);
	fixture_as(fixture, "1510");
	fixture_set_pin(fixture, "3.2.1", 12);
	fixture_done(fixture);
	fixture_as(fixture, "5678");
	fixture_pin(fixture, "3.2.1", true);
	fixture_done(fixture);
}

/* M8. Every PIN of a message counts, also behind a wrong one, and also when the
 * message fails for another reason, or is a dry run. */
TEST(attempts__many_in_one_message__all_count, FIXTURE)
{
	fixture_as(fixture, "5678");
	fixture_pin(fixture, "3.2.1", false);
	fixture_pin(fixture, "1.5.2.1", false);
	fixture_pin(fixture, "3.2.1", false);
	fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
	/* counts at two numbers, at one PIN, and those of the OCN */
	assert_int_equal(fixture->out.transaction.n_changes, 4);
	assert_int_equal(fixture_attempts(fixture, "3.2.1", "5678"), 2);
	assert_int_equal(fixture_attempts(fixture, "1.5.2.1", "5678"), 1);
	fixture_prereq(fixture, "ns1", CLASS_NONE, TYPE_ANY, none);
	fixture_pin(fixture, "3.2.1", false);
	fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
	assert_int_equal(fixture_attempts(fixture, "3.2.1", "5678"), 3);
	fixture_prereq(fixture, "_dryrun", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "1"));
	fixture_pin(fixture, "3.2.1", false);
	fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
	assert_int_equal(fixture_attempts(fixture, "3.2.1", "5678"), 4);
	/* a right PIN does not make a failing prerequisite hold */
	fixture_prereq(fixture, "ns1", CLASS_NONE, TYPE_ANY, none);
	fixture_pin(fixture, "3.2.1", true);
	fixture_expect(fixture, YXDOMAIN, ERROR_CODE_PREREQ_NAME_IN_USE);
}

/* A number that nobody holds has no PIN, and whoever guesses leaves nothing in
 * the state: there are 10^15 of them. */
TEST(attempts__available_number__not_counted, FIXTURE)
{
	for (unsigned i = 0; i < ATTEMPTS_ALLOWANCE + 3; i++) {
		fixture_pin(fixture, "9.2.1", false);
		fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
		assert_int_equal(fixture->out.transaction.n_changes, 0);
	}
}

/* A PIN that was not looked at, as the OCN had to wait, is refused while that
 * is so, and never counted as a wrong one. */
TEST(pin_result__not_checked__waits_or_again, FIXTURE)
{
	fixture_as(fixture, "5678");
	for (unsigned i = 0; i < ATTEMPTS_ALLOWANCE + 1; i++) {
		fixture_pin(fixture, "3.2.1", false);
		fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
	}
	fixture_pin(fixture, "3.2.1", false);
	fixture->pin_results[0].outcome = PIN_NOT_CHECKED;
	fixture_expect(fixture, REFUSED, ERROR_CODE_PIN_LOCKED);
	fixture->now_ms += 60000;
	fixture_pin(fixture, "3.2.1", false);
	fixture->pin_results[0].outcome = PIN_NOT_CHECKED;
	(void)fixture_send(fixture);
	assert_int_equal(fixture->out.validated, VALIDATED_STALE);
	assert_int_equal(fixture->out.transaction.n_changes, 0);
	assert_int_equal(fixture_attempts(fixture, "3.2.1", "5678"), ATTEMPTS_ALLOWANCE + 1);
}

/* A PIN result for a verifier that is no more is void, and nothing counts. */
TEST(pin_result__stale__checked_again, FIXTURE)
{
	fixture_as(fixture, "5678");
	fixture_pin(fixture, "3.2.1", true);
	fixture->pin_results[0].verifier++;
	(void)fixture_send(fixture);
	assert_int_equal(fixture->out.validated, VALIDATED_STALE);
	assert_int_equal(fixture->out.transaction.n_changes, 0);
	fixture_pin(fixture, "1.5.2.1", false);
	fixture_pin(fixture, "3.2.1", false);
	fixture->pin_results[1].verifier = 0;
	(void)fixture_send(fixture);
	assert_int_equal(fixture->out.validated, VALIDATED_STALE);
	assert_int_equal(fixture_attempts(fixture, "1.5.2.1", "5678"), 0);
	/* "right" without a verifier is a handler's lie */
	fixture_pin(fixture, "1.5.2.1", true);
	fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
}

/* A number with a PIN is assigned, so a transfer of its block leaves it
 * alone. */
TEST(transfer__number_with_pin__stays, FIXTURE)
{
	fixture_set_pin(fixture, "2.5.2.1", 9);
	fixture_add_txt(fixture, "2.5.2.1.w", "assignee=Two");
	fixture_done(fixture);
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "*.5.2.1", "ocn=5678");
	fixture_done(fixture);
	assert_int_equal(fixture->out.n_warnings, 1);
	assert_int_equal(fixture->out.warnings[0].code, WARNING_CODE_NUMBERS_STAY);
	assert_true(fixture_has_txt(fixture, "2.5.2.1", "ocn=1510"));
	assert_true(fixture_has_pin(fixture, "2.5.2.1"));
	assert_true(fixture_has_txt(fixture, "2.5.2.1.w", "assignee=Two"));
}

/* A number gets an ocn= of its own inside its holder's block: same holder. */
TEST(pin__number_in_block_gets_records__stays, FIXTURE)
{
	fixture_set_pin(fixture, "2.5.2.1", 9);
	fixture_done(fixture);
	fixture_add_txt(fixture, "2.5.2.1", "cnam=TWO");
	fixture_done(fixture);
	assert_true(fixture_has_pin(fixture, "2.5.2.1"));
}

/* 1510 has given out a code for its number and for one in its block. */
static int
setup_codes(void **state)
{
	(void)fixture_setup_lengths(state);
	struct fixture *fixture = *state;

	fixture_set_code(fixture, "3.2.1", RIGHT, HOUR);
	fixture_set_code(fixture, "1.5.2.1", RIGHT, HOUR);
	fixture_done(fixture);
	fixture_as(fixture, "5678");
	return 0;
}

/* A port by 5678. */
static void
port(struct fixture *fixture, const char *number, uint64_t id)
{
	fixture_as(fixture, "5678");
	fixture_code(fixture, number, id);
	fixture_add_txt(fixture, number, "ocn=5678");
}

/* M7. As with a PIN; and once: it goes with the holder who gave it out. */
TEST(code__shown__number_moves_once, CODES)
{
	port(fixture, "3.2.1", RIGHT);
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "3.2.1", "ocn=5678"));
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_NAPTR), 0);
	fixture_as(fixture, "1510");
	fixture_code(fixture, "3.2.1", RIGHT);
	fixture_add_txt(fixture, "3.2.1", "ocn=1510");
	fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
	/* out of the holder's block */
	port(fixture, "1.5.2.1", RIGHT);
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "1.5.2.1", "ocn=5678"));
}

/* Good for as many seconds of slot time as its TTL said, and not at the end. */
TEST(code__expired__wrong, CODES)
{
	fixture->now_ms += HOUR * 1000;
	port(fixture, "3.2.1", RIGHT);
	fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
	fixture->now_ms--;
	port(fixture, "3.2.1", RIGHT);
	fixture_done(fixture);
}

/* M8. Wrong codes are counted by themselves, with the pauses of PINs, which the
 * right one has to wait for. A pause is answered as a wrong code is: it would
 * tell that there is one. */
TEST(code__wrong__counted_with_pauses, CODES)
{
	for (unsigned i = 0; i < ATTEMPTS_ALLOWANCE + 1; i++) {
		port(fixture, "3.2.1", WRONG);
		fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
		assert_int_equal(fixture->out.transaction.n_changes, 1);
	}
	assert_int_equal(fixture_attempts(fixture, "3.2.1", "5678"), 0);
	fixture->now_ms += 59999;
	port(fixture, "3.2.1", RIGHT);
	fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
	assert_int_equal(fixture->out.transaction.n_changes, 0);
	fixture->now_ms++;
	port(fixture, "3.2.1", RIGHT);
	fixture_done(fixture);
}

/* A new code is another one to guess. */
TEST(code__new_one__wrong_ones_forgotten, CODES)
{
	for (unsigned i = 0; i < ATTEMPTS_ALLOWANCE + 1; i++) {
		port(fixture, "3.2.1", WRONG);
		fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
	}
	port(fixture, "3.2.1", RIGHT);
	fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
	fixture_as(fixture, "1510");
	fixture_set_code(fixture, "3.2.1", RIGHT, HOUR);
	fixture_done(fixture);
	port(fixture, "3.2.1", RIGHT);
	fixture_done(fixture);
}

/* Codes cost no hash: where none is good, whoever guesses leaves nothing in the
 * state, and hears the same. */
TEST(code__none_given_out__not_counted, CODES)
{
	for (unsigned i = 0; i < ATTEMPTS_ALLOWANCE + 3; i++) {
		port(fixture, "2.5.2.1", WRONG);
		fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
		assert_int_equal(fixture->out.transaction.n_changes, 0);
	}
	fixture->now_ms += HOUR * 1000;
	port(fixture, "3.2.1", WRONG);
	fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
	assert_int_equal(fixture->out.transaction.n_changes, 0);
}

/* One at a time; beside the PIN, which it leaves alone, as a PIN leaves it. */
TEST(code__replaced_or_deleted__void, CODES)
{
	fixture_as(fixture, "1510");
	fixture_set_pin(fixture, "3.2.1", 7);
	fixture_set_code(fixture, "3.2.1", RIGHT + 2, HOUR);
	fixture_done(fixture);
	port(fixture, "3.2.1", RIGHT);
	fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
	fixture_code(fixture, "3.2.1", RIGHT + 2);
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_delete_type(fixture, "_code.3.2.1", TYPE_TXT);
	fixture_done(fixture);
	assert_true(fixture_has_pin(fixture, "3.2.1"));
	port(fixture, "3.2.1", RIGHT + 2);
	fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
	fixture_as(fixture, "1510");
	fixture_set_code(fixture, "3.2.1", RIGHT, HOUR);
	fixture_delete_type(fixture, "_pin.3.2.1", TYPE_TXT);
	fixture_done(fixture);
	assert_false(fixture_has_pin(fixture, "3.2.1"));
	port(fixture, "3.2.1", RIGHT);
	fixture_done(fixture);
}

/* With a release, of the number or of the block that gave it a holder. */
TEST(code__released__gone, CODES)
{
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "3.2.1", "status=released");
	fixture_add_txt(fixture, "1.5.2.1", "status=released");
	fixture_done(fixture);
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "*.5.2.1", "status=released");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "3.2.1", "ocn=1510");
	fixture_add_txt(fixture, "*.5.2.1", "ocn=1510");
	fixture_done(fixture);
	port(fixture, "3.2.1", RIGHT);
	fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
	port(fixture, "1.5.2.1", RIGHT);
	fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
}

/* Only the holder gives one out, for a week at most, and never in the clear. */
TEST(code__given_out__holder_only, CODES)
{
	fixture_set_code(fixture, "3.2.1", WRONG, HOUR);
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	fixture_delete_type(fixture, "_code.3.2.1", TYPE_TXT);
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	fixture_set_code(fixture, "9.2.1", WRONG, HOUR);
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_ALLOCATED);
	fixture_as(fixture, "1510");
	fixture_set_code(fixture, "3.2.1", WRONG, 0);
	fixture_expect(fixture, REFUSED, ERROR_CODE_PIN_INVALID);
	fixture_set_code(fixture, "3.2.1", WRONG, CODE_TTL_MAX + 1);
	fixture_expect(fixture, REFUSED, ERROR_CODE_PIN_INVALID);
	fixture_add_txt(fixture, "_code.3.2.1", "5678:0123456789ABCDEF");
	fixture_expect(fixture, REFUSED, ERROR_CODE_PIN_INVALID);
	fixture_set_code(fixture, "*.6.2.1", WRONG, HOUR);
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	fixture_set_code(fixture, "3.2.1", RIGHT, CODE_TTL_MAX);
	fixture_done(fixture);
	/* the one that the losing carrier gave out is void, a new one stays */
	port(fixture, "3.2.1", RIGHT);
	fixture_set_code(fixture, "3.2.1", WRONG, HOUR);
	fixture_done(fixture);
	fixture_as(fixture, "9999");
	fixture_code(fixture, "3.2.1", WRONG);
	fixture_add_txt(fixture, "3.2.1", "ocn=9999");
	fixture_done(fixture);
}

TEST_MAIN(NULL, NULL)
