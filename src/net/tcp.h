/*
 * DNS over TCP: the connections of one query thread, with their framing (a two-byte length prefix,
 * RFC 1035 4.2.2) and their limits (RFC 7766 6.2.3). A connection is served in "turns", which are
 * bounded rounds of reading, answering and writing. This code uses sockets, but no event loop or
 * clock: the caller passes the time, and waits for what conn_turn asks for.
 *
 * A connection is always in exactly one list, oldest first:
 *
 *	IDLE      no message has begun              ends after tcp_idle_ms
 *	MESSAGE   a message is incomplete           ends tcp_message_ms after
 *	                                            its first byte; more bytes
 *	                                            do not extend that
 *	WRITING   the client does not read its      ends after tcp_write_ms
 *	          answers; nothing is read from it  without progress
 *	DEFERRED  deferred answers are pending      no limit: the service
 *	          (net_defer), or the connection    answers in bounded time or
 *	          is detached (net_detach)          has its own timeouts
 *	READY     complete messages are left over   no limit: it is our turn
 *	          from the last turn
 */
#ifndef NET_TCP_H
#define NET_TCP_H

#include "base/counter.h"
#include "net/buffer_pool.h"
#include "net/clients.h"
#include "net/net.h"

#include <event2/event_struct.h>

enum {
	TCP_PREFIX = 2, /* bytes of the length before a message */
	/* The most bytes that one turn reads. More may be read if a long message has already
	 * begun. */
	TCP_READ_MAX = 16 * 1024,
	TCP_TURN_MESSAGES = 256,  /* messages answered in one turn */
	TCP_OUT_CAP = 128 * 1024, /* bytes of answers made in one turn */
	/* A client must read all waiting answers within this many times tcp_write_ms. */
	TCP_DRAIN_FACTOR = 8,
	/* When the connection limit is reached, a new client may evict a connection of a client
	 * that has far more. With a factor of 2, a client's first connection may evict one of a
	 * client that has at least 3. */
	TCP_CROWD_FACTOR = 2,
	/* The limit on the buffers of all of a thread's connections together, in bytes. */
	TCP_POOL_MAX = 64 * 1024 * 1024,
};

enum conn_list { LIST_IDLE, LIST_MESSAGE, LIST_WRITING, LIST_DEFERRED, LIST_READY, LISTS };

/* The result of conn_turn, which says when to call it again. */
enum conn_want {
	WANT_READ,   /* when the socket is readable */
	WANT_WRITE,  /* when the socket is writable */
	WANT_TURN,   /* soon, after the other connections */
	WANT_REPLY,  /* when a deferred answer was given (tickets_due) */
	WANT_DETACH, /* call ticket_detach, then wait as for WANT_REPLY */
	WANT_CLOSE,  /* never: call tcp_close */
};

struct conn {
	struct event event;  /* for the caller's use */
	enum conn_want want; /* for the caller's use: what `event` waits for */
	struct tcp *tcp;
	struct conn *prev;
	struct conn *next;
	int fd;
	enum conn_list list;
	/* When the connection entered its list. In LIST_WRITING, when it last made progress. */
	uint64_t since_ms;
	uint64_t out_since_ms; /* when answers began to wait */
	struct buffer *in;     /* messages not yet answered, or NULL */
	struct buffer *out;    /* the list of answers not yet sent, or NULL */
	struct buffer *out_last;
	bool is_ended;       /* the client sends no more */
	bool is_broken;      /* there was no memory for an answer, so we must close */
	bool is_half_closed; /* we send no more, and ignore what comes */
	struct client_key key;
	/* The client may use the reserved connections (net/clients.h). Either it was known when it
	 * connected, or it has sent a validly signed message since. */
	bool is_known;
	/* The client's address, which the caller sets. It is stored because getpeername fails after
	 * a reset, which would let a client keep its address out of the log. */
	struct sockaddr_storage client;
	/* The client, if it came through net/relay.h; else NULL. */
	struct net_client *relayed;
	/* ticket.c writes the remaining fields. A ticket is the handle of a deferred answer. */
	unsigned n_tickets;
	struct net_ticket *tickets;  /* deferred answers */
	struct net_ticket *detached; /* the ticket from net_detach, or NULL */
	bool is_due;                 /* queued for a turn; see tickets_due */
	struct conn *next_due;
};

struct conn_queue {
	struct conn *first;
	struct conn *last;
};

struct tcp_counters {
	struct counter accepted;
	struct counter refused; /* over a limit */
	struct counter timed_out;
	struct counter received; /* messages */
	struct counter sent;
};

