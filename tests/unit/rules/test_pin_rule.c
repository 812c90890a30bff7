/*
 * The rules for PINs: who sets one, what a port does, what guessing costs; and
 * port codes, which travel in the clear in place of a PIN. Here a code is its
 * id (crypto/pin_hash.h), which includes the gaining OCN.
 */
#include "unit/unit.h"

#include "unit/rules/scene.h"

#include "model/pin.h"
#include "model/failed_attempts.h"

enum { HOUR = 3600, RIGHT = 77, WRONG = 78 };

/* "set PIN: holder". */
static void
pin__set__holder_only(void **state)
{
	struct scene *scene = *state;

	scene_set_pin(scene, "1.5.2.1", 9); /* by a block */
	scene_done(scene);
	assert_true(scene_has_pin(scene, "1.5.2.1"));
	scene_set_pin(scene, "3.2.1", 9);
	scene_done(scene);
	assert_false(scene->out.is_public);
	scene_set_pin(scene, "4.2.1", 9);
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
	scene_set_pin(scene, "9.2.1", 9);
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_ALLOCATED);
	scene_delete_name(scene, "_pin.4.2.1");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
	scene_delete_type(scene, "_pin.3.2.1", TYPE_TXT);
	scene_done(scene);
	assert_false(scene_has_pin(scene, "3.2.1"));
	/* one in the clear never comes here, whoever sends it */
	scene_add_txt(scene, "_pin.3.2.1", "493821");
	scene_expect(scene, REFUSED, ERROR_CODE_PIN_INVALID);
	scene_delete(scene, "_pin.3.2.1", TYPE_TXT, scene_txt(scene, "493821"));
	scene_expect(scene, REFUSED, ERROR_CODE_PIN_INVALID);
}

/* A PIN belongs to a holder: not even the authority leaves one at a number
 * that nobody holds. */
static void
pin__authority_at_available_number__refused(void **state)
{
	struct scene *scene = *state;

	scene_as_authority(scene);
	scene_set_pin(scene, "9.2.1", 9);
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_ALLOCATED);
	scene_set_pin(scene, "4.2.1", 9);
	scene_done(scene);
}

/* M7. "port": the PIN shown, ocn= the gaining carrier's. What goes, what
 * stays. */
static void
port__pin_shown__number_moves(void **state)
{
	struct scene *scene = *state;

	scene_as(scene, "5678");
	scene_pin(scene, "3.2.1", true);
	scene_add_txt(scene, "3.2.1", "ocn=5678");
	scene_done(scene);
	assert_true(scene_has_txt(scene, "3.2.1", "ocn=5678"));
	assert_false(scene_has_txt(scene, "3.2.1", "ocn=1510"));
	assert_int_equal(scene_count(scene, "3.2.1", TYPE_NAPTR), 0);
	assert_true(scene_has_txt(scene, "3.2.1", "cnam=ACME"));
	assert_false(scene_has_txt(scene, "3.2.1.w", "assignee=Jo"));
	/* the PIN is void */
	assert_false(scene_has_pin(scene, "3.2.1"));
	scene_as(scene, "1510");
	scene_pin(scene, "3.2.1", true);
	scene_add_txt(scene, "3.2.1", "ocn=1510");
	scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
}

/* Numbers that share a PIN share its backoff, and do not say so. */
static void
pin__guessed_at_another_number__right_one_waits(void **state)
{
	struct scene *scene = *state;

	scene_set_pin(scene, "1.5.2.1", 9);
	scene_set_pin(scene, "3.2.1", 9);
	scene_done(scene);
	scene_as(scene, "5678");
	for (unsigned i = 0; i <= ATTEMPTS_ALLOWANCE; i++) {
		scene_pin(scene, "1.5.2.1", false);
		scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
	}
	scene_pin(scene, "3.2.1", true);
	scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
	scene->now_ms += 60 * 1000;
	scene_pin(scene, "3.2.1", true);
	scene_add_txt(scene, "3.2.1", "ocn=5678");
	scene_done(scene);
}

