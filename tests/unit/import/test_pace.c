/*
 * import/pace: the window of an import, on simulated links.
 */
#include "unit/unit.h"

#include "import/pace.h"

enum { SLOW = 750, FAST = 100000 }; /* bytes per ms: 6 and 800 Mbit/s */

/* Commit full windows. @return the ms for which the last occupies the link. */
static size_t
settle(struct pace *pace, unsigned round_trip_ms, size_t rate)
{
	for (unsigned i = 0; i < 20; i++)
		pace_on_commit(pace, pace->window, round_trip_ms + pace->window / rate);
	return pace->window / rate;
}

/* Rule: the window follows the rate of the link in both directions. */
TEST(pace_on_commit__rate_changes__same_delay)
{
	struct pace pace = pace_make();

	assert_in_range(settle(&pace, 40, FAST), 100, 150);
	assert_in_range(settle(&pace, 40, SLOW), 100, 150);
	assert_in_range(settle(&pace, 40, FAST), 100, 150);
	(void)settle(&pace, 40, 1);
	assert_int_equal(pace.window, PACE_WINDOW_MIN);
}

/* Rule: a long round trip is not taken for a queue. */
TEST(pace_on_commit__distant_registrars__link_is_used)
{
	struct pace pace = pace_make();

	assert_in_range(settle(&pace, 300, FAST), 300, 400);
}

/* Rule: a short request leaves the window alone, and one stall halves it once,
 * however many requests it has delayed. */
TEST(pace_on_commit__outliers__window_survives)
{
	struct pace pace = pace_make();

	(void)settle(&pace, 1, FAST);
	const size_t window = pace.window;
	pace_on_commit(&pace, 100, 0);
	assert_int_equal(pace.window, window);
	for (unsigned i = 0; i < 8; i++)
		pace_on_commit(&pace, window, 5000);
	assert_int_equal(pace.window, window / 2);
}

TEST_MAIN(NULL, NULL)
