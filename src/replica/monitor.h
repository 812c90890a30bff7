/*
 * Warns the operator of problems before they do harm: a disk that is filling
 * up, an image (the zone in memory) that nears its size limit, a slow disk,
 * clock skew, a cluster without a leader. Each condition is logged once, when
 * it starts. Runs on the engine thread.
 */
#ifndef REPLICA_MONITOR_H
#define REPLICA_MONITOR_H

#include "replica/catch_up.h"
#include "replica/clock_guard.h"
#include "replica/consensus.h"
#include "storage/state_machine.h"
#include "storage/state_dir.h"

#include <stdbool.h>
#include <stdint.h>

struct monitor {
	const struct state_machine *machine;
	const struct consensus *consensus;
	const struct state_dir *dir;
	struct clock_guard *clock_guard; /* each check updates it */
	uint64_t low_disk_bytes;         /* as in engine_config */
	uint64_t cache_bytes;            /* as in engine_config */
	bool is_disk_low;
	uint64_t logged_ms; /* when a write failure was last logged; monotonic */
	bool is_image_low;
	struct image_carrier largest; /* the largest carrier, as of the last check */
	bool is_largest_full;         /* `largest` exceeds its quota of memory */
	bool is_disk_tight;           /* too little disk space is left for `largest` */
	bool is_ahead;                /* the last slot is dated in the future */
	bool is_skewed;               /* our clock differs from the cluster's */
	bool is_slow;                 /* the disk is slow */
	uint32_t leader;              /* the leader that was last logged, or 0 */
	unsigned n_leaderless;        /* checks in a row without a leader */
	uint64_t n_leaders;           /* how many new leaders were logged */
	struct lag lag;
	/* These are the results of the last check. */
	struct clock_state clock;
	int64_t skew_ms;   /* the cluster's clock minus ours; 0 if unknown */
	uint64_t ahead_ms; /* how far the last slot is ahead of the cluster's clock */
};

/*
 * Whether free space is low, with hysteresis: the condition ends only when an
 * eighth more than needed is free. Ongoing writes make the free space
 * fluctuate, which would otherwise log a line every second.
 * @param was_low the previous result.
 */
bool monitor_is_low(bool was_low, uint64_t free_bytes, uint64_t needed_bytes);

/*
 * Check everything except disk space. Call this about once a second.
 * @param is_member whether this registrar belongs to a cluster, and so should have a leader.
 */
void monitor_check(struct monitor *monitor, bool is_member);

/* Check the disk space. @return whether changes may be accepted. */
bool monitor_check_disk(struct monitor *monitor);

/* How many bytes may still be written before changes stop. Any thread may call
 * it. */
uint64_t monitor_space(const struct monitor *monitor);

/* Whether the disk has space for `more` bytes. Any thread may call it. */
bool monitor_has_space(const struct monitor *monitor, uint64_t more);

/* Log the leader if it has changed. */
void monitor_on_leader(struct monitor *monitor, uint32_t leader);

#endif
