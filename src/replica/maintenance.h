/*
 * The requests that the leader makes as time passes: it ends aging, moves the
 * signing clock, and takes the time of slots back from the future. The engine
 * thread.
 */
#ifndef REPLICA_MAINTENANCE_H
#define REPLICA_MAINTENANCE_H

#include "base/status.h"
#include "replica/submission.h"

struct engine;

/*
 * Make the requests that are due. Call it at each tick, after monitor_check.
 * @param out gets them; the caller submits them, even after a failure.
 * @return as aging_expiry_next.
 */
MUST_CHECK enum status maintenance_find_due(struct engine *engine,
    struct queue *out);

#endif
