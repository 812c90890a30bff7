/*
 * The connection of one client, as both protocols see it. http_server.h makes
 * and closes it. The thread that runs the loop.
 */
#ifndef WEB_VISITOR_H
#define WEB_VISITOR_H

#include "web/web.h"

#include <event2/bufferevent.h>
#include <event2/event_struct.h>

struct http1;
struct http2;

struct visitor {
	struct web *web;
	TAILQ_ENTRY(visitor) entry;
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
bool visitor_is_idle(const struct visitor *visitor);

/* End the connection after so many seconds, unless a request comes first. */
void visitor_set_deadline(struct visitor *visitor, time_t s);

/* The first bytes of a request have come; its head is complete; it was
 * answered. */
void visitor_on_begun(struct visitor *visitor);
void visitor_on_busy(struct visitor *visitor);
void visitor_on_idle(struct visitor *visitor);

/* Send what is queued, then end the connection. */
void visitor_finish(struct visitor *visitor);

/* Bytes that are queued for the client. */
size_t visitor_queued(const struct visitor *visitor);

#endif
