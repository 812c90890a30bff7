/*
 * A periodic job that compresses and deletes old changesets, as the settings
 * `journal`, `archive` and `keep` say (engine/trim.h). It runs at low priority.
 * First it checks the store, unless the start has done that. It also runs the
 * steps of scrubs (service/scrubber.h).
 */
#ifndef SERVER_TRIM_JOB_H
#define SERVER_TRIM_JOB_H

#include "service/service.h"
#include "settings/settings.h"

struct trim_job;

/* Start the job. @param service must outlive it. */
struct trim_job *trim_job_start(struct service *service,
    const struct settings *settings);

/* Stop the job. Returns soon: long work is given up. NULL is allowed. */
void trim_job_stop(struct trim_job *job);

#endif
