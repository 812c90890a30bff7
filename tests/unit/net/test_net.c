/*
 * net: real threads and sockets on loopback, ports chosen by the kernel. The
 * service answers a message with itself, 'n' with nothing. What waits for the
 * other side blocks in the kernel with a generous limit, so no result depends
 * on how fast the machine is.
 */
#include "unit/unit.h"

#include "net/net.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netinet/in.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/time.h>
#include <unistd.h>

enum { THREADS_MAX = 4 };

/* A message whose answer is deferred. */
struct deferred {
	struct deferred *next;
	struct net_ticket *ticket;
	size_t len;
	uint8_t bytes[64];
};

/* Calls of the service, per thread: they must alternate as promised. */
struct seen {
	bool is_asleep;
	bool is_in_batch;
	bool is_stopped;
	bool is_wrong;
	unsigned answers;
	unsigned refused; /* tickets that were not to be had */
	atomic_uint held;
	struct deferred *later; /* tickets not posted yet */
};

static struct seen seen[THREADS_MAX];

static void *
thread_start(void *arg, unsigned thread)
{
	(void)arg;
	return &seen[thread]; /* start() has emptied it */
}

static void
thread_stop(void *arg)
{
	struct seen *s = arg;
	s->is_stopped = true;
}

static void
batch_begin(void *arg)
{
	struct seen *s = arg;
	s->is_wrong = s->is_wrong || s->is_asleep || s->is_in_batch;
	s->is_in_batch = true;
}

static void
batch_end(void *arg)
{
	struct seen *s = arg;
	s->is_wrong = s->is_wrong || !s->is_in_batch;
	s->is_in_batch = false;
}

static void
sleep_begin(void *arg)
{
	struct seen *s = arg;
	s->is_wrong = s->is_wrong || s->is_asleep || s->is_in_batch;
	s->is_asleep = true;
}

static void
wake(void *arg)
{
	struct seen *s = arg;
	s->is_wrong = s->is_wrong || !s->is_asleep;
	s->is_asleep = false;
}

/* 'D': given back at once; 'H': kept until 'R' comes, or the end. */
static size_t
defer(struct seen *s, const struct net_origin *origin, const uint8_t *in, size_t len, uint8_t *out)
{
	struct deferred *later = calloc(1, sizeof *later);

	assert_non_null(later);
	later->len = len < sizeof later->bytes ? len : sizeof later->bytes;
	memcpy(later->bytes, in, later->len);
	later->ticket = net_defer(origin, later);
	if (later->ticket == NULL) {
		free(later);
		s->refused++;
		out[0] = '-';
		return 1;
	}
	if (in[0] == 'D') {
		net_post(later->ticket);
		return 0;
	}
	struct deferred **last = &s->later;
	while (*last != NULL)
		last = &(*last)->next;
	*last = later;
	atomic_fetch_add(&s->held, 1);
	return 0;
}

static void
post_all(struct seen *s)
{
	while (s->later != NULL) {
		struct deferred *later = s->later;
		s->later = later->next;
		net_post(later->ticket);
	}
}

static void
resume(void *arg, struct net_ticket *ticket, void *ticket_arg)
{
	struct seen *s = arg;
	struct deferred *later = ticket_arg;

	s->is_wrong = s->is_wrong || !s->is_in_batch || ticket != later->ticket;
	if (later->len < 2 || later->bytes[1] != '-')
		net_reply(ticket, later->bytes, later->len);
	net_release(ticket);
	free(later);
}

static atomic_bool is_ticking; /* what is held is given back by tick */

static void
tick(void *arg)
{
	struct seen *s = arg;

	s->is_wrong = s->is_wrong || !s->is_in_batch;
	if (is_ticking)
		post_all(s);
}

static size_t
answer(void *arg, const struct net_origin *origin, const uint8_t *in, size_t len, uint8_t *out,
    size_t cap)
{
	struct seen *s = arg;

	s->is_wrong = s->is_wrong || !s->is_in_batch || (len > cap && in[0] != 'L');
	s->answers++;
	if (len == 0 || in[0] == 'n')
		return 0;
	if (in[0] == 'D' || in[0] == 'H')
		return defer(s, origin, in, len, out);
	if (in[0] == 'R')
		post_all(s);
	if (in[0] == 'L') { /* how long was it? */
		for (int i = 0; i < 4; i++)
			out[i] = (uint8_t)(len >> (24 - 8 * i));
		return 4;
	}
	memcpy(out, in, len);
	return len;
}

