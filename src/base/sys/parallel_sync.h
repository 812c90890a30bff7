/*
 * Syncs two files concurrently, which is barely slower than syncing one. A
 * worker syncs the second file. A struct parallel_sync is not thread-safe.
 */
#ifndef BASE_SYS_PARALLEL_SYNC_H
#define BASE_SYS_PARALLEL_SYNC_H

struct parallel_sync;

/* Create the work queue that syncs the second file. @return never NULL. */
struct parallel_sync *parallel_sync_create(void);

/* Free `sync`, which may be NULL. */
void parallel_sync_destroy(struct parallel_sync *sync);

/*
 * fdatasync two files.
 * @return 0 if both are durable, or -1 with errno set if either sync has failed.
 */
int parallel_sync_files(struct parallel_sync *sync, int fd, int other);

#endif
