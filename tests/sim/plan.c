/*
 * See plan.h.
 */
#include "plan.h"

#include "fault.h"
#include "unit/random.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
	EVENTS = 10000,
	REAL_ONE_OF = 16, /* one run in 16 uses the product's journal */
	LIVENESS_ONE_OF = 3,
};

void
plan_make(struct plan *plan, uint64_t seed, bool large)
{
	/* most clusters have three or five voters */
	static const uint8_t sizes[] = { 1, 2, 3, 3, 3, 3, 3, 3, 4, 4, 5, 5, 5, 5, 5, 6, 7, 7 };
	struct random luck = random_make(seed ^ UINT64_C(0x5eed));

	memset(plan, 0, sizeof *plan);
	(void)random_below(&luck, 2);
	plan->seed = seed;
	plan->mode = random_below(&luck, LIVENESS_ONE_OF) == 0 ? MODE_LIVENESS : MODE_SAFETY;
	plan->n_voters = sizes[random_below(&luck, sizeof sizes)];
	plan->voters_max = 7;
	if (large) {
		plan->n_voters = 1 + random_below(&luck, 20);
		plan->voters_max = 20;
	}
	if (plan->voters_max > plan->n_voters + 2)
		plan->voters_max = plan->n_voters + 2;
	if (plan->voters_max < 3)
		plan->voters_max = 3;
	plan->n_clients = 3 + random_below(&luck, 8);
	plan->n_events = EVENTS * (large ? 5 : 1);
	plan->kinds = (UINT64_C(1) << FAULT_KINDS) - 1;
	plan->often = FAULT_KINDS;
	plan->traced_from = UINT64_MAX;
	plan->is_journal_real = random_below(&luck, REAL_ONE_OF) == 0;
}

/* --- options of the command line */

static bool
set_number(unsigned *out, const char *value, unsigned min, unsigned max)
{
	char *end;
	unsigned long number = strtoul(value, &end, 10);

	if (*value == '\0' || *end != '\0' || number < min || number > max)
		return false;
	*out = (unsigned)number;
	return true;
}

/* Call a function for each part of a list with commas. */
static bool
set_each(struct plan *plan, const char *value, bool (*set)(struct plan *plan, const char *part))
{
	char list[4096];
	char *rest = list;

	if (strlen(value) >= sizeof list)
		return false;
	memcpy(list, value, strlen(value) + 1);
	for (char *part = strtok_r(list, ",", &rest); part != NULL;
	    part = strtok_r(NULL, ",", &rest)) {
		if (!set(plan, part))
			return false;
	}
	return true;
}

/* Find a kind of fault by its name. @return FAULT_KINDS if it is unknown. */
static unsigned
find_kind(const char *name)
{
	unsigned kind = 0;

	while (kind < FAULT_KINDS && strcmp(name, fault_name((enum fault_kind)kind)) != 0)
		kind++;
	return kind;
}

static bool
without_kind(struct plan *plan, const char *name)
{
	unsigned kind = find_kind(name);

	plan->kinds &= ~(UINT64_C(1) << kind);
	return kind < FAULT_KINDS;
}

static bool
set_mode(struct plan *plan, const char *name)
{
	plan->mode = strcmp(name, "liveness") == 0 ? MODE_LIVENESS : MODE_SAFETY;
	return plan->mode == MODE_LIVENESS || strcmp(name, "safety") == 0;
}

static bool
without_fault(struct plan *plan, const char *number)
{
	unsigned fault;

	if (!set_number(&fault, number, 0, FAULTS_MAX - 1))
		return false;
	plan_leave_out(plan, fault);
	return true;
}

bool
plan_set(struct plan *plan, const char *name, const char *value)
{
	if (strcmp(name, "luck") == 0)
		return set_number(&plan->luck, value, 0, UINT32_MAX / 2);
	if (strcmp(name, "events") == 0) {
		plan->n_events = strtoull(value, NULL, 10);
		return plan->n_events > 0;
	}
	if (strcmp(name, "voters") == 0)
		return set_number(&plan->n_voters, value, 1, 20);
	if (strcmp(name, "voters-max") == 0)
		return set_number(&plan->voters_max, value, 1, 20);
	if (strcmp(name, "clients") == 0)
		return set_number(&plan->n_clients, value, 1, 15);
	if (strcmp(name, "asks") == 0) {
		plan->is_porting = strcmp(value, "ports") == 0;
		return plan->is_porting || strcmp(value, "all") == 0;
	}
	if (strcmp(name, "mode") == 0)
		return set_mode(plan, value);
	if (strcmp(name, "often") == 0) {
		plan->often = find_kind(value);
		return plan->often < FAULT_KINDS;
	}
	if (strcmp(name, "without") == 0)
		return set_each(plan, value, without_kind);
	if (strcmp(name, "leave-out") == 0)
		return set_each(plan, value, without_fault);
	return false;
}

void
plan_print(const struct plan *plan, bool large)
{
	const char *comma = " --without ";

	printf("tests/sim/run --seed %llu --mode %s --luck %u --voters %u --voters-max %u "
	       "--clients %u --events %llu%s",
	    (unsigned long long)plan->seed, plan->mode == MODE_SAFETY ? "safety" : "liveness",
	    (unsigned)plan->luck, plan->n_voters, plan->voters_max, plan->n_clients,
	    (unsigned long long)plan->n_events, large ? " --large" : "");
	if (plan->is_porting)
		printf(" --asks ports");
	if (plan->often < FAULT_KINDS)
		printf(" --often %s", fault_name((enum fault_kind)plan->often));
	for (unsigned kind = 0; kind < FAULT_KINDS; kind++) {
		if ((plan->kinds >> kind & 1) != 0)
			continue;
		printf("%s%s", comma, fault_name((enum fault_kind)kind));
		comma = ",";
	}
	comma = " --leave-out ";
	for (unsigned fault = 0; fault < FAULTS_MAX; fault++) {
		if (!plan_leaves_out(plan, fault))
			continue;
		printf("%s%u", comma, fault);
		comma = ",";
	}
	putchar('\n');
}
