/*
 * net: messages that have arrived are answered, even when the server stops or
 * changes its addresses. The service echoes each message. 'w' blocks its thread
 * until the test releases it, so that later messages are certainly queued in
 * the sockets; 'B' detaches its connection. Real sockets on loopback, no clock.
 */
#include "unit/unit.h"

#include "net/clients.h"
#include "net/net.h"
#include "net/thread_state.h"

#include <event2/event.h>

#include <errno.h>
#include <netinet/in.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdatomic.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

enum { CLIENTS = 40, QUERIES = 20 };

static sem_t waits;       /* a thread is in 'w' */
static sem_t goes;        /* it may go on */
static sem_t is_detached; /* a connection is */
static struct net_ticket *detached;

static void *
service_start(void *arg, unsigned thread)
{
	(void)thread;
	return arg;
}

static void
nothing(void *arg)
{
	(void)arg;
}

static size_t
answer(void *arg, const struct net_origin *origin, const uint8_t *in, size_t len, uint8_t *out,
    size_t cap)
{
	(void)arg;
	if (len > cap || len == 0)
		return 0;
	if (in[0] == 'B') {
		assert_non_null(net_detach(origin, NULL));
		return 0;
	}
	if (in[0] == 'w') {
		sem_post(&waits);
		sem_wait(&goes);
	}
	memcpy(out, in, len);
	return len;
}

/* Called when the connection is detached, and again when it is returned. */
static void
resume(void *arg, struct net_ticket *ticket, void *ticket_arg)
{
	(void)arg;
	(void)ticket_arg;
	if (detached == ticket)
		net_release(ticket);
	else
		detached = ticket;
	sem_post(&is_detached);
}

static const struct net_service service = { .thread_start = service_start,
	.thread_stop = nothing,
	.batch_begin = nothing,
	.batch_end = nothing,
	.sleep = nothing,
	.wake = nothing,
	.answer = answer,
	.resume = resume };

static const struct net_limits defaults;

static atomic_bool has_no_memory; /* for one port of a thread */

int __real_event_add(struct event *event, const struct timeval *timeout);
int __wrap_event_add(struct event *event, const struct timeval *timeout);

int
__wrap_event_add(struct event *event, const struct timeval *timeout)
{
	int type = 0;
	socklen_t len = sizeof type;

	if (getsockopt(event_get_fd(event), SOL_SOCKET, SO_TYPE, &type, &len) == 0 &&
	    type == SOCK_DGRAM && atomic_exchange(&has_no_memory, false))
		return -1;
	return __real_event_add(event, timeout);
}

static bool
can_bind(const struct net_address *address, int type)
{
	int fd = socket(address->storage.ss_family, type, 0);
	bool can = bind(fd, (const struct sockaddr *)&address->storage, address->len) == 0;

	close(fd);
	return can;
}

/* A free port of an address: none that the kernel gives to clients, which could
 * have it before it is used. */
static struct net_address
free_address(const char *host)
{
	struct net_address address;
	struct reason reason;
	char text[NET_ADDRESS_TEXT];

	do {
		uint16_t random = 0;
		assert_int_equal(getrandom(&random, sizeof random, 0), sizeof random);
		snprintf(text, sizeof text, "%s@%u", host, 10000u + random % 20000u);
		assert_int_equal(net_address_parse(&address, text, &reason), OK);
	} while (!can_bind(&address, SOCK_STREAM) || !can_bind(&address, SOCK_DGRAM));
	return address;
}

