/*
 * The leader's part in deleting the unused entries of lost blocks
 * (rules/numbering/lost_block_rule.h). Once a day, and when it first leads, it reads all timers and
 * asks to delete those that are due. The rules decide what that does. After the upgrade to cluster
 * version 2, it first starts a timer for each entry whose carrier does not hold the prefix.
 *
 * A new leader needs no state to continue. Runs on the engine thread.
 */
#ifndef REPLICA_ENTRY_SWEEP_H
#define REPLICA_ENTRY_SWEEP_H

#include "nameserver/image_entries.h"
#include "replica/submission.h"
#include "storage/state_machine.h"

/* How far the leader has come. */
struct entry_sweep_position {
	bool has_started_timers; /* the blocks that were lost before version 2 have their timers */
	struct entry_id entry;   /* until then, the last entry that was examined */
	uint64_t next_ms;        /* when the next sweep over the timers begins; since 1970 */
	struct owner timer;      /* the last timer that the current sweep has read, or empty */
	bool is_singly;          /* after a refusal, the sweep sends each timer by itself */
};

struct entry_sweep {
	struct entry_sweep_position at;
	struct entry_sweep_position next; /* the position after the pending request */
	bool is_pending;                  /* our last request has not been answered yet */
};

/*
 * Do the next part of the work. Call this about once a second on the leader.
 * @param now_ms the cluster's time, since 1970.
 * @param is_trusted whether data may expire by that time (clock_guard.h).
 * @param out receives the request to submit, or NULL if there is none.
 * @return OK, or an error of store_walk if the store cannot be read.
 */
enum status entry_sweep_next(struct entry_sweep *sweep, const struct state_machine *machine,
    uint64_t now_ms, bool is_trusted, struct submission **out);

#endif
