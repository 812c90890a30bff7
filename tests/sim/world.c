/*
 * See world.h.
 */
#include "world.h"

#include "base/check.h"
#include "injected_bug.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

enum injected_bug injected_bug;

static struct world *running; /* for check_fail */

void
world_fail(struct world *world, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(world->why, sizeof world->why, format, arguments);
	va_end(arguments);
	if (is_traced(world))
		trace_sites(world);
	trace(world, "     FAILED: %s", world->why);
	longjmp(world->failed, 1);
}

/* Replaces the function of base/: a failed assertion fails the run. */
void
check_fail(const char *kind, const char *what, const char *file, int line)
{
	if (running != NULL)
		world_fail(running, "%s failed: %s (%s:%d)", kind, what, file, line);
	fprintf(stderr, "%s failed: %s (%s:%d)\n", kind, what, file, line);
	abort();
}

/* --- planned events */

static bool
is_before(const struct due *a, const struct due *b)
{
	return a->at_us != b->at_us ? a->at_us < b->at_us : a->order < b->order;
}

static void
due_add(struct world *world, struct due due)
{
	if (world->n_dues == world->cap_dues) {
		world->cap_dues = world->cap_dues * 2 + 1024;
		world->dues = realloc(world->dues, world->cap_dues * sizeof *world->dues);
		require(world->dues != NULL);
	}
	size_t at = world->n_dues++;
	while (at > 0 && is_before(&due, &world->dues[(at - 1) / 2])) {
		world->dues[at] = world->dues[(at - 1) / 2];
		at = (at - 1) / 2;
	}
	world->dues[at] = due;
}

static struct due
due_pop(struct world *world)
{
	struct due first = world->dues[0];
	struct due last = world->dues[--world->n_dues];
	size_t at = 0;

	for (size_t child = 1; child < world->n_dues; child = 2 * at + 1) {
		if (child + 1 < world->n_dues &&
		    is_before(&world->dues[child + 1], &world->dues[child]))
			child++;
		if (!is_before(&world->dues[child], &last))
			break;
		world->dues[at] = world->dues[child];
		at = child;
	}
	world->dues[at] = last;
	return first;
}

void
world_plan(struct world *world, uint64_t after_us, enum happening what, uint32_t who, uint32_t life)
{
	due_add(world,
	    (struct due){ .at_us = world->now_us + after_us,
		.order = world->order++,
		.what = what,
		.who = who,
		.life = life });
}

void
world_plan_packet(struct world *world, uint64_t after_us, struct packet *packet)
{
	due_add(world,
	    (struct due){ .at_us = world->now_us + after_us,
		.order = world->order++,
		.what = HAPPENS_PACKET,
		.who = packet->to,
		.packet = packet });
}

/* --- events */

/* The registrar of an event, or NULL if it has crashed since. */
static struct site *
site_of(struct world *world, const struct due *due)
{
	struct site *site = world->sites[due->who];

	return site->life == due->life ? site : NULL;
}

/* Delay events of a stopped process until it goes on. */
static bool
put_off(struct world *world, struct due due)
{
	if (due.what > HAPPENS_TIMEOUT || due.who == CLIENT)
		return false;
	struct site *site = world->sites[due.who];
	if (site->paused_us <= world->now_us || site->state != SITE_UP)
		return false;
	if (due.what == HAPPENS_TIMEOUT && due.at_us == site->timeout_us)
		site->timeout_us = site->paused_us;
	due.at_us = site->paused_us;
	due_add(world, due);
	return true;
}

static void
happen(struct world *world, const struct due *due)
{
	struct site *site;

	switch (due->what) {
	case HAPPENS_PACKET:
		network_arrive(world, due->packet);
		return;
	case HAPPENS_PART:
		network_arrive_part(world, due->life, due->who);
		return;
	case HAPPENS_SYNC:
		site = site_of(world, due);
		if (site != NULL)
			site_synced(world, site);
		return;
	case HAPPENS_TIMEOUT:
		site = site_of(world, due);
		if (site != NULL)
			site_time_out(world, site);
		return;
	case HAPPENS_START:
		site = site_of(world, due);
		if (site != NULL)
			site_start(world, site);
		return;
	case HAPPENS_CLIENT:
		if (world->clients[due->who].turn == due->life)
			client_wake(world, due->who);
		return;
	case HAPPENS_FAULT:
		fault_fire(world, due->who);
		return;
	case HAPPENS_REPAIR:
		fault_repair(world, due->who, due->life);
		return;
	}
}

static void
go_on(struct world *world)
{
	struct due due = due_pop(world);

	require(due.at_us >= world->now_us);
	world->now_us = due.at_us;
	if (put_off(world, due))
		return;
	world->n_events++;
	happen(world, &due);
}

/* --- a run */

static void
found(struct world *world)
{
	struct zone zone;

	zone_init(&zone);
	op_zone(&zone);
	for (unsigned i = 1; i <= world->plan->n_voters; i++)
		zone_found(&zone, i);
	zone_look(&zone);
	zone_save(&world->founded, &zone);
	/* its records live as long as the run */
	world->founding = zone;
	truth_begin(world, &zone.at);
	for (unsigned i = 1; i <= world->plan->n_voters; i++) {
		struct site *site = site_new(world, NULL);
		world_plan(
		    world, world_random(world, 1000000), HAPPENS_START, site->id, site->life);
	}
}

/* Has the run had enough events, and a crash, a partition and a new leader? */
static bool
is_enough(const struct world *world, uint64_t n_events)
{
	const uint64_t *counted = world->counted;

	if (world->n_events >= 4 * n_events)
		return true;
	return world->n_events >= n_events && counted[COUNT_CRASHES] > 0 &&
	    counted[COUNT_PARTITIONS] > 0 && counted[COUNT_LEADERS] > 1;
}

static void
run(struct world *world)
{
	const struct plan *plan = world->plan;
	uint64_t n_events = plan->n_events;

	if (plan->is_journal_real)
		count(world, COUNT_REAL_JOURNALS);
	found(world);
	clients_begin(world);
	faults_begin(world);
	if (plan->mode == MODE_LIVENESS)
		n_events = n_events * 3 / 4;
	while (!is_enough(world, n_events))
		go_on(world);
	if (plan->mode != MODE_LIVENESS || !faults_heal(world))
		return;
	for (bool is_proved = false; !is_proved || world->n_events < plan->n_events;) {
		go_on(world);
		is_proved = faults_proved(world) || is_proved;
	}
}

static void
world_fini(struct world *world)
{
	for (uint32_t id = 1; id <= world->n_sites; id++)
		site_fini(world->sites[id]);
	saved_zone_fini(&world->founded);
	saved_zone_fini(&world->before);
	zone_fini(&world->founding);
	arena_fini(&world->arena);
	arena_fini(&world->scratch);
	free(world->dues);
	free(world);
}

bool
world_run(const struct plan *plan, uint64_t *counters, char *why)
{
	struct world *world = calloc(1, sizeof *world);

	require(world != NULL);
	world->plan = plan;
	world->random = random_make((plan->seed << 16) + 2 * (uint64_t)plan->luck + 1);
	arena_init(&world->arena);
	arena_init(&world->scratch);
	world->values.arena = &world->arena;
	network_heal(world);
	running = world;
	if (setjmp(world->failed) == 0)
		run(world);
	running = NULL;
	world->counted[COUNT_EVENTS] = world->n_events;
	for (unsigned i = 0; i < COUNTERS; i++)
		counters[i] += world->counted[i];
	snprintf(why, WHY_MAX, "%s", world->why);
	world_fini(world);
	return why[0] == '\0';
}
