/*
 * Takes the connections of clients, and hands each to HTTP/1.1 or HTTP/2. There
 * are WEB_CLIENTS_MAX at most. When all places are taken, the client that has
 * been idle for the longest time makes space for a new one; a handshake and an
 * unfinished head count as idle. If all are busy, a host that has most of the
 * places gives one up. The thread that runs the loop.
 */
#ifndef API_WEB_HTTP_SERVER_H
#define API_WEB_HTTP_SERVER_H

#include "api/web/web.h"

/* Take a new connection. Use it as `take` of a listener. @param arg the web. */
void http_server_accept(void *arg, int fd, const struct net_address *address);

/* Close all connections, or those on which nothing is under way. */
void http_server_close(struct web *web, bool is_idle_only);

#endif
