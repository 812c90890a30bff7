/*
 * Runs many seeds in several worker processes.
 */
#ifndef SIM_RUNS_H
#define SIM_RUNS_H

#include "world.h"

enum { CHANGES_MAX = 16, JOBS_MAX = 64, DIRECTORY_CAP = 64 };

/* An option for all plans, as in plan_set. */
struct change {
	const char *name;
	const char *value;
};

struct runs {
	uint64_t first; /* seed */
	uint64_t seeds;
	double hours;  /* stop after this time; 0: run all seeds */
	unsigned jobs; /* worker processes; 0: one for each processor */
	bool is_large;
	struct change changes[CHANGES_MAX];
	unsigned n_changes;
	const char *directory; /* for files of journals */
};

struct results {
	uint64_t done; /* seeds */
	double elapsed_s;
	uint64_t counters[COUNTERS];
	bool has_failed;
	uint64_t seed; /* the lowest seed that failed */
	char why[WHY_MAX];
};

/* Make the plan of a seed. @return false if an option is wrong. */
bool runs_plan(const struct runs *runs, struct plan *plan, uint64_t seed);

/* Run the seeds until one fails. */
void runs_do(const struct runs *runs, struct results *out);

/* Make a directory for files of journals, in memory if possible.
 * @param path out, DIRECTORY_CAP bytes. */
void runs_directory(char *path);

#endif
