/*
 * See shrink.h. Greedy, and again from the start until nothing more can go.
 */
#include "shrink.h"

#include "world.h"

enum {
	LUCKS = 30,        /* second seeds to try for each shorter plan */
	MORE_LUCKS = 1000, /* second seeds to try for the last plan */
	EVENTS_MIN = 100,
};

struct shrinking {
	struct plan best;
	uint64_t events; /* until it fails */
};

/* Keep a plan if it fails as early as the best one, or earlier. */
static bool
try_luck(struct shrinking *shrinking, const struct plan *plan)
{
	uint64_t counters[COUNTERS] = { 0 };
	char why[WHY_MAX];

	if (world_run(plan, counters, why) || counters[COUNT_EVENTS] > shrinking->events)
		return false;
	shrinking->best = *plan;
	shrinking->events = counters[COUNT_EVENTS];
	/* later failures are of no use */
	if (plan->mode == MODE_SAFETY)
		shrinking->best.n_events = shrinking->events + 1;
	return true;
}

static bool
try_plan(struct shrinking *shrinking, struct plan plan)
{
	uint32_t luck = plan.luck;

	if (shrinking->events <= EVENTS_MIN)
		return false;
	for (uint32_t i = 0; i < LUCKS; i++) {
		plan.luck = luck + i;
		if (try_luck(shrinking, &plan))
			return true;
	}
	return false;
}

static bool
leave_out_kinds(struct shrinking *shrinking)
{
	bool is_shorter = false;

	for (unsigned kind = 0; kind < FAULT_KINDS; kind++) {
		struct plan plan = shrinking->best;
		uint64_t bit = UINT64_C(1) << kind;
		if ((plan.kinds & bit) == 0)
			continue;
		plan.kinds &= ~bit;
		is_shorter = try_plan(shrinking, plan) || is_shorter;
	}
	return is_shorter;
}

static bool
leave_out_faults(struct shrinking *shrinking)
{
	bool is_shorter = false;

	/* there is one fault in 500 events at most */
	for (unsigned i = 0; i <= shrinking->events / 500 && i < FAULTS_MAX; i++) {
		struct plan plan = shrinking->best;
		if (plan_leaves_out(&plan, i))
			continue;
		plan_leave_out(&plan, i);
		is_shorter = try_plan(shrinking, plan) || is_shorter;
	}
	return is_shorter;
}

static bool
use_fewer(struct shrinking *shrinking)
{
	bool is_shorter = false;
	struct plan plan = shrinking->best;

	plan.n_clients--;
	if (plan.n_clients > 0)
		is_shorter = try_plan(shrinking, plan);
	plan = shrinking->best;
	plan.n_voters--;
	if (plan.n_voters > 0)
		is_shorter = try_plan(shrinking, plan) || is_shorter;
	plan = shrinking->best;
	plan.voters_max--;
	if (plan.voters_max > 2)
		is_shorter = try_plan(shrinking, plan) || is_shorter;
	return is_shorter;
}

/* Look for a second seed with which it fails earlier. */
static void
seek_luck(struct shrinking *shrinking)
{
	for (uint32_t i = 1; i <= MORE_LUCKS; i++) {
		struct plan plan = shrinking->best;
		plan.luck = i;
		(void)try_luck(shrinking, &plan);
	}
}

/* In liveness mode the events before the healing may not be needed. */
static bool
heal_earlier(struct shrinking *shrinking)
{
	struct plan plan = shrinking->best;

	plan.n_events /= 2;
	return plan.mode == MODE_LIVENESS && plan.n_events > EVENTS_MIN &&
	    try_plan(shrinking, plan);
}

uint64_t
shrink(struct plan *plan)
{
	struct shrinking shrinking = { .best = *plan, .events = UINT64_MAX };

	if (!try_luck(&shrinking, plan))
		return 0;
	while (heal_earlier(&shrinking))
		;
	if (plan->mode == MODE_SAFETY)
		seek_luck(&shrinking);
	for (bool is_shorter = true; is_shorter;) {
		is_shorter = use_fewer(&shrinking);
		is_shorter = leave_out_kinds(&shrinking) || is_shorter;
		is_shorter = leave_out_faults(&shrinking) || is_shorter;
	}
	*plan = shrinking.best;
	return shrinking.events;
}
