/*
 * Clocks, starts and crashes of a simulated registrar, and its recovery.
 * See site.h.
 */
#include "site.h"

#include "injected_bug.h"
#include "world.h"

#include "base/check.h"

#include <stdlib.h>
#include <string.h>

enum {
	DOWN_US = 4 * 1000 * 1000, /* longest time between crash and start */
};

/* --- clocks */

static uint64_t
mono_us(const struct world *world, const struct site *site)
{
	const struct clocks *clocks = &site->clocks;
	uint64_t elapsed = world->now_us - clocks->since_us;

	return clocks->mono_us + elapsed +
	    (uint64_t)((int64_t)elapsed * clocks->rate_ppm / 1000000);
}

uint64_t
site_mono_ms(const struct world *world, const struct site *site)
{
	return mono_us(world, site) / 1000;
}

uint64_t
site_wall_ms(const struct world *world, const struct site *site)
{
	return (uint64_t)((int64_t)(EPOCH_MS + world->now_us / 1000) + site->clocks.wall_ms);
}

void
site_set_rate(struct world *world, struct site *site, int32_t ppm)
{
	site->clocks.mono_us = mono_us(world, site);
	site->clocks.since_us = world->now_us;
	site->clocks.rate_ppm = ppm;
}

/* True time until its clock shows mono_ms. */
static uint64_t
until_us(const struct world *world, const struct site *site, uint64_t mono_ms)
{
	uint64_t now = mono_us(world, site);
	uint64_t left = mono_ms * 1000 > now ? mono_ms * 1000 - now : 0;

	return left * 1000000 / (uint64_t)(1000000 + (int64_t)site->clocks.rate_ppm) + 1;
}

void
site_plan_timeout(struct world *world, struct site *site)
{
	if (site->deadline_ms == UINT64_MAX)
		return;
	uint64_t after_us = until_us(world, site, site->deadline_ms);
	uint64_t at_us = world->now_us + after_us;
	if (site->timeout_us <= at_us)
		return; /* an earlier one is planned */
	site->timeout_us = at_us;
	world_plan(world, after_us, HAPPENS_TIMEOUT, site->id, site->life);
}

/* --- life and death */

bool
site_burn(struct world *world, struct site *site)
{
	if (site->fuse == 0 || --site->fuse > 0)
		return true;
	count(world, COUNT_CRASHES_BETWEEN);
	site_crash(world, site);
	return false;
}

/* A prefix of the unsynced writes may be durable. */
static void
lose_unsynced(struct world *world, struct site *site)
{
	unsigned n = 0;

	while (n < site->n_steps &&
	    disk_tear(&site->disk, site->steps[n].writes, site->steps[n].n,
		world_random(world, UINT32_MAX))) {
		truth_written(world, site, &site->steps[n]);
		n++;
	}
	if (n > 0 && n < site->n_steps)
		count(world, COUNT_HALF_BATCHES);
	if (n < site->n_steps)
		count(world, COUNT_TORN);
}

void
site_crash(struct world *world, struct site *site)
{
	if (site->state != SITE_UP)
		return;
	trace(world, "r%u  dies", site->id);
	count(world, COUNT_CRASHES);
	site->state = SITE_DOWN;
	site->life++;
	world_plan(
	    world, 10000 + world_random(world, DOWN_US), HAPPENS_START, site->id, site->life);
	lose_unsynced(world, site);
	for (unsigned i = 0; i < site->n_held; i++) {
		if (site->held[i].packet != NULL)
			packet_free(world, site->held[i].packet);
	}
	site->n_held = 0;
	site->n_steps = 0;
	site->n_syncing = 0;
	site->n_asked = 0;
	site->n_proposed = 0;
	memset(site->waiting, 0, sizeof site->waiting);
	site->fuse = 0;
	site->is_full = false;
	site->is_failing = false;
	site->is_slow = false;
}

void
site_lose(struct world *world, struct site *site, const char *why)
{
	trace(world, "r%u  has lost its state: %s", site->id, why);
	site_crash(world, site);
	site->state = SITE_LOST;
}

