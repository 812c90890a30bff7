/*
 * net/thread: how the sockets of a query thread share its time.
 */
#include "unit/unit.h"

#include "net/net.h"
#include "net/udp.h"
#include "base/sys/clock.h"

#include <netinet/in.h>
#include <semaphore.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

enum { CLIENTS = 20 };

static struct net_address address;
static int udp;            /* a client */
static sem_t are_all_here; /* the TCP messages */
static unsigned n_tcp;     /* messages answered */
static unsigned n_before;  /* of them before the UDP message */

static void *
thread_start(void *arg, unsigned thread)
{
	(void)arg;
	(void)thread;
	return &n_tcp;
}

static void
nothing(void *arg)
{
	(void)arg;
}

/* A message over TCP takes a millisecond. While the second is answered, a
 * client sends one over UDP. */
static size_t
answer(void *arg, const struct net_origin *origin, const uint8_t *in, size_t len, uint8_t *out,
    size_t cap)
{
	(void)arg;
	(void)cap;
	memcpy(out, in, len);
	if (net_origin_transport(origin) == NET_UDP) {
		n_before = n_tcp;
		return len;
	}
	if (++n_tcp == 1)
		sem_wait(&are_all_here);
	if (n_tcp == 2)
		assert_int_equal(send(udp, "u", 1, 0), 1);
	uint64_t now_ms = clock_mono_ms();
	while (clock_mono_ms() == now_ms)
		continue;
	return len;
}

static const struct net_service service = { .thread_start = thread_start,
	.thread_stop = nothing,
	.batch_begin = nothing,
	.batch_end = nothing,
	.sleep = nothing,
	.wake = nothing,
	.answer = answer };

static int
connect_client(int type)
{
	const struct timeval timeout = { .tv_sec = 180 };
	int fd = socket(AF_INET, type, 0);

	assert_true(fd >= 0);
	assert_int_equal(connect(fd, (struct sockaddr *)&address.storage, address.len), 0);
	setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
	return fd;
}

/* Rule: a query over UDP does not wait until all TCP connections have had their
 * turn. */
TEST(thread__slow_tcp_messages__udp_between)
{
	const struct net_limits limits = { 0 };
	struct reason reason = { "" };
	struct net *net = NULL;
	uint8_t in[8];
	int tcp[CLIENTS];

	sem_init(&are_all_here, 0, 0);
	assert_int_equal(net_address_parse(&address, "127.0.0.1@1", &reason), OK);
	memset((uint8_t *)&address.storage + 2, 0, 2); /* any port */
	assert_int_equal(net_start(&net, &address, 1, 1, &service, &limits, &reason), OK);
	address = net_bound(net, 0);
	udp = connect_client(SOCK_DGRAM);
	for (int i = 0; i < CLIENTS; i++) {
		tcp[i] = connect_client(SOCK_STREAM);
		assert_int_equal(send(tcp[i], "\0\1t", 3, 0), 3);
	}
	sem_post(&are_all_here);
	assert_int_equal(recv(udp, in, sizeof in, 0), 1);
	for (int i = 0; i < CLIENTS; i++) {
		assert_int_equal(recv(tcp[i], in, 3, MSG_WAITALL), 3);
		close(tcp[i]);
	}
	close(udp);
	net_stop(net);
	assert_in_range(n_before, 2, CLIENTS / 2);
	sem_destroy(&are_all_here);
}

static bool
always(void *arg)
{
	(void)arg;
	return true;
}

/* Rule: queries that need new signatures do not keep the thread for all rounds.
 * The service can end the turn, and no message is lost by that. */
TEST(udp_turn__service_ends_it__one_batch)
{
	struct sockaddr_in *any = (struct sockaddr_in *)&address.storage;
	struct udp_counters counters = { .received = { 0 } };
	struct net_service slow = service;
	int fd = socket(AF_INET, SOCK_DGRAM | SOCK_NONBLOCK, 0);

	slow.is_turn_over = always;
	*any = (struct sockaddr_in){ .sin_family = AF_INET,
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
	address.len = sizeof *any;
	assert_int_equal(bind(fd, (struct sockaddr *)any, address.len), 0);
	assert_int_equal(getsockname(fd, (struct sockaddr *)any, &address.len), 0);
	udp = connect_client(SOCK_DGRAM);
	for (int i = 0; i < UDP_BATCH + 1; i++)
		assert_int_equal(send(udp, "u", 1, 0), 1);
	struct udp *batches = udp_create(&slow, NULL, &counters);
	assert_true(udp_turn(batches, NULL, fd));
	assert_int_equal(counter_read(&counters.sent), UDP_BATCH);
	assert_true(udp_turn(batches, NULL, fd));
	assert_int_equal(counter_read(&counters.sent), UDP_BATCH + 1);
	udp_destroy(batches);
	close(udp);
	close(fd);
}

TEST_MAIN(NULL, NULL)