/* New NAPTR and new PIN in the same message, whatever the order. */
static void
port__with_new_naptr_and_pin__kept(void **state)
{
	struct scene *scene = *state;

	scene_as(scene, "5678");
	scene_pin(scene, "3.2.1", true);
	scene_set_pin(scene, "3.2.1", 11);
	scene_add(scene, "3.2.1", TYPE_NAPTR,
	    scene_naptr(scene, 10, "E2U+sip", "!^.*$!sip:123@gaining.example!"));
	scene_add_txt(scene, "3.2.1.w", "zip=07605");
	scene_add_txt(scene, "3.2.1", "ocn=5678");
	scene_done(scene);
	assert_int_equal(scene_count(scene, "3.2.1", TYPE_NAPTR), 1);
	assert_true(scene_has_pin(scene, "3.2.1"));
	assert_true(scene_has_txt(scene, "3.2.1.w", "zip=07605"));
}

/* A number without records inside the losing carrier's block. */
static void
port__out_of_block__number_moves(void **state)
{
	struct scene *scene = *state;

	scene_set_pin(scene, "1.5.2.1", 9);
	scene_done(scene);
	scene_as(scene, "5678");
	scene_pin(scene, "1.5.2.1", true);
	scene_add_txt(scene, "1.5.2.1", "ocn=5678");
	scene_done(scene);
	assert_true(scene_has_txt(scene, "1.5.2.1", "ocn=5678"));
	assert_false(scene_has_pin(scene, "1.5.2.1"));
}

/* "[NXRRSET] wrong PIN", or none set; without any: the holder's. */
static void
port__wrong_or_no_pin__refused(void **state)
{
	struct scene *scene = *state;

	scene_as(scene, "5678");
	scene_pin(scene, "3.2.1", false);
	scene_add_txt(scene, "3.2.1", "ocn=5678");
	scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
	assert_int_equal(scene_attempts(scene, "3.2.1", "5678"), 1);
	assert_true(scene_has_txt(scene, "3.2.1", "ocn=1510"));
	scene_pin(scene, "1.5.2.1", false);
	scene_add_txt(scene, "1.5.2.1", "ocn=5678");
	scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
	scene_add_txt(scene, "3.2.1", "ocn=5678");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
	/* the PIN of another number */
	scene_pin(scene, "3.2.1", true);
	scene_add_txt(scene, "1.5.2.1", "ocn=5678");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
	/* the PIN gives the number, not the right to write for its holder */
	scene_pin(scene, "3.2.1", true);
	scene_add_txt(scene, "3.2.1", "cnam=X");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
	/* nor to release it */
	scene_pin(scene, "3.2.1", true);
	scene_add_txt(scene, "3.2.1", "status=released");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
}

/* Five wrong ones cost nothing; then 1 min, 2, 4 ... up to 24 h; a right one
 * is not honoured meanwhile. */
static void
attempts__pause__doubles(void **state)
{
	struct scene *scene = *state;
	uint64_t pause_s = 60;

	scene_as(scene, "5678");
	for (unsigned i = 0; i < ATTEMPTS_ALLOWANCE; i++) {
		scene_pin(scene, "3.2.1", false);
		scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
	}
	for (unsigned i = 0; i < 14; i++) {
		scene_pin(scene, "3.2.1", false);
		scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
		assert_int_equal(
		    scene_attempts(scene, "3.2.1", "5678"), ATTEMPTS_ALLOWANCE + i + 1);
		scene->now_ms += pause_s * 1000 - 1;
		scene_pin(scene, "3.2.1", true);
		scene_add_txt(scene, "3.2.1", "ocn=5678");
		scene_expect(scene, REFUSED, ERROR_CODE_PIN_LOCKED);
		scene->now_ms++;
		pause_s = pause_s * 2 < 86400 ? pause_s * 2 : 86400;
	}
	/* others are not locked out by that */
	scene_as(scene, "9999");
	scene_pin(scene, "3.2.1", true);
	scene_add_txt(scene, "3.2.1", "ocn=9999");
	scene_done(scene);
	assert_int_equal(scene_attempts(scene, "3.2.1", "5678"), 0);
}

/* At the end of the allowance a correct PIN is accepted and resets the
 * counter. */
static void
attempts__right_after_five__accepted(void **state)
{
	struct scene *scene = *state;

	scene_as(scene, "5678");
	for (unsigned i = 0; i < ATTEMPTS_ALLOWANCE; i++) {
		scene_pin(scene, "3.2.1", false);
		scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
	}
	scene_pin(scene, "3.2.1", true);
	scene_done(scene);
	assert_int_equal(scene_attempts(scene, "3.2.1", "5678"), 0);
}

