/*
 * Tracks the members of the cluster and the state of each peer, and counts
 * quorums. Membership changes from slot to slot, so the quorum for a slot is
 * counted among the voters as of that slot (invariant P9 in doc/internals/invariants.md).
 */
#include "paxos/internal.h"

#include "base/check.h"

#include <assert.h>

/* The peer table must hold all other members, plus one registrar that has
 * joined in a slot that we have not applied yet. */
static_assert(PAXOS_VOTERS_MAX < PAXOS_PEERS_MAX, "no space for learners");

static bool
has_id(const uint32_t *ids, unsigned n, uint32_t id)
{
	for (unsigned i = 0; i < n; i++) {
		if (ids[i] == id)
			return true;
	}
	return false;
}

bool
membership_votes(const struct paxos_membership *membership, uint32_t registrar)
{
	return has_id(membership->voters, membership->n_voters, registrar);
}

bool
paxos_is_voter(const struct paxos *px)
{
	return membership_votes(&px->membership, px->registrar);
}

static bool
is_member(const struct paxos_membership *membership, uint32_t registrar)
{
	return membership_votes(membership, registrar) ||
	    has_id(membership->learners, membership->n_learners, registrar);
}

static bool
ascends(const uint32_t *ids, unsigned n)
{
	for (unsigned i = 0; i < n; i++) {
		if (ids[i] <= (i == 0 ? 0 : ids[i - 1]))
			return false;
	}
	return true;
}

bool
membership_is_valid(const struct paxos_membership *m)
{
	if (m->n_voters > PAXOS_VOTERS_MAX || m->n_learners > PAXOS_PEERS_MAX - PAXOS_VOTERS_MAX ||
	    !ascends(m->voters, m->n_voters) || !ascends(m->learners, m->n_learners))
		return false;
	for (unsigned i = 0; i < m->n_learners; i++) {
		if (membership_votes(m, m->learners[i]))
			return false;
	}
	return true;
}

static void
add_peers(struct paxos *px, const uint32_t *ids, unsigned n)
{
	for (unsigned i = 0; i < n; i++) {
		if (ids[i] == px->registrar)
			continue;
		const struct paxos_peer *peer = peer_find_or_add(px, ids[i]);
		ensure(peer != NULL);
	}
}

void
membership_set(struct paxos *px, const struct paxos_membership *membership)
{
	unsigned n = 0;

	require(membership_is_valid(membership));
	require(membership->slot >= px->membership.slot);
	px->membership = *membership;
	for (unsigned i = 0; i < px->n_peers; i++) {
		if (is_member(membership, px->peers[i].registrar))
			px->peers[n++] = px->peers[i];
	}
	px->n_peers = n;
	add_peers(px, membership->voters, membership->n_voters);
	add_peers(px, membership->learners, membership->n_learners);
	/* A leader without peers sends no heartbeats, but now it may have peers. */
	if (px->role == PAXOS_LEADER && px->next_ms == UINT64_MAX)
		px->next_ms = px->now_ms;
}

bool
membership_quorum(
    const struct paxos *px, const struct paxos_membership *membership, voter_test *test)
{
	unsigned n = 0;

	require(membership->n_voters <= PAXOS_VOTERS_MAX);
	for (unsigned i = 0; i < membership->n_voters; i++) {
		uint32_t id = membership->voters[i];
		const struct paxos_peer *peer = paxos_peer_find(px, id);
		if (id == px->registrar)
			n += test(px, NULL);
		else
			n += peer != NULL && test(px, peer);
	}
	if (INJECTED(QUORUM_OFF_BY_ONE))
		n++;
	return n >= membership->n_voters / 2 + 1;
}

static bool
has_membership(const struct paxos *px, const struct paxos_peer *peer)
{
	if (peer == NULL)
		return px->persisted >= px->member_seq;
	return peer->membership_slot >= px->membership.slot;
}

bool
paxos_membership_is_committed(const struct paxos *px)
{
	return membership_quorum(px, &px->membership, has_membership);
}

