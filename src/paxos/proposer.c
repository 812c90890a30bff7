/*
 * The proposer (Lamport 2001, 2.2 and 3): prepares a ballot and becomes the
 * leader. It first re-proposes any value that the promises report, then
 * proposes fresh values, one slot at a time.
 *
 * Votes are flags on the peers that sent them, so a duplicate message does not
 * count twice. Only proposer_advance acts on them.
 *
 * The promise of a peer that is ahead of us does not count (P10 in
 * doc/internals/invariants.md): our next slot is already decided, and the peer's report
 * concerns a later one. We catch up, and then ask for the promise again.
 */
#include "paxos/internal.h"

#include "base/check.h"

#include <string.h>

/* --- phase 1: promises */

static bool
has_promised(const struct paxos *px, const struct paxos_peer *peer)
{
	if (peer == NULL)
		return ballot_compare(px->promised, px->ballot) == 0 &&
		    px->persisted >= px->vote_seq;
	return ballot_compare(peer->promised, px->ballot) == 0;
}

bool
proposer_has_promises(const struct paxos *px)
{
	if (INJECTED(OLD_MEMBERSHIP) && px->role == PAXOS_LEADER)
		return true;
	return membership_quorum(px, &px->membership, has_promised);
}

void
proposer_send_prepare(struct step *step)
{
	struct paxos *px = step->px;
	struct paxos_message *m = NULL;

	ensure(px->role >= PAXOS_PREPARING);
	for (unsigned i = 0; i < px->n_peers; i++) {
		const struct paxos_peer *peer = &px->peers[i];
		if (!membership_votes(&px->membership, peer->registrar) || has_promised(px, peer))
			continue;
		if (m == NULL) {
			/* The others remember the slot that we name (P11), so
			 * it must be durable. */
			learner_write_chosen(step);
			m = step_message(step, PAXOS_PREPARE);
			m->ballot = px->ballot;
			m->slot = px->state.slot;
		}
		step_send(step, peer->registrar, px->last_seq);
	}
}

void
proposer_prepare(struct step *step)
{
	struct paxos *px = step->px;
	uint64_t round = px->promised.round > px->seen.round ? px->promised.round : px->seen.round;

	require(registrar_may_lead(px));
	px->role = PAXOS_PREPARING;
	px->leader = 0;
	px->ballot = (struct ballot){ round + 1, px->registrar };
	px->is_undecided = false;
	px->reported = (struct accepted){ 0 };
	/* P7: this ballot is new. Our promise is durable, so it also covers the ballots that we
	 * used before a restart. */
	ensure(ballot_compare(px->ballot, px->promised) > 0);
	px->vote_seq = acceptor_promise(step, px->ballot);
	px->prepared_ms = px->now_ms;
	px->next_ms = px->now_ms + PAXOS_HEARTBEAT_MS;
	proposer_send_prepare(step);
}

/*
 * P12: is this value for the next slot, and for the state that we have? A value
 * for another state comes from a registrar whose state is wrong. It was never
 * chosen: a quorum accepts only values for the state that its members share.
 */
static bool
is_for_our_state(const struct paxos *px, const struct accepted *accepted)
{
	return accepted->is_set && accepted->slot == px->state.slot + 1 &&
	    memcmp(&accepted->digest, &px->state.digest, sizeof accepted->digest) == 0;
}

/* Have we accepted this value ourselves? */
static bool
is_accepted(const struct paxos *px, const struct hash *hash)
{
	return px->accepted.is_set && memcmp(hash, &px->accepted.hash, sizeof *hash) == 0;
}

/*
 * May a value with an implausible timestamp be re-proposed? Acceptors check
 * timestamps against their clocks, so a single report of such a value may come
 * from a hostile peer or a wrong clock. If two voters report it, or we accepted
 * it ourselves, the cluster's clocks must have been corrected since.
 */
static bool
is_confirmed(struct step *step, const struct accepted *report)
{
	struct paxos *px = step->px;

	require(is_for_our_state(px, report));
	step->peer->mistimed = report->hash;
	for (unsigned i = 0; i < px->n_peers; i++) {
		const struct paxos_peer *peer = &px->peers[i];
		if (peer != step->peer && membership_votes(&px->membership, peer->registrar) &&
		    memcmp(&peer->mistimed, &report->hash, sizeof peer->mistimed) == 0)
			return true;
	}
	return is_accepted(px, &report->hash) || INJECTED(TIME_NOT_CONFIRMED);
}