/* However many wrong PINs other OCNs give, and however many OCNs: this one may
 * try. Otherwise a carrier could keep a number from ever being ported. */
static void
attempts__of_others__nobody_waits(void **state)
{
	struct scene *scene = *state;
	char ocn[5];

	for (unsigned i = 0; i < 2 * RRSET_RECORDS_MAX; i++) {
		snprintf(ocn, sizeof ocn, "%04u", i);
		scene_as(scene, ocn);
		scene_pin(scene, "3.2.1", false);
		scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
		assert_int_equal(scene_attempts(scene, "3.2.1", ocn), 1);
		scene->now_ms++;
	}
	/* the oldest counts made space */
	assert_int_equal(scene_attempts(scene, "3.2.1", "0000"), 0);
	scene_as(scene, "5678");
	scene_pin(scene, "3.2.1", true);
	scene_add_txt(scene, "3.2.1", "ocn=5678");
	scene_done(scene);
}

/* Numbers in 1510's block *.5.2.1, each with a PIN. */
static void
name_number(char out[32], unsigned i)
{
	snprintf(out, 32, "%u.%u.%u.5.2.1", i % 10, i / 10 % 10, i / 100);
}

/* 5678 tries wrong PINs at so many numbers, one at each. */
static void
guess_everywhere(struct scene *scene, unsigned n)
{
	char number[32];

	scene_as(scene, "5678");
	for (unsigned i = 0; i < n; i++) {
		name_number(number, i);
		scene_pin(scene, number, false);
		scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
		assert_int_equal(
		    scene->out.guesses.wrong, i + 1 == GUESSES_ALLOWANCE ? GUESSES_ALLOWANCE : 0);
	}
}

/* An OCN that tries one PIN at each of many numbers has to wait at all of them,
 * also with the right one. Port codes and other OCNs go on. */
static void
guesses__at_many_numbers__pause(void **state)
{
	struct scene *scene = *state;

	scene_set_code(scene, "3.2.1", RIGHT, HOUR);
	scene_done(scene);
	guess_everywhere(scene, GUESSES_ALLOWANCE + 1);
	scene_pin(scene, "3.2.1", true);
	scene_add_txt(scene, "3.2.1", "ocn=5678");
	scene_expect(scene, REFUSED, ERROR_CODE_PIN_LOCKED);
	/* the handler saves the hash while that is so */
	scene_pin(scene, "3.2.1", false);
	scene->pin_results[0].outcome = PIN_NOT_CHECKED;
	scene_expect(scene, REFUSED, ERROR_CODE_PIN_LOCKED);
	scene_as(scene, "9999");
	scene_pin(scene, "3.2.1", true);
	scene_done(scene);
	scene_as(scene, "5678");
	scene_code(scene, "3.2.1", RIGHT);
	scene_add_txt(scene, "3.2.1", "ocn=5678");
	scene_done(scene);
	/* after the pause it may try again */
	scene_as(scene, "1510");
	scene_set_pin(scene, "2.5.2.1", 9);
	scene_done(scene);
	scene->now_ms += 60000;
	scene_as(scene, "5678");
	scene_pin(scene, "2.5.2.1", true);
	scene_add_txt(scene, "2.5.2.1", "ocn=5678");
	scene_done(scene);
}

/* Only the authority raises the limit, and for one carrier. */
static void
guesses__limit_of_the_carrier__counts(void **state)
{
	struct scene *scene = *state;

	guess_everywhere(scene, GUESSES_ALLOWANCE + 1);
	scene_add_txt(scene, "5678._ocn", "guesses=1000");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_AUTHORISED);
	for (int is_own = 0; is_own <= 1; is_own++) {
		scene_as_authority(scene);
		scene_add_txt(scene, is_own ? "5678._ocn" : "1510._ocn", "guesses=1000");
		scene_done(scene);
		scene_as(scene, "5678");
		scene_pin(scene, "3.2.1", true);
		assert_int_equal(scene_send(scene), is_own ? NOERROR : REFUSED);
	}
	scene_delete(scene, "5678._ocn", TYPE_TXT, scene_txt(scene, "guesses=1000"));
	scene_delete_name(scene, "5678._ocn");
	(void)scene_send(scene);
	assert_true(scene_has_txt(scene, "5678._ocn", "guesses=1000"));
}

