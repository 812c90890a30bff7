/*
 * The HTTP API (doc/api.md). The relay accepts connections, and libmicrohttpd
 * parses them on one thread, so a client costs no thread. A change suspends its
 * connection until the cluster has decided.
 *
 *	client -- net/relay.h -- http_connection.c -- http_dispatch.c -- route
 *
 * The main thread calls these functions, except http_server_configure.
 */
#ifndef E164D_HTTP_SERVER_H
#define E164D_HTTP_SERVER_H

#include "e164d/pin_worker.h"
#include "net/conf/conf.h"
#include "replica/service/service.h"

struct http_server;

/*
 * Listen at conf->http. service and pins must outlive the server.
 * @param out set if OK is returned; give it to http_server_stop.
 * @return OK; ERR_FULL, or an error of relay_start, with reason.
 */
MUST_CHECK enum status http_server_start(struct http_server **out,
    const struct conf *conf, struct service *service, struct pin_worker *pins,
    struct reason *reason);

/* Apply allow-query of a reloaded configuration. Any thread. */
void http_server_configure(struct http_server *server, const struct conf *conf);

/* Stop listening, answer the changes in progress, and close all connections.
 * The engine and the PIN worker must still be running. NULL is allowed. */
void http_server_stop(struct http_server *server);

#endif
