/*
 * Syncs two files at the same time. Between `begin` and `end` the fields `fd`
 * and `error` belong to the thread, otherwise to the caller.
 */
#include "sys/parallel_sync.h"

#include "base/check.h"
#include "base/xalloc.h"

#include <errno.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdbool.h>
#include <stdlib.h>
#include <unistd.h>

struct parallel_sync {
	pthread_t thread;
	bool is_running;
	bool is_stopping;
	sem_t begin;
	sem_t end;
	int fd;    /* to be synced by the thread */
	int error; /* errno of that sync; 0: the file is durable */
};

static void
wait_for(sem_t *sem)
{
	while (sem_wait(sem) != 0)
		ensure(errno == EINTR);
}

static int
sync_one(int fd)
{
	return fdatasync(fd) == 0 ? 0 : errno;
}

static void *
run(void *arg)
{
	struct parallel_sync *sync = arg;

	for (;;) {
		wait_for(&sync->begin);
		if (sync->is_stopping)
			return NULL;
		sync->error = sync_one(sync->fd);
		(void)sem_post(&sync->end);
	}
}

struct parallel_sync *
parallel_sync_create(void)
{
	struct parallel_sync *sync = xcalloc(1, sizeof *sync);

	ensure(sem_init(&sync->begin, 0, 0) == 0);
	ensure(sem_init(&sync->end, 0, 0) == 0);
	sync->is_running = pthread_create(&sync->thread, NULL, run, sync) == 0;
	return sync;
}

void
parallel_sync_destroy(struct parallel_sync *sync)
{
	if (sync == NULL)
		return;
	if (sync->is_running) {
		sync->is_stopping = true;
		(void)sem_post(&sync->begin);
		(void)pthread_join(sync->thread, NULL);
	}
	(void)sem_destroy(&sync->begin);
	(void)sem_destroy(&sync->end);
	free(sync);
}

int
parallel_sync_files(struct parallel_sync *sync, int fd, int other)
{
	sync->fd = other;
	if (sync->is_running)
		(void)sem_post(&sync->begin);
	int error = sync_one(fd);
	if (sync->is_running)
		wait_for(&sync->end);
	else
		sync->error = sync_one(other);
	errno = error != 0 ? error : sync->error;
	return errno == 0 ? 0 : -1;
}
