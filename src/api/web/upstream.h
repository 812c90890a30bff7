/*
 * A connection to the registrar, one for each request: it gets the request's
 * DNS messages, and its sending side is closed behind them. The registrar
 * answers all of them and closes, too. So e164-web sees the end of an answer
 * without a look into it. The thread that runs the loop.
 */
#ifndef API_WEB_UPSTREAM_H
#define API_WEB_UPSTREAM_H

#include "base/hash.h"
#include "base/reason.h"
#include "base/status.h"
#include "net/net.h"

#include <event2/buffer.h>
#include <event2/event.h>

#include <stdbool.h>

/* How to reach the registrar. */
struct upstream {
	struct net_address address;
	struct tls *tls; /* NULL: clear TCP, on loopback only */
	struct hash key; /* that it has to show, with tls */
};

enum upstream_end {
	UPSTREAM_DONE,   /* it has closed the connection */
	UPSTREAM_DOWN,   /* it cannot be reached, or shows another key */
	UPSTREAM_BROKEN, /* the connection broke */
	UPSTREAM_SILENT, /* it does not answer */
};

struct upstream_call;

/*
 * Send messages to the registrar.
 * @param messages each behind its length; emptied.
 * @param answer_s seconds for which the registrar may be silent.
 * @param on_data called when `in` has more bytes of the answer; it takes them,
 * or leaves them there and calls upstream_pause.
 * @param on_end called once, at last. `in` has what was not taken. It must call
 * upstream_close.
 * @return NULL: no descriptor is free.
 */
struct upstream_call *upstream_call(struct event_base *base,
    const struct upstream *line, struct evbuffer *messages, unsigned answer_s,
    void (*on_data)(void *arg, struct evbuffer *in),
    void (*on_end)(void *arg, struct evbuffer *in, enum upstream_end end),
    void *arg);

/* Read no more, because on_data leaves bytes; go on, and call it with them. */
void upstream_pause(struct upstream_call *call);
void upstream_resume(struct upstream_call *call);

/* Close the connection, at any time. NULL is allowed. */
void upstream_close(struct upstream_call *call);

#endif
