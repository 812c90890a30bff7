/*
 * Deferred answers. A ticket is the handle of a query that another thread will
 * answer later. Each query thread has its own tickets, and a queue by which
 * other threads return them. A ticket knows where its answer must go: a UDP
 * socket and an address, or a TCP connection, which may be closed before the
 * answer comes. Only net_post may be called by other threads.
 *
 *	answer() --> net_defer --> another thread --> net_post
 *	                                                 | queue, wakeup
 *	net_release <-- net_reply <-- resume() <---------'
 */
#ifndef NET_TICKET_H
#define NET_TICKET_H

#include "net/net.h"

#include <pthread.h>

struct clients;
struct conn;
struct udp;

/* The tickets of a thread. */
struct tickets {
	struct udp *udp;
	struct clients *clients; /* for net_origin_trust; NULL: none */
	unsigned n;              /* tickets that are not yet released */
	unsigned n_udp;          /* of these, answers that go over UDP */
	struct conn *due;        /* connections for tickets_due */
	int wakeup;              /* readable while the queue has tickets */
	pthread_mutex_t mutex;   /* of the queue */
	struct net_ticket *first;
	struct net_ticket **last;
};

/* Where a message came from. */
struct net_origin {
	enum net_transport transport;
	struct tickets *tickets; /* NULL: answers cannot be deferred */
	int fd;
	struct conn *conn;           /* TCP */
	const struct msghdr *header; /* UDP: as received */
};

/* @param udp sends the answers that go over UDP. @return OK; ERR_FULL. */
MUST_CHECK enum status tickets_init(struct tickets *tickets, struct udp *udp);

/* All tickets must be released. Does nothing if tickets_init was not called or
 * failed. */
void tickets_fini(struct tickets *tickets);

/* Empty the queue. @return its tickets, oldest first; NULL: none. */
struct net_ticket *tickets_drain(struct tickets *tickets);

/* The next ticket of those that tickets_drain has returned. */
struct net_ticket *ticket_next(const struct net_ticket *ticket);

/* The argument that net_defer was given. */
void *ticket_arg(const struct net_ticket *ticket);

/* Unlink the tickets of a connection that is about to be closed. If it is
 * detached, the other thread's descriptor is shut down too. */
void tickets_forget(struct tickets *tickets, struct conn *conn);

/* Hand a detached connection over through resume(). Call this once all its earlier answers are
 * sent. Later calls do nothing. */
void ticket_detach(struct net_ticket *ticket);

/* Let tickets_due return the connection, once. */
void tickets_make_due(struct tickets *tickets, struct conn *conn);

/* Take the next connection that needs a turn, because a deferred answer was given or
 * tickets_make_due was called. The caller gives it a turn and asks again.
 * @return NULL if there is none. */
struct conn *tickets_due(struct tickets *tickets);

#endif