/* A port earns no guesses. It only refunds a wrong PIN at its own number, so
 * corrected typos cause no backoff. */
static void
guesses__many_ports__earn_nothing(void **state)
{
	struct scene *scene = *state;

	for (unsigned i = 0; i < 8 * GUESSES_ALLOWANCE; i++) {
		scene_as(scene, i % 2 == 0 ? "1510" : "5678");
		scene_set_pin(scene, "3.2.1", 9);
		scene_done(scene);
		scene_as(scene, i % 2 == 0 ? "5678" : "1510");
		if (i % 4 == 0) {
			scene_pin(scene, "3.2.1", false);
			scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
		}
		scene_pin(scene, "3.2.1", true);
		scene_add_txt(scene, "3.2.1", i % 2 == 0 ? "ocn=5678" : "ocn=1510");
		scene_done(scene);
	}
	scene_set_pin(scene, "3.2.1", 9);
	scene_set_pin(scene, "2.5.2.1", 9);
	scene_done(scene);
	guess_everywhere(scene, GUESSES_ALLOWANCE);
	scene_pin(scene, "2.5.2.1", true);
	scene_add_txt(scene, "2.5.2.1", "ocn=5678");
	scene_done(scene);
	scene_pin(scene, "3.2.1", false);
	scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
	scene_pin(scene, "3.2.1", true);
	scene_expect(scene, REFUSED, ERROR_CODE_PIN_LOCKED);
}

/* A new PIN forgets the wrong ones. */
static void
attempts__new_pin__forgotten(void **state)
{
	struct scene *scene = *state;

	scene_as(scene, "5678");
	for (unsigned i = 0; i < ATTEMPTS_ALLOWANCE + 1; i++) {
		scene_pin(scene, "3.2.1", false);
		scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
	}
	scene_pin(scene, "3.2.1", true);
	scene_expect(scene, REFUSED, ERROR_CODE_PIN_LOCKED);
	scene_as(scene, "1510");
	scene_set_pin(scene, "3.2.1", 12);
	scene_done(scene);
	scene_as(scene, "5678");
	scene_pin(scene, "3.2.1", true);
	scene_done(scene);
}

/* M8. Every PIN of a message counts, also behind a wrong one, and also when the
 * message fails for another reason, or is a dry run. */
static void
attempts__many_in_one_message__all_count(void **state)
{
	struct scene *scene = *state;

	scene_as(scene, "5678");
	scene_pin(scene, "3.2.1", false);
	scene_pin(scene, "1.5.2.1", false);
	scene_pin(scene, "3.2.1", false);
	scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
	/* counts at two numbers, at one PIN, and those of the OCN */
	assert_int_equal(scene->out.transaction.n_changes, 4);
	assert_int_equal(scene_attempts(scene, "3.2.1", "5678"), 2);
	assert_int_equal(scene_attempts(scene, "1.5.2.1", "5678"), 1);
	scene_prereq(scene, "ns1", CLASS_NONE, TYPE_ANY, none);
	scene_pin(scene, "3.2.1", false);
	scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
	assert_int_equal(scene_attempts(scene, "3.2.1", "5678"), 3);
	scene_prereq(scene, "_dryrun", CLASS_IN, TYPE_TXT, scene_txt(scene, "1"));
	scene_pin(scene, "3.2.1", false);
	scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
	assert_int_equal(scene_attempts(scene, "3.2.1", "5678"), 4);
	/* a right PIN does not make a failing prerequisite hold */
	scene_prereq(scene, "ns1", CLASS_NONE, TYPE_ANY, none);
	scene_pin(scene, "3.2.1", true);
	scene_expect(scene, YXDOMAIN, ERROR_CODE_PREREQ_NAME_IN_USE);
}

/* A number that nobody holds has no PIN, and whoever guesses leaves nothing in
 * the state: there are 10^15 of them. */
