/*
 * etcdload: create-if-absent at etcd in a closed loop, with latencies.
 *
 *	etcdload -p PORT [-s ADDRESS] [-W CLIENTS] [-l SECONDS] [-S SEED] [-R RATE]
 *
 * Each client has one transaction in flight: put a new key if it was never
 * there. The keys are scattered like updload's numbers, and the value is as long
 * as the record of an allocated number. As with etcd's own client library, each
 * transaction is a gRPC call, and all calls share one HTTP/2 connection. Prints
 * one line of JSON, like updload. -R sends RATE transactions a second, each by
 * an idle client (an open loop).
 *
 * The messages are those of etcd's api/etcdserverpb/rpc.proto.
 */
#include <nghttp2/nghttp2.h>

#include <arpa/inet.h>
#include <err.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

enum {
	CLIENTS = 1024,
	LATENCIES = 1 << 22,
	GRPC_PREFIX = 5, /* a flag for compression, and the length of the message */
};

/* Multiplying by this turns consecutive numbers into scattered ones (Fibonacci hashing). */
#define SCATTER UINT64_C(0x9e3779b97f4a7c15)

/* Protocol Buffers' tags: a field's number, then 0 for an integer or 2 for bytes. */
enum {
	TXN_COMPARE = 1 << 3 | 2,
	TXN_SUCCESS = 2 << 3 | 2,
	COMPARE_TARGET = 2 << 3,
	COMPARE_KEY = 3 << 3 | 2,
	COMPARE_CREATE_REVISION = 5 << 3,
	OPERATION_PUT = 2 << 3 | 2,
	PUT_KEY = 1 << 3 | 2,
	PUT_VALUE = 2 << 3 | 2,
	RESPONSE_HEADER = 1 << 3 | 2,
	RESPONSE_SUCCEEDED = 2 << 3,
};
enum { TARGET_CREATE = 1 };

/* Ours are short enough for each length to take one byte. */
struct message {
	uint8_t bytes[128];
	size_t len;
};

struct client {
	uint64_t sent_ns; /* 0: idle */
	struct message request;
	size_t sent_len;
	struct message response;
};

static uint32_t latency_us[LATENCIES];
static size_t n_answers;
static size_t n_created;

static uint64_t
now_ns(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return (uint64_t)t.tv_sec * 1000000000u + (uint64_t)t.tv_nsec;
}

static void
append(struct message *message, const void *bytes, size_t len)
{
	if (len > sizeof message->bytes - message->len)
		errx(1, "a message is too long");
	memcpy(message->bytes + message->len, bytes, len);
	message->len += len;
}

static void
add_integer(struct message *message, uint8_t tag, uint8_t value)
{
	append(message, (uint8_t[]){ tag, value }, 2);
}

static void
add_bytes(struct message *message, uint8_t tag, const void *bytes, size_t len)
{
	add_integer(message, tag, (uint8_t)len);
	append(message, bytes, len);
}

/* If(CreateRevision(key) == 0).Then(Put(key, value)), in gRPC's frame. */
static struct message
make_request(uint64_t number)
{
	static const char value[] = "ocn=1510 sip:+12015550123@sip.example.net";
	struct message compare = { 0 }, put = { 0 }, operation = { 0 };
	struct message request = { .len = GRPC_PREFIX };
	char key[13];

	snprintf(key, sizeof key, "%012llu", (unsigned long long)(number % 1000000000000u));
	add_integer(&compare, COMPARE_TARGET, TARGET_CREATE);
	add_bytes(&compare, COMPARE_KEY, key, strlen(key));
	add_integer(&compare, COMPARE_CREATE_REVISION, 0);
	add_bytes(&put, PUT_KEY, key, strlen(key));
	add_bytes(&put, PUT_VALUE, value, strlen(value));
	add_bytes(&operation, OPERATION_PUT, put.bytes, put.len);
	add_bytes(&request, TXN_COMPARE, compare.bytes, compare.len);
	add_bytes(&request, TXN_SUCCESS, operation.bytes, operation.len);
	request.bytes[GRPC_PREFIX - 1] = (uint8_t)(request.len - GRPC_PREFIX);
	return request;
}

/* The field `succeeded` follows the header. A call that fails has no message. */
static bool
has_succeeded(const struct message *response)
{
	const uint8_t *fields = response->bytes + GRPC_PREFIX;

	if (response->len < GRPC_PREFIX + 2 || fields[0] != RESPONSE_HEADER)
		return false;
	const size_t at = 2u + fields[1];
	return GRPC_PREFIX + at + 2 <= response->len && fields[at] == RESPONSE_SUCCEEDED &&
	    fields[at + 1] == 1;
}

static ssize_t
read_request(nghttp2_session *session, int32_t stream, uint8_t *out, size_t space, uint32_t *flags,
    nghttp2_data_source *source, void *unused)
{
	struct client *client = source->ptr;
	const size_t left = client->request.len - client->sent_len;
	const size_t len = left < space ? left : space;

	memcpy(out, client->request.bytes + client->sent_len, len);
	client->sent_len += len;
	if (len == left)
		*flags |= NGHTTP2_DATA_FLAG_EOF;
	return (ssize_t)len;
}

static int
on_data(nghttp2_session *session, uint8_t flags, int32_t stream, const uint8_t *bytes, size_t len,
    void *unused)
{
	struct client *client = nghttp2_session_get_stream_user_data(session, stream);

	append(&client->response, bytes, len);
	return 0;
}

