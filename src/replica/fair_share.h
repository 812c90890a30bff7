/*
 * Shares the leader's time among carriers. Judging one change may take a
 * quarter of a second if it touches a large block, and thousands of such
 * requests may wait. A carrier that has used more than its share lets the
 * requests of others go first.
 *
 * Each millisecond spent on a carrier's requests adds FAIR_SHARE_PART to its
 * debt, in milliseconds, and debt is paid off by the clock. So a carrier gets
 * about a quarter of the time while others wait, and all of it otherwise.
 *
 * Yielding is not enough if single requests are slow: each request of the
 * others would arrive while one of them runs. So a carrier that is over its
 * budget is paused after a slow request, long enough to keep it to its share.
 * This happens only while others send requests, too. Its requests wait in their
 * order, and the handlers turn more away once its part of the queue is full
 * (e164d/ocn_quota.h).
 *
 * Time is elapsed time, because others also wait while a request reads the
 * disk. On a loaded machine that may delay an honest carrier, so a pause is
 * shorter than a handler waits for an answer. The engine thread.
 */
#ifndef REPLICA_FAIR_SHARE_H
#define REPLICA_FAIR_SHARE_H

#include "model/request.h"
#include "replica/submission.h"

#include <stdbool.h>
#include <stdint.h>

enum {
	FAIR_SHARE_PART = 4,          /* one carrier's part of the time: 1/4 */
	FAIR_SHARE_FREE_MS = 1000,    /* debt with which it need not wait */
	FAIR_SHARE_DEBT_MS = 10000,   /* debt does not grow beyond */
	FAIR_SHARE_SLOW_MS = 25,      /* a request that others notice */
	FAIR_SHARE_PAUSE_MS = 750,    /* at most: half of UPDATE_HELD_MS */
	FAIR_SHARE_OTHERS_MS = 2000,  /* another client counts as active */
	FAIR_SHARE_CARRIERS_MAX = 16, /* the one with least debt is forgotten */
};

struct fair_share {
	struct {
		char ocn[OCN_TEXT];
		uint64_t paid_ms;   /* when the debt is paid off; monotonic */
		uint64_t resume_ms; /* when its pause ends; monotonic */
	} carriers[FAIR_SHARE_CARRIERS_MAX];
	/* the sender of the last request; "": the authority or a subscriber */
	char last_ocn[OCN_TEXT];
	uint64_t last_until_ms;   /* it counts as active until then */
	uint64_t others_until_ms; /* the same for the sender before it */
};

/* A request of this actor took spent_ms. @param now_ms after that. */
void fair_share_charge(struct fair_share *fair_share, const struct actor *actor,
    uint64_t spent_ms, uint64_t now_ms);

/* When the pause of this actor ends; monotonic. Not in the future if it has
 * none. */
uint64_t fair_share_resume_ms(const struct fair_share *fair_share,
    const struct actor *actor);

/* Whether a request has to let others go first. */
bool fair_share_yields(const struct fair_share *fair_share,
    const struct submission *submission, uint64_t now_ms);

/*
 * Take out the first request that does not have to let others go first.
 * @param aside gets the requests in front of it, so that the next call does not
 * look at them again: there may be thousands.
 * @return NULL: there is none, and all requests are in `aside`.
 */
struct submission *fair_share_take(const struct fair_share *fair_share,
    struct queue *queue, struct queue *aside, uint64_t now_ms);

#endif
