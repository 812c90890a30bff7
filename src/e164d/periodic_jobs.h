/*
 * A periodic job that compresses and deletes old changesets, as the settings
 * `journal`, `archive` and `retention` say (replica/trim.h). It runs at low
 * priority. First it checks the store, unless the start has done that. It also
 * runs the steps of scrubs (replica/service/scrubber.h).
 */
#ifndef E164D_PERIODIC_JOBS_H
#define E164D_PERIODIC_JOBS_H

#include "net/conf/conf.h"
#include "replica/service/service.h"

struct trim_job;

/* Start the job. @param service must outlive it. */
struct trim_job *trim_job_start(struct service *service,
    const struct conf *conf);

/* Stop the job. Returns soon: long work is given up. NULL is allowed. */
void trim_job_stop(struct trim_job *job);

/*
 * A periodic job that warns the authority when a pool has few free numbers
 * left. Counting them takes too long for the judge to do it at each allocation.
 * So the leader counts here, some seconds after changes, and marks a low pool
 * (model/low_pool.h). It removes the mark only when twice the limit is free
 * again, so that a pool near the limit is reported once.
 */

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
