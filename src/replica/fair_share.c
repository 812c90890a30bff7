/*
 * Accounts for the leader's time that the busiest carriers use. Runs on the
 * engine thread.
 */
#include "replica/fair_share.h"

#include "paxos/paxos.h"
#include "replica/submission.h"

#include <string.h>

_Static_assert((int)FAIR_SHARE_PAUSE_MS < PAXOS_IDLE_MS / 2,
    "followers replace a leader that keeps their requests waiting");

static void
note_sender(struct fair_share *fair_share, const struct actor *actor,
    uint64_t now_ms)
{
	if (actor->role == ROLE_REGISTRAR)
		return;
	if (strcmp(fair_share->last_ocn, actor->ocn) != 0) {
		memcpy(fair_share->last_ocn, actor->ocn, sizeof actor->ocn);
		fair_share->others_until_ms = fair_share->last_until_ms;
	}
	fair_share->last_until_ms = now_ms + FAIR_SHARE_OTHERS_MS;
}

void
fair_share_charge(struct fair_share *fair_share, const struct actor *actor,
    uint64_t spent_ms, uint64_t now_ms)
{
	uint64_t paid_ms = now_ms;
	size_t at = 0;

	note_sender(fair_share, actor, now_ms);
	/* Most requests last microseconds; about one in a hundred sees the
	 * clock tick. */
	if (spent_ms == 0 || actor->role != ROLE_CARRIER)
		return;
	for (size_t i = 0; i < FAIR_SHARE_CARRIERS_MAX; i++) {
		if (strcmp(fair_share->carriers[i].ocn, actor->ocn) == 0) {
			at = i;
			if (fair_share->carriers[i].paid_ms > now_ms)
				paid_ms = fair_share->carriers[i].paid_ms;
			break;
		}
		if (fair_share->carriers[i].paid_ms <
		    fair_share->carriers[at].paid_ms)
			at = i;
	}
	memcpy(fair_share->carriers[at].ocn, actor->ocn, sizeof actor->ocn);
	/* use the debt before this request: one slow request is not abuse */
	bool must_pause = paid_ms > now_ms + FAIR_SHARE_BURST_MS &&
	    spent_ms >= FAIR_SHARE_SLOW_MS &&
	    now_ms < fair_share->others_until_ms + spent_ms;
	paid_ms += spent_ms * FAIR_SHARE_DIVISOR;
	if (paid_ms > now_ms + FAIR_SHARE_DEBT_MS)
		paid_ms = now_ms + FAIR_SHARE_DEBT_MS;
	fair_share->carriers[at].paid_ms = paid_ms;
	uint64_t pause_ms = spent_ms * (FAIR_SHARE_DIVISOR - 1);
	if (pause_ms > FAIR_SHARE_PAUSE_MS)
		pause_ms = FAIR_SHARE_PAUSE_MS;
	fair_share->carriers[at].resume_ms = must_pause ? now_ms + pause_ms : 0;
}

uint64_t
fair_share_resume_ms(const struct fair_share *fair_share,
    const struct actor *actor)
{
	for (size_t i = 0; i < FAIR_SHARE_CARRIERS_MAX; i++) {
		if (fair_share->carriers[i].resume_ms != 0 &&
		    strcmp(fair_share->carriers[i].ocn, actor->ocn) == 0)
			return fair_share->carriers[i].resume_ms;
	}
	return 0;
}

bool
fair_share_yields(const struct fair_share *fair_share,
    const struct submission *submission, uint64_t now_ms)
{
	const struct actor *actor = &submission->request.actor;

	for (size_t i = 0; i < FAIR_SHARE_CARRIERS_MAX; i++) {
		if (fair_share->carriers[i].paid_ms >
			now_ms + FAIR_SHARE_BURST_MS &&
		    strcmp(fair_share->carriers[i].ocn, actor->ocn) == 0)
			return true;
	}
	return false;
}

struct submission *
fair_share_pop(const struct fair_share *fair_share, struct queue *queue,
    struct queue *yielded, uint64_t now_ms)
{
	struct submission *submission;

	while ((submission = queue_pop(queue)) != NULL &&
	    fair_share_yields(fair_share, submission, now_ms))
		queue_append(yielded, submission);
	return submission;
}
