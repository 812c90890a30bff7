/*
 * Leader election.
 *
 * A registrar that hears no leader for an election timeout becomes a candidate.
 * It first holds a pre-vote (Ongaro 2014, 9.6): it asks the voters whether they
 * would accept it as leader. A pre-vote changes no state, so a partially
 * partitioned registrar cannot disturb a working leader. Only after a quorum
 * has agreed does it start a ballot (proposer_prepare).
 *
 * Elections matter for progress, not for safety: two registrars that both
 * believe they are the leader cannot choose two values (P1 to P9,
 * doc/internals/invariants.md).
 */
#include "paxos/internal.h"

#include "base/check.h"

/* --- candidate */

static bool
has_granted_prevote(const struct paxos *px, const struct paxos_peer *peer)
{
	(void)px;
	return peer == NULL || peer->has_granted; /* NULL stands for this registrar */
}

/* Start a ballot if a quorum has granted the pre-vote. */
static void
prepare_if_elected(struct step *step)
{
	struct paxos *px = step->px;

	require(px->role == PAXOS_CANDIDATE);
	if (!membership_quorum(px, &px->membership, has_granted_prevote) && !INJECTED(NO_PREVOTE))
		return;
	if (clock_is_wrong(step))
		leader_step_down(step);
	else
		proposer_prepare(step);
}

static void
start_prevote(struct step *step)
{
	struct paxos *px = step->px;

	require(registrar_may_lead(px));
	px->role = PAXOS_CANDIDATE;
	px->prevote_nonce++;
	px->next_ms = px->now_ms + PAXOS_HEARTBEAT_MS / 2 + step->entropy % PAXOS_HEARTBEAT_MS;
	for (unsigned i = 0; i < px->n_peers; i++)
		px->peers[i].has_granted = false;

	if (px->membership.n_voters > 1) {
		struct paxos_message *m = step_message(step, PAXOS_PREVOTE);
		m->nonce = px->prevote_nonce;
		/* Tell the voters which leader we consider stalled. */
		if (leader_is_banned(px, px->leader_ballot.registrar))
			m->ballot = px->leader_ballot;
		step_send_voters(step, 0);
	}
	prepare_if_elected(step); /* a cluster of one needs no answer */
}

void
election_on_prevote_granted(struct step *step, const struct paxos_message *m)
{
	const struct paxos *px = step->px;

	if (px->role != PAXOS_CANDIDATE || m->nonce != px->prevote_nonce)
		return; /* answer to an earlier pre-vote */
	if (!registrar_may_lead(px))
		return; /* a slot has removed us from the voters meanwhile */
	step->peer->has_granted = true;
	prepare_if_elected(step);
}

/* --- voter */

/* A candidate reports that our leader is stalled. Check that we follow the leader that it names,
 * and that we too have applied no slot for PAXOS_IDLE_MS. */
static bool
is_leader_idle(const struct paxos *px, struct ballot named)
{
	return px->leader != 0 && px->leader == named.registrar && px->role < PAXOS_PREPARING &&
	    px->now_ms >= px->applied_ms + PAXOS_IDLE_MS;
}

void
election_on_prevote(struct step *step, const struct paxos_message *m)
{
	struct paxos *px = step->px;

	if (is_leader_idle(px, m->ballot))
		leader_ban(px);
	struct paxos_message *reply =
	    step_message(step, leader_is_live(px, m->from) ? PAXOS_REFUSED : PAXOS_PREVOTE_GRANTED);

	/* the candidate must choose a ballot above our promise */
	if (!INJECTED(REFUSED_WITHOUT_BALLOT))
		reply->ballot = px->promised;
	reply->nonce = m->nonce;
	step_send(step, m->from, 0);
}

/*
 * Our rank among the successors of `leader`: the number of voters between it
 * and us in ascending order of ids, wrapping around.
 */
static unsigned
succession_rank(const struct paxos *px, uint32_t leader)
{
	const struct paxos_membership *membership = &px->membership;
	unsigned rank = 0;

	require(leader != px->registrar);
	for (unsigned i = 0; i < membership->n_voters; i++) {
		/* unsigned subtraction wraps: ids below `leader` come last */
		uint32_t distance = membership->voters[i] - leader;
		rank += distance != 0 && distance < px->registrar - leader;
	}
	return rank;
}

void
election_on_stepped_down(struct step *step, const struct paxos_message *m)
{
	struct paxos *px = step->px;

	if (px->leader != m->from || ballot_compare(px->leader_ballot, m->ballot) != 0)
		return; /* we follow another leader by now */
	px->leader = 0;
	if (INJECTED(SUCCESSOR_SKIPS_PREPARE) && m->nonce == px->registrar &&
	    registrar_may_lead(px)) {
		proposer_prepare(step);
		for (unsigned i = 0; i < px->n_peers; i++)
			px->peers[i].promised = px->ballot;
	}
	/* A lagging registrar waits for its normal timeout, because others can become the leader
	 * sooner. If a successor is named, all other registrars wait too. */
	if (peer_ahead(px) != NULL || (m->nonce != 0 && m->nonce != px->registrar))
		return;
	/* Otherwise campaign in turn rather than all at once. */
	unsigned rank = m->nonce != 0 ? 0 : succession_rank(px, m->from);
	px->next_ms = px->now_ms + (uint64_t)PAXOS_HEARTBEAT_MS * rank;
}

/* --- time */

void
election_on_stuck(struct step *step)
{
	struct paxos *px = step->px;

	if (!registrar_may_lead(px) || !is_leader_idle(px, px->leader_ballot))
		return;
	leader_ban(px);
	start_prevote(step);
}

static void
continue_to_lead(struct step *step)
{
	struct paxos *px = step->px;
	bool is_voter = paxos_is_voter(px);

	require(px->role == PAXOS_LEADER);
	if (!quorum_answers(px) && !INJECTED(NEVER_STEPS_DOWN)) {
		leader_step_down(step);
		return;
	}
	/* A removed leader commits its own removal, then transfers leadership. */
	if (clock_is_wrong(step) || (!is_voter && paxos_membership_is_committed(px))) {
		leader_transfer(step, 0);
		return;
	}
	leader_send_heartbeat(step);
	if (is_voter && !proposer_has_promises(px))
		proposer_send_prepare(step);
}

void
election_on_timeout(struct step *step)
{
	struct paxos *px = step->px;

	if (px->now_ms < px->next_ms)
		return;
	if (px->role == PAXOS_LEADER) {
		continue_to_lead(step);
		return;
	}
	if (!registrar_may_lead(px)) {
		leader_step_down(step);
		return;
	}
	if (px->role == PAXOS_PREPARING && px->now_ms < px->prepared_ms + peer_timeout_ms(px)) {
		/* Promises may still be arriving, so retransmit the PREPARE. */
		px->next_ms = px->now_ms + PAXOS_HEARTBEAT_MS;
		proposer_send_prepare(step);
		return;
	}
	/* Promises do not count while we lack slots (P10), and we may be unable
	 * to fetch them. Each new ballot restarts the election timeout of the
	 * voters, so let theirs expire first. */
	if (px->role == PAXOS_PREPARING && peer_ahead(px) != NULL && !INJECTED(NO_BACKOFF)) {
		leader_step_down(step);
		return;
	}
	start_prevote(step);
}
