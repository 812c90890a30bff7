/*
 * A periodic job that compresses and deletes old changesets, as the settings
 * `journal`, `archive` and `keep` say (engine/trim.h). It runs at low priority.
 * First it checks the store, unless the start has done that.
 */
#ifndef SERVER_TRIM_JOB_H
#define SERVER_TRIM_JOB_H

#include "engine/engine.h"
#include "settings/settings.h"
#include "xfr/xfr.h"

struct trim_job;

/* Start the job. @param engine, history must outlive it. */
struct trim_job *trim_job_start(struct engine *engine,
    const struct xfr_source *history, const struct settings *settings);

/* Stop the job. Returns soon: long work is given up. NULL is allowed. */
void trim_job_stop(struct trim_job *job);

#endif
