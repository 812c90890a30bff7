/*
 * Blocks that were lost before cluster version 2 have no timers for their entries
 * (model/entry_timer.h). After the upgrade to that version, the leader starts a timer for each
 * entry whose carrier does not hold the prefix, and then deletes the mark that asked for this.
 *
 * A new leader needs no state to continue. Runs on the engine thread.
 */
#ifndef REPLICA_TIMER_BACKFILL_H
#define REPLICA_TIMER_BACKFILL_H

#include "nameserver/image_entries.h"
#include "replica/submission.h"
#include "storage/state_machine.h"

struct timer_backfill_position {
	bool is_done;          /* all lost blocks have their timers */
	struct entry_id entry; /* until then, the last entry that was examined */
};

struct timer_backfill {
	struct timer_backfill_position at;
	struct timer_backfill_position next; /* the position after the pending request */
	bool is_pending;                     /* our last request has not been answered yet */
};

/*
 * Do the next part of the work, if any is left. Call this about once a second on the leader.
 * @param now_ms the cluster's time, since 1970.
 * @param out receives the request to submit, if there is one.
 * @return OK, or an error of store_get if the store cannot be read.
 */
enum status timer_backfill_next(struct timer_backfill *backfill,
    const struct state_machine *machine, uint64_t now_ms, struct queue *out);

#endif
