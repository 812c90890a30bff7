/*
 * A thread that tells the authority of pools that run low. The judge cannot
 * count a pool for each allocation. So the leader counts here, some seconds
 * after changes, and marks a low pool (registry/low_pool.h). It removes the
 * mark when twice the limit is free again. So a pool that stays near the limit
 * is reported once.
 */
#ifndef SERVER_POOL_WATCH_H
#define SERVER_POOL_WATCH_H

#include "engine/access.h"

struct pool_watch;

/*
 * Start the thread.
 * @param access must outlive it. @param percent of free numbers, below which a
 * pool is low. @return OK; ERR_BUSY if no thread can be made.
 */
MUST_CHECK enum status pool_watch_start(struct pool_watch **out,
    const struct engine_access *access, unsigned percent);

/* Stop the thread. NULL is allowed. */
void pool_watch_stop(struct pool_watch *watch);

#endif
