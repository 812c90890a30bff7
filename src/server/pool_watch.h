/*
 * A thread that warns the authority when a pool has few free numbers left.
 * Counting them takes too long for the judge to do it at each allocation. So
 * the leader counts here, some seconds after changes, and marks a low pool
 * (registry/low_pool.h). It removes the mark only when twice the limit is free
 * again, so that a pool near the limit is reported once.
 */
#ifndef SERVER_POOL_WATCH_H
#define SERVER_POOL_WATCH_H

#include "service/service.h"

struct pool_watch;

/*
 * Start the thread.
 * @param service must outlive the thread.
 * @param percent a pool is low if less than this part of it is free.
 * @return OK; ERR_BUSY if no thread can be made.
 */
MUST_CHECK enum status pool_watch_start(struct pool_watch **out,
    struct service *service, unsigned percent);

/* Stop the thread. NULL is allowed. */
void pool_watch_stop(struct pool_watch *watch);

#endif
