/*
 * A new thread names itself: naming another thread would need /proc and a free
 * file descriptor.
 */
#include "sys/thread.h"

#include "base/xalloc.h"
#include "sys/clock.h"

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
thread_spawn(pthread_t *out, const char *name, void *(*run)(void *arg),
    void *arg)
{
	struct start *start = xmalloc(sizeof *start);

	*start = (struct start){ name, run, arg };
	int error = pthread_create(out, NULL, thread_main, start);
	if (error != 0)
		free(start);
	return error;
}

/*
 * Sets the nice value and the scheduling policy of the calling thread.
 */

enum { LOW_NICE = 10 };

void
priority_lower(void)
{
	(void)setpriority(PRIO_PROCESS, 0, LOW_NICE);
}

/* @return false: the system refuses it. */
static bool
set_urgent(struct urgency *urgency, bool is_on)
{
	const struct sched_param level = { .sched_priority = is_on ? 1 : 0 };
	const int policy = is_on ? SCHED_FIFO : SCHED_OTHER;

	if (sched_setscheduler(0, policy | SCHED_RESET_ON_FORK, &level) != 0)
		return false;
	urgency->is_on = is_on;
	return true;
}

bool
urgency_start(struct urgency *urgency, unsigned n_threads, unsigned n_cores)
{
	urgency->n_sharing = (n_threads + n_cores - 1) / n_cores;
	urgency->is_allowed = set_urgent(urgency, true);
	return urgency->is_allowed;
}

bool
urgency_decide(struct urgency *urgency, uint64_t now_ms, uint64_t cpu_ms)
{
	const uint64_t all_ms = urgency->n_sharing * (cpu_ms - urgency->cpu_ms);

	if (3 * all_ms > 2 * (now_ms - urgency->look_ms))
		urgency->pause_end_ms = now_ms +
		    (uint64_t)urgency->n_sharing * URGENCY_PAUSE_MS;
	urgency->look_ms = now_ms;
	urgency->cpu_ms = cpu_ms;
	return now_ms >= urgency->pause_end_ms;
}

void
urgency_update(struct urgency *urgency)
{
	if (!urgency->is_allowed)
		return;
	const uint64_t now_ms = clock_mono_ms();
	if (now_ms - urgency->look_ms < URGENCY_LOOK_MS)
		return;
	const bool is_on = urgency_decide(urgency, now_ms,
	    clock_thread_cpu_ms());
	if (is_on != urgency->is_on)
		(void)set_urgent(urgency, is_on);
}

/*
 * Wakeups are eventfds.
 */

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
