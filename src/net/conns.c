/*
 * Drives a query thread's TCP connections from its libevent loop. tcp.c runs
 * one turn of a connection (a bounded round of reading, answering and writing)
 * and returns what to wait for next. This file waits for that, admits new
 * connections, and closes those that have timed out.
 */
#include "net/thread_state.h"

#include "base/sys/log.h"
#include "base/sys/duration.h"
#include "net/tcp.h"

#include <errno.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

enum {
	/* The bounds of the interval at which timeouts are checked. Within them, the interval is a
	 * quarter of the shortest timeout. */
	CHECK_MIN_MS = 5,
	CHECK_MAX_MS = 500,
	/* At shutdown, a connection that has been idle this long is closed
	 * immediately: its client expects nothing. */
	QUIET_MS = 1000,
};

/* Find a connection's thread. conn->tcp points to the member `tcp` inside that struct thread. */
static struct thread *
thread_of(struct conn *conn)
{
	uint8_t *tcp = (uint8_t *)conn->tcp;

	return (struct thread *)(void *)(tcp - offsetof(struct thread, tcp));
}

static void
close_conn(struct conn *conn)
{
	struct thread *thread = thread_of(conn);

	if (conn->is_half_closed)
		thread->n_half_closed--;
	event_del(&conn->event);
	tickets_forget(&thread->tickets, conn);
	tcp_close(conn);
}

static void on_conn(int fd, short what, void *arg);

/* Set up the connection's event so that libevent waits for `want`.
 * @return false if libevent is out of memory. */
static bool
wait_for(struct thread *thread, struct conn *conn, enum conn_want want)
{
	short what = want == WANT_WRITE ? EV_WRITE : EV_READ;

	if (conn->want == want)
		return true;
	if (conn->want != WANT_CLOSE)
		event_del(&conn->event);
	conn->want = want;
	if (want == WANT_REPLY)
		return true;
	if (event_assign(&conn->event, thread->base, conn->fd, (short)(what | EV_PERSIST), on_conn,
		conn) != 0)
		return false;
	return event_add(&conn->event, NULL) == 0;
}

static bool
has_input(const struct conn *conn)
{
	int n = 0;

	return ioctl(conn->fd, FIONREAD, &n) == 0 && n > 0;
}

void
conns_turn(struct thread *thread, struct conn *conn)
{
	enum conn_want want = conn_turn(conn, thread->now_ms);

	if (thread->is_stopping && want == WANT_READ && !has_input(conn)) {
		conn_stop(conn);
		want = conn_turn(conn, thread->now_ms);
	}
	if (thread->is_stopping && want == WANT_CLOSE && !conn->is_half_closed &&
	    shutdown(conn->fd, SHUT_WR) == 0) {
		/* All answers have been passed to the kernel. If we closed while the client is
		 * still sending, the kernel would discard those answers (RFC 1122 4.2.2.13). So
		 * half-close, and read until the client closes too. */
		conn->is_half_closed = true;
		thread->n_half_closed++;
		thread->half_closed_ms = thread->now_ms;
		conn_list_move(conn, LIST_DEFERRED, thread->now_ms);
		want = WANT_READ;
	}
	if (want == WANT_DETACH) {
		ticket_detach(conn->detached);
		want = WANT_REPLY;
	}
	/* After WANT_TURN the connection is in LIST_READY, so conns_make_ready_due will queue it
	 * for its next turn. */
	if (want == WANT_TURN)
		want = WANT_READ;
	if (want == WANT_CLOSE || !wait_for(thread, conn, want))
		close_conn(conn);
}

static void
on_conn(int fd, short what, void *arg)
{
	struct conn *conn = arg;
	struct thread *thread = thread_of(conn);

	(void)what;
	thread_wake(thread);
	if (conn->is_half_closed) {
		ssize_t n = recv(fd, thread->tcp.in, TCP_READ_MAX, MSG_DONTWAIT);
		if (n == 0 || (n < 0 && errno != EAGAIN && errno != EINTR))
			close_conn(conn);
	} else {
		tickets_make_due(&thread->tickets, conn);
	}
}

void
conns_make_ready_due(struct thread *thread)
{
	for (struct conn *conn = thread->tcp.lists[LIST_READY].first; conn != NULL;
	    conn = conn->next)
		tickets_make_due(&thread->tickets, conn);
}

