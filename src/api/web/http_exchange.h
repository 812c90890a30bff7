/*
 * One request and its answer, the same for HTTP/1 and HTTP/2: where it goes,
 * who may ask, and what is answered. The protocol feeds the request in, and
 * takes the answer out of `out` as fast as its client reads.
 *
 *	exchange_begin -> exchange_add_body ... -> exchange_end_body
 *	                                  on_answer <- status, headers, out
 *
 * The thread that runs the loop.
 */
#ifndef API_WEB_HTTP_EXCHANGE_H
#define API_WEB_HTTP_EXCHANGE_H

#include "api/web/http_head.h"
#include "api/web/rdap.h"
#include "api/web/web.h"

#include <event2/buffer.h>
#include <event2/event_struct.h>

enum {
	EXCHANGE_HEADERS_MAX = 16,
	/* Bytes that wait for a slow client in `out`. As many can wait in the
	 * connections on either side: about 256 KiB in all. */
	EXCHANGE_HELD_MAX = 64 * 1024,
};

struct web_header {
	const char *name; /* in lower case */
	const char *value;
};

struct http_exchange {
	struct web *web;
	struct net_address client;
	struct http_head request;
	struct evbuffer *body; /* of the request */
	size_t body_max;       /* bytes that the request may have */
	/* the answer */
	unsigned status; /* 0: none yet */
	struct web_header headers[EXCHANGE_HEADERS_MAX];
	unsigned n_headers;
	struct evbuffer *out; /* its body, as far as it is known */
	bool is_whole;        /* nothing more comes to `out` */
	bool is_broken;       /* it was cut off: the client must see that */
	/* Called when there is more to send. It may end the exchange. */
	void (*on_answer)(void *arg);
	void *arg;
	/* private */
	struct event deadline;
	struct web_host *host; /* of the client; NULL: not known yet */
	bool has_called;       /* it counts in host->n_calls */
	bool is_monitor;  /* it wants to hear soon that the registrar hangs */
	bool is_own_call; /* e164-web asks for itself, not for the client */
	struct upstream_call *call;
	struct rdap rdap;
	unsigned route;
	size_t n_body; /* bytes of the request's body that are held */
	unsigned left; /* bytes that the current message of a stream lacks */
	uint8_t half;  /* first byte of a length of which one has come */
	bool has_half;
};

/* Prepare an exchange; free what it holds. The caller has set web, client,
 * on_answer and arg, and nothing else. */
void exchange_init(struct http_exchange *exchange);
void exchange_fini(struct http_exchange *exchange);

/* The head is complete. The request now has WEB_REQUEST_S seconds. */
void exchange_begin(struct http_exchange *exchange);

/* More of the request's body has come; then all of it. */
void exchange_add_body(struct http_exchange *exchange, const void *data,
    size_t len);
void exchange_end_body(struct http_exchange *exchange);

/* The client has read some of `out`. */
void exchange_on_drained(struct http_exchange *exchange);

#endif
