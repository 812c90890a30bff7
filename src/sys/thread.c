/*
 * A new thread names itself: naming another thread would need /proc and a free
 * file descriptor.
 */
#include "sys/thread.h"

#include "base/xalloc.h"

#include <stdlib.h>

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