bool
registrar_may_lead(const struct paxos *px)
{
	return px->may_vote && px->fault == PAXOS_INTACT &&
	    membership_votes(&px->membership, px->registrar);
}

/* --- peers */

const struct paxos_peer *
paxos_peer_find(const struct paxos *px, uint32_t registrar)
{
	for (unsigned i = 0; i < px->n_peers; i++) {
		if (px->peers[i].registrar == registrar)
			return &px->peers[i];
	}
	return NULL;
}

/*
 * A lagging registrar may hear from members that it does not know yet. Such
 * peers share the elements of px->peers that known members leave unused, and
 * replace one another when the array is full.
 */
struct paxos_peer *
peer_find_or_add(struct paxos *px, uint32_t registrar)
{
	struct paxos_peer *peer = NULL;

	require(registrar != 0 && registrar != px->registrar);
	for (unsigned i = 0; i < px->n_peers; i++) {
		if (px->peers[i].registrar == registrar)
			return &px->peers[i];
		if (!is_member(&px->membership, px->peers[i].registrar) && peer == NULL)
			peer = &px->peers[i];
	}
	if (px->n_peers < PAXOS_PEERS_MAX)
		peer = &px->peers[px->n_peers++];
	if (peer != NULL)
		*peer = (struct paxos_peer){
			.registrar = registrar,
			.record = { .registrar = registrar },
		};
	return peer;
}

static bool
has_no_later_slot(const struct paxos *px, const struct paxos_peer *peer)
{
	return peer == NULL || (peer_answers(px, peer) && peer->applied_slot <= px->state.slot);
}

bool
leader_is_live(const struct paxos *px, uint32_t except)
{
	if (px->role == PAXOS_LEADER)
		return true;
	return px->leader != 0 && px->leader != except &&
	    px->now_ms < px->leader_ms + PAXOS_ELECTION_MS;
}

/* Any registrar can claim slots that do not exist. A live leader knows of all real slots, so its
 * followers believe only the leader. The leader itself believes a peer, unless a quorum of the
 * voters reports having applied no more slots than the leader. */
static bool
is_claim_credible(const struct paxos *px, const struct paxos_peer *peer)
{
	if (px->role == PAXOS_LEADER)
		return !membership_quorum(px, &px->membership, has_no_later_slot);
	return !leader_is_live(px, peer->registrar);
}

const struct paxos_peer *
peer_ahead(const struct paxos *px)
{
	const struct paxos_peer *ahead = NULL;
	uint64_t slot = px->state.slot;

	for (unsigned i = 0; i < px->n_peers; i++) {
		if (px->peers[i].applied_slot > slot && is_claim_credible(px, &px->peers[i])) {
			ahead = &px->peers[i];
			slot = ahead->applied_slot;
		}
	}
	return ahead;
}

uint64_t
peer_timeout_ms(const struct paxos *px)
{
	/* If our disk is slow, those of the others probably are too. */
	return paxos_is_slow(px) ? (uint64_t)2 * PAXOS_ELECTION_MS : PAXOS_ELECTION_MS;
}

bool
peer_answers(const struct paxos *px, const struct paxos_peer *peer)
{
	return peer == NULL ||
	    (peer->has_answered && px->now_ms < peer->answered_ms + peer_timeout_ms(px));
}

bool
quorum_answers(const struct paxos *px)
{
	return membership_quorum(px, &px->membership, peer_answers);
}

static bool
supports_ballot(const struct paxos *px, const struct paxos_peer *peer)
{
	return peer == NULL ||
	    (peer_answers(px, peer) && ballot_compare(peer->refused, px->ballot) != 0);
}

bool
quorum_supports_ballot(const struct paxos *px)
{
	return membership_quorum(px, &px->membership, supports_ballot);
}

bool
paxos_may_change(const struct paxos *px, const struct paxos_membership *next)
{
	return membership_quorum(px, next, peer_answers);
}
