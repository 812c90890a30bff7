/*
 * Cluster time. The leader timestamps each slot, and timestamps do not
 * decrease, so one wrong clock could push cluster time far into the future.
 * Therefore a registrar with a skewed clock cannot be the leader, and acceptors
 * reject values with an implausible timestamp. Time may go back only while the
 * last slot is far ahead of the clocks, which lets a cluster recover after all
 * its clocks were wrong.
 */
#include "paxos/internal.h"

#include "base/check.h"

/*
 * Median difference between the voters' wall clocks and ours, in ms; positive
 * if ours is behind. It covers the responsive voters, including ourselves, and
 * is 0 without a quorum of them.
 *
 * Peers' clocks are stored relative to our monotonic clock, so a step of our
 * wall clock shows at once. With an even number of clocks the lower median is
 * used: if two registrars disagree, one of them must remain electable.
 */
static int64_t
median_skew_ms(const struct paxos *px, uint64_t now_ms, uint64_t wall_ms)
{
	const struct paxos_membership *membership = &px->membership;
	int64_t sorted[PAXOS_VOTERS_MAX] = { 0 };
	unsigned n = 0;

	if (!quorum_answers(px) || INJECTED(CLOCK_BELIEVED))
		return 0;
	for (unsigned i = 0; i < membership->n_voters; i++) {
		int64_t skew_ms = 0;
		if (membership->voters[i] != px->registrar) {
			const struct paxos_peer *peer = paxos_peer_find(px, membership->voters[i]);
			if (peer == NULL || !peer_answers(px, peer))
				continue;
			skew_ms = (int64_t)(peer->clock_ms + now_ms - wall_ms);
		}
		unsigned at = n++;
		for (; at > 0 && sorted[at - 1] > skew_ms; at--)
			sorted[at] = sorted[at - 1];
		sorted[at] = skew_ms;
	}
	ensure(n > 0);
	return sorted[(n - 1) / 2];
}

uint64_t
paxos_clock_ms(const struct paxos *px, uint64_t now_ms, uint64_t wall_ms)
{
	return wall_ms + (uint64_t)median_skew_ms(px, now_ms, wall_ms);
}

bool
paxos_clocks_agree(uint64_t a_ms, uint64_t b_ms)
{
	return (a_ms > b_ms ? a_ms - b_ms : b_ms - a_ms) <= PAXOS_SKEW_MS;
}

bool
clock_is_wrong(const struct step *step)
{
	return !paxos_clocks_agree(
	    step->wall_ms, paxos_clock_ms(step->px, step->px->now_ms, step->wall_ms));
}

bool
paxos_others_agree(const struct paxos *px, uint64_t now_ms, uint64_t wall_ms)
{
	unsigned n_others = 0;
	unsigned n_agree = 0;

	for (unsigned i = 0; i < px->membership.n_voters; i++) {
		if (px->membership.voters[i] == px->registrar)
			continue;
		const struct paxos_peer *peer = paxos_peer_find(px, px->membership.voters[i]);
		n_others++;
		n_agree += peer != NULL && peer_answers(px, peer) &&
		    paxos_clocks_agree(peer->clock_ms + now_ms, wall_ms);
	}
	return n_agree > n_others / 2;
}

bool
paxos_time_is_wrong(const struct paxos *px, uint64_t now_ms, uint64_t wall_ms, uint64_t time_ms)
{
	uint64_t clock_ms = paxos_clock_ms(px, now_ms, wall_ms);
	const uint64_t later_ms = clock_ms > wall_ms ? clock_ms : wall_ms;

	/* Time may go back only if the last slot is far ahead of both the median and our own clock.
	 * The median alone is not enough: of two clocks it is the earlier, which may be a hostile
	 * peer's. A hostile leader can timestamp a slot PAXOS_AHEAD_MS ahead, so "far" means twice
	 * that. */
	if (time_ms < px->state.time_ms)
		return px->state.time_ms <= later_ms + 2 * PAXOS_AHEAD_MS;
	/* Clocks are learnt from answers, and a follower does not poll its peers. So its median
	 * omits the leader and rests on stray answers. A single late or false answer must not make
	 * the follower refuse every value, so it uses its own clock if that is later. */
	if (px->role == PAXOS_FOLLOWER)
		clock_ms = later_ms;
	/* The margin PAXOS_AHEAD_MS applies to the clock, not to the last slot's time; otherwise a
	 * leader could add it again with every slot. */
	return time_ms > px->state.time_ms && time_ms > clock_ms &&
	    time_ms - clock_ms > PAXOS_AHEAD_MS;
}

bool
clock_refuses(const struct step *step, uint64_t time_ms)
{
	return !INJECTED(CLOCK_BELIEVED) &&
	    paxos_time_is_wrong(step->px, step->px->now_ms, step->wall_ms, time_ms);
}
