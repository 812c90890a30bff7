/*
 * net/ticket, net/tcp: lending a connection for an answer of any length, over a
 * socket pair, turn by turn.
 */
#include "unit/unit.h"

#include "net/tcp.h"
#include "net/ticket.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

static struct tcp_counters counters;
static struct tcp tcp;
static struct tickets tickets;
static struct net_ticket *detached;
static struct net_ticket *other; /* a deferred answer */
static int peer;
static struct conn *conn;

/* 'B' detaches the connection; 'D' defers the answer; others are echoed. */
static size_t
answer(void *arg, const struct net_origin *origin, const uint8_t *in, size_t len, uint8_t *out,
    size_t cap)
{
	(void)arg;
	(void)cap;
	if (in[0] == 'B') {
		detached = net_detach(origin, &detached);
		assert_non_null(detached);
		return 0;
	}
	if (in[0] == 'D') {
		other = net_defer(origin, &other);
		assert_non_null(other);
		return 0;
	}
	memcpy(out, in, len);
	return len;
}

static void
batch(void *arg)
{
	(void)arg;
}

static const struct net_service service = {
	.batch_begin = batch, .batch_end = batch, .answer = answer
};
static const struct net_limits limits = {
	.tcp_clients = 10, .tcp_idle_ms = 1000, .tcp_message_ms = 500, .tcp_write_ms = 300
};

static int
setup(void **state)
{
	static const struct client_key key;
	int fds[2];

	(void)state;
	detached = other = NULL;
	assert_int_equal(tcp_init(&tcp, &service, &tickets, &limits, NULL, &counters), OK);
	assert_int_equal(tickets_init(&tickets, NULL), OK);
	assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM, 0, fds), 0);
	for (int i = 0; i < 2; i++)
		assert_int_equal(fcntl(fds[i], F_SETFL, O_NONBLOCK), 0);
	peer = fds[0];
	conn = tcp_open(&tcp, fds[1], &key, NULL, 0);
	assert_non_null(conn);
	return 0;
}

static void
close_conn(void)
{
	tickets_forget(&tickets, conn);
	tcp_close(conn);
	conn = NULL;
}

/* A turn, as the query thread gives it. */
static enum conn_want
turn(uint64_t now_ms)
{
	enum conn_want want = conn_turn(conn, now_ms);

	if (want == WANT_DETACH)
		ticket_detach(detached);
	return want;
}

static int
teardown(void **state)
{
	(void)state;
	if (conn != NULL)
		close_conn();
	close(peer);
	tickets_fini(&tickets);
	tcp_fini(&tcp);
	return 0;
}

#define FIXTURE setup, teardown

static void
say(const char *bytes, size_t len)
{
	assert_int_equal(write(peer, bytes, len), (ssize_t)len);
}

static void
expect(const char *bytes, size_t len)
{
	char got[64];

	assert_int_equal(read(peer, got, sizeof got), (ssize_t)len);
	assert_memory_equal(got, bytes, len);
}

static void
expect_nothing(void)
{
	char got[64];

	assert_int_equal(read(peer, got, sizeof got), -1);
	assert_int_equal(errno, EAGAIN);
}

/* Rule: a connection is detached when all earlier messages are answered; later
 * ones wait until it is released. */
TEST(net_detach__others_on_the_way__after_them, FIXTURE)
{
	say("\0\1x"
	    "\0\1D"
	    "\0\1B"
	    "\0\1y",
	    12);
	assert_int_equal(turn(1), WANT_REPLY);
	expect("\0\1x", 3);
	assert_null(tickets_drain(&tickets)); /* D has no answer yet */
	net_reply(other, (const uint8_t *)"d", 1);
	net_release(other);
	assert_ptr_equal(tickets_due(&tickets), conn);
	assert_int_equal(turn(2), WANT_DETACH);
	expect("\0\1d", 3);
	assert_ptr_equal(tickets_drain(&tickets), detached);

	int fd = net_detached_socket(detached);
	assert_true(fd >= 0);
	assert_int_equal(turn(3), WANT_DETACH);
	assert_null(tickets_drain(&tickets)); /* the ticket is posted once */
	assert_int_equal(write(fd, "\0\1z", 3), 3);
	expect("\0\1z", 3);
	close(fd);
	net_release(detached);
	assert_ptr_equal(tickets_due(&tickets), conn);
	assert_int_equal(turn(4), WANT_READ);
	expect("\0\1y", 3);
}

