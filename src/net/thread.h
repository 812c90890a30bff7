/*
 * A query thread, with its own sockets, connections and event loop. net.c creates, reconfigures and
 * stops the query threads.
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
 * @param out the thread; free it with thread_destroy.
 * @return OK; ERR_FULL or ERR_IO, with reason.
 */
enum status thread_create(
    struct thread **out, const struct thread_config *config, struct reason *reason);

/*
 * Bind one more address, for both UDP and TCP. Call this only before thread_start.
 * @param address if its port is 0, a free port is chosen and written back.
 * @return as sockets_open, or ERR_FULL.
 */
enum status thread_listen(
    struct thread *thread, struct net_address *address, struct reason *reason);

/* Start the thread. @return OK; ERR_IO with reason. */
enum status thread_start(struct thread *thread, struct reason *reason);

/* Sockets that are bound to a new address, for one thread. */
struct thread_sockets {
	struct net_address address;
	int udp;
	int tcp;
};

/* A change of addresses and limits for a running thread. */
struct thread_change {
	const struct net_limits *limits; /* with all defaults filled in */
	/* The sockets of n_add new addresses. The query thread takes ownership of them. */
	const struct thread_sockets *add;
	size_t n_add;
	const struct net_address *remove; /* n_remove addresses to stop listening at */
	size_t n_remove;
	enum status status; /* the result, set by the query thread */
};

/*
 * Have a running query thread carry out a change, and wait until it has. The query thread answers
 * everything that has arrived at an address before it stops listening there. Call this from the
 * thread that calls thread_start and thread_stop.
 * @return OK; ERR_FULL if some of the new sockets had to be closed for lack of memory.
 */
enum status thread_apply(struct thread *thread, struct thread_change *change);

/*
 * Hand the thread a connection whose TLS is terminated by a relay (net/relay.h). Any thread may
 * call this.
 * @param fd a non-blocking socket that carries the plaintext. The query thread closes it.
 */
void thread_give(struct thread *thread, int fd, const struct net_client *client);

/* Tell a running thread to stop, without waiting. */
void thread_stop(struct thread *thread);

/* Wait until a thread has stopped.
 * @return the number of clients that did not read their answers in time. */
unsigned thread_join(struct thread *thread);

/* Stop the thread if it runs, close everything and free it. NULL is allowed. */
void thread_destroy(struct thread *thread);

/* Get the thread's counters, which live as long as the thread. Any thread may read them. */
const struct thread_counters *thread_counters(const struct thread *thread);

#endif