static void
attempts__available_number__not_counted(void **state)
{
	struct scene *scene = *state;

	for (unsigned i = 0; i < ATTEMPTS_ALLOWANCE + 3; i++) {
		scene_pin(scene, "9.2.1", false);
		scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
		assert_int_equal(scene->out.transaction.n_changes, 0);
	}
}

/* A PIN that was not looked at, as the OCN had to wait, is refused while that
 * is so, and never counted as a wrong one. */
static void
pin_result__not_checked__waits_or_again(void **state)
{
	struct scene *scene = *state;

	scene_as(scene, "5678");
	for (unsigned i = 0; i < ATTEMPTS_ALLOWANCE + 1; i++) {
		scene_pin(scene, "3.2.1", false);
		scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
	}
	scene_pin(scene, "3.2.1", false);
	scene->pin_results[0].outcome = PIN_NOT_CHECKED;
	scene_expect(scene, REFUSED, ERROR_CODE_PIN_LOCKED);
	scene->now_ms += 60000;
	scene_pin(scene, "3.2.1", false);
	scene->pin_results[0].outcome = PIN_NOT_CHECKED;
	(void)scene_send(scene);
	assert_int_equal(scene->out.validated, VALIDATED_STALE);
	assert_int_equal(scene->out.transaction.n_changes, 0);
	assert_int_equal(scene_attempts(scene, "3.2.1", "5678"), ATTEMPTS_ALLOWANCE + 1);
}

/* A PIN result for a verifier that is no more is void, and nothing counts. */
static void
pin_result__stale__checked_again(void **state)
{
	struct scene *scene = *state;

	scene_as(scene, "5678");
	scene_pin(scene, "3.2.1", true);
	scene->pin_results[0].verifier++;
	(void)scene_send(scene);
	assert_int_equal(scene->out.validated, VALIDATED_STALE);
	assert_int_equal(scene->out.transaction.n_changes, 0);
	scene_pin(scene, "1.5.2.1", false);
	scene_pin(scene, "3.2.1", false);
	scene->pin_results[1].verifier = 0;
	(void)scene_send(scene);
	assert_int_equal(scene->out.validated, VALIDATED_STALE);
	assert_int_equal(scene_attempts(scene, "1.5.2.1", "5678"), 0);
	/* "right" without a verifier is a handler's lie */
	scene_pin(scene, "1.5.2.1", true);
	scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
}

/* A number with a PIN is assigned, so a transfer of its block leaves it
 * alone. */
static void
transfer__number_with_pin__stays(void **state)
{
	struct scene *scene = *state;

	scene_set_pin(scene, "2.5.2.1", 9);
	scene_add_txt(scene, "2.5.2.1.w", "assignee=Two");
	scene_done(scene);
	scene_as_authority(scene);
	scene_add_txt(scene, "*.5.2.1", "ocn=5678");
	scene_done(scene);
	assert_int_equal(scene->out.n_warnings, 1);
	assert_int_equal(scene->out.warnings[0].code, WARNING_CODE_NUMBERS_STAY);
	assert_true(scene_has_txt(scene, "2.5.2.1", "ocn=1510"));
	assert_true(scene_has_pin(scene, "2.5.2.1"));
	assert_true(scene_has_txt(scene, "2.5.2.1.w", "assignee=Two"));
}

/* A number gets an ocn= of its own inside its holder's block: same holder. */
static void
pin__number_in_block_gets_records__stays(void **state)
{
	struct scene *scene = *state;

	scene_set_pin(scene, "2.5.2.1", 9);
	scene_done(scene);
	scene_add_txt(scene, "2.5.2.1", "cnam=TWO");
	scene_done(scene);
	assert_true(scene_has_pin(scene, "2.5.2.1"));
}

/* 1510 has given out a code for its number and for one in its block. */
static int
setup_codes(void **state)
{
	(void)scene_setup_lengths(state);
	struct scene *scene = *state;

	scene_set_code(scene, "3.2.1", RIGHT, HOUR);
	scene_set_code(scene, "1.5.2.1", RIGHT, HOUR);
	scene_done(scene);
	scene_as(scene, "5678");
	return 0;
}

/* A port by 5678. */
static void
port(struct scene *scene, const char *number, uint64_t id)
{
	scene_as(scene, "5678");
	scene_code(scene, number, id);
	scene_add_txt(scene, number, "ocn=5678");
}

