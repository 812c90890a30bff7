/*
 * The acceptor (Lamport 2001, 2.2): promises ballots and accepts values.
 *
 * A promise or an accepted value counts only once it is durable (P8 in
 * doc/internals/invariants.md), so each reply waits for the last write. A retransmitted
 * request is answered again from the acceptor's state.
 */
#include "paxos/internal.h"

#include "base/check.h"

#include <string.h>

uint64_t
acceptor_promise(struct step *step, struct ballot ballot)
{
	struct paxos *px = step->px;

	/* P1, Lamport 2001, 2.2, phase 1b: an acceptor answers only PREPAREs
	 * above all that it has answered before */
	ensure(ballot_compare(ballot, px->promised) > 0);
	px->promised = ballot;
	learner_write_chosen(step);
	if (INJECTED(PROMISE_NOT_PERSISTED))
		return px->last_seq;
	return step_write(step,
	    &(struct paxos_write){
		.kind = PAXOS_WRITE_PROMISE,
		.ballot = ballot,
	    });
}

uint64_t
acceptor_accept(struct step *step, struct ballot ballot, const struct hash *hash, struct blob value)
{
	struct paxos *px = step->px;
	const struct accepted *old = &px->accepted;

	require(px->may_vote && !px->is_applying);
	/* P2, Lamport 2001, 2.2, phase 2b: an acceptor accepts unless it has
	 * promised a higher ballot */
	ensure(ballot_compare(ballot, px->promised) >= 0);
	/* P3: one value in one ballot for one slot */
	ensure(!old->is_set || ballot_compare(ballot, old->ballot) > 0);
	ensure(value.len > 0 && value.len <= px->space_len);
	/* Copy the value, because the caller's buffer is valid only during the step. */
	if (value.data != px->space[0])
		memcpy(px->space[0], value.data, value.len);
	px->promised = ballot;
	px->accept_seq = 0;
	px->accepted = (struct accepted){
		.is_set = true,
		.slot = px->state.slot + 1,
		.ballot = ballot,
		.hash = *hash,
		.digest = px->state.digest,
		.value = { px->space[0], value.len },
	};
	learner_write_chosen(step);
	return step_write(step,
	    &(struct paxos_write){
		.kind = PAXOS_WRITE_ACCEPTED,
		.slot = px->accepted.slot,
		.ballot = ballot,
		.hash = *hash,
		.value = px->accepted.value,
	    });
}

/* Answer a message of a leader or candidate. `after` is as in step_send. */
static struct paxos_message *
reply(
    struct step *step, const struct paxos_message *m, enum paxos_message_kind kind, uint64_t after)
{
	struct paxos_message *answer = step_message(step, kind);

	answer->ballot = m->ballot;
	answer->slot = m->slot;
	step_send(step, m->from, after);
	return answer;
}

static void
refuse(struct step *step, const struct paxos_message *m)
{
	reply(step, m, PAXOS_REFUSED, 0)->ballot =
	    INJECTED(REFUSED_WITHOUT_BALLOT) ? (struct ballot){ 0, 0 } : step->px->promised;
}

void
acceptor_on_prepare(struct step *step, const struct paxos_message *m)
{
	struct paxos *px = step->px;
	int order = ballot_compare(m->ballot, px->promised);

	if (!px->may_vote)
		return;
	if (order < 0 || leader_is_live(px, m->from) || leader_is_banned(px, m->from)) {
		refuse(step, m);
		return;
	}
	if (order > 0) {
		leader_step_down(step);
		acceptor_promise(step, m->ballot);
	}
	/* P1: a PROMISE names the highest ballot that we have promised */
	ensure(ballot_compare(px->promised, m->ballot) == 0);
	/* Phase 1b: report the accepted value, and the applied slot that it
	 * follows. That slot must be durable before we name it. */
	learner_write_chosen(step);
	struct paxos_message *promise = reply(step, m, PAXOS_PROMISE, px->last_seq);
	promise->slot = px->state.slot;
	promise->hash = px->state.hash;
	promise->accepted = px->accepted;
	if (INJECTED(APPLIED_NOT_NAMED)) {
		promise->slot = m->slot;
		promise->accepted.is_set = promise->accepted.slot == m->slot + 1;
	}
}