void
conns_turn_last(struct thread *thread)
{
	for (int list = 0; list < LISTS; list++) {
		struct conn *last = thread->tcp.lists[list].last;
		struct conn *conn = thread->tcp.lists[list].first;
		bool is_last = conn == NULL;
		while (!is_last) {
			struct conn *next = conn->next;
			is_last = conn == last;
			if (list == LIST_IDLE && !has_input(conn) &&
			    thread->now_ms - conn->since_ms >= QUIET_MS)
				close_conn(conn);
			else if (!conn->is_half_closed)
				conns_turn(thread, conn);
			conn = next;
		}
	}
}

void
conns_close_all(struct thread *thread)
{
	for (int list = 0; list < LISTS; list++) {
		while (thread->tcp.lists[list].first != NULL)
			close_conn(thread->tcp.lists[list].first);
	}
}

/* --- timeouts */

static void
schedule_limits(struct thread *thread)
{
	const struct net_limits *limits = &thread->tcp.limits;
	uint32_t ms = limits->tcp_idle_ms;

	if (limits->tcp_message_ms < ms)
		ms = limits->tcp_message_ms;
	if (limits->tcp_write_ms < ms)
		ms = limits->tcp_write_ms;
	ms /= 4;
	if (ms < CHECK_MIN_MS)
		ms = CHECK_MIN_MS;
	if (ms > CHECK_MAX_MS)
		ms = CHECK_MAX_MS;
	struct timeval wait = duration_timeval(ms);
	if (!event_pending(&thread->limits_event, EV_TIMEOUT, NULL))
		event_add(&thread->limits_event, &wait);
}

void
conns_on_limits(int fd, short what, void *arg)
{
	struct thread *thread = arg;

	(void)fd;
	(void)what;
	thread_wake(thread);
	for (;;) {
		struct conn *conn = tcp_expired(&thread->tcp, thread->now_ms);
		if (conn == NULL)
			break;
		close_conn(conn);
	}
	if (thread->tcp.n_conns > 0)
		schedule_limits(thread);
}

/* --- new connections */

/*
 * Count a new connection. If the total limit is reached, first make room by evicting another
 * connection. The candidates are, in this order: an idle connection, one whose client has many, and
 * one with an unfinished message.
 * @return as clients_enter.
 */
static enum status
make_slot(struct thread *thread, const struct client_key *key)
{
	enum status status = clients_enter(thread->config.clients, key);

	if (status != ERR_FULL)
		return status;
	bool is_known = clients_is_known(thread->config.clients, key);
	struct conn *conn = tcp_longest_idle(&thread->tcp, is_known, thread->now_ms);
	if (conn == NULL)
		conn = tcp_crowding(&thread->tcp, key);
	if (conn == NULL)
		conn = tcp_longest_unfinished(&thread->tcp, is_known, thread->now_ms);
	if (conn == NULL)
		return status;
	counter_add(&thread->counters.tcp.timed_out, 1);
	close_conn(conn);
	return clients_enter(thread->config.clients, key);
}

static void
log_refused(const struct sockaddr_storage *client, enum status status)
{
	char text[NET_ADDRESS_TEXT];
	const struct net_address address = { .storage = *client, .len = sizeof *client };
	const struct log_field fields[] = { log_text("client",
						net_address_format(text, sizeof text, &address)),
		log_text("reason",
		    status == ERR_REFUSED ? "its address has reached tcp.clients-per-address" :
					    "all connections that tcp.clients allows are in use") };

	log_event(LOG_TCP_FULL, LOG_FIELDS(fields));
}

void
conns_admit(struct thread *thread, int fd, const struct sockaddr_storage *client,
    const struct net_client *relayed)
{
	struct client_key key = client_key_of(client);

	enum status status = make_slot(thread, &key);
	if (status != OK) {
		log_refused(client, status);
		counter_add(&thread->counters.tcp.refused, 1);
		close(fd);
		return;
	}
	struct conn *conn = tcp_open(&thread->tcp, fd, &key, relayed, thread->now_ms);
	counter_add(&thread->counters.tcp.accepted, 1);
	conn->client = *client;
	/* wait_for takes WANT_CLOSE to mean that no event is pending yet. */
	conn->want = WANT_CLOSE;
	if (!wait_for(thread, conn, WANT_READ)) {
		close_conn(conn);
		return;
	}
	schedule_limits(thread);
}
