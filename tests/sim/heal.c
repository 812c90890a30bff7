/*
 * The second half of a run in liveness mode. A quorum is healed; the others
 * stay dead, are partitioned in one direction or cannot fetch slots.
 * Allocations must still commit. This catches livelocks, which violate no
 * safety rule. See fault.h.
 */
#include "fault.h"

#include "world.h"

#include <string.h>

enum {
	PROOFS = 4,                 /* allocations and releases in turn */
	BOUND_US = 8 * 1000 * 1000, /* for each; 1,500 runs took 5 s at most */
	AGAIN_US = 700 * 1000,
};

/* Can these registrars decide and fetch every slot that is still open? */
static bool
is_enough(const struct world *world, uint64_t healed)
{
	const struct truth *truth = &world->truth;
	uint64_t applied = 0;

	for (uint32_t id = 1; id <= world->n_sites; id++) {
		const struct site *site = world->sites[id];
		if ((healed >> id & 1) != 0 && site->disk.now.applied_slot > applied)
			applied = site->disk.now.applied_slot;
	}
	for (uint64_t slot = applied + 1; slot <= truth->applied + 1; slot++) {
		if (!is_quorum(truth->slots[slot].voters, healed))
			return false;
	}
	return true;
}

static bool
changes_membership(const struct world *world, const struct value *value)
{
	for (size_t i = 0; i < value->n_transactions; i++) {
		if (op_is_membership(world->ops[value->ops[i]]))
			return true;
	}
	return false;
}

/* A value that is accepted anywhere, or soon will be, may still be chosen and
 * change the voters. */
static bool
is_membership_open(const struct world *world)
{
	const struct truth *truth = &world->truth;

	for (const struct vote *vote = truth->slots[truth->applied + 1].votes; vote != NULL;
	    vote = vote->next) {
		if (changes_membership(world, vote->value))
			return true;
	}
	for (uint32_t id = 1; id <= world->n_sites; id++) {
		const struct accepted *held = &world->sites[id]->px.accepted;
		if (held->is_set &&
		    changes_membership(world, value_find(&world->values, &held->hash)))
			return true;
	}
	return false;
}

static bool
is_valid(const struct site *site)
{
	return site->state != SITE_LOST && !site->is_corrupt && !site->is_spoilt &&
	    !site->is_spoiling && !site->is_hiding;
}

/* Mask of all voters, now and after the open values; 0: one of them cannot
 * run. */
static uint64_t
choose_all(const struct world *world)
{
	const struct paxos_membership *members = &world->truth.membership;
	uint64_t all = voters_mask(members);

	for (unsigned i = 0; i < members->n_learners; i++)
		all |= UINT64_C(1) << members->learners[i];
	for (uint32_t id = 1; id <= world->n_sites; id++) {
		if ((all >> id & 1) != 0 && !is_valid(world->sites[id]))
			return 0;
	}
	return is_enough(world, all) ? all : 0;
}

/* Mask of the smallest quorum; 0: there is none. */
static uint64_t
choose(struct world *world)
{
	const struct paxos_membership *members = &world->truth.membership;
	uint32_t first = world_random(world, members->n_voters);
	uint64_t healed = 0;

	for (unsigned i = 0; i < members->n_voters; i++) {
		uint32_t id = members->voters[(first + i) % members->n_voters];
		if (is_valid(world->sites[id]) && !is_enough(world, healed))
			healed |= UINT64_C(1) << id;
	}
	return is_enough(world, healed) ? healed : 0;
}

static void
heal_one(struct world *world, struct site *site)
{
	site->fuse = 0;
	site->is_slow = false;
	site->is_full = false;
	site->is_failing = false;
	site->paused_us = 0;
	site->clocks.wall_ms = 0;
	site_set_rate(world, site, 0);
	if (site->state == SITE_DOWN)
		world_plan(world, 1000 + world_random(world, 1000000), HAPPENS_START, site->id,
		    site->life);
}