/* Have we accepted a value for the message's slot, in the message's ballot? */
static bool
has_accepted(const struct paxos *px, const struct paxos_message *m)
{
	return px->accepted.is_set && m->slot == px->accepted.slot &&
	    ballot_compare(px->accepted.ballot, m->ballot) == 0;
}

/* Answer a message about any slot but the next one.
 * @return false if it is about the next one. */
static bool
reply_other_slot(struct step *step, const struct paxos_message *m)
{
	struct paxos *px = step->px;

	if (m->slot == px->state.slot + 1)
		return false;
	if (m->slot > px->state.slot) {
		px->is_behind = true;
		reply(step, m, PAXOS_BEHIND, 0);
	} else if (INJECTED(ACCEPTED_AGAIN)) {
		reply(step, m, PAXOS_ACCEPTED, 0);
	} else {
		struct paxos_message *chosen = reply(step, m, PAXOS_CHOSEN, 0);
		chosen->slot = px->state.slot;
		chosen->hash = px->state.hash;
	}
	return true;
}

void
acceptor_on_accept(struct step *step, const struct paxos_message *m)
{
	struct paxos *px = step->px;

	if (ballot_compare(m->ballot, px->promised) < 0 && !INJECTED(STALE_BALLOT)) {
		refuse(step, m);
		return;
	}
	if (!leader_is_credible(px, m))
		return;
	leader_follow(step, m->ballot);
	if (reply_other_slot(step, m) || !px->may_vote)
		return;
	if (has_accepted(px, m)) {
		reply(step, m, PAXOS_ACCEPTED, px->last_seq);
		return;
	}
	/* P12: the value must be based on our current state */
	if (memcmp(&m->digest, &px->state.digest, sizeof m->digest) != 0) {
		reply(step, m, PAXOS_DIFFERS, 0)->digest = px->state.digest;
		return;
	}
	/* A value that we accepted in an earlier ballot may already be chosen
	 * (P4), so its timestamp is not checked. */
	bool is_known =
	    px->accepted.is_set && memcmp(&m->hash, &px->accepted.hash, sizeof m->hash) == 0;
	if (!is_known && clock_refuses(step, m->time_ms)) {
		refuse(step, m);
		return;
	}
	/* If the disk is slow, show the leader that we are alive before
	 * writing. */
	if (paxos_is_slow(px))
		reply(step, m, PAXOS_HEARD, 0)->slot = 0;
	px->accept_seq = acceptor_accept(step, m->ballot, &m->hash, m->value);
	reply(step, m, PAXOS_ACCEPTED, INJECTED(SENT_BEFORE_SYNC) ? 0 : px->accept_seq);
}

void
acceptor_on_heartbeat(struct step *step, const struct paxos_message *m)
{
	struct paxos *px = step->px;

	if (ballot_compare(m->ballot, px->promised) < 0) {
		refuse(step, m);
		return;
	}
	if (!leader_is_credible(px, m))
		return;
	leader_follow(step, m->ballot);
	if (m->slot != 0 && reply_other_slot(step, m))
		return;
	if (has_accepted(px, m))
		reply(step, m, PAXOS_ACCEPTED, px->last_seq);
	else if (px->may_vote)
		reply(step, m, PAXOS_HEARD, 0); /* asks for the value */
	else
		reply(step, m, PAXOS_HEARD, 0)->slot = 0;
}

void
acceptor_ask_missed(struct step *step)
{
	struct paxos *px = step->px;

	if (!px->is_behind || peer_ahead(px) != NULL)
		return;
	px->is_behind = false;
	if (!px->may_vote || px->role != PAXOS_FOLLOWER || !leader_is_live(px, 0))
		return;
	struct paxos_message *m = step_message(step, PAXOS_HEARD);
	m->ballot = px->leader_ballot;
	m->slot = px->state.slot + 1;
	step_send(step, px->leader, 0);
}
