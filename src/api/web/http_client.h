/*
 * The connection of one client, as both protocols see it. http_server.h makes
 * and closes it. The thread that runs the loop.
 */
#ifndef API_WEB_HTTP_CLIENT_H
#define API_WEB_HTTP_CLIENT_H

#include "api/web/web.h"

#include <event2/bufferevent.h>
#include <event2/event_struct.h>

struct http1;
struct http2;

struct http_client {
	struct web *web;
	TAILQ_ENTRY(http_client) entry;
	struct net_address address;
	struct bufferevent *end;
	struct event deadline; /* while it is idle, or ends */
	unsigned n_busy;       /* requests whose head is complete */
	bool is_over;   /* it gets what is queued, then its connection ends */
	bool has_ended; /* it sends no more */
	struct http1 *http1; /* one of these, after the handshake */
	struct http2 *http2;
};

/* Whether the client misses nothing if the connection is closed now. */
bool http_client_is_idle(const struct http_client *http_client);

/* End the connection after so many seconds, unless a request comes first. */
void http_client_set_deadline(struct http_client *http_client, time_t s);

/* The first bytes of a request have come; its head is complete; it was
 * answered. */
void http_client_on_begun(struct http_client *http_client);
void http_client_on_busy(struct http_client *http_client);
void http_client_on_idle(struct http_client *http_client);

/* Send what is queued, then end the connection. */
void http_client_finish(struct http_client *http_client);

/* Bytes that are queued for the client. */
size_t http_client_queued(const struct http_client *http_client);

#endif
