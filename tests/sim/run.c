/*
 * Runs seeds and prints all counters. If a seed fails, prints the end of its
 * story and the command that repeats it. doc/internals/simulator.md has the options.
 */
#include "runs.h"
#include "shrink.h"
#include "thorough.h"

#include <getopt.h>
#include <stdlib.h>
#include <unistd.h>

enum {
	SEEDS = 100,
	SEEDS_THOROUGH = 1000,
	SEEDS_LONG = 2000,
	/* after so many seeds no counter may be 0 */
	COMPLETE_SEEDS = 1000,
	LAST = 150, /* events of the story */
};

struct options {
	struct runs runs;
	bool is_one; /* only the first seed */
	bool is_traced;
	bool is_shrunk;
};

static const char *const counter_texts[] = {
#define SIM_COUNTER(name, text) text,
#include "counter.def"
#undef SIM_COUNTER
};

/* @return false if a counter is 0 that should not be. */
static bool
print_counters(const uint64_t *counters, bool is_complete)
{
	bool is_good = true;

	for (unsigned i = 0; i < COUNTERS; i++) {
		bool is_missing = counters[i] == 0 && is_complete;
		printf("%12llu  %s%s\n", (unsigned long long)counters[i], counter_texts[i],
		    is_missing ? "  <- never happened" : "");
		is_good = is_good && !is_missing;
	}
	return is_good;
}

/* Print the story of a failed run, or its end. */
static void
tell(struct plan *plan, bool is_large)
{
	uint64_t counters[COUNTERS] = { 0 };
	char why[WHY_MAX];

	if (world_run(plan, counters, why))
		return; /* the process failed, not the run */
	uint64_t events = counters[COUNT_EVENTS];
	if (plan->traced_from == UINT64_MAX) {
		plan->traced_from = events > LAST ? events - LAST : 0;
		(void)world_run(plan, counters, why);
	}
	printf("seed %llu failed after %llu events: %s\n", (unsigned long long)plan->seed,
	    (unsigned long long)events, why);
	plan_print(plan, is_large);
}

static int
run_many(const struct runs *runs)
{
	struct results results;
	struct plan plan;

	runs_do(runs, &results);
	bool is_good = print_counters(results.counters,
	    !results.has_failed && runs->n_changes == 0 && results.done >= COMPLETE_SEEDS);
	printf("%llu seeds in %.1f s\n", (unsigned long long)results.done, results.elapsed_s);
	if (!results.has_failed)
		return is_good ? 0 : 1;
	printf("seed %llu failed: %s\n", (unsigned long long)results.seed, results.why);
	fflush(stdout);
	(void)runs_plan(runs, &plan, results.seed);
	tell(&plan, runs->is_large);
	return 1;
}

static int
run_one(const struct options *options, struct plan *plan)
{
	uint64_t counters[COUNTERS] = { 0 };
	char why[WHY_MAX];

	if (options->is_shrunk) {
		printf("fails after %llu events at best\n", (unsigned long long)shrink(plan));
		fflush(stdout);
	}
	if (options->is_traced)
		plan->traced_from = 0;
	if (!world_run(plan, counters, why)) {
		if (!options->is_traced)
			tell(plan, options->runs.is_large);
		return 1;
	}
	printf("seed %llu: %llu events, all good\n", (unsigned long long)plan->seed,
	    (unsigned long long)counters[COUNT_EVENTS]);
	return 0;
}

static void
usage(void)
{
	fprintf(stderr,
	    "usage: run [--seeds N] [--hours H] [--jobs J] [PLAN]\n"
	    "       run --seed S [--trace] [--shrink] [PLAN]\n"
	    "PLAN:  [--large] [--mode safety|liveness] [--luck L]\n"
	    "       [--events N] [--voters N]\n"
	    "       [--voters-max N] [--clients N] [--asks all|ports]\n"
	    "       [--often FAULT]\n"
	    "       [--without FAULT,...] [--leave-out NUMBER,...]\n");
}

static const struct option known[] = {
	{ "seeds", required_argument, NULL, 'n' },
	{ "hours", required_argument, NULL, 'h' },
	{ "seed", required_argument, NULL, 's' },
	{ "jobs", required_argument, NULL, 'j' },
	{ "large", no_argument, NULL, 'l' },
	{ "trace", no_argument, NULL, 't' },
	{ "shrink", no_argument, NULL, 'k' },
	/* options for plan_set */
	{ "mode", required_argument, NULL, '=' },
	{ "luck", required_argument, NULL, '=' },
	{ "events", required_argument, NULL, '=' },
	{ "voters", required_argument, NULL, '=' },
	{ "voters-max", required_argument, NULL, '=' },
	{ "clients", required_argument, NULL, '=' },
	{ "asks", required_argument, NULL, '=' },
	{ "often", required_argument, NULL, '=' },
	{ "without", required_argument, NULL, '=' },
	{ "leave-out", required_argument, NULL, '=' },
	{ NULL, 0, NULL, 0 },
};

static bool
parse_option(struct options *options, int option, const char *name)
{
	struct runs *runs = &options->runs;

	switch (option) {
	case 'n':
		runs->seeds = strtoull(optarg, NULL, 10);
		return true;
	case 'h':
		runs->hours = strtod(optarg, NULL);
		runs->seeds = UINT64_MAX / 2;
		return runs->hours > 0;
	case 's':
		runs->first = strtoull(optarg, NULL, 10);
		options->is_one = true;
		return true;
	case 'j':
		runs->jobs = (unsigned)strtoul(optarg, NULL, 10);
		return runs->jobs > 0 && runs->jobs <= JOBS_MAX;
	case 'l':
		runs->is_large = true;
		return true;
	case 't':
		options->is_traced = true;
		return true;
	case 'k':
		options->is_shrunk = true;
		return true;
	case '=':
		if (runs->n_changes == CHANGES_MAX)
			return false;
		runs->changes[runs->n_changes++] = (struct change){ name, optarg };
		return true;
	default:
		return false;
	}
}

int
main(int argc, char **argv)
{
	char directory[DIRECTORY_CAP];
	struct options options = { .runs = { .first = 1,
				       .seeds = sample_size(SEEDS, SEEDS_THOROUGH, SEEDS_LONG),
				       .directory = directory } };
	struct plan plan;
	int at = 0;
	int option;
	bool is_good = true;

	while ((option = getopt_long(argc, argv, "", known, &at)) != -1)
		is_good = parse_option(&options, option, known[at].name) && is_good;
	if (!is_good || optind != argc || !runs_plan(&options.runs, &plan, options.runs.first)) {
		usage();
		return 2;
	}
	runs_directory(directory);
	if (options.runs.hours > 0)
		options.is_one = false; /* --seed says where to begin */
	int result = options.is_one ? run_one(&options, &plan) : run_many(&options.runs);
	(void)rmdir(directory);
	return result;
}
