/*
 * Counts of wrong PINs, and the resulting backoff (model/failed_attempts.h).
 */
#include "unit/unit.h"

#include "model/rrset.h"
#include "model/failed_attempts.h"

enum { MINUTE_MS = 60 * 1000, DAY_MS = 24 * 60 * MINUTE_MS };

TEST(attempts_decode__foreign_bytes__checked)
{
	const struct attempts_record sample_attempts = {
		.ocn = "15AB", .wrong = 7, .last_ms = UINT64_C(0x0102030405060708)
	};
	uint8_t bytes[ATTEMPTS_RDATA_LEN + 1] = { 0 };
	struct attempts_record attempts;

	attempts_encode(bytes, &sample_attempts);
	assert_int_equal(
	    attempts_decode(&attempts, (struct blob){ bytes, ATTEMPTS_RDATA_LEN }), OK);
	assert_string_equal(attempts.ocn, "15AB");
	assert_int_equal(attempts.wrong, 7);
	assert_true(attempts.last_ms == sample_attempts.last_ms);
	for (size_t len = 0; len <= ATTEMPTS_RDATA_LEN + 1; len++) {
		if (len != ATTEMPTS_RDATA_LEN)
			assert_int_equal(
			    attempts_decode(&attempts, (struct blob){ bytes, len }), ERR_MALFORMED);
	}
	bytes[0] = 2;
	assert_int_equal(
	    attempts_decode(&attempts, (struct blob){ bytes, ATTEMPTS_RDATA_LEN }), ERR_NEWER);
}

static const unsigned usual = GUESSES_ALLOWANCE;

/* The allowance is five wrong PINs. Then the backoff is a minute and doubles,
 * up to 24 hours. */
TEST(attempts_until_ms__more_and_more__doubles)
{
	static const uint64_t minutes[] = { 1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024, 1440,
		1440 };
	struct attempts_record attempts = { .ocn = "1510", .last_ms = 1000 };

	for (attempts.wrong = 0; attempts.wrong <= ATTEMPTS_ALLOWANCE; attempts.wrong++)
		assert_true(attempts_until_ms(&attempts) == 0);
	for (size_t i = 0; i < sizeof minutes / sizeof minutes[0]; i++) {
		attempts.wrong = (uint32_t)(ATTEMPTS_ALLOWANCE + 1 + i);
		assert_true(attempts_until_ms(&attempts) == 1000 + minutes[i] * 60000);
	}
	attempts.wrong = UINT32_MAX;
	assert_true(attempts_until_ms(&attempts) == 1000 + UINT64_C(1440) * 60000);
}

/* The daily allowance is what an honest carrier needs: 100 wrong PINs. Beyond
 * it the backoff grows to an hour, and ends with the day. */
TEST(guesses_until_ms__too_many__backoff)
{
	static const uint64_t minutes[] = { 1, 2, 4, 8, 16, 32, 60, 60 };
	struct guesses_record guesses = { .day = 2, .last_ms = 2 * DAY_MS };

	guesses.wrong = GUESSES_ALLOWANCE;
	assert_true(guesses_until_ms(&guesses, usual) == 0);
	for (size_t i = 0; i < sizeof minutes / sizeof minutes[0]; i++) {
		guesses.wrong++;
		assert_true(
		    guesses_until_ms(&guesses, usual) == guesses.last_ms + minutes[i] * MINUTE_MS);
	}
	guesses.last_ms = 3 * (uint64_t)DAY_MS - 1;
	assert_true(guesses_until_ms(&guesses, usual) == 3 * (uint64_t)DAY_MS);
}

/* A port refunds one of today's wrong PINs at its number, and nothing else. */
TEST(guesses_refund__wrong_pin_of_today__one_back)
{
	struct guesses_record guesses = { .day = 2, .wrong = 9 };
	struct attempts_record attempts = { .wrong = 3, .last_ms = 2 * DAY_MS - 1 };

	assert_false(guesses_refund(&guesses, &attempts));
	attempts.last_ms++;
	assert_true(guesses_refund(&guesses, &attempts));
	assert_int_equal(guesses.wrong, 8);
}

