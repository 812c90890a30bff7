/*
 * The leader's periodic requests: they delete what has expired, run the timers of port orders,
 * advance the DNSSEC signing clock, and reset a slot time that is in the future. Runs on the engine
 * thread.
 */
#ifndef REPLICA_MAINTENANCE_H
#define REPLICA_MAINTENANCE_H

#include "base/status.h"
#include "replica/submission.h"

struct engine;

/*
 * Build the requests that are due. Call this at each tick, after monitor_check.
 * @param out receives them; the caller submits them, even after a failure.
 * @return OK, or an error of store_walk if the store cannot be read.
 */
enum status maintenance_find_due(struct engine *engine, struct queue *out);

#endif
