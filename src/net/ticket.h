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
	struct clients *clients; /* for net_origin_trust; may be NULL */
	unsigned n;              /* tickets that are not yet released */
	unsigned n_udp;          /* unreleased tickets whose answers go over UDP */
	struct conn *due;        /* connections that need a turn; see tickets_due */
	int wakeup;              /* readable while the queue has tickets */
	/* The mutex guards the queue of posted tickets: `first` and `last`. */
	pthread_mutex_t mutex;
	struct net_ticket *first;
	struct net_ticket **last;
};

/* Where a message came from. */
struct net_origin {
	enum net_transport transport;
	struct tickets *tickets; /* NULL if answers cannot be deferred */
	int fd;
	struct conn *conn;           /* only for TCP */
	const struct msghdr *header; /* only for UDP; as recvmmsg filled it in */
};

/*
 * Initialize a thread's tickets.
 * @param udp sends the answers that go over UDP.
 * @return OK; ERR_FULL.
 */
enum status tickets_init(struct tickets *tickets, struct udp *udp);

/* Free the queue. All tickets must have been released. This does nothing if tickets_init was not
 * called or failed. */
void tickets_fini(struct tickets *tickets);

/* Empty the queue. @return its tickets, oldest first, or NULL if there are none. */
struct net_ticket *tickets_drain(struct tickets *tickets);

/* The next ticket of those that tickets_drain has returned. */
struct net_ticket *ticket_next(const struct net_ticket *ticket);

/* The argument that net_defer was given. */
void *ticket_arg(const struct net_ticket *ticket);

/* Unlink the tickets of a connection that is about to be closed. If net_detach has lent the
 * connection to another thread, its socket is shut down, so that the other thread's I/O ends
 * too. */
void tickets_forget(struct tickets *tickets, struct conn *conn);

/* Post a ticket from net_detach, so that resume() can hand its connection to another thread. Call
 * this once all earlier answers of the connection are sent. Later calls do nothing. */
void ticket_detach(struct net_ticket *ticket);

/* Queue a connection for tickets_due, unless it is queued already. */
void tickets_make_due(struct tickets *tickets, struct conn *conn);

/* Take the next connection that needs a turn (a round of reading, answering and writing), because a
 * deferred answer was given or tickets_make_due was called. The caller gives it a turn and asks
 * again.
 * @return NULL if there is none. */
struct conn *tickets_due(struct tickets *tickets);

#endif
