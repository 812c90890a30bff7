/*
 * The server owns all objects, and starts and stops them in order:
 *
 *	start: engine -> published version -> engine thread -> net -> control
 *	stop:  control -> net -> engine thread -> engine
 *
 * The engine (replica/engine.h) keeps the registry, and publishes versions of the zone for the
 * query threads. "net" serves DNS, and "control" is the socket that e164ctl uses. In a secondary,
 * secondary/secondary.h takes the place of the engine and its thread. doc/internals/source.md
 * lists the threads and the work queues.
 */
#ifndef E164D_SERVER_H
#define E164D_SERVER_H

#include "base/reason.h"
#include "base/status.h"
#include "e164d/arguments.h"

#include <stdbool.h>

/*
 * Serve until SIGTERM, SIGINT or `e164ctl stop`. SIGHUP and `e164ctl reload`
 * reload the configuration. Call server_block_signals before creating any
 * thread.
 * @param conf modified by a reload.
 * @param arguments the command line. It names what to import at startup, and the configuration that
 * a reload reads.
 * @param must_restart out: true if SIGUSR1 stopped the server, which is how cluster_restart asks
 * for a restart. The caller must then execute the program again.
 * @return OK after a clean stop; otherwise the reason why it could not start.
 */
enum status server_run(struct conf *conf, const struct arguments *arguments, bool *must_restart,
    struct reason *reason);

/* Block the signals that server_run waits for. */
void server_block_signals(void);

#endif
