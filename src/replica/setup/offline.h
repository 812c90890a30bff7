/*
 * Runs the engine, which validates and applies requests, on a state directory that no running
 * server uses. The e164ctl commands init, join, recover and backup restore do this, and so do
 * `e164d --init` and `e164d --join` before the server starts. Everything runs on one thread.
 */
#ifndef REPLICA_SETUP_OFFLINE_H
#define REPLICA_SETUP_OFFLINE_H

#include "conf/conf.h"
#include "replica/engine.h"

/*
 * Make the engine's configuration. If an engine with this configuration finds its state corrupt,
 * the process exits with a message on stderr.
 * @param conf must outlive the result, which points into it.
 */
struct engine_config offline_config(const struct conf *conf);

/* Open an engine. The caller keeps its lock on the directory.
 * @return as engine_open_dir, with reason. */
enum status offline_open(struct engine **out, const struct engine_config *config,
    const struct state_dir *dir, struct reason *reason);

/*
 * Validate and apply one request, without other registrars.
 * @return OK if the change is durable; ERR_REFUSED if the request was refused. Any other error
 * means that the request was not decided, or that the disk failed afterwards. Errors set `reason`.
 */
enum status offline_decide(
    struct engine *engine, struct submission *submission, struct reason *reason);

/* Like offline_decide, for a request of the registrar itself. This sets the request's channel,
 * actor and id. */
enum status offline_decide_own(
    struct engine *engine, struct submission *submission, struct reason *reason);

#endif