static const struct net_service service = { .thread_start = thread_start,
	.thread_stop = thread_stop,
	.batch_begin = batch_begin,
	.batch_end = batch_end,
	.sleep = sleep_begin,
	.wake = wake,
	.answer = answer,
	.resume = resume,
	.tick = tick };

/* Address text without its port: port 0 asks the kernel for one. */
static struct net_address
any_port(const char *host)
{
	struct net_address address;
	struct reason reason;
	char text[NET_ADDRESS_TEXT];

	snprintf(text, sizeof text, "%s@1", host);
	assert_int_equal(net_address_parse(&address, text, &reason), OK);
	if (address.storage.ss_family == AF_INET6)
		((struct sockaddr_in6 *)&address.storage)->sin6_port = 0;
	else
		((struct sockaddr_in *)&address.storage)->sin_port = 0;
	return address;
}

static struct net *
start(const char *host, unsigned threads, const struct net_limits *limits)
{
	struct net_address address = any_port(host);
	struct net *net = NULL;
	struct reason reason = { "" };

	/* before there are threads: await_held must not see the last test's */
	for (unsigned i = 0; i < THREADS_MAX; i++)
		seen[i] = (struct seen){ 0 };
	enum status status = net_start(&net, &address, 1, threads, &service, limits, &reason);
	if (status != OK)
		print_error("%s\n", reason.text);
	assert_int_equal(status, OK);
	return net;
}

/* Stop, and see that the calls came as promised. */
static void
stop(struct net *net, unsigned threads)
{
	net_stop(net);
	for (unsigned i = 0; i < threads; i++) {
		assert_true(seen[i].is_stopped);
		assert_false(seen[i].is_wrong);
	}
}

static int
dial(const struct net_address *address, int type)
{
	struct timeval limit = { .tv_sec = 180 };

	int fd = socket(address->storage.ss_family, type, 0);
	assert_true(fd >= 0);
	setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
	assert_int_equal(connect(fd, (const struct sockaddr *)&address->storage, address->len), 0);
	return fd;
}

static void
read_all(int fd, void *data, size_t len)
{
	assert_int_equal(recv(fd, data, len, MSG_WAITALL), (ssize_t)len);
}

static const struct net_limits defaults;

/* Rule: UDP and TCP answer on the same address, from every thread. */
TEST(net_start__two_threads__udp_and_tcp_answer)
{
	struct net *net = start("127.0.0.1", 2, &defaults);
	struct net_address address = net_bound(net, 0);
	uint8_t got[64];

	for (int i = 0; i < 20; i++) {
		int udp = dial(&address, SOCK_DGRAM);
		int tcp = dial(&address, SOCK_STREAM);
		assert_int_equal(send(udp, "n", 1, 0), 1);
		assert_int_equal(send(udp, "hello", 5, 0), 5);
		assert_int_equal(recv(udp, got, sizeof got, 0), 5);
		assert_int_equal(send(tcp, "\0\5hello\0\1n\0\2ab", 14, 0), 14);
		read_all(tcp, got, 11);
		assert_memory_equal(got, "\0\5hello\0\2ab", 11);
		close(udp);
		close(tcp);
	}
	struct net_counters counters = net_counters(net);
	assert_int_equal(counters.udp_received, 40);
	/* counted after it was sent: each thread may be one behind */
	assert_in_range(counters.udp_sent, 18, 20);
	assert_int_equal(counters.tcp_accepted, 20);
	assert_int_equal(counters.tcp_received, 60);
	assert_int_equal(counters.tcp_sent, 40);
	stop(net, 2);
	assert_true(seen[0].answers > 0);
	assert_true(seen[1].answers > 0);
}

