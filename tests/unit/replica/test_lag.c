/*
 * replica/catch_up: the age of the oldest slot that is not applied.
 */
#include "unit/unit.h"

#include "replica/catch_up.h"

/* Rule: a slot ages from when it was first known. Idle time is no lag. */
TEST(lag_age_ms__one_slot_missing__ages)
{
	struct lag lag = { .n = 0 };

	lag_note(&lag, 5, 1000);
	lag_note(&lag, 5, 90000);
	assert_int_equal(lag_age_ms(&lag, 5, 90000), 0);
	lag_note(&lag, 6, 91000);
	lag_note(&lag, 6, 92000);
	lag_note(&lag, 5000, 93000);
	assert_int_equal(lag_age_ms(&lag, 5, 94000), 3000);
	assert_int_equal(lag_age_ms(&lag, 6, 94000), 1000);
	assert_int_equal(lag_age_ms(&lag, 5000, 94000), 0);
}

/* Rule: a slot that was abandoned does not age; those before it do. */
TEST(lag_note__lower_slot__forgets_the_higher)
{
	struct lag lag = { .n = 0 };

	lag_note(&lag, 7, 1000);
	lag_note(&lag, 6, 2000);
	lag_note(&lag, 7, 8000);
	assert_int_equal(lag_age_ms(&lag, 5, 9000), 8000);
	assert_int_equal(lag_age_ms(&lag, 6, 9000), 1000);
}

/* Rule: after a day of changes, no age is too high or much too low. */
TEST(lag_age_ms__history_thinned_out__close)
{
	const uint64_t last = 86400;
	struct lag lag = { .n = 0 };

	for (uint64_t slot = 1; slot <= last; slot++)
		lag_note(&lag, slot, slot * 1000);
	for (uint64_t age_s = 1; age_s < last; age_s++)
		assert_in_range(
		    lag_age_ms(&lag, last - age_s - 1, last * 1000), age_s * 800, age_s * 1000);
}

TEST_MAIN(NULL, NULL)