/* Rule: none of our timeouts ends a detached connection. */
TEST(net_detach__long__not_expired, FIXTURE)
{
	say("\0\1B", 3);
	assert_int_equal(turn(1), WANT_DETACH);
	assert_null(tcp_expired(&tcp, 1000000));
	expect_nothing();
	assert_ptr_equal(tickets_drain(&tickets), detached);
	net_release(detached);
	(void)tickets_due(&tickets);
}

/* Rule: closing a detached connection shuts down the other thread's
 * descriptor. */
TEST(tcp_close__detached__socket_shut_down, FIXTURE)
{
	say("\0\1B", 3);
	assert_int_equal(turn(1), WANT_DETACH);
	assert_ptr_equal(tickets_drain(&tickets), detached);
	int fd = net_detached_socket(detached);
	close_conn();
	assert_int_equal(send(fd, "x", 1, MSG_NOSIGNAL), -1);
	assert_int_equal(errno, EPIPE);
	close(fd);
	net_release(detached);
}

/* Rule: if the connection closes before it is detached, the ticket is still
 * posted, once. */
TEST(tcp_close__before_the_detached__borrower_told, FIXTURE)
{
	say("\0\1D"
	    "\0\1B",
	    6);
	assert_int_equal(turn(1), WANT_REPLY);
	close_conn();
	assert_ptr_equal(tickets_drain(&tickets), detached);
	assert_int_equal(net_detached_socket(detached), -1);
	net_release(detached);
	net_release(other);
}

/* Rule: a detached connection that was shut down is closed. */
TEST(net_release__socket_shut_down__closed, FIXTURE)
{
	say("\0\1B"
	    "\0\1x",
	    6);
	assert_int_equal(turn(1), WANT_DETACH);
	assert_ptr_equal(tickets_drain(&tickets), detached);
	int fd = net_detached_socket(detached);
	shutdown(fd, SHUT_RDWR);
	close(fd);
	net_release(detached);
	(void)tickets_due(&tickets);
	assert_int_equal(turn(2), WANT_CLOSE);
}

/* Rule: a client that sends as many questions at once as may be deferred gets
 * all their answers, however long they are together. */
TEST(net_reply__many_long_answers__all_arrive, FIXTURE)
{
	enum { LONG = 4000 };
	static uint8_t answer_bytes[LONG];
	static uint8_t got[NET_CONN_TICKETS_MAX * (LONG + 2)];
	size_t n = 0;

	for (unsigned i = 0; i < NET_CONN_TICKETS_MAX; i++)
		say("\0\1D", 3);
	assert_int_equal(turn(1), WANT_REPLY);
	assert_int_equal(conn->n_tickets, NET_CONN_TICKETS_MAX);
	while (conn->tickets != NULL) {
		struct net_ticket *ticket = conn->tickets;
		net_reply(ticket, answer_bytes, sizeof answer_bytes);
		net_release(ticket);
	}
	assert_ptr_equal(tickets_due(&tickets), conn);
	while (n < sizeof got) {
		assert_int_not_equal(turn(2), WANT_CLOSE);
		ssize_t done = read(peer, got + n, sizeof got - n);
		assert_true(done > 0);
		n += (size_t)done;
	}
	assert_int_equal(turn(3), WANT_READ);
	assert_int_equal(tcp.pool.busy, 0);
}

TEST_MAIN(NULL, NULL)