/* RFC 1122 4.1.3.5: the answer comes from the address that was asked. */
TEST(udp_turn__wildcard__answers_from_where_asked)
{
	static const char *const hosts[] = { "127.0.0.1", "127.0.0.53" };
	struct net *net = start("0.0.0.0", 1, &defaults);
	struct net_address bound = net_bound(net, 0);
	uint8_t got[64];

	for (int i = 0; i < 2; i++) {
		struct net_address address = any_port(hosts[i]);
		((struct sockaddr_in *)&address.storage)->sin_port =
		    ((struct sockaddr_in *)&bound.storage)->sin_port;
		/* a connected socket hears its peer only */
		int fd = dial(&address, SOCK_DGRAM);
		assert_int_equal(send(fd, "hello", 5, 0), 5);
		assert_int_equal(recv(fd, got, sizeof got, 0), 5);
		close(fd);
	}
	stop(net, 1);
}

static bool
can_bind(const struct net_address *address)
{
	int fd = socket(address->storage.ss_family, SOCK_DGRAM, 0);
	bool can = bind(fd, (const struct sockaddr *)&address->storage, address->len) == 0;

	close(fd);
	return can;
}

/* Rule: IPv6 answers and leaves its port to IPv4 (IPV6_V6ONLY); a machine that
 * has no IPv6 is told so. */
TEST(net_start__ipv6__port_free_for_ipv4)
{
	struct net_address local = any_port("::1");
	struct net_address other = any_port("0.0.0.0");
	struct net *net = NULL;
	struct reason reason = { "" };
	bool is_free = false;
	uint8_t got[64];

	if (!can_bind(&local)) {
		assert_int_equal(
		    net_start(&net, &local, 1, 1, &service, &defaults, &reason), ERR_IO);
		assert_non_null(strstr(reason.text, "::1"));
		return;
	}
	/* another server may have one of the ports in IPv4, but not all */
	for (int i = 0; i < 20 && !is_free; i++) {
		net = start("::", 1, &defaults);
		struct net_address bound = net_bound(net, 0);
		((struct sockaddr_in *)&other.storage)->sin_port =
		    ((struct sockaddr_in6 *)&bound.storage)->sin6_port;
		is_free = can_bind(&other);
		int fd = dial(&bound, SOCK_DGRAM);
		assert_int_equal(send(fd, "hello", 5, 0), 5);
		assert_int_equal(recv(fd, got, sizeof got, 0), 5);
		close(fd);
		stop(net, 1);
	}
	assert_true(is_free);
}

/* Rule: an address that another server has is an error with its name, even
 * though both would share it (SO_REUSEPORT). */
TEST(net_start__address_in_use__exists)
{
	struct net *net = start("127.0.0.1", 1, &defaults);
	struct net_address address = net_bound(net, 0);
	struct net *second = NULL;
	struct reason reason = { "" };
	char text[NET_ADDRESS_TEXT];

	assert_int_equal(
	    net_start(&second, &address, 1, 1, &service, &defaults, &reason), ERR_EXISTS);
	assert_null(second);
	assert_non_null(strstr(reason.text, net_address_format(text, sizeof text, &address)));
	stop(net, 1);
}

/* Rule: if this machine does not have one address yet, the others are
 * served. */
TEST(net_start__address_not_there_yet__starts)
{
	const struct net_address addresses[] = { any_port("192.0.2.1"), any_port("127.0.0.1") };
	struct net *net = NULL;
	struct reason reason = { "" };

	assert_int_equal(net_start(&net, addresses, 2, 2, &service, &defaults, &reason), OK);
	stop(net, 2);
}

/* Rule: over its own limit a client's connection is closed at once; the
 * others stay and answer. */
TEST(net__per_address_limit__third_closed)
{
	const struct net_limits limits = { .tcp_per_address = 2 };
	struct net *net = start("127.0.0.1", 1, &limits);
	struct net_address address = net_bound(net, 0);
	uint8_t got[8];
	int fds[3];

	for (int i = 0; i < 3; i++) {
		fds[i] = dial(&address, SOCK_STREAM);
		if (i == 2)
			break;
		assert_int_equal(send(fds[i], "\0\1a", 3, 0), 3);
		read_all(fds[i], got, 3);
	}
	assert_int_equal(recv(fds[2], got, 1, 0), 0);
	assert_int_equal(net_counters(net).tcp_refused, 1);
	assert_int_equal(send(fds[0], "\0\1a", 3, 0), 3);
	read_all(fds[0], got, 3);
	for (int i = 0; i < 3; i++)
		close(fds[i]);
	stop(net, 1);
}