static int
on_close(nghttp2_session *session, int32_t stream, uint32_t error, void *unused)
{
	struct client *client = nghttp2_session_get_stream_user_data(session, stream);

	if (n_answers < LATENCIES)
		latency_us[n_answers] = (uint32_t)((now_ns() - client->sent_ns) / 1000);
	n_answers++;
	n_created += has_succeeded(&client->response);
	client->sent_ns = 0;
	return 0;
}

#define HEADER(name, value)                                                                        \
	{ (uint8_t *)name, (uint8_t *)value, sizeof name - 1, sizeof value - 1, 0 }

static void
call(nghttp2_session *session, struct client *client, uint64_t number)
{
	static const nghttp2_nv headers[] = {
		HEADER(":method", "POST"),
		HEADER(":scheme", "http"),
		HEADER(":path", "/etcdserverpb.KV/Txn"),
		HEADER(":authority", "localhost"),
		HEADER("content-type", "application/grpc"),
		HEADER("te", "trailers"),
	};
	const nghttp2_data_provider body = { .source.ptr = client, .read_callback = read_request };

	*client = (struct client){ .sent_ns = now_ns(), .request = make_request(number) };
	if (nghttp2_submit_request(
		session, NULL, headers, sizeof headers / sizeof *headers, &body, client) < 0)
		errx(1, "cannot begin a call");
}

static nghttp2_session *
open_session(void)
{
	nghttp2_session_callbacks *callbacks;
	nghttp2_session *session;

	if (nghttp2_session_callbacks_new(&callbacks) != 0)
		errx(1, "out of memory");
	nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, on_data);
	nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, on_close);
	if (nghttp2_session_client_new(&session, callbacks, NULL) != 0 ||
	    nghttp2_submit_settings(session, NGHTTP2_FLAG_NONE, NULL, 0) != 0)
		errx(1, "out of memory");
	nghttp2_session_callbacks_del(callbacks);
	return session;
}

/* The stream's buffer joins the frames, so that they take one system call. */
static void
send_frames(nghttp2_session *session, FILE *out)
{
	const uint8_t *bytes;
	ssize_t len;

	while ((len = nghttp2_session_mem_send(session, &bytes)) > 0)
		fwrite(bytes, 1, (size_t)len, out);
	if (len < 0 || fflush(out) != 0)
		errx(1, "cannot send to etcd");
}

static void
receive_frames(nghttp2_session *session, int fd)
{
	uint8_t bytes[1 << 16];
	const ssize_t len = read(fd, bytes, sizeof bytes);

	if (len <= 0 || nghttp2_session_mem_recv(session, bytes, (size_t)len) != len)
		errx(1, "etcd hung up, or does not speak HTTP/2");
}

static int
connect_to(const char *address, int port)
{
	struct sockaddr_in to = { .sin_family = AF_INET, .sin_port = htons((uint16_t)port) };
	const int fd = socket(AF_INET, SOCK_STREAM, 0);
	const int one = 1;

	inet_pton(AF_INET, address, &to.sin_addr);
	if (connect(fd, (struct sockaddr *)&to, sizeof to) != 0)
		err(1, "connect");
	setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &one, sizeof one);
	return fd;
}

static int
compare(const void *a, const void *b)
{
	uint32_t x = *(const uint32_t *)a, y = *(const uint32_t *)b;

	return (x > y) - (x < y);
}

int
main(int argc, char **argv)
{
	const char *address = "127.0.0.1";
	int port = 0, n = 1, c;
	double seconds = 5;
	double rate = 0;
	uint64_t seed = 1;

	while ((c = getopt(argc, argv, "s:p:W:l:S:R:")) != -1) {
		switch (c) {
		case 's':
			address = optarg;
			break;
		case 'p':
			port = atoi(optarg);
			break;
		case 'W':
			n = atoi(optarg);
			break;
		case 'l':
			seconds = atof(optarg);
			break;
		case 'S':
			seed = strtoull(optarg, NULL, 0);
			break;
		case 'R':
			rate = atof(optarg);
			break;
		default:
			return 2;
		}
	}
	if (port == 0 || n < 1 || n > CLIENTS)
		return 2;
	static struct client clients[CLIENTS];
	static char buffer[1 << 16];
	struct pollfd connection = { .fd = connect_to(address, port), .events = POLLIN };
	FILE *out = fdopen(connection.fd, "w");
	nghttp2_session *session = open_session();
	setvbuf(out, buffer, _IOFBF, sizeof buffer);
	seed = seed * 1000000007u + (uint64_t)time(NULL) * 40000000u;

	uint64_t begun = now_ns();
	uint64_t end = begun + (uint64_t)(seconds * 1e9);
	uint64_t due = begun;
	while (now_ns() < end) {
		const uint64_t now = now_ns();
		for (int i = 0; i < n && due <= now; i++) {
			if (clients[i].sent_ns != 0)
				continue;
			call(session, &clients[i], seed++ * SCATTER);
			due += rate > 0 ? (uint64_t)(1e9 / rate) : 0;
		}
		send_frames(session, out);
		if (poll(&connection, 1, due > now ? (int)((due - now + 999999) / 1000000) : 100) >
		    0)
			receive_frames(session, connection.fd);
	}
	double spent = (double)(now_ns() - begun) / 1e9;
	size_t kept = n_answers < LATENCIES ? n_answers : LATENCIES;
	if (n_created == 0)
		errx(1, "etcd has created no key");
	qsort(latency_us, kept, sizeof *latency_us, compare);
	printf(
	    "{\"answers\": %zu, \"done\": %zu, \"per_s\": %.0f, \"p50_us\": %u, \"p99_us\": %u}\n",
	    n_answers, n_created, (double)n_created / spent, latency_us[kept / 2],
	    latency_us[kept * 99 / 100]);
	return 0;
}
