/*
 * Compares the slot in the leader's heartbeats with the last one applied here.
 */
#include "replica/lag_guard.h"

void
lag_guard_on_heartbeat(struct lag_guard *guard, uint64_t slot)
{
	guard->leader_slot = slot;
	guard->heard_s = LAG_GUARD_SILENCE_S;
	guard->is_removed = false;
}

void
lag_guard_on_follower(struct lag_guard *guard, uint64_t slot)
{
	/* A follower that is itself behind tells us nothing about the leader's slot. */
	if (slot > guard->applied_slot && slot >= guard->leader_slot)
		lag_guard_on_heartbeat(guard, slot);
}

void
lag_guard_on_removed(struct lag_guard *guard)
{
	lag_guard_on_heartbeat(guard, guard->applied_slot + 1);
	guard->is_removed = true;
}

void
lag_guard_on_snapshot(struct lag_guard *guard, uint64_t n_names)
{
	if (n_names <= guard->n_names)
		return;
	guard->n_names = n_names;
	guard->stuck_s = 0;
}

void
lag_guard_tick(struct lag_guard *guard, const struct engine_status *status, uint64_t now_ms)
{
	/* Under load a slot is always in flight, so it is enough to have applied the slots that the
	 * leader had at the last tick. */
	const bool has_caught_up = status->slot_applied >= guard->required_slot;
	/* A faulty registrar must not silence the others by claiming slots that do not exist. */
	const bool lacks_no_slot = status->has_all_slots && engine_status_is_fresh(status, now_ms);

	if (guard->heard_s > 0 && !guard->is_removed)
		guard->heard_s--;
	if (has_caught_up || lacks_no_slot) {
		guard->stuck_s = 0;
		guard->is_stale = false;
	} else if (status->slot_applied > guard->applied_slot) {
		guard->stuck_s = 0;
	} else if (guard->heard_s > 0) {
		guard->stuck_s++;
		/* A restart does not give a registrar with a bad disk another minute. */
		if (guard->stuck_s >= LAG_GUARD_STUCK_S ||
		    (!status->can_write && status->since_current_s >= LAG_GUARD_STUCK_S))
			guard->is_stale = true;
	}
	guard->required_slot = guard->leader_slot;
	guard->applied_slot = status->slot_applied;
}

bool
lag_guard_is_left_behind(const struct lag_guard *guard)
{
	return guard->is_stale && guard->heard_s > 0;
}

void
lag_guard_report(const struct lag_guard *guard, struct engine_status *status)
{
	const uint64_t stuck_ms = (uint64_t)guard->stuck_s * 1000;

	status->is_left_behind = lag_guard_is_left_behind(guard);
	if (stuck_ms == 0 || status->slot_applied > guard->applied_slot)
		return;
	if (stuck_ms > status->lag_ms)
		status->lag_ms = stuck_ms;
	if (guard->heard_s > 0 && guard->leader_slot > status->slot_chosen)
		status->slot_chosen = guard->leader_slot;
}
