/*
 * Syncs two files at the same time: the caller syncs one, and a job on a work queue syncs the
 * other. While that job waits or runs, only the job may use the members `fd` and `error`.
 */
#include "base/sys/parallel_sync.h"

#include "base/sys/work_queue.h"
#include "base/xalloc.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

struct parallel_sync {
	struct work_queue *queue;
	struct work_item job;
	int fd;
	int error; /* errno of the job's sync, or 0 on success */
};

static void
sync_other(void *arg)
{
	struct parallel_sync *sync = arg;

	sync->error = fdatasync(sync->fd) == 0 ? 0 : errno;
}

struct parallel_sync *
parallel_sync_create(void)
{
	struct parallel_sync *sync = xcalloc(1, sizeof *sync);

	sync->queue = work_queue_create("sync", WORK_NORMAL);
	sync->job = (struct work_item){ .run = sync_other, .arg = sync };
	return sync;
}

void
parallel_sync_destroy(struct parallel_sync *sync)
{
	if (sync == NULL)
		return;
	work_queue_destroy(sync->queue);
	free(sync);
}

int
parallel_sync_files(struct parallel_sync *sync, int fd, int other)
{
	sync->fd = other;
	work_queue_add(sync->queue, &sync->job);
	const int error = fdatasync(fd) == 0 ? 0 : errno;
	work_queue_wait(sync->queue);
	errno = error != 0 ? error : sync->error;
	return errno == 0 ? 0 : -1;
}
