/*
 * A query thread, with its own sockets, connections and event loop. net.c
 * creates, reconfigures and stops these.
 */
#ifndef NET_THREAD_H
#define NET_THREAD_H

#include "net/clients.h"
#include "net/net.h"
#include "net/tcp.h"
#include "net/udp.h"

#include <stddef.h>

struct thread;

struct thread_counters {
	struct udp_counters udp;
	struct tcp_counters tcp;
};

struct thread_config {
	const struct net_service *service;
	const struct net_limits *limits; /* with all defaults filled in */
	struct clients *clients;         /* shared by all threads */
	unsigned number;
};

/*
 * Create a thread that does not run yet.
 * @param config its pointers must live as long as the thread.
 * @return OK, to be given to thread_destroy; ERR_FULL, ERR_IO with reason.
 */
MUST_CHECK enum status thread_create(
    struct thread **out, const struct thread_config *config, struct reason *reason);

/*
 * Bind one more address, UDP and TCP. Only before thread_start.
 * @param address as sockets_open. @return as sockets_open, or ERR_FULL.
 */
MUST_CHECK enum status thread_listen(
    struct thread *thread, struct net_address *address, struct reason *reason);

/* Start to run. @return OK; ERR_IO with reason. */
MUST_CHECK enum status thread_start(struct thread *thread, struct reason *reason);

/* Sockets that are bound to a new address, for one thread. */
struct thread_sockets {
	struct net_address address;
	int udp;
	int tcp;
};

/* A change of addresses and limits for a running thread. */
struct thread_change {
	const struct net_limits *limits;  /* with all defaults filled in */
	const struct thread_sockets *add; /* n_add sockets; the thread closes
	                                   * them */
	size_t n_add;
	const struct net_address *remove; /* n_remove addresses */
	size_t n_remove;
	enum status status; /* out */
};

/*
 * Have a running thread carry out a change, and wait for it. The thread answers
 * everything that has arrived at an address before it stops listening there.
 * Called by the thread that also starts and stops it.
 * @return OK; ERR_FULL: no memory, some of the new sockets were closed.
 */
MUST_CHECK enum status thread_apply(struct thread *thread, struct thread_change *change);

/*
 * Give the thread a connection of a relay. Any thread may call it.
 * @param fd non-blocking, carries no TLS; the thread closes it.
 */
void thread_give(struct thread *thread, int fd, const struct net_client *client);

/* Tell a running thread to stop, without waiting. */
void thread_stop(struct thread *thread);

/* Wait until a thread has stopped. @return clients that did not read their
 * answers in time. */
unsigned thread_join(struct thread *thread);

/* Stop the thread if it runs, close everything and free it. NULL is allowed. */
void thread_destroy(struct thread *thread);

/* Get the thread's counters, which live as long as the thread. Any thread may read them. */
const struct thread_counters *thread_counters(const struct thread *thread);

#endif
