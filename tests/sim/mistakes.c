/*
 * Tests the simulator: injects each mistake, and runs seeds until one fails.
 * For mistakes that would take long to find, a mode or a frequent kind of fault
 * is set. The test fails if no seed finds a mistake. See doc/internals/simulator.md.
 */
#include "runs.h"

#include "injected_bug.h"
#include "shrink.h"
#include "thorough.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { SEEDS_MAX = 10000 };

struct mistake {
	const char *name;
	const char *text;
};

static const struct mistake mistakes[INJECTED_MISTAKES] = {
#define INJECTED_BUG(name, text) [INJECTED_##name] = { #name, text },
#include "paxos/injected_bug.def"
#include "injected_bug.def"
#undef INJECTED_BUG
};

/* Options that help to find a mistake. */
static const struct change ways[INJECTED_MISTAKES] = {
	[INJECTED_CLOCK_BELIEVED] = { "often", "clock-jump" },
	[INJECTED_EVENTS_BELIEVED] = { "often", "hide" },
	[INJECTED_OLD_VERDICT] = { "asks", "ports" },
	[INJECTED_MARK_NOT_CHECKED] = { "often", "rollback" },
	[INJECTED_NO_PREVOTE] = { "mode", "liveness" },
	[INJECTED_NO_BACKOFF] = { "mode", "liveness" },
	[INJECTED_SUCCESSOR_SKIPS_PREPARE] = { "often", "slow-disk" },
	[INJECTED_REFUSED_WITHOUT_BALLOT] = { "often", "slow-disk" },
	[INJECTED_ROUND_BELIEVED] = { "often", "lies" },
	[INJECTED_NEVER_STEPS_DOWN] = { "mode", "liveness" },
	[INJECTED_ONLY_VOTERS_ANSWER] = { "mode", "liveness" },
	[INJECTED_ITSELF_NOT_COUNTED] = { "mode", "liveness" },
	[INJECTED_WITNESS_BELIEVED] = { "often", "lies" },
	[INJECTED_TIME_NOT_CONFIRMED] = { "often", "lies" },
};

/* Mistakes that take more than 50 seeds to find: only a thorough run looks for
 * them. */
static const bool is_rare[INJECTED_MISTAKES] = {
	[INJECTED_MARK_NOT_CHECKED] = true,
	[INJECTED_TAGS_AGAIN] = true,
	[INJECTED_REFUSED_WITHOUT_BALLOT] = true,
	[INJECTED_ACCEPTED_AGAIN] = true,
	[INJECTED_NEW_PROMISES_ONLY] = true,
	[INJECTED_TIME_NOT_CONFIRMED] = true,
};

/* Seeds that are known not to find a mistake. Skipping them only saves time. */
static const uint64_t n_skipped[INJECTED_MISTAKES] = {
	[INJECTED_NO_BACKOFF] = 660,
	[INJECTED_MARK_NOT_CHECKED] = 1300,
};

/* Is the seed good without the mistake? */
static bool
is_good_without(const struct runs *runs, uint64_t seed)
{
	uint64_t counters[COUNTERS] = { 0 };
	char why[WHY_MAX];
	struct plan plan;

	(void)runs_plan(runs, &plan, seed);
	return world_run(&plan, counters, why);
}

static bool
is_found(enum injected_bug mistake, const char *directory)
{
	struct runs runs = {
		.first = 1 + n_skipped[mistake], .seeds = SEEDS_MAX, .directory = directory
	};
	struct results results;

	if (ways[mistake].name != NULL)
		runs.changes[runs.n_changes++] = ways[mistake];
	injected_bug = mistake;
	runs_do(&runs, &results);
	injected_bug = INJECTED_NOTHING;
	printf("%s: %s\n", mistakes[mistake].name, mistakes[mistake].text);
	bool is_good = results.has_failed && is_good_without(&runs, results.seed);
	if (results.has_failed && !is_good)
		printf("    seed %llu fails without it, too\n", (unsigned long long)results.seed);
	else if (results.has_failed)
		printf("    found by seed %llu, %.1f s: %s\n", (unsigned long long)results.seed,
		    results.elapsed_s, results.why);
	else
		printf("    NOT FOUND by %llu seeds\n", (unsigned long long)results.done);
	fflush(stdout);
	return is_good;
}

/* Test shrink: it finds a shorter run that fails again. */
static bool
can_shrink(const char *directory)
{
	const struct runs runs = { .directory = directory };
	uint64_t counters[COUNTERS] = { 0 };
	char why[WHY_MAX];
	struct plan plan;

	injected_bug = INJECTED_NO_CACHED_REPLY;
	(void)runs_plan(&runs, &plan, 1);
	bool has_failed = !world_run(&plan, counters, why);
	uint64_t events = shrink(&plan);
	has_failed = has_failed && !world_run(&plan, counters, why);
	injected_bug = INJECTED_NOTHING;
	printf("shrinking: %llu events instead of %llu\n", (unsigned long long)events,
	    (unsigned long long)(counters[COUNT_EVENTS] - events));
	return has_failed && events > 0 && events <= counters[COUNT_EVENTS] - events;
}

int
main(int argc, char **argv)
{
	char directory[DIRECTORY_CAP];
	bool is_good = true;

	runs_directory(directory);
	for (unsigned i = INJECTED_NOTHING + 1; i < INJECTED_MISTAKES; i++) {
		if (argc < 2 ? !is_rare[i] || is_thorough() :
			       strcmp(argv[1], mistakes[i].name) == 0)
			is_good = is_found((enum injected_bug)i, directory) && is_good;
	}
	if (argc < 2)
		is_good = can_shrink(directory) && is_good;
	(void)rmdir(directory);
	return is_good ? 0 : 1;
}
