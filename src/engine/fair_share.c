/*
 * The debts of the carriers that need the most time. The engine thread.
 */
#include "engine/fair_share.h"

#include "engine/submission.h"

#include <string.h>

void
fair_share_charge(struct fair_share *fair_share, const struct actor *actor,
    uint64_t spent_ms, uint64_t now_ms)
{
	uint64_t paid_ms = now_ms;
	size_t at = 0;

	/* Most requests take microseconds, and one in a hundred sees the clock
	 * move. */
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
	paid_ms += spent_ms * FAIR_SHARE_PART;
	if (paid_ms > now_ms + FAIR_SHARE_DEBT_MS)
		paid_ms = now_ms + FAIR_SHARE_DEBT_MS;
	fair_share->carriers[at].paid_ms = paid_ms;
}

bool
fair_share_yields(const struct fair_share *fair_share,
    const struct submission *submission, uint64_t now_ms)
{
	const struct actor *actor = &submission->request.actor;

	for (size_t i = 0; i < FAIR_SHARE_CARRIERS_MAX; i++) {
		if (fair_share->carriers[i].paid_ms >
			now_ms + FAIR_SHARE_FREE_MS &&
		    strcmp(fair_share->carriers[i].ocn, actor->ocn) == 0)
			return true;
	}
	return false;
}

struct submission *
fair_share_take(const struct fair_share *fair_share, struct queue *queue,
    struct queue *aside, uint64_t now_ms)
{
	struct submission *submission;

	while ((submission = queue_take(queue)) != NULL &&
	    fair_share_yields(fair_share, submission, now_ms))
		queue_append(aside, submission);
	return submission;
}
