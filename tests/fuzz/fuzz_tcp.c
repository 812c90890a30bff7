/*
 * The whole server over a TCP connection. The first two bytes choose piece
 * sizes; the client sends the remaining bytes in such pieces, and reads the
 * answers in such pieces too, or stalls. However the stream is split, each
 * complete message reaches the service once and in order, the answers come back
 * in the order in which they were made, and then the connection ends.
 *
 * Upper bits of the first byte: the client disconnects halfway; some answers
 * are deferred; the server stops reading halfway; time passes, and a client
 * that does not read is closed.
 */
#include "fuzz/fuzz.h"
#include "fuzz/fixture.h"

#include "net/tcp.h"
#include "net/ticket.h"

#include <errno.h>
#include <fcntl.h>
#include <stdbool.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum {
	STREAM_MAX = 4096, /* bytes of a client */
	ANSWERS_CAP = 1 << 20,
	SOCKET_BYTES = 2048, /* the kernel makes it what it can */
	STEPS_MAX = 100000,
	MODE_DISCONNECTS = 0x80,
	MODE_LATER = 0x40,
	MODE_STOPS = 0x20,
	MODE_TIME = 0x10,
};

/* A message that is answered later. */
struct deferred {
	struct net_ticket *ticket;
	const uint8_t *in;
	size_t in_len;
};

/* The client, one step after the other, and what it has to see. */
struct client {
	int fd;
	struct conn *conn; /* the server's end; NULL: closed */
	const uint8_t *data;
	size_t len;
	size_t sent;
	size_t consumed; /* bytes of messages that the service got */
	bool is_ended;
	bool is_stopped; /* the server reads no more */
	bool is_cut;     /* it did not read for too long */
	uint8_t mode;
	uint64_t now_ms;
	uint32_t entropy; /* state of a generator */
	uint8_t piece;    /* the longest one */
	uint8_t *answers; /* with their lengths, ANSWERS_CAP */
	size_t answers_len;
	size_t heard;
	struct deferred later[NET_CONN_TICKETS_MAX];
	size_t n_later;
};

static struct tickets tickets;

static size_t
ask(const uint8_t *in, size_t in_len, uint8_t *out, size_t cap)
{
	const struct query_view view = { .version = fixture_version() };
	struct query_result result;

	return query_answer(fixture_env(), &view, QUERY_TCP, in, in_len, out, cap, &result);
}

/* The client must receive each answer. */
static void
expect(struct client *client, const uint8_t *out, size_t len)
{
	uint8_t *to = client->answers + client->answers_len;

	if (len == 0)
		return;
	FUZZ_CHECK(client->answers_len + TCP_PREFIX + len <= ANSWERS_CAP);
	to[0] = (uint8_t)(len >> 8);
	to[1] = (uint8_t)len;
	memcpy(to + TCP_PREFIX, out, len);
	client->answers_len += TCP_PREFIX + len;
}

/* Length of the next whole message that the service has not had; -1: none. */
static int
next_message(const struct client *client)
{
	const uint8_t *at = client->data + client->consumed;
	size_t left = client->len - client->consumed;

	if (left < TCP_PREFIX)
		return -1;
	int len = at[0] << 8 | at[1];
	return left - TCP_PREFIX >= (size_t)len ? len : -1;
}

