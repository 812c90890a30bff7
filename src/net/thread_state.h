/*
 * The internal state of a query thread, shared by its source files. A "turn" is a bounded amount of
 * work on one socket, after which the other sockets are served. A "ticket" is the handle of a
 * deferred answer (net/ticket.h). Each of the files calls only those listed below it:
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
	/* The socket receives nothing more, but deferred UDP answers may still be sent through
	 * it. */
	bool is_closed;
	struct listener listener; /* only for TCP */
	int fd;                   /* only for UDP */
	struct event event;       /* only for UDP */
	/* The last turn of this UDP socket may have left datagrams unread. Each round of the event
	 * loop then gives the socket a turn, without waiting for libevent. */
	bool is_busy;
};

/* A connection that the TLS relay (net/relay.h) has handed to the thread. */
struct handover {
	struct handover *next;
	int fd;
	struct net_client client;
};

struct thread {
	struct thread_config config;
	void *arg; /* the result of service->thread_start */
	struct event_base *base;
	uint64_t now_ms; /* when the thread last woke up */
	bool is_asleep;  /* between service->sleep and service->wake */
	struct thread_counters counters;

	struct port *ports;
	unsigned n_busy; /* the number of ports with is_busy set */

	struct udp *udp;
	struct tcp tcp;
	struct event limits_event; /* the timer for finding expired connections */

	struct tickets tickets;
	struct event posted_event;
	struct event service_event; /* the timer that calls service->tick */

	bool is_stopping;
	struct event finish_event;
	/* During shutdown, a connection is half closed once all its answers are sent. These two
	 * fields count such connections, and say when the latest one was half closed. */
	unsigned n_half_closed;
	uint64_t half_closed_ms;
	unsigned n_dropped; /* clients that had not read their answers at shutdown */

	pthread_t id;
	bool is_started;
	/* Other threads signal this descriptor after they have left a request below. They must hold
	 * the mutex while they signal, so that the query thread cannot end meanwhile. */
	int wakeup;
	struct event command_event;
	/* The mutex guards the fields below, in which other threads leave their requests. */
	pthread_mutex_t mutex;
	pthread_cond_t is_done;
	bool has_stop;
	struct thread_change *change; /* NULL if there is none */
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
 * @param fd the thread takes ownership of it. It is closed even if this call fails.
 * @return OK; ERR_FULL.
 */
enum status ports_add(
    struct thread *thread, enum net_transport transport, const struct net_address *address, int fd);

/*
 * Stop receiving at an address, or at all addresses if it is NULL. The datagrams that have already
 * arrived are still answered, and the waiting connections are still accepted.
 */
void ports_close(struct thread *thread, const struct net_address *address);

/* Give each UDP port a turn.
 * @param only_busy if true, serve only the ports whose last turn left input unread. */
void ports_turn(struct thread *thread, bool only_busy);

/* Free closed ports when no deferred answer needs their sockets any more. */
void ports_reap(struct thread *thread);

/* Free all ports. The thread must not be running. */
void ports_fini(struct thread *thread);

/* --- conns.c */

/*
 * Admit a new connection, unless a limit forbids it.
 * @param fd is closed when the connection ends, or at once if the connection is refused.
 * @param relayed as for tcp_open.
 */
void conns_admit(struct thread *thread, int fd, const struct sockaddr_storage *client,
    const struct net_client *relayed);

/* Give a connection a turn, then wait for whatever it needs next. */
void conns_turn(struct thread *thread, struct conn *conn);

/* Queue for another turn each connection that still has complete messages to answer. tickets_due
 * takes connections from that queue. */
void conns_make_ready_due(struct thread *thread);

/* When the thread stops, give each connection a turn, and close the idle ones. */
void conns_turn_last(struct thread *thread);

/* Close all connections, whatever they are doing. */
void conns_close_all(struct thread *thread);

/* Close the connections that have timed out. Called by libevent. */
void conns_on_limits(int fd, short what, void *arg);

#endif