/* Counts of yesterday are over. */
TEST(guesses_find__another_day__none)
{
	const struct guesses_record today = { .day = 1, .wrong = 7, .last_ms = DAY_MS + 5 };
	uint8_t rdata[GUESSES_RDATA_LEN];
	const struct record record = { .type = TYPE_GUESSES_RECORD,
		.rdata = { rdata, sizeof rdata } };
	struct guesses_record found;
	struct arena arena;
	struct blob rrsets;

	arena_init(&arena);
	guesses_encode(rdata, &today);
	assert_int_equal(rrsets_build(&arena, &rrsets, &record, 1), OK);
	guesses_find(&found, rrsets, 2 * (uint64_t)DAY_MS - 1);
	assert_int_equal(found.wrong, 7);
	assert_true(found.last_ms == today.last_ms);
	guesses_find(&found, rrsets, 2 * (uint64_t)DAY_MS);
	assert_int_equal(found.wrong, 0);
	assert_int_equal(found.day, 2);
	for (size_t len = 0; len < sizeof rdata; len++)
		assert_int_equal(
		    guesses_decode(&found, (struct blob){ rdata, len }), ERR_MALFORMED);
	rdata[0]++;
	assert_int_equal(guesses_decode(&found, (struct blob){ rdata, sizeof rdata }), ERR_NEWER);
	arena_fini(&arena);
}

/* The authority hears of the 100th, the 1000th and so on. */
TEST(guesses_should_report__powers_of_ten__yes)
{
	static const uint32_t no[] = { 0, 1, 10, 99, 101, 110, 200, 1100 };
	struct guesses_record guesses = { .wrong = 100 };

	for (; guesses.wrong <= 1000000; guesses.wrong *= 10)
		assert_true(guesses_should_report(&guesses, usual));
	for (size_t i = 0; i < sizeof no / sizeof no[0]; i++) {
		guesses.wrong = no[i];
		assert_false(guesses_should_report(&guesses, usual));
	}
}

/* Rule: a wrong clock does not lock a number until its time has come. */
TEST(attempts_is_old__dated_far_ahead__yes)
{
	const struct attempts_record attempts = { .last_ms = 2 * 3600 * 1000 };

	assert_false(attempts_is_old(&attempts, 3600 * 1000));
	assert_true(attempts_is_old(&attempts, 3600 * 1000 - 1));
}

/* Names of the longest number and of an OCN fit, and are private. */
TEST(owners__longest__fit)
{
	struct owner owner;
	uint8_t digits[30];

	for (size_t i = 0; i < sizeof digits; i += 2) {
		digits[i] = 1;
		digits[i + 1] = '7';
	}
	attempts_owner(&owner, (struct blob){ digits, sizeof digits });
	assert_int_equal(owner.len, 20 + 30);
	assert_true(owner_is_valid(owner_blob(&owner)));
	assert_int_equal(owner_scope(owner_blob(&owner)), SCOPE_PRIVATE);
	guesses_owner(&owner, "15AB");
	assert_true(owner_is_valid(owner_blob(&owner)));
	assert_int_equal(owner_scope(owner_blob(&owner)), SCOPE_PRIVATE);
}

/* Rule: the authority sets the limit. */
TEST(guesses_until_ms__limit_set__counts)
{
	const unsigned limit = 3;
	struct guesses_record guesses = { .wrong = 3 };

	assert_true(guesses_should_report(&guesses, limit));
	assert_true(guesses_until_ms(&guesses, limit) == 0);
	guesses.wrong++;
	assert_true(guesses_until_ms(&guesses, limit) > 0);
}

TEST_MAIN(NULL, NULL)