void
proposer_on_promise(struct step *step, const struct paxos_message *m)
{
	struct paxos *px = step->px;
	const struct accepted *report = &m->accepted;
	struct accepted *best = &px->reported;

	if (px->role < PAXOS_PREPARING || ballot_compare(m->ballot, px->ballot) != 0)
		return;
	/* P10: ignore the promise of a peer that has applied more than we */
	if (m->slot > px->state.slot && !INJECTED(NEW_PROMISES_ONLY))
		return;
	bool is_report_relevant = !px->is_undecided && is_for_our_state(px, report);
	/* A reported value with an implausible timestamp may have been chosen, so we cannot skip
	 * it. But proposing it could corrupt cluster time, so continue without this promise. */
	if (is_report_relevant && clock_refuses(step, report->time_ms) &&
	    !is_confirmed(step, report))
		return;
	step->peer->promised = m->ballot;
	if (!is_report_relevant)
		return;
	/* Phase 2a: of the reported values, the one with the highest ballot has
	 * to be proposed. */
	if (best->is_set && ballot_compare(report->ballot, best->ballot) <= 0)
		return;
	ensure(report->value.len <= px->space_len);
	*best = *report;
	memcpy(px->space[1], report->value.data, report->value.len);
	best->value.data = px->space[1];
}

/* --- phase 2: votes */

const struct accepted *
proposer_unfinished(const struct paxos *px)
{
	const struct accepted *own = &px->accepted;
	const struct accepted *best = &px->reported;

	if (INJECTED(NOT_PROPOSED_AGAIN))
		return NULL;
	if (!is_for_our_state(px, own))
		return best->is_set ? best : NULL;
	if (best->is_set && ballot_compare(best->ballot, own->ballot) > 0)
		return best;
	return own;
}

static struct paxos_message *
accept_message(struct step *step)
{
	const struct paxos *px = step->px;
	struct paxos_message *m = step_message(step, PAXOS_ACCEPT);

	ensure(px->is_undecided && px->accepted.is_set);
	m->ballot = px->ballot;
	m->slot = px->accepted.slot;
	m->hash = px->accepted.hash;
	m->value = px->accepted.value;
	m->previous = px->state.hash;
	m->digest = px->accepted.digest;
	return m;
}

void
proposer_propose(struct step *step, const struct hash *hash, struct blob value)
{
	struct paxos *px = step->px;

	ensure(px->role == PAXOS_LEADER && !px->is_undecided);
	/* P9: a quorum of this slot's voters has promised our ballot. */
	ensure(proposer_has_promises(px));
	/* ACCEPT waits for our disk. If that is slow, send a heartbeat
	 * first. */
	if (paxos_is_slow(px))
		leader_send_heartbeat(step);
	px->vote_seq = acceptor_accept(step, px->ballot, hash, value);
	px->is_undecided = true;
	for (unsigned i = 0; i < px->n_peers; i++) {
		px->peers[i].has_accepted = false;
		px->peers[i].has_differed = false;
		px->peers[i].resend_ms = 0;
	}
	if (px->membership.n_voters == 1)
		return;
	accept_message(step);
	/* P14: the receivers count our vote, so it must be durable */
	step_send_voters(step, INJECTED(ACCEPT_BEFORE_SYNC) ? 0 : px->vote_seq);
}

/* Does m answer the proposal in flight? */
static bool
answers_proposal(const struct paxos *px, const struct paxos_message *m)
{
	return px->role == PAXOS_LEADER && px->is_undecided && m->slot == px->accepted.slot &&
	    ballot_compare(m->ballot, px->ballot) == 0;
}

void
proposer_on_accepted(struct step *step, const struct paxos_message *m)
{
	struct paxos *px = step->px;
	struct paxos_peer *peer = step->peer;

	if (!answers_proposal(px, m))
		return;
	if (INJECTED(COUNTED_BY_NUMBER) && peer->has_accepted)
		peer = &px->peers[step->entropy % px->n_peers];
	peer->has_accepted = true;
}

