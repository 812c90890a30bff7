/*
 * Leadership: following a leader, heartbeats, stepping down and leadership
 * transfer. Elections are in election.c.
 */
#include "paxos/internal.h"

#include "base/check.h"

bool
leader_is_banned(const struct paxos *px, uint32_t registrar)
{
	return px->banned == registrar && px->now_ms < px->banned_ms;
}

void
leader_ban(struct paxos *px)
{
	require(px->leader != 0 && px->role < PAXOS_PREPARING);
	px->banned = px->leader;
	px->banned_ms = px->now_ms + (uint64_t)2 * PAXOS_ELECTION_MS;
	px->leader = 0;
}

bool
leader_is_credible(struct paxos *px, const struct paxos_message *m)
{
	bool is_rivalled = px->role == PAXOS_LEADER ?
	    quorum_supports_ballot(px) :
	    leader_is_live(px, m->from) && ballot_compare(m->ballot, px->promised) != 0;

	if (!is_rivalled && (m->kind == PAXOS_ACCEPT || !leader_is_banned(px, m->from)))
		return true;
	px->claimed = m->ballot;
	px->claimed_ms = px->now_ms;
	return false;
}

uint32_t
paxos_leader(const struct paxos *px)
{
	if (px->role == PAXOS_LEADER)
		return px->registrar;
	return leader_is_live(px, 0) ? px->leader : 0;
}

void
leader_step_down(struct step *step)
{
	struct paxos *px = step->px;

	px->role = PAXOS_FOLLOWER;
	px->is_undecided = false;
	/* The election timeout is randomized, so that candidates do not keep
	 * colliding. */
	px->next_ms = px->now_ms + PAXOS_ELECTION_MS + step->entropy % (PAXOS_ELECTION_MS / 3);
}

void
leader_follow(struct step *step, struct ballot ballot)
{
	struct paxos *px = step->px;

	require(ballot.registrar != px->registrar);
	/* two leaders never share a ballot */
	require(px->role != PAXOS_LEADER || ballot_compare(ballot, px->ballot) != 0);
	leader_step_down(step);
	px->leader = ballot.registrar;
	px->leader_ballot = ballot;
	px->leader_ms = px->now_ms;
}

void
leader_on_partial_message(struct step *step, uint32_t from)
{
	struct paxos *px = step->px;

	require(from != 0 && from != px->registrar);
	if (px->role == PAXOS_PREPARING)
		px->prepared_ms = px->now_ms; /* a long PROMISE is arriving */
	if (px->leader != from || px->role >= PAXOS_PREPARING ||
	    ballot_compare(px->leader_ballot, px->promised) < 0)
		return;

	/* The leader's heartbeats queue behind its long message. Treat the
	 * partial message as a heartbeat and answer it, or the leader would
	 * believe that we are down. */
	leader_follow(step, px->leader_ballot);
	step_message(step, PAXOS_HEARD)->ballot = px->leader_ballot;
	step_send(step, from, 0);
}

/* Send a message with our ballot to all peers. */
static struct paxos_message *
broadcast(struct step *step, enum paxos_message_kind kind)
{
	const struct paxos *px = step->px;
	struct paxos_message *m = step_message(step, kind);

	require(px->role == PAXOS_LEADER);
	m->ballot = px->ballot;
	/* Name the slot in flight once its ACCEPT may have been sent, so that a
	 * peer that missed it asks for it. */
	if (px->is_undecided && px->persisted >= px->vote_seq)
		m->slot = px->accepted.slot;
	step_send_peers(step);
	return m;
}

void
leader_send_heartbeat(struct step *step)
{
	struct paxos *px = step->px;

	if (px->n_peers == 0) {
		px->next_ms = UINT64_MAX;
		return;
	}
	px->next_ms = px->now_ms + PAXOS_HEARTBEAT_MS;
	broadcast(step, PAXOS_HEARTBEAT);
}

void
leader_on_busy(struct step *step)
{
	struct paxos *px = step->px;

	if (px->role != PAXOS_LEADER)
		return;
	/* Peers' answers sit unread while we are busy. Do not count that time
	 * against them. */
	for (unsigned i = 0; i < px->n_peers; i++)
		px->peers[i].answered_ms += px->now_ms - step->before_ms;
	if (px->now_ms >= px->next_ms)
		leader_send_heartbeat(step);
}

void
leader_transfer(struct step *step, uint32_t successor)
{
	struct paxos *px = step->px;
	bool is_alone = px->membership.n_voters == 1 && paxos_is_voter(px);

	if (px->role != PAXOS_LEADER || is_alone)
		return;
	broadcast(step, PAXOS_STEPPED_DOWN)->nonce = successor;
	leader_step_down(step);
	/* Give the others time to elect a leader, even if the message is lost
	 * and they wait for the full timeout. */
	px->next_ms += (uint64_t)2 * PAXOS_ELECTION_MS;
}
