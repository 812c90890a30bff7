/*
 * Divides the leader's time fairly among carriers. Validating one change to a
 * large block can last 250 ms, and thousands of such requests may be queued. A
 * carrier that has exceeded its share yields: the requests of others are
 * validated first. The same holds for each subscriber (model/account.h).
 *
 * The accounting is a leaky bucket. Each millisecond spent on a carrier's
 * requests adds FAIR_SHARE_DIVISOR ms to its debt, which drains in real time.
 * So a carrier gets about a quarter of the time while others wait, and all of
 * it otherwise. A carrier without debt keeps its place in the queue until its
 * debt reaches FAIR_SHARE_BURST_MS. At the start of each flood of requests,
 * everybody else has to wait for this burst, so it is short: about 50 ms of
 * validation.
 *
 * Yielding is not enough if single requests are slow, because the requests of
 * others would nearly always arrive while a slow one is running. So a carrier
 * that is over budget is paused after a slow request, long enough to hold it to
 * its share. This happens only while others are active. Its requests stay in
 * order, and the handlers refuse more once its queue quota is full
 * (replica/intake/account_quota.h).
 *
 * Elapsed time counts, not CPU time, because others also wait while a request
 * reads the disk. On a loaded machine that may delay an honest carrier, so a
 * pause is shorter than a handler's timeout. Runs on the engine thread.
 */
#ifndef REPLICA_FAIR_SHARE_H
#define REPLICA_FAIR_SHARE_H

#include "model/request.h"
#include "replica/submission.h"

#include <stdbool.h>
#include <stdint.h>

enum {
	FAIR_SHARE_DIVISOR = 4,       /* one carrier's share of the time: 1/4 */
	FAIR_SHARE_BURST_MS = 200,    /* debt allowed without yielding */
	FAIR_SHARE_DEBT_MS = 10000,   /* maximum debt */
	FAIR_SHARE_SLOW_MS = 25,      /* a request this slow can get its account paused */
	FAIR_SHARE_PAUSE_MS = 750,    /* the longest pause: half of UPDATE_TIMEOUT_MS */
	FAIR_SHARE_OTHERS_MS = 2000,  /* how long a sender counts as active */
	FAIR_SHARE_ACCOUNTS_MAX = 16, /* when full, the table drops the lowest debt */
};

struct fair_share {
	struct {
		uint64_t account;
		uint64_t paid_ms;   /* when the debt is paid off; monotonic */
		uint64_t resume_ms; /* when its pause ends; monotonic */
	} accounts[FAIR_SHARE_ACCOUNTS_MAX];
	uint64_t last_account;    /* the sender of the last request */
	uint64_t last_until_ms;   /* that sender counts as active until this time */
	uint64_t others_until_ms; /* the previous sender counts as active until this time */
};

/* Charge an account for a request that ran for spent_ms and ended at now_ms.
 * The authority never gets into debt. */
void fair_share_charge(
    struct fair_share *fair_share, uint64_t account, uint64_t spent_ms, uint64_t now_ms);

/* Return when an account's pause ends, in monotonic ms. If the account is not paused, the result is
 * not in the future. */
uint64_t fair_share_resume_ms(const struct fair_share *fair_share, uint64_t account);

/* Whether a request must yield to others. */
bool fair_share_yields(
    const struct fair_share *fair_share, const struct submission *submission, uint64_t now_ms);

/*
 * Dequeue the first request that need not yield.
 * @param yielded receives the requests ahead of it, so that the next call does
 * not rescan them: there may be thousands.
 * @return NULL if there is none. All requests are then in `yielded`.
 */
struct submission *fair_share_pop(const struct fair_share *fair_share, struct queue *queue,
    struct queue *yielded, uint64_t now_ms);

#endif
