/*
 * The leader advances the DNSSEC signing clock, the replicated time from which
 * signatures get their validity periods (model/rollover_schedule.h). Runs on
 * the engine thread.
 */
#ifndef REPLICA_SIGNING_CLOCK_H
#define REPLICA_SIGNING_CLOCK_H

#include "replica/submission.h"
#include "storage/state_machine.h"

#include <stdint.h>

struct signing_clock {
	uint64_t next_ms; /* next check; monotonic */
	uint64_t log_ms;  /* when a stalled clock may be logged again; monotonic */
	bool is_behind;   /* the last request left the clock behind real time */
};

/*
 * Build the next request to submit, or NULL. Call this about once a second on
 * the leader.
 * @param now_ms the time of the next slot.
 */
struct submission *signing_clock_next(
    struct signing_clock *clock, const struct state_machine *machine, uint64_t now_ms);

#endif