struct site *
site_new(struct world *world, const struct site *from)
{
	uint32_t id = ++world->n_sites;
	struct site *site = calloc(1, sizeof *site);

	require(id <= SITES_MAX && site != NULL);
	world->sites[id] = site;
	site->id = id;
	site->clocks.mono_us = (uint64_t)world_random(world, 1000000000) * 1000;
	site->clocks.since_us = world->now_us;
	site->clocks.rate_ppm = (int32_t)world_random(world, 200) - 100;
	site->clocks.wall_ms = (int64_t)world_random(world, 400) - 200;
	zone_init(&site->zone);
	disk_init(&site->disk, id, world->plan->is_journal_real ? world->plan->directory : NULL);
	if (from == NULL) {
		zone_restore(&site->zone, &world->founded);
		site->first_slot = 1;
	} else {
		struct saved_zone copy = { .at = from->zone.at,
			.names = from->zone.fake.names,
			.n = from->zone.fake.n,
			.n_asterisks = from->zone.fake.n_asterisks };
		zone_restore(&site->zone, &copy);
		site->first_slot = copy.at.slot + 1;
		disk_begin_at(&site->disk, copy.at.slot, &copy.at.hash);
		count(world, COUNT_SNAPSHOTS);
	}
	zone_save(&site->store, &site->zone);
	return site;
}

void
site_fini(struct site *site)
{
	zone_fini(&site->zone);
	saved_zone_fini(&site->store);
	disk_fini(&site->disk);
	free(site);
}

/* Restore the state from store and journal. */
static bool
recover(struct world *world, struct site *site, struct paxos_durable *durable)
{
	enum status status = disk_open(&site->disk, site->store.at.slot, &world->values, durable);

	if (status != OK) {
		site_lose(world, site, status_text(status));
		return false;
	}
	durable->registrar = site->id;
	zone_restore(&site->zone, &site->store);
	while (site->zone.at.slot < durable->applied_slot) {
		const struct value *value = truth_value(world, site->zone.at.slot + 1);
		if (value == NULL || zone_apply(&site->zone, value) != OK)
			world_fail(world, "r%u cannot replay slot %llu", site->id,
			    (unsigned long long)site->zone.at.slot + 1);
	}
	return true;
}

static uint64_t
random_word(struct world *world)
{
	uint64_t high = world_random(world, UINT32_MAX);

	return high << 32 | world_random(world, UINT32_MAX);
}

/* Feed START. */
static void
begin(struct world *world, struct site *site, const struct paxos_durable *durable)
{
	trace(
	    world, "r%u  begins at slot %llu", site->id, (unsigned long long)durable->applied_slot);
	site->timeout_us = UINT64_MAX;
	site->fetch_us = 0;
	memset(&site->px, 0, sizeof site->px);
	const struct paxos_start start = {
		.durable = durable,
		.membership = &site->zone.at.membership,
		.state = zone_compared(&site->zone),
		.peer_records = site->peer_records,
		.n_peer_records = site->n_peer_records,
		.space = { site->space[0], site->space[1] },
		.space_len = VALUE_MAX,
		.nonce = random_word(world) | 1,
		.hash = &sim_hash_ops,
		.secret = { { (uint8_t)site->id } },
	};
	struct paxos_event event = { .kind = PAXOS_START, .start = &start };
	(void)site_feed(world, site, &event);
}

void
site_start(struct world *world, struct site *site)
{
	struct paxos_durable durable;

	if (site->state != SITE_DOWN || site->is_gone)
		return;
	if (!recover(world, site, &durable))
		return;
	site->state = SITE_UP;
	site->is_spoilt = false;
	site->last_tag = INJECTED(TAGS_AGAIN) ? 0 : random_word(world);
	begin(world, site, &durable);
}

void
site_install_snapshot(struct world *world, struct site *site, const struct saved_zone *snapshot)
{
	struct paxos_durable durable;

	/* all that it has promised must be durable before */
	if (snapshot->at.slot <= site->zone.at.slot || site->n_steps > 0 || site->n_held > 0 ||
	    site->disk.journal != NULL)
		return;
	disk_begin_at(&site->disk, snapshot->at.slot, &snapshot->at.hash);
	disk_tell(&site->disk, &world->values, &durable);
	durable.registrar = site->id;
	zone_restore(&site->zone, snapshot);
	zone_save(&site->store, &site->zone);
	site->n_peer_records = paxos_peer_records(&site->px, site->peer_records);
	site->first_slot = snapshot->at.slot + 1;
	site->is_spoilt = false;
	count(world, COUNT_CAUGHT_UP);
	begin(world, site, &durable);
}
