/*
 * net/relay: DNS over TLS in front of real query threads. RFC 7858. The service
 * answers a message with itself; 'W' with the client's address and whether it
 * is private.
 */
#include "unit/unit.h"

#include "net/unauth.h"
#include "net/net.h"
#include "crypto/tls.h"
#include "base/sys/log.h"
#include "unit/cluster/raw_peer.h"
#include "unit/temp_dir.h"

#include <arpa/inet.h>
#include <dirent.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <sys/socket.h>

static struct temp_dir dir;
static struct tls tls; /* of both ends */

bool __real_unauth_table_may_handshake(struct unauth_table *unauth_table,
    const struct unauth_conn *unauth, enum unauth_class class_, uint64_t now_ms);
bool __wrap_unauth_table_may_handshake(struct unauth_table *unauth_table,
    const struct unauth_conn *unauth, enum unauth_class class_, uint64_t now_ms);

/* For the limit on handshakes, time stands still. */
bool
__wrap_unauth_table_may_handshake(struct unauth_table *unauth_table,
    const struct unauth_conn *unauth, enum unauth_class class_, uint64_t now_ms)
{
	(void)now_ms;
	return __real_unauth_table_may_handshake(unauth_table, unauth, class_, 0);
}

static void *
thread_start(void *arg, unsigned thread)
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
	char who[NET_ADDRESS_TEXT];

	(void)arg;
	if (len > 0 && in[0] == 'W')
		return (size_t)snprintf((char *)out, cap, "%s %s",
		    net_origin_is_private(origin) ? "private" : "open",
		    net_origin_format(who, sizeof who, origin));
	memcpy(out, in, len);
	return len;
}

static const struct net_service service = { .thread_start = thread_start,
	.thread_stop = nothing,
	.batch_begin = nothing,
	.batch_end = nothing,
	.sleep = nothing,
	.wake = nothing,
	.answer = answer };

static struct net *
start(const struct net_limits *limits)
{
	struct sockaddr_in in4 = { .sin_family = AF_INET, .sin_addr = { htonl(INADDR_LOOPBACK) } };
	struct net_address any = { .len = sizeof in4 };
	struct net *net = NULL;
	struct reason reason = { "" };

	memcpy(&any.storage, &in4, sizeof in4);
	assert_int_equal(net_start(&net, &any, 1, 2, &service, limits, &reason), OK);
	assert_int_equal(net_start_tls(net, &any, 1, &tls, &reason), OK);
	return net;
}

static void
dial(struct link *link, const struct net *net)
{
	struct net_address address = net_bound_tls(net, 0);

	raw_peer_connect(link, &tls, &address);
}

static const struct net_limits defaults;

/* Rule: over TLS messages are answered as over TCP, several in one piece or one
 * in several, and are known to be private; the log names the client. */
TEST(net_start_tls__queries__answered)
{
	struct net *net = start(&defaults);
	char got[64] = "";

	for (int i = 0; i < 10; i++) {
		struct link link;
		dial(&link, net);
		assert_true(raw_peer_send(&link, "\0\5hel", 5));
		assert_true(raw_peer_send(&link, "lo\0\2ab\0\1W", 9));
		assert_true(raw_peer_read(&link, got, 13));
		assert_memory_equal(got, "\0\5hello\0\2ab\0", 12);
		assert_true(raw_peer_read(&link, got, (size_t)got[12]));
		assert_memory_equal(got, "private 127.0.0.1:", 18);
		link_close(&link);
	}
	assert_int_equal(net_counters(net).tcp_accepted, 10);
	net_stop(net);
}

/* Rule: longer messages than a TLS record, more than sockets hold, and a client
 * that reads only when it has sent them all: everything arrives. */
TEST(net_start_tls__many_long__all_answered)
{
	enum { LEN = 65535, N = 12 };
	struct net *net = start(&defaults);
	uint8_t *message = malloc(2 + LEN);
	uint8_t *got = malloc(2 + LEN);
	struct link link;

	assert_non_null(message);
	assert_non_null(got);
	dial(&link, net);
	for (int i = 0; i < N; i++) {
		memset(message, i, 2 + LEN);
		memset(message, 0xff, 2);
		assert_true(raw_peer_send(&link, message, 2 + LEN));
	}
	for (int i = 0; i < N; i++) {
		memset(message, i, 2 + LEN);
		memset(message, 0xff, 2);
		assert_true(raw_peer_read(&link, got, 2 + LEN));
		assert_memory_equal(got, message, 2 + LEN);
	}
	link_close(&link);
	free(message);
	free(got);
	net_stop(net);
}

/* Rule: a client that ends its side still gets its answers, then the end
 * (RFC 7766 6.2.4). */