/* Rule: the loop itself ends clients that are idle or feed by the drip. */
TEST(net__short_limits__clients_ended)
{
	const struct net_limits limits = {
		.tcp_idle_ms = 30, .tcp_message_ms = 30, .tcp_write_ms = 30
	};
	struct net *net = start("127.0.0.1", 1, &limits);
	struct net_address address = net_bound(net, 0);
	uint8_t got[8];

	int idle = dial(&address, SOCK_STREAM);
	int drip = dial(&address, SOCK_STREAM);
	assert_int_equal(send(drip, "\0", 1, 0), 1);
	assert_int_equal(recv(idle, got, 1, 0), 0);
	/* or, if this process was too slow, its byte came after the end */
	assert_true(recv(drip, got, 1, 0) == 0 || errno == ECONNRESET);
	assert_int_equal(net_counters(net).tcp_timed_out, 2);
	assert_int_equal(net_counters(net).tcp_open, 0);
	close(idle);
	close(drip);
	stop(net, 1);
}

/* CVE-2019-6477 and its like: one client with a full pipeline that never
 * reads does not keep another from its answers. */
TEST(net__flood_that_does_not_read__others_answered)
{
	struct net *net = start("127.0.0.1", 1, &defaults);
	struct net_address address = net_bound(net, 0);
	static uint8_t message[2 + 65535];
	uint8_t got[8];

	message[0] = message[1] = 0xff;
	int bad = dial(&address, SOCK_STREAM);
	/* until the server stops reading */
	ssize_t n;
	do
		n = send(bad, message, sizeof message, MSG_DONTWAIT);
	while (n > 0);
	int good = dial(&address, SOCK_STREAM);
	int udp = dial(&address, SOCK_DGRAM);
	for (int i = 0; i < 100; i++) {
		assert_int_equal(send(good, "\0\1a", 3, 0), 3);
		read_all(good, got, 3);
		assert_int_equal(send(udp, "b", 1, 0), 1);
		assert_int_equal(recv(udp, got, 1, 0), 1);
	}
	close(bad);
	close(good);
	close(udp);
	stop(net, 1);
}

/* CVE-2022-0396: connections of clients that hung up or reset are gone. */
TEST(net__clients_hang_up_or_reset__none_left)
{
	struct net *net = start("127.0.0.1", 1, &defaults);
	struct net_address address = net_bound(net, 0);
	struct linger reset = { .l_onoff = 1, .l_linger = 0 };
	uint8_t got[8];

	for (int i = 0; i < 50; i++) {
		int fd = dial(&address, SOCK_STREAM);
		assert_int_equal(send(fd, "\0\1a\0", 4, 0), 4);
		if (i % 2 == 0)
			setsockopt(fd, SOL_SOCKET, SO_LINGER, &reset, sizeof reset);
		close(fd);
	}
	/* once this one is answered it counts; the others go with the turns
	 * that its queries cause */
	int last = dial(&address, SOCK_STREAM);
	int turns = 0;
	do {
		assert_int_equal(send(last, "\0\1a", 3, 0), 3);
		read_all(last, got, 3);
	} while (net_counters(net).tcp_open != 1 && ++turns < 1000);
	assert_int_equal(net_counters(net).tcp_open, 1);
	close(last);
	stop(net, 1);
}

/* Rule: without descriptors the server accepts no connections for a while. Open
 * ones are served, and waiting ones are accepted when there are descriptors. */
