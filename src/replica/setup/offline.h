/*
 * An engine that e164ctl runs by itself, on a state directory that no registrar
 * uses: for init, join and recover. One thread.
 */
#ifndef REPLICA_SETUP_OFFLINE_H
#define REPLICA_SETUP_OFFLINE_H

#include "conf/conf.h"
#include "replica/engine.h"

/*
 * Make the engine's configuration. If the state is corrupt, the process exits
 * with a message on stderr.
 * @param conf must outlive the result, which points into it.
 */
struct engine_config offline_config(const struct conf *conf);

/* Open an engine. The lock of the directory stays the caller's.
 * @return as engine_open_dir, with reason. */
MUST_CHECK enum status offline_open(struct engine **out, const struct engine_config *config,
    const struct state_dir *dir, struct reason *reason);

/*
 * Decide one request, without other registrars.
 * @return OK: it is done and durable; ERR_REFUSED; others: it was not decided,
 * or the disk failed afterwards; with reason.
 */
MUST_CHECK enum status offline_decide(
    struct engine *engine, struct submission *submission, struct reason *reason);

/* Like offline_decide, for a request of the registrar itself. This sets its actor and id. */
MUST_CHECK enum status offline_decide_own(
    struct engine *engine, struct submission *submission, struct reason *reason);

#endif