/* All connections of one thread. */
struct tcp {
	const struct net_service *service;
	/* The argument of the service's callbacks. The caller sets it before the first turn. */
	void *thread_arg;
	struct tickets *tickets;  /* NULL if answers cannot be deferred */
	struct net_limits limits; /* with all defaults filled in */
	struct clients *clients;  /* shared by all threads; NULL if there are no limits */
	struct tcp_counters *counters;
	unsigned n_conns;
	struct conn_queue lists[LISTS];
	struct pool pool;
	/* Scratch buffers for the connection whose turn it is. `in` has TCP_PREFIX + NET_TCP_MAX
	 * bytes, and `out` has TCP_OUT_CAP. */
	uint8_t *in;
	uint8_t *out;
};

/*
 * Initialize an empty set of connections.
 * @param limits with all defaults filled in, so no timeout is zero.
 * @param clients if NULL, connections are not counted.
 * @return OK; ERR_FULL if out of memory.
 */
enum status tcp_init(struct tcp *tcp, const struct net_service *service, struct tickets *tickets,
    const struct net_limits *limits, struct clients *clients, struct tcp_counters *counters);

/* Free all memory. All connections must be closed. */
void tcp_fini(struct tcp *tcp);

/*
 * Begin to serve a connection that clients_enter has counted.
 * @param fd non-blocking; tcp_close closes it.
 * @param relayed the client, if it came through net/relay.h; else NULL.
 * @return the connection; end it with tcp_close.
 */
struct conn *tcp_open(struct tcp *tcp, int fd, const struct client_key *key,
    const struct net_client *relayed, uint64_t now_ms);

/* Close the socket and free the connection. If answers may be deferred, call tickets_forget
 * first. */
void tcp_close(struct conn *conn);

/*
 * Give a connection a turn: flush pending output, read once, answer the
 * complete messages, and send the answers. Bounded by TCP_READ_MAX,
 * TCP_TURN_MESSAGES, TCP_OUT_CAP and the service's is_turn_over.
 */
MUST_CHECK enum conn_want conn_turn(struct conn *conn, uint64_t now_ms);

/*
 * Queue a deferred answer, which the next turn sends. If there is no memory for the answer, the
 * next turn returns WANT_CLOSE.
 * @param len at most NET_TCP_MAX, or 0 if there is no answer.
 */
void conn_append(struct conn *conn, const uint8_t *out, size_t len);

/*
 * Read no more messages. What was read but not answered is discarded. conn_turn returns WANT_CLOSE
 * as soon as all deferred answers are sent.
 */
void conn_stop(struct conn *conn);

/*
 * Find a connection that has timed out, and count the timeout. The caller must close the
 * connection.
 * @return NULL if there is none.
 */
struct conn *tcp_expired(struct tcp *tcp, uint64_t now_ms);

/*
 * Find the connection that has been idle longest, which the caller may evict to make room for a new
 * client. It must have been idle for at least 1/100 of the idle timeout.
 * @param is_known whether the new client is known (net/clients.h). An unknown client never evicts a
 * known one.
 * @return NULL if there is none.
 */
struct conn *tcp_longest_idle(struct tcp *tcp, bool is_known, uint64_t now_ms);

/*
 * Find the connection whose message has been unfinished longest, which the caller may evict to make
 * room for a new client. The message must have been unfinished for at least 1/10 of its timeout.
 * @param is_known whether the new client is known. An unknown client never evicts a known one.
 * @return NULL if there is none.
 */
struct conn *tcp_longest_unfinished(struct tcp *tcp, bool is_known, uint64_t now_ms);

/*
 * Find a connection that the caller may evict because its client has too many: more than
 * TCP_CROWD_FACTOR times as many as the new client would have. The connection need not be idle.
 * Only the oldest connections of the lists MESSAGE, WRITING and IDLE are examined.
 * @param newcomer the new client, whose connection is not counted yet.
 * @return NULL if there is none.
 */
struct conn *tcp_crowding(struct tcp *tcp, const struct client_key *newcomer);

/* --- the lists of connections */

/* Remove a connection from its list. */
void conn_list_remove(struct conn *conn);

/* Append a connection to a list. It must not be in any list yet. */
void conn_list_append(struct conn *conn, enum conn_list list, uint64_t now_ms);

/* Move a connection to the end of a list, which may be the one it is in. */
void conn_list_move(struct conn *conn, enum conn_list list, uint64_t now_ms);

#endif
