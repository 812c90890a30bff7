/*
 * The insides of struct peers. The peers' thread owns everything here, except
 * the fields "under the mutex", which it shares with threads that send. Calls
 * go downwards only:
 *
 *	peers.c       the thread, and the functions for other threads
 *	unauth_peer.c       accepted connections, until it is known whose they are
 *	peer.c        the registrars of the cluster, and the connections to them
 *	connection.c  one connection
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
#include <stdbool.h>

enum {
	FENCES_MAX =
	    8, /* that wait for the peers' thread; more are forgotten */
};

/* Where the address of a registrar is known from. */
enum address_source {
	BY_CLUSTER,  /* the cluster's state */
	BY_OPERATOR, /* peers_locate */
	BY_VISIT,    /* it connected from there, with its key */
	ADDRESS_SOURCE
};

/* One registrar of the cluster. */
struct peer {
	struct peers *peers;
	struct connection *dialling; /* not greeted yet; NULL: none */
	struct event redial;
	uint32_t wait_ms;    /* before the next attempt */
	uint64_t up_ms;      /* when it was connected */
	uint64_t blocked_ms; /* its connections are refused until then */
	enum status logged;  /* why it is away, as the log says; OK: nothing */
	/* Written with both mutexes held, so one is enough to read it. */
	struct peer_entry entry; /* registrar 0: this place is free */
	/* Under the mutex: */
	pthread_mutex_t mutex;
	struct net_address address[ADDRESS_SOURCE]; /* len 0: not known */
	enum address_source dialled; /* the address that is tried now */
	bool is_located;             /* peers_locate: dial at once */
	struct connection *up[2];    /* by enum tls_side; NULL: none */
	struct connection *newest;   /* of these; messages are sent over it */
	struct software software;    /* from the peer's last greeting */
	uint64_t sent;
	uint64_t dropped;
};

/* An order of peers_fence. */
struct fence {
	uint32_t registrar;
	struct reason why;
};

struct peers {
	struct peer_self self;
	struct peers_service service;
	struct net_address bound;
	struct event_base *base;
	struct listener listener;
	struct event order_event;
	int wakeup; /* for orders from other threads */
	pthread_t thread;
	struct unauth_table
	    unauth_table; /* their owners are struct connection */
	struct stream_threads threads;
	struct peer peer[PEERS_MAX];
	/* The counters of peers.def that the peers' thread increments: */
	struct counter up;
	struct counter connected;
	struct counter lost;
	struct counter refused;
	struct counter cut_off;
	struct counter timed_out;
	struct counter received;
	struct counter served;
	/* Under the mutex: */
	pthread_mutex_t mutex;
	struct peer_entry wanted[PEERS_MAX]; /* as peers_follow says */
	size_t n_wanted;
	bool is_changed;
	bool is_closing;
	struct fence fences[FENCES_MAX];
	size_t n_fences;
};

/* --- unauth_peer.c */

/* A connection was accepted: struct listener calls this with struct peers. */
void unauth_peer_accept(void *arg, int fd, const struct net_address *client);

/* Close all accepted connections that are not greeted yet. */
void unauth_table_close(struct peers *peers);

/* --- peer.c */

/*
 * The registrar of the cluster that has this id and key.
 * @param status out: OK; ERR_REFUSED: not in the cluster; ERR_BUSY: it was cut
 * off a moment ago.
 * @return NULL unless OK.
 */
struct peer *peer_find(struct peers *peers, uint32_t registrar,
    const struct hash *key, enum status *status);

/* Take over a connection on which both ends have sent their greeting.
 * @param software from the greeting of the other end. */
void peer_up(struct peer *peer, struct connection *connection,
    const struct software *software);

/* Close the registrar's connections, and refuse new ones for a while. */
void peer_fence(struct peer *peer, const char *why);

/* Follow the cluster's table: connect to new registrars, drop removed ones. */
void peers_apply(struct peers *peers);

/* Dial the registrars that peers_locate has given a new address. */
void peers_relocate(struct peers *peers);

/* Close all connections without telling the service. */
void peers_forget(struct peers *peers);

#endif
