/*
 * Internals of struct peers. The peers' thread owns everything here except the
 * fields "under the mutex", which it shares with sending threads. Each file
 * calls only those below it:
 *
 *	peers.c        the thread, and the interface for other threads
 *	unauth_peer.c  inbound connections, until they are authenticated
 *	peer.c         the members, and the connections to them
 *	connection.c   one connection
 *
 * A thread that needs both mutexes locks that of struct peers first.
 */
#ifndef CLUSTER_PEERS_STATE_H
#define CLUSTER_PEERS_STATE_H

#include "base/counter.h"
#include "cluster/connection.h"
#include "cluster/peers.h"
#include "cluster/stream.h"
#include "net/listener.h"
#include "net/unauth.h"

#include <event2/event.h>
#include <event2/event_struct.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>

enum {
	FENCES_MAX = 8, /* pending fence requests; more are dropped */
};

/* How an address of a registrar was learned. A peer has one location for each source. */
enum address_source {
	BY_CLUSTER,  /* from the cluster's list of members */
	BY_OPERATOR, /* from peers_set_address */
	BY_INBOUND,  /* the registrar has connected to us from that address */
	ADDRESS_SOURCES
};

/* A registrar's host name or IP address according to one source, and what it resolves to. */
struct location {
	struct peer *peer;
	struct endpoint endpoint; /* under the peer's mutex; unset if it is not known */
	/* The location's last known addresses, which are kept if the resolver fails. */
	struct resolved resolved;
	struct resolution *resolution; /* the lookup in progress, or NULL */
	struct event resolution_done;
};

/* One registrar of the cluster. */
struct peer {
	struct peers *peers;
	struct connection *dialing; /* an outbound connection before the greeting, or NULL */
	struct event redial;
	uint32_t backoff_ms;
	uint64_t up_ms;      /* when the peer last went from down to up */
	uint64_t blocked_ms; /* its connections are refused until then */
	/* The dialing failures that were logged since the peer was last up, as one bit for each
	 * enum status. This keeps the same failure from being logged again. */
	uint64_t logged;
	bool is_resolving; /* dialing is waiting for the resolver, until `redial` fires */
	unsigned n_tried;  /* how many addresses of the dialed location were tried */
	struct location location[ADDRESS_SOURCES];
	/* `entry` is written with both this peer's mutex and that of struct peers held, so either
	 * is enough to read it. If entry.registrar is 0, this struct peer is unused. */
	struct peer_entry entry;
	/* One of the peer's connections may have unsent PEER_HELD messages. This is atomic so that
	 * peers_flush can skip the other peers without waiting for their mutexes. */
	atomic_bool has_held;
	/* Under the mutex: */
	pthread_mutex_t mutex;
	struct endpoint reached;    /* the IP address of up[TLS_CLIENT] */
	enum address_source dialed; /* the location being dialed */
	bool has_new_address;       /* the operator has set an address, so dial at once */
	/* The established connections: up[TLS_CLIENT] was dialed by us, and up[TLS_SERVER] by the
	 * peer. Either may be NULL. */
	struct connection *up[2];
	struct connection *newest; /* the newer of `up`; messages are sent over it */
	struct software software;  /* from the peer's last greeting */
	uint64_t sent;
	uint64_t dropped;
};

/* A pending request of peers_fence. */
struct fence {
	uint32_t registrar;
	struct reason why;
};

struct peers {
	struct peer_self self;
	struct peers_service service;
	struct net_address bound[NET_ADDRESSES_MAX];
	struct event_base *base;
	struct listener listeners[NET_ADDRESSES_MAX];
	size_t n_listeners;
	struct event wakeup_event;
	int wakeup; /* signaled by other threads */
	pthread_t thread;
	struct unauth_table unauth_table; /* each entry's `owner` is a struct connection */
	struct stream_threads threads;
	struct peer peer[PEERS_MAX];
	/* The counters of peers.def that the peers' thread increments: */
	struct counter up;
	struct counter connected;
	struct counter lost;
	struct counter refused;
	struct counter fenced;
	struct counter timed_out;
	struct counter received;
	struct counter served;
	/* Under the mutex: */
	pthread_mutex_t mutex;
	struct peer_entry members[PEERS_MAX]; /* the latest peer table */
	size_t n_members;
	bool is_changed;
	bool is_closing;
	struct fence fences[FENCES_MAX];
	size_t n_fences;
};

/* --- unauth_peer.c */

/* The listener's accept callback. @param arg struct peers. */
void unauth_peer_accept(void *arg, int fd, const struct net_address *client);

/* Close all unauthenticated connections. */
void unauth_table_close(struct peers *peers);

/* --- peer.c */

/*
 * Find the member with this id and key.
 * @param status out: OK; ERR_REFUSED if there is no such member; ERR_BUSY if it is temporarily
 * fenced (peer_fence).
 * @return NULL unless OK.
 */
struct peer *peer_find(
    struct peers *peers, uint32_t registrar, const struct hash *key, enum status *status);

/* Whether the cluster or the operator has given the peer a host name rather than an IP address. The
 * caller holds the peer's mutex. */
bool peer_has_name(const struct peer *peer);

/* Adopt a connection on which greetings have been exchanged.
 * @param software from the greeting of the other end. */
void peer_up(struct peer *peer, struct connection *connection, const struct software *software);

/* Close the registrar's connections, and refuse new ones for a while. */
void peer_fence(struct peer *peer, const char *why);

/* Apply the latest peer table: dial new registrars and drop removed ones. */
void peers_apply(struct peers *peers);

/* Dial the registrars that have just been given an address by peers_set_address. */
void peers_dial_overrides(struct peers *peers);

/* Close all connections without invoking callbacks. */
void peers_disconnect(struct peers *peers);

#endif
