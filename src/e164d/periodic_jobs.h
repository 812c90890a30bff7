/*
 * The server's periodic background jobs: journal trimming and the pool watch, which reports pools
 * that run low (model/low_pool.h). A pool is a prefix for which the numbering authority has set
 * rules. If it is open, carriers allocate numbers from it.
 *
 * The trim job deletes old journal segments and changesets according to the settings
 * `journal-size`, `retention` and `retention-size` (replica/trim.h). It runs at low priority. It
 * begins by checking the store (the database on disk), unless startup has already done so. It also
 * runs the scrubs, which check and repair the registrar's files daily (replica/service/scrubber.h).
 */
#ifndef E164D_PERIODIC_JOBS_H
#define E164D_PERIODIC_JOBS_H

#include "conf/conf.h"
#include "replica/service/service.h"

struct trim_job;

/* Start the job. @param service must outlive it. */
struct trim_job *trim_job_start(struct service *service, const struct conf *conf);

/* Stop the job promptly, aborting long work. NULL is allowed. */
void trim_job_stop(struct trim_job *job);

/*
 * The pool watch warns the authority when a pool is running out of available
 * numbers. Counting them is too slow to do at each allocation, so the leader
 * counts here, a few seconds after changes, and marks a low pool
 * (model/low_pool.h). It removes the mark only when twice the limit is
 * available again; this hysteresis reports a pool near the limit only once.
 */

struct pool_watch;

/*
 * Start the job.
 * @param service must outlive it.
 * @param percent a pool is low if less than this percentage is available.
 */
struct pool_watch *pool_watch_start(struct service *service, unsigned percent);

/* Stop the job. NULL is allowed. */
void pool_watch_stop(struct pool_watch *watch);

#endif
