/*
 * Thread creation, scheduling priority and wakeups on Linux. A new thread sets
 * its own name, because naming another thread needs /proc and a spare file
 * descriptor.
 */
#include "base/sys/thread.h"

#include "base/sys/clock.h"
#include "base/xalloc.h"

#include <sched.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <sys/resource.h>
#include <unistd.h>

struct start {
	const char *name;
	void *(*run)(void *arg);
	void *arg;
};

static void *
thread_main(void *arg)
{
	const struct start start = *(struct start *)arg;

	free(arg);
	(void)pthread_setname_np(pthread_self(), start.name);
	return start.run(start.arg);
}

int
thread_spawn(pthread_t *out, const char *name, void *(*run)(void *arg), void *arg)
{
	struct start *start = xmalloc(sizeof *start);

	*start = (struct start){ name, run, arg };
	int error = pthread_create(out, NULL, thread_main, start);
	if (error != 0)
		free(start);
	return error;
}

/* --- scheduling priority */

enum { LOW_NICE = 10 };

void
priority_lower(void)
{
	(void)setpriority(PRIO_PROCESS, 0, LOW_NICE);
}

/* @return false: not permitted. */
static bool
set_realtime(struct realtime *realtime, bool is_on)
{
	const struct sched_param level = { .sched_priority = is_on ? 1 : 0 };
	const int policy = is_on ? SCHED_FIFO : SCHED_OTHER;

	if (sched_setscheduler(0, policy | SCHED_RESET_ON_FORK, &level) != 0)
		return false;
	realtime->is_on = is_on;
	return true;
}

bool
realtime_start(struct realtime *realtime, unsigned n_threads, unsigned n_cores)
{
	realtime->n_sharing = (n_threads + n_cores - 1) / n_cores;
	realtime->is_allowed = set_realtime(realtime, true);
	return realtime->is_allowed;
}

bool
realtime_decide(struct realtime *realtime, uint64_t now_ms, uint64_t cpu_ms)
{
	const uint64_t all_ms = realtime->n_sharing * (cpu_ms - realtime->cpu_ms);

	if (3 * all_ms > 2 * (now_ms - realtime->sample_ms))
		realtime->pause_end_ms = now_ms + (uint64_t)realtime->n_sharing * REALTIME_PAUSE_MS;
	realtime->sample_ms = now_ms;
	realtime->cpu_ms = cpu_ms;
	return now_ms >= realtime->pause_end_ms;
}

void
realtime_update(struct realtime *realtime)
{
	if (!realtime->is_allowed)
		return;
	const uint64_t now_ms = clock_mono_ms();
	if (now_ms - realtime->sample_ms < REALTIME_SAMPLE_MS)
		return;
	const bool is_on = realtime_decide(realtime, now_ms, clock_thread_cpu_ms());
	if (is_on != realtime->is_on)
		(void)set_realtime(realtime, is_on);
}

/* --- wakeups */

int
wakeup_open(void)
{
	return eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
}

void
wakeup_signal(int fd)
{
	const uint64_t one = 1;

	/* fails only when the counter is full, so the descriptor is readable */
	(void)!write(fd, &one, sizeof one);
}

void
wakeup_clear(int fd)
{
	uint64_t count;

	(void)!read(fd, &count, sizeof count);
}
