/*
 * A non-blocking connection between two registrars, on the peers' thread
 * (cluster/peers.h). It connects, performs the TLS handshake and returns the
 * frames that arrive. Its owner, peer.c or unauth_peer.c, decides what to do
 * with them and when to close it. In each libevent callback (a "turn"), the
 * owner calls connection_next until it returns CONNECTION_WAITS.
 *
 * A connection goes through the states below. SILENT means that the other end has not sent a byte
 * yet.
 *
 *	outbound:  CONNECTING -> HANDSHAKING -> OPEN
 *	inbound:   SILENT     -> HANDSHAKING -> OPEN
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
	CONNECTION_WAITS,       /* idle until the next callback */
	CONNECTION_FIRST_BYTES, /* an inbound connection has received its first bytes */
	CONNECTION_SECURE,      /* the handshake is complete, and `key` is set */
	CONNECTION_FRAME,       /* a frame is in `type` and `body`, until the next call */
	CONNECTION_PARTIAL,     /* part of a long frame has arrived */
	CONNECTION_FAILED,      /* `status` and `why` are set; close the connection */
};

struct peer;
struct peers;

struct connection {
	enum tls_side side; /* TLS_CLIENT if we dialed */
	enum connection_state state;
	struct event readable;
	struct event writable;
	struct event deadline;
	unsigned records_left; /* TLS records that this turn may still read */
	bool has_more;         /* TLS may have buffered input */
	uint64_t partial_ms;   /* when the next partial frame may be reported */
	bool is_refused;       /* the owner sets this to have all input discarded */
	/* If other threads send over the connection, this mutex protects is_blocked and `link`,
	 * except link.in. It is NULL if only the peers' thread uses the connection. */
	pthread_mutex_t *mutex;
	/* The socket was too full to take the whole send queue. The peers' thread sends the rest
	 * when there is room, so other threads only append to the queue. */
	bool is_blocked;
	struct link link;

	/* Set by connection_next: */
	struct hash key; /* the other end's key */
	enum peer_frame type;
	struct blob body;
	enum status status;
	const char *why;

	/* Fields of the owner: */
	struct peers *peers;
	struct peer *peer;         /* peer.c: the registrar at the other end */
	uint32_t registrar;        /* unauth_peer.c: the id in the client's greeting, or 0 */
	bool has_greeted;          /* unauth_peer.c: the greeting has arrived */
	struct unauth_conn unauth; /* unauth_peer.c: the entry in peers->unauth_table */
};

/* Called by libevent with the connection as argument. */
struct connection_callbacks {
	event_callback_fn ready;   /* the socket is ready; must call connection_begin_turn */
	event_callback_fn expired; /* the deadline has passed */
};

/*
 * Wrap a socket that is connecting (TLS_CLIENT) or was accepted (TLS_SERVER),
 * and start polling it.
 * @param fd closed with the connection, or on failure.
 * @return the connection, to be freed with connection_close, or NULL if there is no memory.
 */
struct connection *connection_open(struct event_base *base, int fd, const struct tls *tls,
    enum tls_side side, const struct connection_callbacks *callbacks);

/* Hand an OPEN connection over to another owner. The new callback is scheduled
 * at once, because frames may already be buffered. */
void connection_hand_over(struct connection *connection, struct event_base *base,
    const struct connection_callbacks *callbacks);

/* Set or replace the deadline. */
void connection_set_deadline(struct connection *connection, uint32_t ms);

/* Begin a turn: call this first in the `ready` callback. Flushes queued
 * output. */
void connection_begin_turn(struct connection *connection, short what);

/* Return the next event. A turn reads a bounded number of TLS records, and then
 * yields to the other connections. */
enum connection_event connection_next(struct connection *connection);

/* Send what is queued as soon as the socket accepts it. */
void connection_flush(struct connection *connection);

/* Stop and resume polling the socket. */
void connection_unwatch(struct connection *connection);
void connection_watch(struct connection *connection);

/* Close the connection and free it. */
void connection_close(struct connection *connection);

#endif
