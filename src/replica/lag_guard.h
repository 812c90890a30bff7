/*
 * Decides when a registrar is left behind: it hears from a leader that has later slots, but has
 * itself applied none for a minute. It then stops answering queries, so that resolvers ask the
 * other registrars instead of getting old routes for ported numbers.
 *
 * The cause does not matter. The disk may be full, broken or hung, a slot may not fit into memory,
 * or a link may drop large packets. A registrar stays silent only while it sees signs of a leader,
 * which means that a quorum is working and answers queries. So however many disks fail, the cluster
 * as a whole goes on answering.
 *
 * This module reads no clock and takes no lock. replica/service/cluster_lag.c drives it.
 */
#ifndef REPLICA_LAG_GUARD_H
#define REPLICA_LAG_GUARD_H

#include "replica/report.h"

#include <stdbool.h>
#include <stdint.h>

enum {
	/* A registrar is left behind after this many seconds without progress. */
	LAG_GUARD_STUCK_S = 60,
	/* A registrar that was left behind answers again after this many seconds without a
	 * heartbeat. */
	LAG_GUARD_SILENCE_S = 10,
};

/* Initialize to zero. Seconds are counted in calls of lag_guard_tick, so that a process that was
 * suspended gets its minute to catch up. */
struct lag_guard {
	uint64_t leader_slot; /* the last slot that the sender of the last heartbeat had applied */
	unsigned heard_s;     /* seconds for which that heartbeat still counts */
	bool is_removed;      /* since that heartbeat, a majority has said that we were removed */
	uint64_t required_slot; /* leader_slot at the last tick */
	uint64_t applied_slot;  /* our last applied slot at the last tick */
	uint64_t n_names;       /* the most names that any snapshot fetch has received */
	unsigned stuck_s;       /* seconds spent behind a leader without progress */
	bool is_stale;          /* we were stuck for too long, and have not caught up since */
};

/* A heartbeat has arrived. @param slot the last that its sender has applied. */
void lag_guard_on_heartbeat(struct lag_guard *guard, uint64_t slot);

/* Record that a peer that follows a leader has applied this slot. This counts as a heartbeat,
 * because the leader may have joined after we got stuck. We would then not know its key, and so
 * could not receive its own heartbeats. */
void lag_guard_on_follower(struct lag_guard *guard, uint64_t slot);

/* Record that a majority says we were removed. That means that we lack a slot, and that no more
 * heartbeats will come. If the engine still works, it reacts sooner (engine_on_removed). */
void lag_guard_on_removed(struct lag_guard *guard);

/* Record how many names a snapshot fetch has received. Only a new maximum counts as progress, so a
 * fetch that keeps starting over does not. */
void lag_guard_on_snapshot(struct lag_guard *guard, uint64_t n_names);

/*
 * Call this once a second.
 * @param status the engine's latest status, which is old if the engine hangs.
 * @param now_ms monotonic.
 */
void lag_guard_tick(struct lag_guard *guard, const struct engine_status *status, uint64_t now_ms);

/* Whether the registrar must not answer queries now. */
bool lag_guard_is_left_behind(const struct lag_guard *guard);

/* Set is_left_behind in the engine's status, and add the lag that a stopped engine cannot see. */
void lag_guard_report(const struct lag_guard *guard, struct engine_status *status);

#endif
