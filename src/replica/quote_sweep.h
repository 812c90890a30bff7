/*
 * A carrier's reservation ends without any change when it lapses, or when its number is no longer
 * free (model/quote.h). Its text may name a prospect, so the leader deletes such dead reservations
 * once a day, as soon as it trusts its clock. Runs on the engine thread.
 */
#ifndef REPLICA_QUOTE_SWEEP_H
#define REPLICA_QUOTE_SWEEP_H

#include "replica/submission.h"
#include "storage/state_machine.h"

struct quote_sweep {
	uint64_t next_ms;   /* when the next sweep begins; since 1970 */
	struct owner after; /* the last name that the current sweep has read, or empty */
	bool is_pending;    /* our last request has not been answered yet */
};

/*
 * Read the next part of the private tables. Call this about once a second on the leader.
 * @param now_ms the cluster's time, since 1970.
 * @param out receives the request to submit, or NULL if there is none.
 * @return OK, or an error of store_walk if the store cannot be read.
 */
enum status quote_sweep_next(struct quote_sweep *sweep, const struct state_machine *machine,
    uint64_t now_ms, struct submission **out);

#endif
