/*
 * The requests that the leader decides together: they become the value of the
 * next slot.
 *
 *	empty -- batch_fill --> judged -- batch_encode --> submitted
 *	  ^                       |                           |
 *	  |---- batch_drop -------'      batch_commit: this value was chosen
 *	  `----------------------------- batch_return: another value was chosen
 *
 * While a batch is submitted nothing is judged, and new requests wait. The
 * engine thread.
 */
#ifndef REPLICA_BATCH_H
#define REPLICA_BATCH_H

#include "base/counter.h"
#include "base/reason.h"
#include "base/status.h"
#include "replica/consensus.h"
#include "replica/fair_share.h"
#include "replica/history_quota.h"
#include "replica/submission.h"
#include "replica/voter_disks.h"
#include "storage/replica.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct batch {
	struct replica *replica;     /* its candidate is this batch's state */
	struct consensus *consensus; /* sends heartbeats during long work */
	const struct dname *apex;
	const char *registrar;   /* our name */
	bool votes_alone;        /* as in engine_config */
	void (*busy)(void *arg); /* as in engine_config */
	enum status (*changeset)(void *arg, uint64_t slot, struct arena *arena,
	    struct blob *value); /* as in engine_config */
	void *arg;
	struct history_quota history_quota;
	struct history_quota history_before; /* restored if it is dropped */
	struct fair_share fair_share;
	uint64_t disk_free;             /* bytes; the engine updates it */
	struct voter_disks voter_disks; /* the same */
	/* We lead, and an operator has confirmed our clock. The engine updates
	 * it. */
	bool may_rewind;
	struct queue submissions; /* in the batch, and repeats of these */
	struct transaction *transactions; /* ENGINE_BATCH_MAX; owned */
	unsigned n;                       /* of parts */
	size_t bytes;                     /* of the parts, encoded */
	size_t work;                      /* sum of outcome.work */
	unsigned n_reads;                 /* of names by the judge, ever */
	bool is_public;                   /* raises the zone's serial */
	bool is_closed;        /* changes the cluster: takes no other request */
	bool is_submitted;     /* Paxos has the value */
	struct hash hash;      /* of the value */
	struct blob value;     /* in replica->next.arena */
	uint64_t submitted_us; /* monotonic */
	/* of the batches that were chosen; any thread may read these: */
	struct histogram sizes;     /* requests */
	struct histogram commit_us; /* from batch_encode to batch_commit */
};

/* Allocate its memory; free it. */
void batch_init(struct batch *batch);
void batch_fini(struct batch *batch);

/* The time of the next slot, ms since 1970. It is not before that of the last
 * slot, unless may_rewind is set and that slot is dated so far in the future
 * that signed requests are refused. */
uint64_t batch_time_ms(const struct batch *batch);

/* Whether that time has gone back to where the receipts were forgotten. No
 * request may be judged until they are loaded again. */
bool batch_lacks_reply_cache(const struct batch *batch);

/*
 * Judge waiting requests, in the order in which they came, until the batch is
 * full. A request that needs no slot is answered at once.
 * @return OK; anything else, with reason: the disk has failed or the state is
 * damaged. The batch is empty then, and its requests wait again.
 */
MUST_CHECK enum status batch_fill(struct batch *batch, struct queue *waiting,
    struct reason *reason);

/* Make the value for the next slot. @return OK; as changeset_encode. */
MUST_CHECK enum status batch_encode(struct batch *batch);

/* Whether the value with this hash is the submitted batch. */
bool batch_is_chosen(const struct batch *batch, const struct hash *hash);

/* The batch was chosen: its candidate becomes the state. The caller answers the
 * submissions, then calls batch_reset. */
void batch_commit(struct batch *batch, uint64_t slot);

/* Forget parts and value. */
void batch_reset(struct batch *batch);

/* Another value was chosen: the requests wait again, to be judged anew. */
void batch_return(struct batch *batch, struct queue *waiting);

/* Forget candidate and parts; the submissions stay in the queue. */
void batch_drop(struct batch *batch);

#endif