/* M7. As with a PIN; and once: it goes with the holder who gave it out. */
static void
code__shown__number_moves_once(void **state)
{
	struct scene *scene = *state;

	port(scene, "3.2.1", RIGHT);
	scene_done(scene);
	assert_true(scene_has_txt(scene, "3.2.1", "ocn=5678"));
	assert_int_equal(scene_count(scene, "3.2.1", TYPE_NAPTR), 0);
	scene_as(scene, "1510");
	scene_code(scene, "3.2.1", RIGHT);
	scene_add_txt(scene, "3.2.1", "ocn=1510");
	scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
	/* out of the holder's block */
	port(scene, "1.5.2.1", RIGHT);
	scene_done(scene);
	assert_true(scene_has_txt(scene, "1.5.2.1", "ocn=5678"));
}

/* Good for as many seconds of slot time as its TTL said, and not at the end. */
static void
code__expired__wrong(void **state)
{
	struct scene *scene = *state;

	scene->now_ms += HOUR * 1000;
	port(scene, "3.2.1", RIGHT);
	scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
	scene->now_ms--;
	port(scene, "3.2.1", RIGHT);
	scene_done(scene);
}

/* M8. Wrong codes are counted by themselves, with the pauses of PINs, which the
 * right one has to wait for. A pause is answered as a wrong code is: it would
 * tell that there is one. */
static void
code__wrong__counted_with_pauses(void **state)
{
	struct scene *scene = *state;

	for (unsigned i = 0; i < ATTEMPTS_ALLOWANCE + 1; i++) {
		port(scene, "3.2.1", WRONG);
		scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
		assert_int_equal(scene->out.transaction.n_changes, 1);
	}
	assert_int_equal(scene_attempts(scene, "3.2.1", "5678"), 0);
	scene->now_ms += 59999;
	port(scene, "3.2.1", RIGHT);
	scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
	assert_int_equal(scene->out.transaction.n_changes, 0);
	scene->now_ms++;
	port(scene, "3.2.1", RIGHT);
	scene_done(scene);
}

/* A new code is another one to guess. */
static void
code__new_one__wrong_ones_forgotten(void **state)
{
	struct scene *scene = *state;

	for (unsigned i = 0; i < ATTEMPTS_ALLOWANCE + 1; i++) {
		port(scene, "3.2.1", WRONG);
		scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
	}
	port(scene, "3.2.1", RIGHT);
	scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
	scene_as(scene, "1510");
	scene_set_code(scene, "3.2.1", RIGHT, HOUR);
	scene_done(scene);
	port(scene, "3.2.1", RIGHT);
	scene_done(scene);
}

/* Codes cost no hash: where none is good, whoever guesses leaves nothing in the
 * state, and hears the same. */
static void
code__none_given_out__not_counted(void **state)
{
	struct scene *scene = *state;

	for (unsigned i = 0; i < ATTEMPTS_ALLOWANCE + 3; i++) {
		port(scene, "2.5.2.1", WRONG);
		scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
		assert_int_equal(scene->out.transaction.n_changes, 0);
	}
	scene->now_ms += HOUR * 1000;
	port(scene, "3.2.1", WRONG);
	scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
	assert_int_equal(scene->out.transaction.n_changes, 0);
}

/* One at a time; beside the PIN, which it leaves alone, as a PIN leaves it. */
static void
code__replaced_or_deleted__void(void **state)
{
	struct scene *scene = *state;

	scene_as(scene, "1510");
	scene_set_pin(scene, "3.2.1", 7);
	scene_set_code(scene, "3.2.1", RIGHT + 2, HOUR);
	scene_done(scene);
	port(scene, "3.2.1", RIGHT);
	scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
	scene_code(scene, "3.2.1", RIGHT + 2);
	scene_done(scene);
	scene_as(scene, "1510");
	scene_delete_type(scene, "_code.3.2.1", TYPE_TXT);
	scene_done(scene);
	assert_true(scene_has_pin(scene, "3.2.1"));
	port(scene, "3.2.1", RIGHT + 2);
	scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
	scene_as(scene, "1510");
	scene_set_code(scene, "3.2.1", RIGHT, HOUR);
	scene_delete_type(scene, "_pin.3.2.1", TYPE_TXT);
	scene_done(scene);
	assert_false(scene_has_pin(scene, "3.2.1"));
	port(scene, "3.2.1", RIGHT);
	scene_done(scene);
}