static size_t
answer(void *arg, const struct net_origin *origin, const uint8_t *in, size_t in_len, uint8_t *out,
    size_t cap)
{
	struct client *client = arg;
	const uint8_t *message = client->data + client->consumed + TCP_PREFIX;

	FUZZ_CHECK(net_origin_transport(origin) == NET_TCP);
	FUZZ_CHECK(cap == NET_TCP_MAX && !client->is_stopped);
	FUZZ_CHECK(next_message(client) == (int)in_len);
	FUZZ_CHECK(memcmp(in, message, in_len) == 0);
	client->consumed += TCP_PREFIX + in_len;
	if ((client->mode & MODE_LATER) != 0 && client->entropy >> 31 != 0) {
		struct net_ticket *ticket = net_defer(origin, NULL);
		FUZZ_CHECK(ticket != NULL);
		client->later[client->n_later++] = (struct deferred){ ticket, message, in_len };
		return 0;
	}
	size_t len = ask(in, in_len, out, cap);
	expect(client, out, len);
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

static size_t
piece_of(struct client *client)
{
	client->entropy = client->entropy * 1664525u + 1013904223u;
	return 1u + (client->entropy >> 16) % (1u + client->piece);
}

static void
say(struct client *client)
{
	size_t n = piece_of(client);

	if (n > client->len - client->sent)
		n = client->len - client->sent;
	if (n > 0) {
		ssize_t done = write(client->fd, client->data + client->sent, n);
		FUZZ_CHECK(done > 0 || errno == EAGAIN || errno == EPIPE);
		client->sent += done > 0 ? (size_t)done : 0;
	} else if (!client->is_ended) {
		FUZZ_CHECK(shutdown(client->fd, SHUT_WR) == 0);
		client->is_ended = true;
	}
}

static void
hear(struct client *client)
{
	uint8_t got[256 * 16];
	size_t want = piece_of(client) * 16;
	ssize_t n = read(client->fd, got, want);

	/* closed with unread input, which is said once; answers are there */
	if (n < 0 && errno == ECONNRESET) {
		FUZZ_CHECK(client->is_cut || client->is_stopped);
		n = read(client->fd, got, want);
	}
	FUZZ_CHECK(n >= 0 || errno == EAGAIN);
	if (n <= 0)
		return;
	FUZZ_CHECK((size_t)n <= client->answers_len - client->heard);
	FUZZ_CHECK(memcmp(got, client->answers + client->heard, (size_t)n) == 0);
	client->heard += (size_t)n;
}

static void
serve(struct client *client)
{
	if (client->conn == NULL || conn_turn(client->conn, client->now_ms) != WANT_CLOSE)
		return;
	size_t unheard = client->answers_len - client->heard;
	client->is_cut = client->now_ms > 0 && unheard > 0;
	/* nothing else is cut off: all was said, and all was answered */
	if (client->fd >= 0 && !client->is_cut) {
		FUZZ_CHECK(client->is_stopped || (client->is_ended && next_message(client) < 0));
		FUZZ_CHECK(client->n_later == 0);
	}
	tickets_forget(&tickets, client->conn);
	tcp_close(client->conn);
	client->conn = NULL;
}

/* The answer to the message that waits for the shortest time; all others may
 * come before. */
static void
answer_later(struct client *client)
{
	static uint8_t out[NET_TCP_MAX];

	if (client->n_later == 0)
		return;
	struct deferred later = client->later[--client->n_later];
	size_t len = ask(later.in, later.in_len, out, sizeof out);
	if (client->conn != NULL)
		expect(client, out, len);
	net_reply(later.ticket, out, len);
	net_release(later.ticket);
	if (tickets_due(&tickets) != NULL)
		serve(client);
}

/* It disconnects; the server notices by reading or by a timeout. */
static void
hang_up(struct tcp *tcp, struct client *client)
{
	close(client->fd);
	client->fd = -1;
	serve(client);
	if (client->conn == NULL)
		return;
	struct conn *expired = tcp_expired(tcp, client->now_ms + 1);
	FUZZ_CHECK(expired == client->conn || expired == NULL);
	tickets_forget(&tickets, client->conn);
	tcp_close(client->conn);
	client->conn = NULL;
}

/* As at shutdown: input that the server has not read by now is dropped. */
static void
stop(struct client *client)
{
	if (client->conn == NULL || client->is_stopped)
		return;
	conn_stop(client->conn);
	client->is_stopped = true;
	serve(client);
}

static void
step(struct client *client)
{
	bool has_half = client->sent >= client->len / 2;

	client->now_ms += (client->mode & MODE_TIME) != 0;
	say(client);
	serve(client);
	if ((client->mode & MODE_STOPS) != 0 && has_half)
		stop(client);
	if (client->is_ended || (client->entropy >> 24) % 4 == 1)
		answer_later(client);
	/* now and then it does not listen */
	if (client->is_ended || (client->entropy >> 24) % 4 == 0)
		hear(client);
}

static void
run(struct tcp *tcp, struct client *client)
{
	static const struct client_key key;
	int small = SOCKET_BYTES;
	int fds[2];

	FUZZ_CHECK(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, fds) == 0);
	FUZZ_CHECK(setsockopt(fds[1], SOL_SOCKET, SO_SNDBUF, &small, sizeof small) == 0);
	FUZZ_CHECK(clients_enter(tcp->clients, &key) == OK);
	client->fd = fds[0];
	client->conn = tcp_open(tcp, fds[1], &key, NULL, 0);
	FUZZ_CHECK(client->conn != NULL);
	for (unsigned i = 0; i < STEPS_MAX && client->conn != NULL; i++) {
		step(client);
		if ((client->mode & MODE_DISCONNECTS) != 0 && client->conn != NULL &&
		    client->sent >= client->len / 2) {
			hang_up(tcp, client);
			break;
		}
	}
	while (client->n_later > 0)
		answer_later(client);
	FUZZ_CHECK(client->conn == NULL);
	while (client->fd >= 0 && client->heard < client->answers_len) {
		size_t before = client->heard;
		hear(client);
		if (client->heard == before)
			break;
	}
	FUZZ_CHECK(client->fd < 0 || client->is_cut || client->heard == client->answers_len);
	if (client->fd >= 0)
		close(client->fd);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	static uint8_t answers[ANSWERS_CAP];
	static const struct net_limits limits = {
		.tcp_clients = 1, .tcp_idle_ms = 1, .tcp_message_ms = 1, .tcp_write_ms = 1
	};
	static struct tcp tcp;
	static struct tcp_counters counters;

	if (len < 2 || len > STREAM_MAX)
		return 0;
	if (tcp.in == NULL) {
		FUZZ_CHECK(tcp_init(&tcp, &service, &tickets, &limits, clients_create(1, 1),
			       &counters) == OK);
		FUZZ_CHECK(tickets_init(&tickets, NULL) == OK);
	}
	struct client client = { .data = data + 2,
		.len = len - 2,
		.mode = data[0],
		.entropy = data[0],
		.piece = data[1],
		.answers = answers };
	tcp.thread_arg = &client;
	run(&tcp, &client);
	FUZZ_CHECK(tickets.n == 0 && clients_open(tcp.clients) == 0);
	return 0;
}
