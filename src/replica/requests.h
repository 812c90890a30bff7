/*
 * Requests that wait for an answer, in four queues by what they wait for:
 *
 *	waiting ----> (batch) --------------> replicating -> answered
 *	   |  ^                                               ^
 *	   v  | another leader                                |
 *	forwarded -- the leader's result --> decided ---------'
 *
 * A registrar that does not lead forwards each request to the leader, once, and
 * again to the next leader. It answers when it has applied the deciding slot
 * itself. A request that reaches two leaders is decided once: the first leaves
 * a receipt. The engine thread.
 */
#ifndef REPLICA_REQUESTS_H
#define REPLICA_REQUESTS_H

#include "base/status.h"
#include "model/request.h"
#include "replica/consensus.h"
#include "replica/fair_share.h"
#include "replica/submission.h"

#include <stdbool.h>
#include <stdint.h>

/* Send a request to the leader. @return OK, or it was not sent. */
typedef enum status requests_forward_fn(void *arg, uint32_t to, uint64_t tag,
    const struct request *request);

struct requests {
	struct queue waiting;   /* to be judged here, or forwarded */
	struct queue forwarded; /* for the leader's result */
	struct queue decided;   /* by the leader: for their slot, here */
	struct queue
	    replicating; /* until other registrars have the slot, too */
	uint32_t leader; /* that `forwarded` were sent to */
	/* Starts at random, so that a late result for an earlier process
	 * matches no request. */
	uint64_t last_tag;
	uint64_t forward_ms;  /* forward nothing before; monotonic */
	uint64_t progress_ms; /* a slot was last applied; monotonic */
	uint64_t stuck_ms;    /* Paxos was last told that requests are stuck */
	uint64_t n_timeouts;  /* of requests that were forwarded */
	uint64_t timeout_ms;  /* the last of these; monotonic; 0: none */
};

/* The number of requests in the four queues. */
unsigned requests_count(const struct requests *requests);

/*
 * Take out the waiting requests that pause while bulk changes wait for the
 * store. Imports come through the control socket. All its requests pause, so
 * they keep their order. Other clients go on: they give up sooner than a slow
 * disk writes a batch.
 * @param paused gets them; the caller puts them back.
 */
void requests_pause(struct requests *requests, struct queue *paused);

/*
 * When the first of the waiting requests may be judged; monotonic. UINT64_MAX:
 * none waits, or all wait for the store.
 * @param is_bulk_waiting leave out those that requests_pause takes.
 */
uint64_t requests_ready_ms(const struct requests *requests,
    const struct fair_share *fair_share, bool is_bulk_waiting);

/* Another registrar leads, or the connection to the leader broke: forward all
 * requests again. */
void requests_on_leader(struct requests *requests, uint32_t leader);

/* Refuse requests that other registrars have forwarded here: this one does not
 * lead. They ask the next leader. */
void requests_refuse_forwarded(struct requests *requests);

/* Forward all waiting requests to the leader. @param cluster_ms the cluster's
 * time, as the leader has it. */
void requests_forward(struct requests *requests, uint64_t cluster_ms,
    requests_forward_fn *forward, void *arg);

/* The leader has answered a forwarded request.
 * @param result its status, outcome, slot and n_changed count. */
void requests_on_result(struct requests *requests, uint64_t tag,
    const struct submission *result);

/* A slot was applied: answer the requests that waited for it. */
void requests_on_applied(struct requests *requests, uint64_t applied_slot);

/*
 * Answer a request that was decided here. The answer to a change of a TSIG key
 * waits until all connected registrars have applied it, but at most
 * PAXOS_WINDOW_MS: then a new key works everywhere, and a revoked one nowhere.
 */
void requests_answer(struct requests *requests, struct submission *submission,
    uint64_t slot, const struct consensus *consensus);

/* Answer the changes of keys that have waited long enough. */
void requests_answer_replicated(struct requests *requests,
    const struct consensus *consensus);

/* Answer the requests whose time is over: the result is not known.
 * @param is_led a leader is known, so the cluster is only slow. */
void requests_expire(struct requests *requests, bool is_led);

/* The monotonic time at which requests count as stuck: one has then waited for
 * PAXOS_IDLE_MS in which the leader decided nothing. UINT64_MAX: no request
 * waits for another registrar. */
uint64_t requests_stuck_ms(const struct requests *requests);

/* Whether the time of a queue's first request is over. */
bool requests_are_late(const struct requests *requests,
    const struct queue *queue, bool is_led);

/* Answer all requests of a queue: the result is not known. */
void requests_give_up(struct queue *queue);

/* When the time of the next request is over, those in `batched` included;
 * monotonic. */
uint64_t requests_due_ms(const struct requests *requests,
    const struct queue *batched, bool is_led);

#endif
