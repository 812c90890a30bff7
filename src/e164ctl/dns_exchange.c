/*
 * Exchanges messages over TCP and TLS. Each query has a connection of its own.
 */
#include "e164ctl/dns_exchange.h"

#include "base/check.h"
#include "base/sys/clock.h"
#include "base/sys/duration.h"
#include "crypto/crypto.h"
#include "crypto/tls.h"

#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum { PREFIX = 2 }; /* bytes of the length before each message */

struct connection {
	int fd; /* blocks without TLS, for at most limit_ms a call */
	const struct tls_ops *ops;
	struct tls_session *session; /* NULL: without TLS */
	uint64_t deadline_ms;        /* with TLS */
};

/* @return the socket; -1 if the server cannot be reached. */
static int
open_socket(const struct exchange_server *server)
{
	const struct timeval limit = duration_timeval(server->limit_ms);
	const struct sockaddr *address = (const struct sockaddr *)&server
					     ->address.storage;
	int fd = socket(address->sa_family, SOCK_STREAM | SOCK_CLOEXEC, 0);

	if (fd < 0)
		return -1;
	if (setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit) ==
		0 &&
	    setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit) ==
		0 &&
	    connect(fd, address, server->address.len) == 0)
		return fd;
	close(fd);
	return -1;
}

/* @return false if the connection has ended or the deadline has passed. */
static bool
tls_wait(const struct connection *connection, enum tls_result result)
{
	return tls_await(connection->fd, -1, result, connection->deadline_ms) ==
	    OK;
}

/* Write all bytes. @return false as tls_wait. */
static bool
write_all(const struct connection *connection, const uint8_t *data, size_t len)
{
	while (len > 0) {
		size_t n = 0;
		if (connection->session != NULL) {
			if (!tls_wait(connection,
				connection->ops->write(connection->session,
				    data, len, &n)))
				return false;
		} else {
			ssize_t sent = send(connection->fd, data, len,
			    MSG_NOSIGNAL);
			if (sent <= 0 && errno != EINTR)
				return false;
			n = sent > 0 ? (size_t)sent : 0;
		}
		data += n;
		len -= n;
	}
	return true;
}

/* Read exactly len bytes. @return false as tls_wait. */
static bool
read_all(const struct connection *connection, uint8_t *out, size_t len)
{
	while (len > 0) {
		size_t n = 0;
		if (connection->session != NULL) {
			if (!tls_wait(connection,
				connection->ops->read(connection->session, out,
				    len, &n)))
				return false;
		} else {
			ssize_t got = recv(connection->fd, out, len, 0);
			if (got == 0 || (got < 0 && errno != EINTR))
				return false;
			n = got > 0 ? (size_t)got : 0;
		}
		out += n;
		len -= n;
	}
	return true;
}

/* Begin TLS, and check that this is the right server before it gets
 * anything. */
static enum status
begin_tls(struct connection *connection, const struct exchange_server *server,
    struct reason *reason)
{
	/* or the query would wait for the handshake to be acknowledged */
	const int at_once = 1;
	char text[NET_ADDRESS_TEXT];
	char pins[2][TLS_PIN_TEXT];
	enum tls_result result;
	struct hash key;

	(void)setsockopt(connection->fd, IPPROTO_TCP, TCP_NODELAY, &at_once,
	    sizeof at_once);
	(void)fcntl(connection->fd, F_SETFL, O_NONBLOCK);
	connection->ops = server->tls->ops;
	connection->session = connection->ops->open(server->tls->context,
	    connection->fd, TLS_CLIENT);
	if (connection->session == NULL)
		check_fail("memory", "a TLS session", __FILE__, __LINE__);
	do {
		result = connection->ops->handshake(connection->session);
	} while (tls_wait(connection, result) && result != TLS_DONE);
	net_address_format(text, sizeof text, &server->address);
	if (result != TLS_DONE ||
	    !connection->ops->peer_key(connection->session, &key)) {
		reason_set(reason,
		    "nothing was sent: %s does not speak DNS over TLS; use an "
		    "address of the registrar's listen.tls",
		    text);
		return ERR_NOT_OURS;
	}
	if (memcmp(&key, &server->key, sizeof key) == 0)
		return OK;
	reason_set(reason,
	    "nothing was sent: %s has another key than --tls names: expected "
	    "%s, found %s",
	    text, tls_pin_format(pins[0], &server->key),
	    tls_pin_format(pins[1], &key));
	return ERR_NOT_OURS;
}

/* Write length and message in one piece (RFC 7766 8). Wipe it afterwards, as it
 * may contain a PIN. */
static bool
write_message(const struct connection *connection, struct blob query)
{
	uint8_t piece[PREFIX + NET_TCP_MAX];

	put_u16(piece, (uint16_t)query.len);
	memcpy(piece + PREFIX, query.data, query.len);
	bool is_sent = write_all(connection, piece, PREFIX + query.len);
	sec_wipe(piece, PREFIX + query.len);
	return is_sent;
}

enum status
exchange(const struct exchange_server *server, struct blob query,
    struct exchange_answer *answer, struct reason *reason)
{
	struct connection connection = { .fd = open_socket(server) };
	uint8_t prefix[PREFIX];
	enum status status = OK;

	require(query.len <= NET_TCP_MAX);
	if (connection.fd < 0)
		return ERR_NOT_RUNNING;
	connection.deadline_ms = clock_mono_ms() + server->limit_ms;
	if (server->tls != NULL)
		status = begin_tls(&connection, server, reason);
	connection.deadline_ms = clock_mono_ms() + server->limit_ms;
	if (status == OK && !write_message(&connection, query))
		status = ERR_TIMED_OUT;
	for (bool is_more = true; status == OK && is_more;) {
		connection.deadline_ms = clock_mono_ms() + server->limit_ms;
		if (!read_all(&connection, prefix, sizeof prefix) ||
		    !read_all(&connection, answer->bytes, get_u16(prefix))) {
			status = ERR_TIMED_OUT;
			break;
		}
		answer->len = get_u16(prefix);
		is_more = answer->on_message != NULL &&
		    answer->on_message(answer->arg);
	}
	if (connection.session != NULL) {
		connection.ops->finish(connection.session);
		connection.ops->close(connection.session);
	}
	close(connection.fd);
	return status;
}
