/*
 * See runs.h.
 */
#include "runs.h"

#include "base/check.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

struct worker {
	uint64_t seed; /* under way */
	bool has_failed;
	char why[WHY_MAX];
	uint64_t counters[COUNTERS];
};

/* Shared by the processes. */
struct shared {
	_Atomic uint64_t next;
	_Atomic uint64_t done;
	_Atomic bool is_over;
	struct worker workers[JOBS_MAX];
};

static double
now_s(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

void
runs_directory(char *path)
{
	snprintf(path, DIRECTORY_CAP, "%s/e164d-sim-XXXXXX",
	    access("/dev/shm", W_OK) == 0 ? "/dev/shm" : "/tmp");
	require(mkdtemp(path) != NULL);
}

bool
runs_plan(const struct runs *runs, struct plan *plan, uint64_t seed)
{
	plan_make(plan, seed, runs->is_large);
	plan->directory = runs->directory;
	for (unsigned i = 0; i < runs->n_changes; i++) {
		if (!plan_set(plan, runs->changes[i].name, runs->changes[i].value))
			return false;
	}
	return true;
}

/* Run one seed and add to the worker's counters. Sometimes run it twice, and
 * check that both runs are the same. */
static bool
run_seed(struct worker *worker, const struct plan *plan)
{
	enum { TWICE_ONE_OF = 32 };
	uint64_t counters[COUNTERS] = { 0 };
	uint64_t again[COUNTERS] = { 0 };
	bool is_good = world_run(plan, counters, worker->why);

	for (unsigned i = 0; i < COUNTERS; i++)
		worker->counters[i] += counters[i];
	if (!is_good || plan->seed % TWICE_ONE_OF != 0)
		return is_good;
	is_good =
	    world_run(plan, again, worker->why) && memcmp(counters, again, sizeof counters) == 0;
	if (!is_good && worker->why[0] == '\0')
		snprintf(worker->why, WHY_MAX, "another run of the same seed went otherwise");
	return is_good;
}

static void
work(struct runs runs, struct shared *shared, struct worker *self, double until_s)
{
	char directory[DIRECTORY_CAP];

	runs_directory(directory);
	runs.directory = directory;
	while (!atomic_load(&shared->is_over)) {
		uint64_t seed = atomic_fetch_add(&shared->next, 1);
		struct plan plan;
		if (seed >= runs.first + runs.seeds || (runs.hours > 0 && now_s() > until_s))
			break;
		self->seed = seed;
		(void)runs_plan(&runs, &plan, seed);
		if (run_seed(self, &plan)) {
			atomic_fetch_add(&shared->done, 1);
			continue;
		}
		self->has_failed = true;
		atomic_store(&shared->is_over, true);
	}
	(void)rmdir(directory);
}

static void
wait_for(pid_t pid, struct shared *shared, struct worker *worker)
{
	int status = 0;

	if (pid >= 0 && waitpid(pid, &status, 0) >= 0 && status == 0)
		return;
	worker->has_failed = true;
	atomic_store(&shared->is_over, true);
	snprintf(worker->why, WHY_MAX, "the process ended with status %d", status);
}

static void
sum_up(const struct worker *worker, struct results *out)
{
	for (unsigned i = 0; i < COUNTERS; i++)
		out->counters[i] += worker->counters[i];
	if (!worker->has_failed || (out->has_failed && out->seed < worker->seed))
		return;
	out->has_failed = true;
	out->seed = worker->seed;
	memcpy(out->why, worker->why, WHY_MAX);
}

void
runs_do(const struct runs *runs, struct results *out)
{
	unsigned jobs = runs->jobs;
	double begin_s = now_s();
	pid_t pids[JOBS_MAX];

	if (jobs == 0)
		jobs = (unsigned)sysconf(_SC_NPROCESSORS_ONLN);
	if (jobs > JOBS_MAX)
		jobs = JOBS_MAX;
	struct shared *shared =
	    mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	require(shared != MAP_FAILED);
	atomic_store(&shared->next, runs->first);
	fflush(NULL);
	for (unsigned i = 0; i < jobs; i++) {
		pids[i] = fork();
		if (pids[i] != 0)
			continue;
		work(*runs, shared, &shared->workers[i], begin_s + runs->hours * 3600);
		_exit(0);
	}
	*out = (struct results){ .done = 0 };
	for (unsigned i = 0; i < jobs; i++)
		wait_for(pids[i], shared, &shared->workers[i]);
	for (unsigned i = 0; i < jobs; i++)
		sum_up(&shared->workers[i], out);
	out->done = atomic_load(&shared->done);
	out->elapsed_s = now_s() - begin_s;
	munmap(shared, sizeof *shared);
}
