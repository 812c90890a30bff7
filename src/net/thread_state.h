/*
 * The internal state of a query thread, shared by its source files. Calls go
 * downwards only:
 *
 *	thread.c   the loop, listening sockets, commands, deferred answers
 *	conns.c    TCP connections in the loop
 *	tcp.c, udp.c, ticket.c
 */
#ifndef NET_THREAD_STATE_H
#define NET_THREAD_STATE_H

#include "base/sys/clock.h"
#include "net/listener.h"
#include "net/tcp.h"
#include "net/thread.h"
#include "net/ticket.h"
#include "net/udp.h"

#include <event2/event.h>
#include <event2/event_struct.h>

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>

/* A listening socket. */
struct port {
	struct thread *thread;
	struct port *next;
	enum net_transport transport;
	struct net_address address;
	bool is_closed;           /* receives nothing more; UDP answers may still leave */
	struct listener listener; /* TCP */
	int fd;                   /* UDP */
	struct event event;       /* UDP */
	/* The last turn of this UDP socket left input unread, so each round of the loop reads
	 * it. */
	bool is_busy;
};

/* A connection that a relay gives to the thread. */
struct handover {
	struct handover *next;
	int fd;
	struct net_client client;
};

struct thread {
	struct thread_config config;
	void *arg; /* the service's, for this thread */
	struct event_base *base;
	uint64_t now_ms; /* when the thread last woke up */
	bool is_asleep;  /* service->sleep was called, and wake not yet */
	struct thread_counters counters;

	struct port *ports;
	unsigned n_busy; /* ports that are busy */

	struct udp *udp;
	struct tcp tcp;
	struct event limits_event; /* time to look for expired connections */

	struct tickets tickets;
	struct event posted_event;
	struct event service_event; /* the service's tick */

	bool is_stopping;
	struct event finish_event;
	unsigned n_half_closed;  /* connections whose answers are all sent */
	uint64_t half_closed_ms; /* when the latest one was half closed */
	unsigned n_left;         /* clients that did not read their answers */

	pthread_t id;
	bool is_started;
	/* Signal `wakeup` only under the mutex, so that the thread cannot end meanwhile. */
	int wakeup;
	struct event command_event;
	/* Under the mutex: what other threads ask for. */
	pthread_mutex_t mutex;
	pthread_cond_t is_done;
	bool has_stop;
	struct thread_change *change; /* NULL: none */
	struct handover *handovers;   /* newest first */
};

/* Tell the service that the thread is awake. Each libevent callback calls this
 * first. */
static inline void
thread_wake(struct thread *thread)
{
	if (!thread->is_asleep)
		return;
	thread->is_asleep = false;
	thread->now_ms = clock_mono_ms();
	thread->config.service->wake(thread->arg);
}

/* --- thread.c */

/*
 * Serve a bound socket from now on.
 * @param fd the port closes it, also if this fails. @return OK; ERR_FULL.
 */
MUST_CHECK enum status ports_add(
    struct thread *thread, enum net_transport transport, const struct net_address *address, int fd);

/*
 * Stop receiving at an address (NULL: at all addresses). Datagrams that have
 * arrived are answered and connections that wait are accepted first.
 */
void ports_close(struct thread *thread, const struct net_address *address);

/* Give each UDP port a turn.
 * @param is_busy true: only the ports whose last turn left input unread. */
void ports_turn(struct thread *thread, bool is_busy);

/* Free closed ports when no deferred answer needs their sockets any more. */
void ports_reap(struct thread *thread);

/* Free all ports. The thread does not run. */
void ports_fini(struct thread *thread);

/* --- conns.c */

/*
 * Admit a new connection, unless a limit forbids it.
 * @param fd closed with the connection, or immediately.
 * @param relayed as for tcp_open.
 */
void conns_admit(struct thread *thread, int fd, const struct sockaddr_storage *client,
    const struct net_client *relayed);

/* Give a connection a turn, then wait for whatever it needs next. */
void conns_turn(struct thread *thread, struct conn *conn);

/* Let tickets_due return each connection that has whole messages left over. */
void conns_make_ready_due(struct thread *thread);

/* When the thread stops, give each connection a turn, and close the idle ones. */
void conns_turn_last(struct thread *thread);

/* Close all connections, whatever they are doing. */
void conns_close_all(struct thread *thread);

/* Close the connections that have timed out. Called by libevent. */
void conns_on_limits(int fd, short what, void *arg);

#endif
