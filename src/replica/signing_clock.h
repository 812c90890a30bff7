/*
 * The leader moves the signing clock of DNSSEC (model/rollover_schedule.h). The
 * engine thread calls this.
 */
#ifndef REPLICA_SIGNING_CLOCK_H
#define REPLICA_SIGNING_CLOCK_H

#include "replica/submission.h"
#include "storage/identity.h"
#include "storage/replica.h"

#include <stdint.h>

struct signing_clock {
	uint64_t next_ms; /* look again then; monotonic */
	uint64_t log_ms;  /* log again then that it is stalled; monotonic */
	bool is_behind;   /* the last request did not reach the time */
};

/*
 * The next request to submit, or NULL. Call it about once a second while this
 * registrar leads.
 * @param now_ms the time of the next slot.
 */
struct submission *signing_clock_next(struct signing_clock *clock,
    const struct replica *replica, const struct identity *self,
    uint64_t now_ms);

#endif
