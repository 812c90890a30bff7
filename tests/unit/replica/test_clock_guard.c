/*
 * replica/clock_guard: which steps of the system clock are followed, and when
 * data may expire.
 */
#include "unit/unit.h"

#include "replica/clock_guard.h"
#include "unit/fake_clock.h"

static const int64_t YEAR_MS = INT64_C(365) * 86400 * 1000;
static struct clock_guard guard;
static uint64_t slot_ms;

/* Set the system clock so far off the right time, and update the guard. */
static struct clock_state
update(int64_t off_ms, bool others_agree)
{
	fake_wall_off_ms = (uint64_t)off_ms;
	clock_guard_update(&guard, others_agree, slot_ms);
	return clock_guard_state(&guard);
}

static void
start(int64_t off_ms)
{
	slot_ms = clock_mono_ms();
	clock_guard_init(&guard);
	assert_false(update(off_ms, false).is_trusted);
	assert_int_equal(fake_pinned_ms, off_ms);
}

/* Rule: nothing expires in the first six hours, unless an operator says so. */
TEST(clock_guard_state__after_start__probation)
{
	start(0);
	clock_pass(CLOCK_PROBATION_MS - 1);
	assert_false(update(0, true).is_trusted);
	clock_pass(1);
	assert_true(update(0, false).is_trusted);
	assert_false(update(0, false).is_confirmed);
	clock_guard_fini(&guard);
	start(0);
	clock_guard_accept(&guard);
	assert_true(update(0, false).is_confirmed);
	clock_guard_fini(&guard);
}

/* Rule: a jump either way is not followed, however long it lasts, until the
 * clock is back or is accepted. A small step is. */
TEST(clock_guard_update__jump__not_followed)
{
	const int64_t step_ms = CLOCK_STEP_MAX_MS;

	start(0);
	for (int way = -1; way <= 1; way += 2) {
		assert_int_equal(update(way * (step_ms + 1), false).jump_ms, way * (step_ms + 1));
		clock_pass(CLOCK_PROBATION_MS);
		assert_false(update(way * YEAR_MS, false).is_trusted);
		assert_int_equal(fake_pinned_ms, 0);
		assert_true(update(0, false).is_trusted);
	}
	assert_true(update(step_ms, false).is_trusted);
	assert_int_equal(fake_pinned_ms, step_ms);
	assert_false(update(YEAR_MS, false).is_trusted);
	clock_guard_accept(&guard);
	assert_int_equal(fake_pinned_ms, YEAR_MS);
	assert_true(update(YEAR_MS, false).is_confirmed);
	assert_false(update(0, false).is_confirmed);
	clock_guard_fini(&guard);
}

/* Rule: a jump to the time of the others is followed, and counts as a start. */
TEST(clock_guard_update__others_agree__followed)
{
	start(YEAR_MS);
	clock_guard_accept(&guard);
	for (unsigned i = 1; i < CLOCK_AGREEMENTS; i++)
		assert_int_equal(update(0, true).jump_ms, -YEAR_MS);
	assert_int_equal(update(0, true).probation_ms, CLOCK_PROBATION_MS);
	assert_int_equal(fake_pinned_ms, 0);
	clock_pass(CLOCK_PROBATION_MS);
	assert_false(update(0, true).is_confirmed);
	clock_guard_fini(&guard);
}

/* Rule: a lone registrar that started before its last slot follows the jump
 * that corrects this, and counts it as a start. */
TEST(clock_guard_update__started_in_the_history__followed)
{
	start(-50 * YEAR_MS);
	clock_pass(CLOCK_PROBATION_MS);
	assert_int_equal(update(-YEAR_MS, false).jump_ms, 49 * YEAR_MS);
	assert_int_equal(update(0, false).probation_ms, CLOCK_PROBATION_MS);
	assert_int_equal(fake_pinned_ms, 0);
	clock_guard_fini(&guard);
}

TEST_MAIN(NULL, NULL)
