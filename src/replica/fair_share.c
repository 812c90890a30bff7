/*
 * Tracks how much of the leader's time the busiest accounts use. That time is
 * added to an account's debt, which drains in real time (see fair_share.h).
 * Runs on the engine thread.
 */
#include "replica/fair_share.h"

#include "model/account.h"
#include "paxos/paxos.h"
#include "replica/submission.h"

_Static_assert((int)FAIR_SHARE_PAUSE_MS < PAXOS_IDLE_MS / 2,
    "followers replace a leader that keeps their requests waiting");

static void
note_sender(struct fair_share *fair_share, uint64_t account, uint64_t now_ms)
{
	if (fair_share->last_account != account) {
		fair_share->last_account = account;
		fair_share->others_until_ms = fair_share->last_until_ms;
	}
	fair_share->last_until_ms = now_ms + FAIR_SHARE_OTHERS_MS;
}

void
fair_share_charge(
    struct fair_share *fair_share, uint64_t account, uint64_t spent_ms, uint64_t now_ms)
{
	uint64_t paid_ms = now_ms;
	size_t at = 0;

	note_sender(fair_share, account, now_ms);
	/* spent_ms is usually 0, because most requests take microseconds. About one in a hundred
	 * spans a tick of the millisecond clock and is charged. */
	if (spent_ms == 0 || account == ACCOUNT_AUTHORITY)
		return;
	for (size_t i = 0; i < FAIR_SHARE_ACCOUNTS_MAX; i++) {
		if (fair_share->accounts[i].account == account) {
			at = i;
			if (fair_share->accounts[i].paid_ms > now_ms)
				paid_ms = fair_share->accounts[i].paid_ms;
			break;
		}
		if (fair_share->accounts[i].paid_ms < fair_share->accounts[at].paid_ms)
			at = i;
	}
	if (fair_share->accounts[at].account != account)
		fair_share->accounts[at].resume_ms = 0;
	fair_share->accounts[at].account = account;
	/* Judge by the debt before this request, because one slow request is not abuse. */
	bool must_pause = paid_ms > now_ms + FAIR_SHARE_BURST_MS &&
	    spent_ms >= FAIR_SHARE_SLOW_MS && now_ms < fair_share->others_until_ms + spent_ms;
	paid_ms += spent_ms * FAIR_SHARE_DIVISOR;
	if (paid_ms > now_ms + FAIR_SHARE_DEBT_MS)
		paid_ms = now_ms + FAIR_SHARE_DEBT_MS;
	fair_share->accounts[at].paid_ms = paid_ms;
	uint64_t pause_ms = spent_ms * (FAIR_SHARE_DIVISOR - 1);
	if (pause_ms > FAIR_SHARE_PAUSE_MS)
		pause_ms = FAIR_SHARE_PAUSE_MS;
	if (must_pause)
		fair_share->accounts[at].resume_ms = now_ms + pause_ms;
}

uint64_t
fair_share_resume_ms(const struct fair_share *fair_share, uint64_t account)
{
	for (size_t i = 0; i < FAIR_SHARE_ACCOUNTS_MAX; i++) {
		if (fair_share->accounts[i].resume_ms != 0 &&
		    fair_share->accounts[i].account == account)
			return fair_share->accounts[i].resume_ms;
	}
	return 0;
}

bool
fair_share_yields(
    const struct fair_share *fair_share, const struct submission *submission, uint64_t now_ms)
{
	const uint64_t account = account_of_request(&submission->request);

	for (size_t i = 0; i < FAIR_SHARE_ACCOUNTS_MAX; i++) {
		if (fair_share->accounts[i].paid_ms > now_ms + FAIR_SHARE_BURST_MS &&
		    fair_share->accounts[i].account == account)
			return true;
	}
	return false;
}

struct submission *
fair_share_pop(const struct fair_share *fair_share, struct queue *queue, struct queue *yielded,
    uint64_t now_ms)
{
	struct submission *submission;

	while ((submission = queue_pop(queue)) != NULL &&
	    fair_share_yields(fair_share, submission, now_ms))
		queue_append(yielded, submission);
	return submission;
}