static struct net *
start(const struct net_address *address, unsigned threads)
{
	struct net *net = NULL;
	struct reason reason = { "" };

	assert_int_equal(net_start(&net, address, 1, threads, &service, &defaults, &reason), OK);
	return net;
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

/* Clients with queries on their way to a server whose only thread waits. */
struct crowd {
	int waiting; /* whose query makes the thread wait */
	int udp[CLIENTS];
	int tcp[CLIENTS];  /* connected before the thread waits */
	int late[CLIENTS]; /* connected, not accepted */
};

static void
crowd_send(struct crowd *crowd, const struct net_address *address)
{
	sem_init(&waits, 0, 0);
	sem_init(&goes, 0, 0);
	for (int i = 0; i < CLIENTS; i++)
		crowd->tcp[i] = dial(address, SOCK_STREAM);
	crowd->waiting = dial(address, SOCK_DGRAM);
	assert_int_equal(send(crowd->waiting, "w", 1, 0), 1);
	sem_wait(&waits);
	for (int i = 0; i < CLIENTS; i++) {
		crowd->udp[i] = dial(address, SOCK_DGRAM);
		crowd->late[i] = dial(address, SOCK_STREAM);
		for (int n = 0; n < QUERIES; n++) {
			assert_int_equal(send(crowd->udp[i], "u", 1, 0), 1);
			assert_int_equal(send(crowd->tcp[i], "\0\1t", 3, 0), 3);
			assert_int_equal(send(crowd->late[i], "\0\1l", 3, 0), 3);
		}
	}
}

/* All are answered; then TCP ends in order (is_end). */
static void
crowd_read(struct crowd *crowd, bool is_end)
{
	uint8_t got[3 * QUERIES + 1];

	assert_int_equal(recv(crowd->waiting, got, 1, 0), 1);
	close(crowd->waiting);
	for (int i = 0; i < CLIENTS; i++) {
		const int conns[] = { crowd->tcp[i], crowd->late[i] };
		for (int n = 0; n < QUERIES; n++)
			assert_int_equal(recv(crowd->udp[i], got, 1, 0), 1);
		close(crowd->udp[i]);
		for (int n = 0; n < 2; n++) {
			assert_int_equal(
			    recv(conns[n], got, (size_t)3 * QUERIES, MSG_WAITALL), 3 * QUERIES);
			if (is_end)
				assert_int_equal(recv(conns[n], got, 1, 0), 0);
			else
				assert_int_equal(send(conns[n], "\0\1t", 3, 0), 3);
			if (!is_end)
				assert_int_equal(recv(conns[n], got, 3, MSG_WAITALL), 3);
			close(conns[n]);
		}
	}
}

static void *
stop(void *net)
{
	net_stop(net);
	return NULL;
}

/* Rule: the end answers what is in the sockets: UDP, connections with queries
 * not read, connections not accepted. */
TEST(net_stop__queries_in_sockets__answered)
{
	static const char *const hosts[] = { "127.0.0.1", "0.0.0.0", "::1" };

	for (int i = 0; i < 3; i++) {
		struct crowd crowd;
		pthread_t thread;
		struct net_address address = free_address(hosts[i]);
		struct net *net = start(&address, 1);
		crowd_send(&crowd, &address);
		pthread_create(&thread, NULL, stop, net);
		sem_post(&goes);
		pthread_join(thread, NULL);
		crowd_read(&crowd, true);
	}
}

/* Rule: a client that sends on and on, and one that never reads, do not keep
 * the server from its end. */
TEST(net_stop__client_that_does_not_read__ends)
{
	static uint8_t message[2 + 65535];
	struct net_address address = free_address("127.0.0.1");
	struct net *net = start(&address, 2);

	message[0] = message[1] = 0xff;
	int bad = dial(&address, SOCK_STREAM);
	while (send(bad, message, sizeof message, MSG_DONTWAIT) > 0)
		continue;
	int idle = dial(&address, SOCK_STREAM);
	net_stop(net);
	close(bad);
	close(idle);
}

struct change_order {
	struct net *net;
	const struct net_address *addresses;
	size_t n;
	struct reason reason;
	enum status status;
};

static void *
change(void *arg)
{
	struct change_order *order = arg;

	order->status =
	    net_change(order->net, order->addresses, order->n, &defaults, &order->reason);
	return NULL;
}

/* Rule: an address that goes answers what has arrived; connections made there
 * live on; a new query there is refused by the kernel, one at the new address
 * is answered. */
TEST(net_change__other_address__nothing_lost)
{
	struct net_address old = free_address("127.0.0.1");
	struct net_address new = free_address("127.0.0.1");
	struct net *net = start(&old, 1);
	struct change_order order = { .net = net, .addresses = &new, .n = 1 };
	struct crowd crowd;
	pthread_t thread;
	uint8_t got[1];

	crowd_send(&crowd, &old);
	pthread_create(&thread, NULL, change, &order);
	sem_post(&goes);
	pthread_join(thread, NULL);
	assert_int_equal(order.status, OK);
	crowd_read(&crowd, false);
	int fd = dial(&new, SOCK_DGRAM);
	assert_int_equal(send(fd, "x", 1, 0), 1);
	assert_int_equal(recv(fd, got, 1, 0), 1);
	close(fd);
	fd = dial(&old, SOCK_DGRAM);
	assert_int_equal(send(fd, "x", 1, 0), 1);
	assert_int_equal(recv(fd, got, 1, 0), -1);
	assert_int_equal(errno, ECONNREFUSED);
	close(fd);
	/* and back again, while queries arrive at the new one */
	crowd_send(&crowd, &new);
	order.addresses = &old;
	pthread_create(&thread, NULL, change, &order);
	sem_post(&goes);
	pthread_join(thread, NULL);
	assert_int_equal(order.status, OK);
	crowd_read(&crowd, false);
	net_stop(net);
}

/* Rule: sockets of an address that stays are not touched. */
TEST(net_change__one_more__both_answer)
{
	struct net_address both[2] = { free_address("127.0.0.1"), free_address("::1") };
	struct net *net = start(&both[0], 3);
	struct reason reason;
	uint8_t got[1];

	int old = dial(&both[0], SOCK_DGRAM);
	assert_int_equal(net_change(net, both, 2, &defaults, &reason), OK);
	for (int i = 0; i < 50; i++) {
		int new = dial(&both[1], SOCK_DGRAM);
		assert_int_equal(send(old, "x", 1, 0), 1);
		assert_int_equal(send(new, "y", 1, 0), 1);
		assert_int_equal(recv(old, got, 1, 0), 1);
		assert_int_equal(recv(new, got, 1, 0), 1);
		close(new);
	}
	close(old);
	net_stop(net);
}

/* Rule: if another server has a new address, nothing changes. */
TEST(net_change__address_in_use__as_it_was)
{
	struct net_address good = free_address("127.0.0.1");
	struct net_address wanted[3] = { free_address("127.0.0.1"), free_address("127.0.0.1"),
		good };
	struct net *net = start(&good, 2);
	struct reason reason = { "" };
	uint8_t got[1];

	int other = socket(AF_INET, SOCK_DGRAM, 0);
	assert_int_equal(bind(other, (struct sockaddr *)&wanted[1].storage, wanted[1].len), 0);
	assert_int_equal(net_change(net, wanted, 3, &defaults, &reason), ERR_EXISTS);
	assert_non_null(strstr(reason.text, "cannot listen on 127.0.0.1:"));
	int fd = dial(&good, SOCK_DGRAM);
	assert_int_equal(send(fd, "x", 1, 0), 1);
	assert_int_equal(recv(fd, got, 1, 0), 1);
	close(fd);
	/* the first was opened and is free again */
	int again = socket(AF_INET, SOCK_DGRAM, 0);
	assert_int_equal(bind(again, (struct sockaddr *)&wanted[0].storage, wanted[0].len), 0);
	close(again);
	close(other);
	net_stop(net);
}

static void
ask(const struct net_address *address)
{
	uint8_t got[1];
	int udp = dial(address, SOCK_DGRAM);

	assert_int_equal(send(udp, "x", 1, 0), 1);
	assert_int_equal(recv(udp, got, 1, 0), 1);
	close(udp);
}

/* Rule: an address may become one that has it in it, and back; its own sockets
 * are nobody else's. */
TEST(net_change__all_addresses_and_back__answered)
{
	struct net_address one = free_address("127.0.0.1");
	struct net_address all = one;
	struct net *net = start(&one, 2);
	struct reason reason;

	((struct sockaddr_in *)&all.storage)->sin_addr.s_addr = htonl(INADDR_ANY);
	for (unsigned i = 0; i < 3; i++) {
		assert_int_equal(net_change(net, &all, 1, &defaults, &reason), OK);
		ask(&one);
		assert_int_equal(net_change(net, &one, 1, &defaults, &reason), OK);
		ask(&one);
	}
	net_stop(net);
}

/* Rule: a thread without memory is no reason to say that nothing changed: the
 * others answer at the new address. */
TEST(net_change__thread_without_memory__changed_and_said)
{
	struct net_address old = free_address("127.0.0.1");
	struct net_address new = free_address("127.0.0.1");
	struct net *net = start(&old, 2);
	struct reason reason;

	atomic_store(&has_no_memory, true);
	assert_int_equal(net_change(net, &new, 1, &defaults, &reason), OK);
	assert_false(atomic_load(&has_no_memory));
	assert_non_null(strstr(reason.text, "1 of 2 threads"));
	for (unsigned i = 0; i < 20; i++)
		ask(&new);
	assert_int_equal(net_change(net, &old, 1, &defaults, &reason), OK);
	assert_string_equal(reason.text, "");
	ask(&old);
	net_stop(net);
}

/* Rule: a running transfer does not keep its address bound. */
TEST(net_change__back_while_one_is_detached__answered)
{
	struct net_address old = free_address("127.0.0.1");
	struct net_address new = free_address("127.0.0.1");
	struct net *net = start(&old, 1);
	struct reason reason;

	int borrower = dial(&old, SOCK_STREAM);
	assert_int_equal(send(borrower, "\0\1B", 3, 0), 3);
	sem_wait(&is_detached);
	assert_int_equal(net_change(net, &new, 1, &defaults, &reason), OK);
	ask(&new);
	assert_int_equal(net_change(net, &old, 1, &defaults, &reason), OK);
	ask(&old);
	net_post(detached);
	sem_wait(&is_detached);
	close(borrower);
	net_stop(net);
}

/* Rule: new limits hold at once; open connections stay and are counted. */
TEST(clients_limit__smaller_and_larger__counted_on)
{
	struct clients *clients = clients_create(4, 2);
	struct client_key keys[200];

	for (int i = 0; i < 200; i++)
		keys[i] = (struct client_key){ { (uint8_t)i, 1 } };
	for (int i = 0; i < 4; i++)
		assert_int_equal(clients_enter(clients, &keys[i]), OK);
	assert_int_equal(clients_limit(clients, 2, 1), OK);
	assert_int_equal(clients_enter(clients, &keys[5]), ERR_FULL);
	assert_int_equal(clients_enter(clients, &keys[1]), ERR_REFUSED);
	/* 200, and the slots for known clients */
	assert_int_equal(clients_limit(clients, 213, 0), OK);
	for (int i = 4; i < 200; i++)
		assert_int_equal(clients_enter(clients, &keys[i]), OK);
	assert_int_equal(clients_enter(clients, &keys[1]), ERR_FULL);
	for (int i = 0; i < 200; i++) {
		assert_int_equal(clients_held(clients, &keys[i]), 1);
		clients_leave(clients, &keys[i]);
	}
	assert_int_equal(clients_open(clients), 0);
	clients_destroy(clients);
}

/* Rule: a client that connects while the start fails does no harm. */
TEST(thread_destroy__never_started__client_dropped)
{
	const struct net_limits limits = { 10, 0, 1000, 1000, 1000 };
	struct clients *clients = clients_create(10, 0);
	const struct thread_config config = {
		.service = &service, .limits = &limits, .clients = clients
	};
	struct net_address address = free_address("127.0.0.1");
	struct thread *thread = NULL;
	struct reason reason;

	assert_int_equal(thread_create(&thread, &config, &reason), OK);
	assert_int_equal(thread_listen(thread, &address, &reason), OK);
	int fd = socket(AF_INET, SOCK_STREAM, 0);
	assert_int_equal(connect(fd, (struct sockaddr *)&address.storage, address.len), 0);
	thread_destroy(thread);
	assert_int_equal(clients_open(clients), 0);
	close(fd);
	clients_destroy(clients);
}

TEST_MAIN(NULL, NULL)
