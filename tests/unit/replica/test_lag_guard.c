/*
 * replica/lag_guard: who is left behind, and for how long.
 */
#include "unit/unit.h"

#include "replica/lag_guard.h"

enum { NO_LEADER = 0, MINUTE = LAG_GUARD_STUCK_S, HOUR = 3600 };

static struct lag_guard guard;
static struct engine_status status;
static uint64_t now_ms;
static bool hangs;

/* Let seconds pass under a leader that has this slot. @return whether we are left behind. */
static bool
pass(unsigned seconds, uint64_t leader_slot)
{
	for (unsigned i = 0; i < seconds; i++) {
		now_ms += 1000;
		if (!hangs)
			status.sampled_ms = now_ms;
		if (leader_slot != NO_LEADER)
			lag_guard_on_heartbeat(&guard, leader_slot);
		lag_guard_tick(&guard, &status, now_ms);
	}
	return lag_guard_is_left_behind(&guard);
}

static int
setup(void **state)
{
	(void)state;
	guard = (struct lag_guard){ 0 };
	status = (struct engine_status){ .slot_applied = 10, .slot_chosen = 10, .can_write = true };
	hangs = false;
	return 0;
}

#define FIXTURE setup, NULL

/* Rule: after a minute without progress, a registrar is silent until it has caught up. */
TEST(lag_guard__stuck__silent_until_caught_up, FIXTURE)
{
	assert_false(pass(MINUTE - 1, 20));
	assert_true(pass(2, 20));
	lag_guard_report(&guard, &status);
	assert_true(status.is_left_behind);
	assert_int_equal(status.slot_chosen, 20);
	assert_int_equal(status.lag_ms, MINUTE * 1000);
	status.slot_applied = 19;
	assert_true(pass(1, 20));
	status.slot_applied = 20;
	assert_false(pass(1, 21));
}

/* Rule: progress keeps a registrar answering, however far behind it is. A snapshot that
 * begins again and again is no progress. */
TEST(lag_guard__slow__answers, FIXTURE)
{
	for (unsigned i = 1; i <= 10; i++) {
		status.slot_applied++;
		assert_false(pass(MINUTE - 1, 1000 * i));
		lag_guard_on_snapshot(&guard, i);
		assert_false(pass(MINUTE - 1, 1000 * i));
	}
	lag_guard_on_snapshot(&guard, 10);
	assert_true(pass(2, 10000));
}

/* Rule: a change of the members that a stuck registrar has missed does not end its silence. */
TEST(lag_guard__members_change__stays_silent, FIXTURE)
{
	assert_true(pass(2 * MINUTE, 20));
	for (unsigned i = 0; i < MINUTE; i++) {
		lag_guard_on_follower(&guard, 21);
		lag_guard_on_follower(&guard, status.slot_applied);
		assert_true(pass(1, NO_LEADER));
	}
	lag_guard_on_removed(&guard);
	assert_true(pass(HOUR, NO_LEADER));
	/* they were wrong */
	assert_true(pass(1, 21));
	assert_false(pass(LAG_GUARD_SILENCE_S, NO_LEADER));
}

/* Rule: only a leader that is heard silences a registrar, and time without one does not count. */
TEST(lag_guard__no_leader__answers, FIXTURE)
{
	assert_false(pass(1, 20) || pass(HOUR, NO_LEADER) || pass(MINUTE / 2, 20));
	assert_true(pass(MINUTE, 20));
	assert_true(pass(LAG_GUARD_SILENCE_S - 2, NO_LEADER));
	assert_false(pass(2, NO_LEADER));
	assert_true(pass(1, 20));
}

/* Rule: a registrar that cannot write answers while it lacks nothing. If its minute is over by
 * then, it gets no other. */
TEST(lag_guard__disk_long_full__silent_at_first_change, FIXTURE)
{
	status.can_write = false;
	status.since_current_s = HOUR;
	assert_false(pass(HOUR, 10));
	assert_true(pass(2, 11));
}

/* Rule: an engine that knows better overrules a heartbeat, unless it hangs. */
TEST(lag_guard__engine_has_all_slots__believed_while_it_runs, FIXTURE)
{
	status.has_all_slots = true;
	assert_false(pass(HOUR, 20));
	hangs = true;
	assert_true(pass(MINUTE + 5, 20));
}

TEST_MAIN(NULL, NULL)
