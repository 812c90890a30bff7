/*
 * sys/worker: a worker ends when it is told to, and loses no work.
 */
#include "unit/unit.h"

#include "sys/worker.h"

#include <limits.h>

struct jobs {
	struct worker worker;
	unsigned n_waiting;
	unsigned n_done;
	bool is_running;
};

static void *
work(void *arg)
{
	struct jobs *jobs = arg;

	pthread_mutex_lock(&jobs->worker.mutex);
	do {
		jobs->n_done += jobs->n_waiting;
		jobs->n_waiting = 0;
	} while (worker_wait(&jobs->worker));
	pthread_mutex_unlock(&jobs->worker.mutex);
	return NULL;
}

/* Rule: the thread sees all work that was added before the stop. */
static void
worker_stop__work_waits__done_first(void **state)
{
	struct jobs jobs = { .n_done = 0 };

	(void)state;
	assert_int_equal(worker_start(&jobs.worker, work, &jobs), OK);
	for (unsigned i = 0; i < 1000; i++) {
		pthread_mutex_lock(&jobs.worker.mutex);
		jobs.n_waiting++;
		pthread_cond_signal(&jobs.worker.wake);
		pthread_mutex_unlock(&jobs.worker.mutex);
	}
	worker_stop(&jobs.worker);
	assert_int_equal(jobs.n_done, 1000);
}

static void *
pause_for_weeks(void *arg)
{
	struct jobs *jobs = arg;

	jobs->is_running = worker_pause(&jobs->worker, UINT_MAX);
	return NULL;
}

/* Rule: a stop ends a pause, and the thread learns why it has ended. */
static void
worker_stop__in_a_pause__ends_it(void **state)
{
	struct jobs jobs = { .is_running = true };

	(void)state;
	assert_int_equal(worker_start(&jobs.worker, pause_for_weeks, &jobs),
	    OK);
	worker_stop(&jobs.worker);
	assert_false(jobs.is_running);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(worker_stop__work_waits__done_first),
		cmocka_unit_test(worker_stop__in_a_pause__ends_it),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
