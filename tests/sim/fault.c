/*
 * See fault.h.
 */
#include "fault.h"

#include "world.h"

#include <string.h>

enum {
	FIRST_US = 2 * 1000 * 1000,
	BETWEEN_US = 2500 * 1000,   /* mean time between two faults */
	APART_US = 5 * 1000 * 1000, /* longest partition */
	FLAP_US = 40 * 1000,
	TOLD_US = 2000 * 1000,
	YEAR_S = 31556952,
	LIES_MAX = 200, /* between two of them: */
	LIE_US = 60 * 1000,
};

enum repair {
	REPAIR_LINKS,
	REPAIR_FLAP,
	REPAIR_NETWORK,
	REPAIR_DISK,
	REPAIR_CLOCK,
	REPAIR_LIES, /* not yet: it says more, so many times */
};

static const char *const names[] = {
	[FAULT_CRASH] = "crash",
	[FAULT_CRASH_SOON] = "crash-soon",
	[FAULT_CRASH_ALL] = "crash-all",
	[FAULT_PARTITION] = "partition",
	[FAULT_ONE_WAY] = "one-way",
	[FAULT_FLAPPING] = "flapping",
	[FAULT_BAD_NETWORK] = "bad-network",
	[FAULT_SLOW_DISK] = "slow-disk",
	[FAULT_FULL_DISK] = "full-disk",
	[FAULT_FAILED_SYNC] = "failed-sync",
	[FAULT_PAUSE] = "pause",
	[FAULT_CLOCK_JUMP] = "clock-jump",
	[FAULT_CLOCK_DRIFT] = "clock-drift",
	[FAULT_ROLLBACK] = "rollback",
	[FAULT_FLIP] = "flip",
	[FAULT_SILENT] = "silent",
	[FAULT_SPOIL] = "spoil",
	[FAULT_HIDE] = "hide",
	[FAULT_LIES] = "lies",
};

/* Weight of each kind, after the first three faults. */
static const uint8_t weights[FAULT_KINDS] = {
	[FAULT_CRASH] = 14,
	[FAULT_CRASH_SOON] = 20,
	[FAULT_CRASH_ALL] = 3,
	[FAULT_PARTITION] = 14,
	[FAULT_ONE_WAY] = 8,
	[FAULT_FLAPPING] = 5,
	[FAULT_BAD_NETWORK] = 12,
	[FAULT_SLOW_DISK] = 4,
	[FAULT_FULL_DISK] = 3,
	[FAULT_FAILED_SYNC] = 3,
	[FAULT_PAUSE] = 6,
	[FAULT_CLOCK_JUMP] = 4,
	[FAULT_CLOCK_DRIFT] = 4,
	[FAULT_ROLLBACK] = 2,
	[FAULT_FLIP] = 1,
	[FAULT_SILENT] = 1,
	[FAULT_SPOIL] = 2,
	[FAULT_HIDE] = 2,
	[FAULT_LIES] = 8,
};

const char *
fault_name(enum fault_kind kind)
{
	return names[kind];
}

void
faults_begin(struct world *world)
{
	world_plan(world, FIRST_US, HAPPENS_FAULT, 0, 0);
}

/* --- which registrar */

static uint64_t
mask_of(uint32_t id)
{
	return UINT64_C(1) << id;
}

/* A running registrar, often the leader; NULL: none is running. */
static struct site *
pick(struct world *world, struct random *luck)
{
	uint32_t first = random_below(luck, world->n_sites);
	bool is_leader = random_below(luck, 3) == 0;
	struct site *any = NULL;

	for (uint32_t i = 0; i < world->n_sites; i++) {
		struct site *site = world->sites[1 + (first + i) % world->n_sites];
		if (site->state != SITE_UP)
			continue;
		if (any == NULL)
			any = site;
		if (is_leader && site->px.role == PAXOS_LEADER)
			return site;
	}
	return any;
}

