/*
 * A thread that compresses and deletes old changesets, as the settings
 * `journal`, `archive` and `keep` say (engine/trim.h). It runs at low priority.
 * First it checks the store, unless the start has done that.
 */
#ifndef SERVER_TRIM_THREAD_H
#define SERVER_TRIM_THREAD_H

#include "base/status.h"
#include "engine/engine.h"
#include "settings/settings.h"
#include "store/past.h"
#include "xfr/xfr.h"

struct trim_thread;

/* Start the thread. @param engine, history, past must outlive it. @return OK;
 * ERR_BUSY if no thread can be made. */
MUST_CHECK enum status trim_thread_start(struct trim_thread **out,
    struct engine *engine, const struct xfr_source *history, struct past *past,
    const struct settings *settings);

/* Stop the thread. Returns soon: long work is given up. NULL is allowed. */
void trim_thread_stop(struct trim_thread *trim_thread);

#endif