TEST(net_start_tls__half_closed__answered)
{
	struct net *net = start(&defaults);
	struct link link;
	char got[8];

	for (int i = 0; i < 50; i++) { /* end and answer cross, or not */
		dial(&link, net);
		assert_true(raw_peer_send(&link, "\0\5hello", 7));
		tls.ops->finish(link.session);
		assert_true(raw_peer_read(&link, got, 7));
		assert_memory_equal(got, "\0\5hello", 7);
		assert_false(raw_peer_read(&link, got, 1));
		link_close(&link);
	}
	net_stop(net);
}

/* Rule: the limits of TCP hold. An idle client gets a TLS alert, then the
 * end. */
TEST(net_start_tls__idle__ended)
{
	const struct net_limits limits = { .tcp_idle_ms = 20 };
	struct net *net = start(&limits);
	struct link link;
	char byte = 0;
	size_t got = 0;

	dial(&link, net);
	assert_false(raw_peer_read(&link, &byte, 1));
	assert_int_equal(tls.ops->read(link.session, &byte, 1, &got), TLS_ENDED);
	link_close(&link);
	net_stop(net);
}

/* Rule: an unknown client's handshakes are limited; a known client's
 * continue. */
TEST(net_start_tls__many_handshakes__only_unknown_refused)
{
	struct net *net = start(&defaults);
	const struct net_address address = net_bound_tls(net, 0);
	struct link link;

	for (int i = 0; i <= UNAUTH_HANDSHAKES + 1; i++) {
		if (i > UNAUTH_HANDSHAKES)
			net_trust(net, &address, 1);
		raw_peer_begin(&link, &tls, &address);
		assert_int_equal(raw_peer_handshake(&link), i != UNAUTH_HANDSHAKES);
		link_close(&link);
	}
	net_stop(net);
}

/* Rule: the clean end answers what has arrived over TLS, too. */
TEST(net_stop__tls_client__answered)
{
	struct net *net = start(&defaults);
	struct link link;
	char got[8];

	dial(&link, net);
	assert_true(raw_peer_send(&link, "\0\5hello", 7));
	assert_true(raw_peer_read(&link, got, 7));
	net_stop(net);
	assert_false(raw_peer_read(&link, got, 1));
	link_close(&link);
}

/* Rule: silent connections, however many, do not keep others out, also if one
 * was in the middle of its handshake when they came. */
TEST(net_start_tls__silent_clients__harmless)
{
	enum { SILENT_CLIENTS = 300 };
	struct net *net = start(&defaults);
	struct net_address address = net_bound_tls(net, 0);
	int fds[SILENT_CLIENTS];
	struct link links[2];
	char got[8];

	raw_peer_begin(&links[0], &tls, &address);
	for (int i = 0; i < SILENT_CLIENTS; i++)
		assert_int_equal(link_dial(&fds[i], &address), OK);
	dial(&links[1], net); /* after all of them */
	assert_true(raw_peer_handshake(&links[0]));
	for (int i = 0; i < 2; i++) {
		assert_true(raw_peer_send(&links[i], "\0\5hello", 7));
		assert_true(raw_peer_read(&links[i], got, 7));
		link_close(&links[i]);
	}
	for (int i = 0; i < SILENT_CLIENTS; i++)
		close(fds[i]);
	net_stop(net);
}

static int
set_up(void **state)
{
	char path[TEMP_PATH_MAX + 16];
	struct reason reason = { "" };

	(void)state;
	log_configure(LOG_FORMAT_TEXT, LOG_LEVEL_ERROR);
	temp_dir_make(&dir);
	snprintf(path, sizeof path, "%s/tls.pem", dir.path);
	assert_int_equal(tls_file_make(path, "r1", &reason), OK);
	assert_int_equal(tls_open(&tls, path, TLS_FOR_DNS, &reason), OK);
	return 0;
}

static int
tear_down(void **state)
{
	(void)state;
	tls_close(&tls);
	temp_dir_remove(&dir);
	return 0;
}

static unsigned
open_files(void)
{
	DIR *files = opendir("/proc/self/fd");
	unsigned n = 0;

	assert_non_null(files);
	while (readdir(files) != NULL)
		n++;
	closedir(files);
	return n;
}

/* Rule: clients that are refused have a second to read that, but only
 * UNAUTH_MAX of them at a time: they must not use up the descriptors. */
TEST(net_start_tls__many_refused__few_descriptors)
{
	enum { N = 2 * UNAUTH_MAX, FOR_ONE = 2, OTHERS = 20 };
	const struct net_limits limits = { .tcp_clients = 1 };

	SLOW_TEST();
	struct net *net = start(&limits);
	struct link *links = calloc(N, sizeof *links);
	unsigned before = open_files();
	assert_non_null(links);
	const struct net_address own = net_bound_tls(net, 0);
	net_trust(net, &own, 1); /* unknown clients get fewer handshakes */
	for (int i = 0; i < N; i++)
		dial(&links[i], net);
	assert_in_range(open_files(), before + N, before + N + FOR_ONE * UNAUTH_MAX + OTHERS);
	for (int i = 0; i < N; i++)
		link_close(&links[i]);
	free(links);
	net_stop(net);
}

TEST_MAIN(set_up, tear_down)
