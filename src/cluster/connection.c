/*
 * The non-blocking state machine of a connection between registrars.
 */
#include "cluster/connection.h"

#include "base/sys/clock.h"
#include "base/sys/duration.h"
#include "base/xalloc.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
	/* The timeout for connecting. TCP would have to retransmit the SYN after this long
	 * anyway. */
	CONNECT_MS = 1000,
	GREET_MS = 5000,   /* the timeout for handshake, greeting and request */
	TURN_RECORDS = 16, /* TLS records read per callback, for fairness */
	PARTIAL_MS = 100,  /* the least time between two CONNECTION_PARTIAL events */
};

static void
assign(struct connection *connection, struct event_base *base,
    const struct connection_callbacks *callbacks)
{
	int fd = connection->link.fd;

	event_assign(
	    &connection->readable, base, fd, EV_READ | EV_PERSIST, callbacks->ready, connection);
	event_assign(&connection->writable, base, fd, EV_WRITE, callbacks->ready, connection);
	event_assign(&connection->deadline, base, -1, EV_TIMEOUT, callbacks->expired, connection);
}

struct connection *
connection_open(struct event_base *base, int fd, const struct tls *tls, enum tls_side side,
    const struct connection_callbacks *callbacks)
{
	struct connection *connection = xcalloc(1, sizeof *connection);

	connection->link = (struct link){ .fd = fd, .tls = tls };
	connection->side = side;
	/* An inbound connection gets its TLS session only when it sends
	 * something, so that idle ones stay cheap. */
	if (side == TLS_CLIENT && link_open(&connection->link, fd, tls, side) != OK) {
		free(connection);
		return NULL;
	}
	assign(connection, base, callbacks);
	if (side == TLS_CLIENT) {
		connection->state = CONNECTION_CONNECTING;
		event_add(&connection->writable, NULL);
		connection_set_deadline(connection, CONNECT_MS);
	} else {
		connection->state = CONNECTION_SILENT;
		event_add(&connection->readable, NULL);
		connection_set_deadline(connection, GREET_MS);
	}
	return connection;
}

void
connection_hand_over(struct connection *connection, struct event_base *base,
    const struct connection_callbacks *callbacks)
{
	connection_unwatch(connection);
	assign(connection, base, callbacks);
	event_add(&connection->readable, NULL);
	event_active(&connection->readable, EV_READ, 0);
}

void
connection_set_deadline(struct connection *connection, uint32_t ms)
{
	struct timeval left = duration_timeval(ms);

	event_add(&connection->deadline, &left);
}

void
connection_unwatch(struct connection *connection)
{
	event_del(&connection->readable);
	event_del(&connection->writable);
	event_del(&connection->deadline);
}

void
connection_watch(struct connection *connection)
{
	event_add(&connection->readable, NULL);
}

void
connection_close(struct connection *connection)
{
	connection_unwatch(connection);
	link_close(&connection->link);
	free(connection);
}

static void
lock(struct connection *connection)
{
	if (connection->mutex != NULL)
		pthread_mutex_lock(connection->mutex);
}

static void
unlock(struct connection *connection)
{
	if (connection->mutex != NULL)
		pthread_mutex_unlock(connection->mutex);
}

void
connection_flush(struct connection *connection)
{
	lock(connection);
	const bool is_blocked = link_flush(&connection->link) != TLS_DONE;
	connection->is_blocked = is_blocked;
	unlock(connection);
	if (is_blocked)
		event_add(&connection->writable, NULL);
}

void
connection_begin_turn(struct connection *connection, short what)
{
	connection->records_left = TURN_RECORDS;
	connection->has_more = true;
	if (connection->state == CONNECTION_OPEN && (what & EV_WRITE) != 0)
		connection_flush(connection);
}

static enum connection_event
fail(struct connection *connection, enum status status, const char *why)
{
	connection->status = status;
	connection->why = why;
	return CONNECTION_FAILED;
}

static enum connection_event
handshake(struct connection *connection)
{
	const struct tls_ops *ops = connection->link.tls->ops;
	struct tls_session *session = connection->link.session;

	switch (ops->handshake(session)) {
	case TLS_DONE:
		if (!ops->peer_key(session, &connection->key))
			return fail(connection, ERR_NOT_OURS, "it has no key");
		connection->state = CONNECTION_OPEN;
		return CONNECTION_SECURE;
	case TLS_WANT_READ:
		return CONNECTION_WAITS;
	case TLS_WANT_WRITE:
		event_add(&connection->writable, NULL);
		return CONNECTION_WAITS;
	case TLS_ENDED:
	case TLS_FAILED:
		break;
	}
	return fail(connection, ERR_NOT_OURS,
	    connection->side == TLS_CLIENT ? "no registrar answers there" :
					     "it does not speak TLS 1.3 as registrars do");
}

/* Read one TLS record. */
static enum tls_result
read_record(struct connection *connection)
{
	struct link *link = &connection->link;

	lock(connection);
	enum tls_result result = link_fill(link);
	connection->has_more = link->tls->ops->has_more(link->session);
	unlock(connection);
	connection->records_left--;
	return result;
}

static enum connection_event
next_frame(struct connection *connection)
{
	struct link *link = &connection->link;
	bool has_read = false;

	for (;;) {
		if (connection->is_refused)
			link_discard_input(link);
		enum status status = link_next(link, &connection->type, &connection->body);
		if (status == OK)
			return CONNECTION_FRAME;
		if (status != ERR_NOT_FOUND)
			return fail(connection, status, "it sent a malformed or oversized frame");
		if (has_read && link_has_partial_frame(link) &&
		    clock_mono_ms() >= connection->partial_ms) {
			connection->partial_ms = clock_mono_ms() + PARTIAL_MS;
			return CONNECTION_PARTIAL;
		}
		if (!connection->has_more)
			return CONNECTION_WAITS;
		if (connection->records_left == 0) {
			event_active(&connection->readable, EV_READ, 0);
			return CONNECTION_WAITS;
		}
		switch (read_record(connection)) {
		case TLS_DONE:
			has_read = true;
			break;
		case TLS_WANT_READ:
			return CONNECTION_WAITS;
		case TLS_WANT_WRITE:
			event_add(&connection->writable, NULL);
			return CONNECTION_WAITS;
		case TLS_ENDED:
		case TLS_FAILED:
			return fail(connection, ERR_CLOSED, "it ended the connection");
		}
	}
}

enum connection_event
connection_next(struct connection *connection)
{
	if (connection->state == CONNECTION_CONNECTING) {
		int error = link_connected(&connection->link);
		if (error != 0)
			return fail(connection, ERR_NOT_RUNNING, strerror(error));
		connection->state = CONNECTION_HANDSHAKING;
		event_add(&connection->readable, NULL);
		connection_set_deadline(connection, GREET_MS);
	}
	if (connection->state == CONNECTION_SILENT) {
		const struct link silent = connection->link;
		connection->state = CONNECTION_HANDSHAKING;
		if (link_open(&connection->link, silent.fd, silent.tls, TLS_SERVER) == OK)
			return CONNECTION_FIRST_BYTES;
		connection->link.fd = -1; /* link_open has closed it */
		return fail(connection, ERR_CLOSED, "no memory");
	}
	if (connection->state == CONNECTION_HANDSHAKING)
		return handshake(connection);
	return next_frame(connection);
}