/* Is there still a majority if one more registrar fails for good? */
static bool
may_lose(const struct world *world, const struct site *site)
{
	uint64_t voters = voters_mask(&world->truth.membership);
	uint64_t healthy = 0;

	for (uint32_t id = 1; id <= world->n_sites; id++) {
		const struct site *other = world->sites[id];
		if (other != site && other->state != SITE_LOST && !other->is_corrupt &&
		    !other->is_spoilt && !other->is_spoiling && !other->is_hiding)
			healthy |= mask_of(id);
	}
	return is_quorum(voters, healthy);
}

static uint64_t
everybody(const struct world *world)
{
	return (mask_of(world->n_sites) << 1) - 2;
}

/* --- crashes */

static void
crash_all(struct world *world)
{
	count(world, COUNT_CRASHES_ALL);
	for (uint32_t id = 1; id <= world->n_sites; id++) {
		site_crash(world, world->sites[id]);
	}
}

/* --- links */

static void
part(struct world *world, struct random *luck, uint64_t one)
{
	uint64_t all = everybody(world);

	memset(world->network.cut, 0, sizeof world->network.cut);
	if (one == 0) {
		for (uint32_t id = 1; id <= world->n_sites; id++)
			one |= random_below(luck, 2) == 0 ? mask_of(id) : 0;
	}
	network_cut(world, one, all & ~one);
	network_cut(world, all & ~one, one);
}

static void
mend_later(struct world *world, struct random *luck)
{
	world_plan(world, 100000 + random_below(luck, APART_US), HAPPENS_REPAIR, REPAIR_LINKS,
	    ++world->faults.parting);
}

static void
partition(struct world *world, struct random *luck)
{
	struct site *site = pick(world, luck);
	bool is_alone = site != NULL && random_below(luck, 3) == 0;

	count(world, COUNT_PARTITIONS);
	part(world, luck, is_alone ? mask_of(site->id) : 0);
	trace(world, "     the network is parted");
	mend_later(world, luck);
}

static void
cut_one_way(struct world *world, struct random *luck, const struct site *site)
{
	uint64_t self = mask_of(site->id);
	uint64_t others = everybody(world) & ~self;

	count(world, COUNT_ONE_WAY);
	memset(world->network.cut, 0, sizeof world->network.cut);
	if (random_below(luck, 2) == 0)
		network_cut(world, self, others);
	else
		network_cut(world, others, self);
	trace(world, "r%u  is cut off one way", site->id);
	mend_later(world, luck);
}

static void
flap(struct world *world, struct random *luck)
{
	count(world, COUNT_FLAPPING);
	world->faults.flaps_until_us = world->now_us + 1000000 + random_below(luck, APART_US);
	trace(world, "     partitions change all the time");
	world_plan(world, FLAP_US, HAPPENS_REPAIR, REPAIR_FLAP, ++world->faults.parting);
}

static void
spoil_network(struct world *world, struct random *luck)
{
	struct network *network = &world->network;

	network->lost = random_below(luck, 2) * random_below(luck, 300);
	network->repeated = random_below(luck, 2) * random_below(luck, 200);
	network->late = random_below(luck, 2) * random_below(luck, 100);
	network->delay_us = 200u << random_below(luck, 10);
	trace(world, "     bad network: of 1000, %u lost, %u repeated, %u late; delay %u us",
	    network->lost, network->repeated, network->late, (unsigned)network->delay_us);
	world_plan(
	    world, 1000000 + random_below(luck, APART_US), HAPPENS_REPAIR, REPAIR_NETWORK, 0);
}

/* --- disks, clocks, states */

