/*
 * A periodic job that warns the authority when a pool has few free numbers
 * left. Counting them takes too long for the judge to do it at each allocation.
 * So the leader counts here, some seconds after changes, and marks a low pool
 * (registry/low_pool.h). It removes the mark only when twice the limit is free
 * again, so that a pool near the limit is reported once.
 */
#ifndef SERVER_POOL_WATCH_H
#define SERVER_POOL_WATCH_H

#include "service/service.h"

struct pool_watch;

/*
 * Start the job.
 * @param service must outlive it.
 * @param percent a pool is low if less than this part of it is free.
 */
struct pool_watch *pool_watch_start(struct service *service, unsigned percent);

/* Stop the job. NULL is allowed. */
void pool_watch_stop(struct pool_watch *watch);

#endif