/* The sender has rejected our value, but will ask for it again with its next
 * HEARD. Hold off retransmitting it. */
static void
delay_resend(struct step *step, const struct paxos_message *m)
{
	const struct paxos *px = step->px;

	if (px->is_undecided && m->slot == px->accepted.slot)
		step->peer->resend_ms = px->now_ms + PAXOS_SKEW_MS;
}

static bool
has_differed(const struct paxos *px, const struct paxos_peer *peer)
{
	(void)px;
	return peer != NULL && peer->has_differed;
}

void
proposer_on_differs(struct step *step, const struct paxos_message *m)
{
	struct paxos *px = step->px;

	if (!answers_proposal(px, m))
		return;
	delay_resend(step, m);
	step->peer->has_differed = true;
	if (membership_quorum(px, &px->membership, has_differed))
		px->fault = PAXOS_DIVERGED;
}

void
proposer_on_heard(struct step *step, const struct paxos_message *m)
{
	const struct paxos *px = step->px;
	const struct paxos_peer *peer = step->peer;

	/* A voter that names the slot in flight lacks its value, so send the value again. */
	if (!answers_proposal(px, m) || peer->has_accepted || px->now_ms < peer->resend_ms ||
	    !membership_votes(&px->membership, peer->registrar))
		return;
	accept_message(step);
	step_send(step, peer->registrar, px->vote_seq);
}

void
proposer_on_refused(struct step *step, const struct paxos_message *m)
{
	struct paxos *px = step->px;

	delay_resend(step, m);
	if (px->role < PAXOS_PREPARING || ballot_compare(m->ballot, px->ballot) <= 0)
		return;
	/* A single registrar must not block the others. If they form a quorum without it, raise our
	 * ballot only occasionally, which is enough to let that registrar rejoin. */
	step->peer->refused = px->ballot;
	if (quorum_supports_ballot(px) &&
	    (px->role == PAXOS_PREPARING || px->now_ms < px->raise_ms))
		return;
	px->raise_ms = px->now_ms + PAXOS_IDLE_MS;
	/* The sender has promised a higher ballot to a candidate. If that
	 * candidate has claimed leadership, a quorum has promised it and we are
	 * deposed. Otherwise it has failed or is partitioned, so raise our
	 * ballot at once. */
	bool is_replaced = px->now_ms < px->claimed_ms + PAXOS_ELECTION_MS &&
	    ballot_compare(px->claimed, m->ballot) >= 0;
	if (px->role == PAXOS_LEADER && registrar_may_lead(px) && !is_replaced) {
		proposer_prepare(step);
		return;
	}
	/* Dueling candidates: back off for a random time. */
	leader_step_down(step);
	px->next_ms = px->now_ms + step->entropy % PAXOS_HEARTBEAT_MS;
}

/* --- both phases */

static bool
has_accepted(const struct paxos *px, const struct paxos_peer *peer)
{
	return peer == NULL ? px->persisted >= px->vote_seq : peer->has_accepted;
}

void
proposer_advance(struct step *step)
{
	struct paxos *px = step->px;

	if (px->is_applying || !px->may_vote || px->role < PAXOS_PREPARING)
		return;
	if (px->is_undecided) {
		if (!membership_quorum(px, &px->membership, has_accepted))
			return;
		/* P5, Lamport 2001, 2.2: a quorum has accepted it in one
		 * ballot, so it is chosen */
		learner_choose_accepted(step);
		struct paxos_message *m = step_message(step, PAXOS_CHOSEN);
		m->slot = px->accepted.slot;
		m->hash = px->accepted.hash;
		step_send_peers(step);
		return;
	}
	if (!proposer_has_promises(px) || !paxos_is_voter(px))
		return;
	if (px->role == PAXOS_PREPARING) {
		px->role = PAXOS_LEADER;
		leader_send_heartbeat(step);
	}
	const struct accepted *unfinished = proposer_unfinished(px);
	if (unfinished != NULL) {
		/* P4: a value that may have been chosen is proposed again, byte for byte. */
		ensure(unfinished->slot == px->state.slot + 1);
		struct hash hash = unfinished->hash;
		proposer_propose(step, &hash, unfinished->value);
	}
}
