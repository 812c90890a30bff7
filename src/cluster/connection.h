/*
 * One connection between registrars, as the peers' thread uses it: it connects,
 * does the TLS handshake, and gives out frames. It decides nothing. When
 * libevent calls, the owner asks connection_next again and again what has
 * happened, until the answer is CONNECTION_WAITS.
 *
 *	dialled:   CONNECTING -> SHAKING -> OPEN
 *	accepted:  SILENT     -> SHAKING -> OPEN
 */
#ifndef CLUSTER_CONNECTION_H
#define CLUSTER_CONNECTION_H

#include "base/hash.h"
#include "cluster/link.h"
#include "net/unauth.h"

#include <event2/event.h>
#include <event2/event_struct.h>
#include <pthread.h>
#include <stdbool.h>

enum connection_state {
	CONNECTION_CONNECTING,
	CONNECTION_SILENT, /* accepted, and nothing has arrived */
	CONNECTION_HANDSHAKING,
	CONNECTION_OPEN,
};

enum connection_event {
	CONNECTION_WAITS,  /* nothing more now: libevent will call */
	CONNECTION_SPEAKS, /* accepted, and the first bytes have arrived */
	CONNECTION_SECURE, /* the handshake is complete, and key is set */
	CONNECTION_FRAME,  /* type and body are set until the next call */
	CONNECTION_PART,   /* part of a long frame has arrived */
	CONNECTION_FAILED, /* status and why are set; close it */
};

struct peer;
struct peers;

struct connection {
	enum tls_side side; /* TLS_CLIENT: we dialled */
	enum connection_state state;
	struct event readable;
	struct event writable;
	struct event deadline;
	unsigned records_left; /* of this turn */
	bool has_more;         /* TLS may have bytes that the socket has not */
	uint64_t part_ms;      /* earliest time of the next CONNECTION_PART */
	bool is_refused;       /* set by the owner: ignore whatever arrives */
	/* Protects link, except link.in, while other threads send. NULL: only
	 * the peers' thread uses the connection. */
	pthread_mutex_t *mutex;
	struct link link;

	/* Set by connection_next: */
	struct hash key; /* the other end's */
	enum peer_frame type;
	struct blob body;
	enum status status;
	const char *why;

	/* The owner's: */
	struct peers *peers;
	struct peer *peer;  /* peer.c: the registrar at the other end */
	uint32_t registrar; /* unauth_peer.c: the id in its greeting; 0: none */
	bool has_greeted;   /* unauth_peer.c: its request comes next */
	struct unauth_conn unauth; /* unauth_peer.c */
};

/* Called by libevent with the connection as argument. */
struct connection_callbacks {
	event_callback_fn ready;   /* call connection_turn */
	event_callback_fn expired; /* the deadline has passed */
};

/*
 * Take a socket that is connecting (TLS_CLIENT) or was accepted (TLS_SERVER),
 * and begin to watch it.
 * @param fd closed with the connection, also if this fails.
 * @return to be given to connection_close; NULL: no memory.
 */
struct connection *connection_open(struct event_base *base, int fd,
    const struct tls *tls, enum tls_side side,
    const struct connection_callbacks *callbacks);

/* Give a connection that is OPEN to another owner. Its callback is called soon,
 * as frames may have arrived already. */
void connection_pass(struct connection *connection, struct event_base *base,
    const struct connection_callbacks *callbacks);

/* Set or replace the deadline. */
void connection_limit(struct connection *connection, uint32_t ms);

/* Begin a turn: the first thing in the callback `ready`. Sends what waits. */
void connection_turn(struct connection *connection, short what);

/* Find out what has happened. A turn reads a bounded number of TLS records;
 * then libevent calls again after the other connections. */
enum connection_event connection_next(struct connection *connection);

/* Send what is queued as soon as the socket accepts it. */
void connection_flush(struct connection *connection);

/* Stop watching the socket, and start again. */
void connection_ignore(struct connection *connection);
void connection_watch(struct connection *connection);

/* Close the connection and free it. */
void connection_close(struct connection *connection);

#endif