TEST(net__no_descriptors__accept_waits)
{
	struct net *net = start("127.0.0.1", 1, &defaults);
	struct net_address address = net_bound(net, 0);
	struct rlimit before;
	uint8_t got[8];

	int first = dial(&address, SOCK_STREAM);
	assert_int_equal(send(first, "\0\1a", 3, 0), 3);
	read_all(first, got, 3);
	int second = socket(AF_INET, SOCK_STREAM, 0);
	struct timeval limit_s = { .tv_sec = 180 };
	setsockopt(second, SOL_SOCKET, SO_RCVTIMEO, &limit_s, sizeof limit_s);
	assert_int_equal(getrlimit(RLIMIT_NOFILE, &before), 0);
	struct rlimit none = before;
	none.rlim_cur = (rlim_t)second + 1;
	/* every number below is taken, so none is left */
	int fill[64];
	int n_fill = 0;
	assert_int_equal(setrlimit(RLIMIT_NOFILE, &none), 0);
	while (n_fill < 64 && (fill[n_fill] = dup(first)) >= 0)
		n_fill++;
	assert_int_equal(
	    connect(second, (const struct sockaddr *)&address.storage, address.len), 0);
	for (int i = 0; i < 20; i++) {
		assert_int_equal(send(first, "\0\1a", 3, 0), 3);
		read_all(first, got, 3);
	}
	assert_int_equal(net_counters(net).tcp_accepted, 1);
	while (n_fill > 0)
		close(fill[--n_fill]);
	assert_int_equal(setrlimit(RLIMIT_NOFILE, &before), 0);
	assert_int_equal(send(second, "\0\1a", 3, 0), 3);
	read_all(second, got, 3);
	close(first);
	close(second);
	stop(net, 1);
}

/* --- deferred answers */

static void
send_framed(int fd, const char *text)
{
	uint8_t frame[66];
	size_t len = strlen(text);

	frame[0] = 0;
	frame[1] = (uint8_t)len;
	memcpy(frame + 2, text, len);
	assert_int_equal(send(fd, frame, len + 2, MSG_NOSIGNAL), (ssize_t)len + 2);
}

static void
expect_framed(int fd, const char *text)
{
	uint8_t frame[66];
	size_t len = strlen(text);

	read_all(fd, frame, len + 2);
	assert_int_equal(frame[1], len);
	assert_memory_equal(frame + 2, text, len);
}

/* Wait until the service holds so many tickets. */
static void
await_held(unsigned n)
{
	while (atomic_load(&seen[0].held) < n)
		usleep(1000);
}

static int
reset_ticking(void **state)
{
	(void)state;
	is_ticking = false;
	return 0;
}

#define FIXTURE reset_ticking, NULL

/* The answer goes where the message came from, on both transports. */
TEST(net_reply__udp_and_tcp__to_who_asked, FIXTURE)
{
	const struct net_limits limits = { 0 };
	uint8_t in[64];

	struct net *net = start("127.0.0.1", 1, &limits);
	struct net_address address = net_bound(net, 0);
	int first = dial(&address, SOCK_DGRAM);
	int second = dial(&address, SOCK_DGRAM);
	int third = dial(&address, SOCK_STREAM);
	assert_int_equal(send(first, "H1", 2, 0), 2);
	assert_int_equal(send(second, "H2", 2, 0), 2);
	send_framed(third, "H3");
	await_held(3);
	send_framed(third, "R");
	expect_framed(third, "R");
	assert_int_equal(recv(first, in, sizeof in, 0), 2);
	assert_memory_equal(in, "H1", 2);
	assert_int_equal(recv(second, in, sizeof in, 0), 2);
	assert_memory_equal(in, "H2", 2);
	expect_framed(third, "H3");
	close(first);
	close(second);
	close(third);
	stop(net, 1);
}

/* RFC 7766 6.2.1.1: a later message may be answered first. */
TEST(net_defer__message_behind_it__answered_before, FIXTURE)
{
	const struct net_limits limits = { 0 };

	struct net *net = start("127.0.0.1", 1, &limits);
	struct net_address address = net_bound(net, 0);
	int fd = dial(&address, SOCK_STREAM);
	send_framed(fd, "H");
	send_framed(fd, "x");
	expect_framed(fd, "x");
	send_framed(fd, "R");
	expect_framed(fd, "R");
	expect_framed(fd, "H");
	close(fd);
	stop(net, 1);
}

/* A connection with as many tickets as it may have is not read from; none of
 * its messages is lost. */
TEST(net_defer__more_than_a_connection_may_have__waits, FIXTURE)
{
	enum { N = NET_CONN_TICKETS_MAX + 10 };
	const struct net_limits limits = { 0 };
	uint8_t in[3 * N];

	struct net *net = start("127.0.0.1", 1, &limits);
	struct net_address address = net_bound(net, 0);
	int fd = dial(&address, SOCK_STREAM);
	int other = dial(&address, SOCK_STREAM);
	for (int i = 0; i < N; i++)
		send_framed(fd, i < NET_CONN_TICKETS_MAX ? "H" : "D");
	await_held(NET_CONN_TICKETS_MAX);
	send_framed(other, "R");
	expect_framed(other, "R");
	read_all(fd, in, sizeof in);
	close(fd);
	close(other);
	stop(net, 1);
	assert_int_equal(seen[0].refused, 0);
}

