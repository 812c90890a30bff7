/*
 * service/secondary_check: which secondaries keep up.
 */
#include "unit/unit.h"

#include "replica/service/secondary_check.h"

#include <stdio.h>
#include <string.h>

/* Rule: a secondary is behind if it lacks a serial for a minute. One that
 * follows is not, however many changes there are. */
TEST(secondary_check_update__lacks_a_serial__behind_after_a_minute)
{
	struct secondary_check check = { .state = SECONDARY_UNKNOWN };

	assert_true(secondary_check_update(&check, 5, 5, 1));
	assert_int_equal(check.state, SECONDARY_CURRENT);
	for (uint32_t i = 1; i < 100; i++) /* always 3 behind */
		assert_false(secondary_check_update(&check, 5 + i, 8 + i, i * 10000));
	assert_false(secondary_check_update(&check, 104, 200, 1000000));
	assert_false(secondary_check_update(&check, 104, 201, 1029000));
	assert_true(secondary_check_update(&check, 104, 202, 1031000));
	assert_int_equal(check.state, SECONDARY_BEHIND);
	assert_false(secondary_check_update(&check, 104, 202, 2000000));
	assert_true(secondary_check_update(&check, 202, 202, 2000001));
	assert_int_equal(check.state, SECONDARY_CURRENT);
}

/* Rule: a serial that stays newer for five seconds is reported, in the
 * arithmetic of RFC 1982. */
TEST(secondary_check_update__newer_serial__newer)
{
	struct secondary_check check = { .state = SECONDARY_UNKNOWN };

	assert_false(secondary_check_update(&check, 2, UINT32_MAX, 1));
	assert_false(secondary_check_update(&check, 2, UINT32_MAX, 5000));
	assert_true(secondary_check_update(&check, 2, UINT32_MAX, 5001));
	assert_int_equal(check.state, SECONDARY_NEWER);
	assert_true(secondary_check_update(&check, 3, 4, 5002));
	assert_int_equal(check.state, SECONDARY_CURRENT);
}

/* Rule: under steady changes, a secondary that follows a nearer registrar is
 * always ahead. It is reported only if we do not reach a serial that it had. */
TEST(secondary_check_update__ahead_but_reached__current)
{
	struct secondary_check check = { .state = SECONDARY_UNKNOWN };

	for (uint32_t i = 1; i <= 30; i++) {
		(void)secondary_check_update(&check, 10 * i + 3, 10 * i, i * 2000);
		assert_int_not_equal(check.state, SECONDARY_NEWER);
	}
	assert_int_equal(check.state, SECONDARY_CURRENT);
	assert_false(secondary_check_update(&check, 9000, 310, 62000));
	assert_false(secondary_check_update(&check, 9010, 320, 64000));
	assert_true(secondary_check_update(&check, 9020, 330, 67000));
	assert_int_equal(check.state, SECONDARY_NEWER);
	/* It has transferred the whole zone, and is slightly ahead again. */
	assert_true(secondary_check_update(&check, 343, 340, 69000));
	assert_int_equal(check.state, SECONDARY_CURRENT);
}

/* Rule: a secondary that is down, or answers SERVFAIL, does not stay
 * current. */
TEST(secondary_check_ask__no_serial_for_a_minute__silent)
{
	struct secondary_check check = { .state = SECONDARY_UNKNOWN };

	assert_false(secondary_check_ask(&check, 1));
	assert_true(secondary_check_update(&check, 5, 5, 2));
	assert_false(secondary_check_ask(&check, 10000));
	assert_false(secondary_check_ask(&check, 69999));
	assert_true(secondary_check_ask(&check, 70000));
	assert_int_equal(check.state, SECONDARY_SILENT);
	assert_false(secondary_check_ask(&check, 80000));
	assert_true(secondary_check_update(&check, 5, 5, 80001));
	assert_int_equal(check.state, SECONDARY_CURRENT);
}

/* Poll every 2 s while our serial is 9. @param there 0: no answer. @return the
 * seconds at which the secondary is reminded. */
static const char *
reminders(struct secondary_check *check, uint32_t there, unsigned from_s, unsigned to_s)
{
	static char text[256];
	size_t len = 0;

	text[0] = '\0';
	for (unsigned s = from_s; s < to_s; s += 2) {
		if (secondary_check_remind(check, s * 1000))
			len += (size_t)snprintf(text + len, sizeof text - len, " %u", s - from_s);
		(void)secondary_check_ask(check, s * 1000);
		if (there != 0)
			(void)secondary_check_update(check, there, 9, s * 1000);
	}
	return text;
}

/* Rule: NOTIFY is repeated with back-off while a secondary is behind or has no
 * zone, but not when it is current or ahead. */
TEST(secondary_check_remind__behind__backs_off)
{
	struct secondary_check check = { .state = SECONDARY_UNKNOWN };
	const char *doubling = " 2 4 8 16 32 64 124 184";

	assert_string_equal(reminders(&check, 9, 2, 200), "");
	assert_string_equal(reminders(&check, 8, 200, 400), doubling);
	assert_string_equal(reminders(&check, 9, 400, 600), "");
	assert_string_equal(reminders(&check, 0, 600, 800), doubling);
	assert_string_equal(reminders(&check, 10, 800, 1000), "");
	/* RFC 1982 3.2: this serial is neither older nor newer */
	assert_string_equal(reminders(&check, 0x80000009, 1000, 1200), "");
	assert_int_equal(check.state, SECONDARY_NEWER);
}

TEST_MAIN(NULL, NULL)