/* With a release, of the number or of the block that gave it a holder. */
static void
code__released__gone(void **state)
{
	struct scene *scene = *state;

	scene_as(scene, "1510");
	scene_add_txt(scene, "3.2.1", "status=released");
	scene_add_txt(scene, "1.5.2.1", "status=released");
	scene_add_txt(scene, "*.5.2.1", "status=released");
	scene_done(scene);
	scene_add_txt(scene, "3.2.1", "ocn=1510");
	scene_add_txt(scene, "*.5.2.1", "ocn=1510");
	scene_done(scene);
	port(scene, "3.2.1", RIGHT);
	scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
	port(scene, "1.5.2.1", RIGHT);
	scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
}

/* Only the holder gives one out, for a week at most, and never in the clear. */
static void
code__given_out__holder_only(void **state)
{
	struct scene *scene = *state;

	scene_set_code(scene, "3.2.1", WRONG, HOUR);
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
	scene_delete_type(scene, "_code.3.2.1", TYPE_TXT);
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
	scene_set_code(scene, "9.2.1", WRONG, HOUR);
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_ALLOCATED);
	scene_as(scene, "1510");
	scene_set_code(scene, "3.2.1", WRONG, 0);
	scene_expect(scene, REFUSED, ERROR_CODE_PIN_INVALID);
	scene_set_code(scene, "3.2.1", WRONG, CODE_TTL_MAX + 1);
	scene_expect(scene, REFUSED, ERROR_CODE_PIN_INVALID);
	scene_add_txt(scene, "_code.3.2.1", "5678:0123456789ABCDEF");
	scene_expect(scene, REFUSED, ERROR_CODE_PIN_INVALID);
	scene_set_code(scene, "*.6.2.1", WRONG, HOUR);
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
	scene_set_code(scene, "3.2.1", RIGHT, CODE_TTL_MAX);
	scene_done(scene);
	/* the one that the losing carrier gave out is void, a new one stays */
	port(scene, "3.2.1", RIGHT);
	scene_set_code(scene, "3.2.1", WRONG, HOUR);
	scene_done(scene);
	scene_as(scene, "9999");
	scene_code(scene, "3.2.1", WRONG);
	scene_add_txt(scene, "3.2.1", "ocn=9999");
	scene_done(scene);
}

int
main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, scene_setup_lengths, scene_teardown)
#define CODE(f) cmocka_unit_test_setup_teardown(f, setup_codes, scene_teardown)
	const struct CMUnitTest tests[] = {
		TEST(pin__set__holder_only),
		TEST(pin__authority_at_available_number__refused),
		TEST(port__pin_shown__number_moves),
		TEST(pin__guessed_at_another_number__right_one_waits),
		TEST(port__with_new_naptr_and_pin__kept),
		TEST(port__out_of_block__number_moves),
		TEST(port__wrong_or_no_pin__refused),
		TEST(attempts__pause__doubles),
		TEST(attempts__right_after_five__accepted),
		TEST(attempts__of_others__nobody_waits),
		TEST(guesses__at_many_numbers__pause),
		TEST(guesses__limit_of_the_carrier__counts),
		TEST(guesses__many_ports__earn_nothing),
		TEST(attempts__new_pin__forgotten),
		TEST(attempts__many_in_one_message__all_count),
		TEST(attempts__available_number__not_counted),
		TEST(pin_result__not_checked__waits_or_again),
		TEST(pin_result__stale__checked_again),
		TEST(transfer__number_with_pin__stays),
		TEST(pin__number_in_block_gets_records__stays),
		CODE(code__shown__number_moves_once),
		CODE(code__expired__wrong),
		CODE(code__wrong__counted_with_pauses),
		CODE(code__new_one__wrong_ones_forgotten),
		CODE(code__none_given_out__not_counted),
		CODE(code__replaced_or_deleted__void),
		CODE(code__released__gone),
		CODE(code__given_out__holder_only),
	};
#undef CODE
#undef TEST
	return cmocka_run_group_tests(tests, NULL, NULL);
}