static void
jump(struct world *world, struct random *luck, struct site *site)
{
	struct faults *faults = &world->faults;
	uint64_t voters = voters_mask(&world->truth.membership);
	int64_t sign = random_below(luck, 2) == 0 ? 1 : -1;
	int64_t by_ms = (int64_t)random_below(luck, 30000);

	bool are_most_right = is_quorum(voters, ~(faults->jumped | mask_of(site->id)));
	/* a value with a wrong time may wait until that time comes */
	if (!are_most_right && world->plan->mode == MODE_LIVENESS)
		return;
	/* Only one clock at a time is far off: with two, and others down, most
	 * of the remaining clocks could be wrong. */
	if (random_below(luck, 2) == 0 && are_most_right &&
	    (faults->jumped & ~mask_of(site->id)) == 0)
		by_ms = (int64_t)random_below(luck, 30) * 1000 *
		    (random_below(luck, 3) == 0 ? 10 : YEAR_S);
	faults->jumped |= mask_of(site->id);
	site->clocks.wall_ms += sign * by_ms;
	count(world, COUNT_CLOCK_JUMPS);
	trace(world, "r%u  clock jumps by %lld ms", site->id, (long long)(sign * by_ms));
	world_plan(world, 1000000 + random_below(luck, 4 * APART_US), HAPPENS_REPAIR, REPAIR_CLOCK,
	    site->id);
}

static void
corrupt(struct world *world, struct random *luck, struct site *site, enum corruption kind)
{
	static const enum counted counted[] = {
		[CORRUPTION_ROLLBACK] = COUNT_ROLLBACKS,
		[CORRUPTION_FLIP] = COUNT_FLIPPED_BITS,
		[CORRUPTION_SILENT] = COUNT_SILENT_ROLLBACKS,
	};

	if (!may_lose(world, site) || site->first_slot != 1)
		return;
	site_crash(world, site);
	if (!disk_corrupt(&site->disk, kind, 1 + random_below(luck, 30)))
		return;
	count(world, counted[kind]);
	site->is_corrupt = true;
	site->is_rolled_back = kind == CORRUPTION_SILENT;
	/* the store is old, too */
	zone_restore(&site->zone, &world->founded);
	zone_save(&site->store, &site->zone);
	site->n_peer_records = 0;
	trace(world, "r%u  has a corrupt disk", site->id);
}

static void
slow_down(struct world *world, struct random *luck, struct site *site)
{
	count(world, COUNT_SLOW_DISKS);
	site->is_slow = true;
	/* as when its disk is nearly full */
	if (site->state == SITE_UP && site->px.role == PAXOS_LEADER) {
		count(world, COUNT_RESIGNATIONS);
		(void)site_feed(world, site,
		    &(struct paxos_event){ .kind = PAXOS_TRANSFER_LEADERSHIP,
			/* any id, or none */
			.successor =
			    (uint32_t)(site->px.state.slot % (world->plan->n_voters + 1)) });
	}
	world_plan(
	    world, 1000000 + random_below(luck, APART_US), HAPPENS_REPAIR, REPAIR_DISK, site->id);
}

static void
strike(struct world *world, enum fault_kind kind, struct random *luck)
{
	struct site *site = pick(world, luck);

	if (site == NULL)
		return;
	trace(world, "r%u  fault: %s", site->id, names[kind]);
	switch (kind) {
	case FAULT_CRASH:
		site_crash(world, site);
		return;
	case FAULT_CRASH_SOON:
		site->fuse = 1 + random_below(luck, 60);
		return;
	case FAULT_CRASH_ALL:
		crash_all(world);
		return;
	case FAULT_PARTITION:
		partition(world, luck);
		return;
	case FAULT_ONE_WAY:
		cut_one_way(world, luck, site);
		return;
	case FAULT_FLAPPING:
		flap(world, luck);
		return;
	case FAULT_BAD_NETWORK:
		spoil_network(world, luck);
		return;
	case FAULT_SLOW_DISK:
		slow_down(world, luck, site);
		return;
	case FAULT_FULL_DISK:
		site->is_full = true;
		return;
	case FAULT_FAILED_SYNC:
		site->is_failing = true;
		return;
	case FAULT_PAUSE:
		count(world, COUNT_PAUSES);
		site->paused_us = world->now_us + 50000 + random_below(luck, 3000000);
		return;
	case FAULT_CLOCK_JUMP:
		jump(world, luck, site);
		return;
	case FAULT_CLOCK_DRIFT:
		count(world, COUNT_CLOCK_DRIFTS);
		site_set_rate(world, site, (int32_t)random_below(luck, 200000) - 100000);
		return;
	case FAULT_ROLLBACK:
		corrupt(world, luck, site, CORRUPTION_ROLLBACK);
		return;
	case FAULT_FLIP:
		corrupt(world, luck, site, CORRUPTION_FLIP);
		return;
	case FAULT_SILENT:
		corrupt(world, luck, site, CORRUPTION_SILENT);
		return;
	case FAULT_SPOIL:
		site->is_spoiling = may_lose(world, site);
		return;
	case FAULT_HIDE:
		site->is_hiding |= may_lose(world, site);
		return;
	case FAULT_LIES:
		world_plan(world, 1, HAPPENS_REPAIR, REPAIR_LIES, random_below(luck, LIES_MAX));
		return;
	case FAULT_KINDS:
		return;
	}
}