static void
leave_one(struct world *world, struct site *site, uint64_t healed)
{
	uint64_t self = UINT64_C(1) << site->id;

	switch (world_random(world, is_valid(site) ? 4 : 3)) {
	case 0:
		site->is_gone = true;
		site_crash(world, site);
		return;
	case 1:
		network_cut(world, self, healed);
		return;
	case 2:
		network_cut(world, healed, self);
		return;
	default: /* it may win a pre-vote, but cannot lead */
		heal_one(world, site);
		site->cannot_fetch = true;
		site->is_fast = true; /* so its ballots follow closely */
		return;
	}
}

bool
faults_heal(struct world *world)
{
	struct faults *faults = &world->faults;
	uint64_t healed = is_membership_open(world) ? choose_all(world) : choose(world);

	faults->is_over = true;
	if (healed == 0)
		return false;
	trace(world, "     a quorum is healed: mask %llx", (unsigned long long)healed);
	faults->healed = healed;
	network_heal(world);
	for (uint32_t id = 1; id <= world->n_sites; id++) {
		if ((healed >> id & 1) != 0)
			heal_one(world, world->sites[id]);
		else
			leave_one(world, world->sites[id], healed);
	}
	return true;
}

/* Allocate and release, in turn, a number that no other client requests. */
static void
ask(struct world *world)
{
	struct faults *faults = &world->faults;
	bool is_held = world->holding.numbers[LAST_NUMBER] != 0;

	faults->proof = client_op(world, is_held ? OP_RELEASE : OP_ALLOCATE, 1, LAST_NUMBER, 0);
	faults->proof_us = world->now_us;
	client_send(world, PROVER, faults->proof);
	world->clients[PROVER].op = faults->proof;
	world_plan(world, AGAIN_US, HAPPENS_CLIENT, PROVER, ++world->clients[PROVER].turn);
}

/* Mask of the healed registrars that are still members. */
static bool
have_all(const struct world *world, uint64_t slot)
{
	uint64_t members = world->faults.healed & voters_mask(&world->truth.membership);

	for (uint32_t id = 1; id <= world->n_sites; id++) {
		if ((members >> id & 1) != 0 && world->sites[id]->zone.at.slot < slot)
			return false;
	}
	return true;
}

/* Have all healed registrars caught up? */
static void
check_together(struct world *world, uint64_t slot)
{
	struct faults *faults = &world->faults;

	if (faults->due_slot != 0 && !have_all(world, faults->due_slot)) {
		if (world->now_us > faults->due_us)
			world_fail(world, "not all of a healed quorum have slot %llu after %d s",
			    (unsigned long long)faults->due_slot, BOUND_US / 1000000);
		return;
	}
	faults->is_together = faults->due_slot != 0;
	faults->due_slot = slot;
	faults->due_us = world->now_us + BOUND_US;
}

/* Force an election, now that those who cannot fetch may lack slots. */
static void
restart_leader(struct world *world)
{
	for (uint32_t id = 1; id <= world->n_sites; id++) {
		struct site *site = world->sites[id];
		if (site->state == SITE_UP && site->px.role == PAXOS_LEADER) {
			site_crash(world, site);
			heal_one(world, site);
		}
	}
}

bool
faults_proved(struct world *world)
{
	struct faults *faults = &world->faults;

	if (faults->proof == NULL) {
		ask(world);
		return false;
	}
	if (world->now_us > faults->proof_us + BOUND_US)
		world_fail(world, "a healed quorum does nothing for %d s", BOUND_US / 1000000);
	if (world->clients[PROVER].op != NULL)
		return false;
	check_together(world, faults->proof->slot);
	if (++faults->n_proofs == PROOFS)
		count(world, COUNT_HEALED);
	if (faults->n_proofs == PROOFS / 2)
		restart_leader(world);
	ask(world);
	return faults->n_proofs >= PROOFS && faults->is_together;
}
