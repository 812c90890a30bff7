/*
 * One simulated run: the clock, planned events, registrars, clients, network
 * and checker. All random numbers come from the seed.
 */
#ifndef SIM_WORLD_H
#define SIM_WORLD_H

#include "unit/random.h"

#include "client.h"
#include "fault.h"
#include "holding.h"
#include "network.h"
#include "site.h"
#include "plan.h"
#include "truth.h"

#include <setjmp.h>
#include <stdio.h>

enum {
	WHY_MAX = 400, /* bytes of the reason of a failure */
};

/* Start of every run, ms since 1970. */
#define EPOCH_MS UINT64_C(1780000000000)

enum counted {
#define SIM_COUNTER(name, text) COUNT_##name,
#include "counter.def"
#undef SIM_COUNTER
	COUNTERS
};

enum happening {
	HAPPENS_PACKET,  /* a packet arrives */
	HAPPENS_PART,    /* part of a packet arrives; life: its sender */
	HAPPENS_SYNC,    /* a sync is complete */
	HAPPENS_TIMEOUT, /* of a registrar */
	HAPPENS_START,   /* of a registrar */
	HAPPENS_CLIENT,  /* a client wakes up */
	HAPPENS_FAULT,   /* a fault begins */
	HAPPENS_REPAIR,  /* the effect of a fault ends */
};

/* A planned event. Events at the same time happen in the order of planning. */
struct due {
	uint64_t at_us;
	uint32_t order;
	enum happening what;
	uint32_t who;  /* registrar, client, fault */
	uint32_t life; /* of the registrar; ignored if it has crashed since */
	struct packet *packet;
};

struct world {
	const struct plan *plan;
	uint64_t now_us;
	uint64_t n_events;
	struct due *dues; /* a heap, the next one first */
	size_t n_dues;
	size_t cap_dues;
	uint32_t order;
	struct random random;
	struct arena arena;   /* for the run */
	struct arena scratch; /* for one event */
	struct values values;
	struct network network;
	struct site *sites[SITES_MAX + 1]; /* by id */
	uint32_t n_sites;                  /* ids in use */
	struct client clients[CLIENTS_MAX];
	const struct op *operated; /* the operator's last operation, or NULL */
	struct op *ops[OPS_MAX];   /* by index, from 1 */
	unsigned n_ops;
	struct truth truth;
	struct holding holding;
	struct faults faults;
	struct zone founding;       /* the zone before slot 1 */
	struct saved_zone founded;  /* a copy of it */
	struct saved_zone before;   /* the state before the current batch */
	uint64_t counted[COUNTERS]; /* in this run */
	jmp_buf failed;
	char why[WHY_MAX];
};

/* Run a plan. @param counters COUNTERS of them, which are increased.
 * @param why out, WHY_MAX bytes. @return false if the run failed. */
bool world_run(const struct plan *plan, uint64_t *counters, char *why);

/* Plan an event. */
void world_plan(
    struct world *world, uint64_t after_us, enum happening what, uint32_t who, uint32_t life);
void world_plan_packet(struct world *world, uint64_t after_us, struct packet *packet);

/* End the run as failed. Does not return. */
_Noreturn void world_fail(struct world *world, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* Print a line of the trace. */
void world_print(const struct world *world, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

static inline bool
is_traced(const struct world *world)
{
	return world->n_events >= world->plan->traced_from;
}

/* Evaluates its arguments only if the run is traced. */
#define trace(world, ...)                                                                          \
	do {                                                                                       \
		if (is_traced(world))                                                              \
			world_print(world, __VA_ARGS__);                                           \
	} while (0)

/* Trace a message. */
void trace_message(const struct world *world, uint32_t who, const char *way, uint32_t other,
    const struct paxos_message *message);

/* Print the state of every registrar, at the end of a trace. */
void trace_sites(const struct world *world);

static inline void
count(struct world *world, enum counted what)
{
	world->counted[what]++;
}

/* A random number below limit. */
static inline uint32_t
world_random(struct world *world, uint32_t limit)
{
	return random_below(&world->random, limit);
}

/* True with this probability. */
static inline bool
happens(struct world *world, unsigned per_mille)
{
	return per_mille > 0 && world_random(world, 1000) < per_mille;
}

#endif