/* The first three are fixed, so that every run has them. */
static enum fault_kind
draw(const struct plan *plan, uint32_t number, struct random *luck)
{
	static const enum fault_kind first[] = { FAULT_PARTITION, FAULT_CRASH, FAULT_CRASH_SOON };
	unsigned sum = 0;

	if (number < sizeof first / sizeof first[0])
		return first[number];
	for (unsigned i = 0; i < FAULT_KINDS; i++)
		sum += weights[i];
	unsigned at = random_below(luck, sum);
	if (plan->often < FAULT_KINDS && random_below(luck, 2) == 0)
		return (enum fault_kind)plan->often;
	unsigned kind = 0;
	while (at >= weights[kind])
		at -= weights[kind++];
	return (enum fault_kind)kind;
}

void
fault_fire(struct world *world, uint32_t number)
{
	struct random luck = random_make((world->plan->seed * FAULTS_MAX + number) * 2 + 1);

	if (world->faults.is_over)
		return;
	(void)random_below(&luck, 2);
	enum fault_kind kind = draw(world->plan, number, &luck);
	if (number + 1 < FAULTS_MAX)
		world_plan(world, BETWEEN_US / 4 + random_below(&luck, BETWEEN_US * 3 / 2),
		    HAPPENS_FAULT, number + 1, 0);
	if ((world->plan->kinds >> kind & 1) != 0 && !plan_leaves_out(world->plan, number))
		strike(world, kind, &luck);
}

void
fault_repair(struct world *world, uint32_t what, uint32_t turn)
{
	struct faults *faults = &world->faults;
	struct network *network = &world->network;

	if (faults->is_over)
		return;
	switch ((enum repair)what) {
	case REPAIR_LINKS:
		if (turn == faults->parting)
			memset(network->cut, 0, sizeof network->cut);
		return;
	case REPAIR_FLAP:
		if (turn != faults->parting)
			return;
		memset(network->cut, 0, sizeof network->cut);
		if (world->now_us > faults->flaps_until_us)
			return;
		part(world, &world->random, 0);
		world_plan(
		    world, 1 + world_random(world, FLAP_US * 4), HAPPENS_REPAIR, REPAIR_FLAP, turn);
		return;
	case REPAIR_NETWORK:
		network->lost = 0;
		network->repeated = 0;
		network->late = 0;
		network->delay_us = 500;
		return;
	case REPAIR_DISK:
		world->sites[turn]->is_slow = false;
		return;
	case REPAIR_LIES:
		liar_speak(world, &world->random);
		if (turn > 0)
			world_plan(world, 1 + world_random(world, LIE_US), HAPPENS_REPAIR,
			    REPAIR_LIES, turn - 1);
		return;
	case REPAIR_CLOCK:
		if (world->sites[turn]->clocks.wall_ms == 0) {
			faults->jumped &= ~mask_of(turn);
			return;
		}
		world->sites[turn]->clocks.wall_ms = 0;
		/* after the others have heard from it */
		world_plan(world, TOLD_US, HAPPENS_REPAIR, REPAIR_CLOCK, turn);
		return;
	}
}