/* The client is gone: the service is told all the same, nothing breaks. */
TEST(net_reply__connection_gone__nothing_happens, FIXTURE)
{
	const struct net_limits limits = { 0 };

	struct net *net = start("127.0.0.1", 1, &limits);
	struct net_address address = net_bound(net, 0);
	int fd = dial(&address, SOCK_STREAM);
	const struct linger reset = { .l_onoff = 1 };
	setsockopt(fd, SOL_SOCKET, SO_LINGER, &reset, sizeof reset);
	for (int i = 0; i < 5; i++)
		send_framed(fd, "H");
	await_held(5);
	close(fd);
	while (net_counters(net).tcp_open > 0)
		usleep(1000);
	fd = dial(&address, SOCK_STREAM);
	send_framed(fd, "R");
	expect_framed(fd, "R");
	send_framed(fd, "D");
	expect_framed(fd, "D");
	close(fd);
	stop(net, 1);
}

/* The client has said all it wanted: it gets its answers, then the end. */
TEST(net_reply__half_closed__answered_then_closed, FIXTURE)
{
	const struct net_limits limits = { 0 };
	uint8_t end;

	struct net *net = start("127.0.0.1", 1, &limits);
	struct net_address address = net_bound(net, 0);
	int fd = dial(&address, SOCK_STREAM);
	send_framed(fd, "H1");
	send_framed(fd, "H2");
	shutdown(fd, SHUT_WR);
	await_held(2);
	is_ticking = true;
	expect_framed(fd, "H1");
	expect_framed(fd, "H2");
	assert_int_equal(recv(fd, &end, 1, 0), 0);
	close(fd);
	stop(net, 1);
}

/* A ticket may be released without an answer; the connection goes on. */
TEST(net_release__without_answer__connection_goes_on, FIXTURE)
{
	const struct net_limits limits = { 0 };

	struct net *net = start("127.0.0.1", 1, &limits);
	struct net_address address = net_bound(net, 0);
	int fd = dial(&address, SOCK_STREAM);
	send_framed(fd, "D-");
	send_framed(fd, "D");
	expect_framed(fd, "D");
	close(fd);
	stop(net, 1);
}

/* Stopping waits for what is on its way, and sends it. */
TEST(net_stop__tickets_on_their_way__answered_first, FIXTURE)
{
	const struct net_limits limits = { 0 };
	uint8_t in[64];

	struct net *net = start("127.0.0.1", 1, &limits);
	struct net_address address = net_bound(net, 0);
	int udp = dial(&address, SOCK_DGRAM);
	int tcp = dial(&address, SOCK_STREAM);
	assert_int_equal(send(udp, "H1", 2, 0), 2);
	send_framed(tcp, "H2");
	await_held(2);
	is_ticking = true;
	stop(net, 1);
	assert_int_equal(recv(udp, in, sizeof in, 0), 2);
	expect_framed(tcp, "H2");
	assert_int_equal(recv(tcp, in, 1, 0), 0);
	close(udp);
	close(tcp);
}

/* A datagram of the maximum size is received whole. */
TEST(net_udp__largest_datagram__received_whole, FIXTURE)
{
	enum { LEN = 65507 };
	const struct net_limits limits = { 0 };
	static uint8_t out[LEN];
	uint8_t in[64];

	struct net *net = start("127.0.0.1", 1, &limits);
	struct net_address address = net_bound(net, 0);
	int fd = dial(&address, SOCK_DGRAM);
	out[0] = 'L';
	assert_int_equal(send(fd, out, LEN, 0), LEN);
	assert_int_equal(recv(fd, in, sizeof in, 0), 4);
	assert_int_equal(in[0] << 24 | in[1] << 16 | in[2] << 8 | in[3], LEN);
	close(fd);
	stop(net, 1);
}

TEST_MAIN(NULL, NULL)
