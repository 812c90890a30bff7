/*
 * Thread creation, scheduling priority and wakeups on Linux. A new thread sets
 * its own name, because naming another thread needs /proc and a spare file
 * descriptor.
 */
#include "base/sys/thread.h"

#include "base/xalloc.h"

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

/* --- wakeups */

int
wakeup_open(void)
{
	return eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
}

void
wakeup_signal(int fd)
{
	const uint64_t increment = 1;

	/* The write fails only if the counter is full, and then the descriptor is readable
	 * anyway. */
	(void)!write(fd, &increment, sizeof increment);
}

void
wakeup_clear(int fd)
{
	uint64_t count;

	(void)!read(fd, &count, sizeof count);
}
