/*
 * The server owns all objects, and starts and stops them in order:
 *
 *	start: engine -> published version -> engine thread -> net -> control
 *	stop:  control -> net -> engine thread -> engine
 *
 * Threads:
 *
 *	main       starts and stops the others, handles signals
 *	engine     calls the engine (service/engine_thread.h)
 *	store      writes decided changes to the database (store/store.h)
 *	query      `threads` of them: UDP, TCP, TLS (net, server/query_thread.h)
 *	whois      looks up whois data (doors/whois_door.h)
 *	metrics    gathers them for e164-web (doors/metrics_door.h)
 *	transfer   sends zones to secondaries (doors/xfr_door.h)
 *	notifier   sends NOTIFY (service/notifier.h)
 *	reader     reads long UPDATE messages (doors/update_reader.h)
 *	PIN        checks PINs (doors/pin_worker.h)
 *	user       checks PINs of clients without a key (doors/user_worker.h)
 *	relay      one for TLS, one for a proxy (net/relay.h)
 *	pools      finds pools that run low (server/pool_watch.h)
 *	trim       compresses and deletes old changes (server/trim_thread.h)
 *	past       adds the events of new changes (server/past_thread.h)
 *	peers      connections to other registrars, and one for each stream
 *	           (cluster/peers.h)
 *	control    accepts clients of the control socket; each client has a
 *	           thread of its own (control/control.h). The status socket has
 *	           the same.
 */
#ifndef SERVER_SERVER_H
#define SERVER_SERVER_H

#include "base/reason.h"
#include "base/status.h"
#include "settings/settings.h"

#include <stdbool.h>

/*
 * Serve until SIGTERM, SIGINT or `e164ctl stop`. SIGHUP and `e164ctl reload`
 * read the settings again. Call server_block_signals before any thread is made.
 * @param settings changed by a reload.
 * @param config path of the settings file.
 * @param must_restart out: true if the server stopped only because the state
 * was fetched from another registrar: start the program again.
 * @return OK after a clean stop; else the reason why it could not start.
 */
MUST_CHECK enum status server_run(struct settings *settings, const char *config,
    bool *must_restart, struct reason *reason);

/* Block the signals that server_run waits for. */
void server_block_signals(void);

#endif
