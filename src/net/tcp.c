/*
 * Reads, answers and writes on TCP connections. Each connection gets a bounded
 * amount of work at a time, called a turn. A turn uses two buffers that all of
 * the thread's connections share. Only leftovers (a partial message, unsent
 * answers) move to pool buffers, so an idle connection costs no more than its
 * struct.
 */
#include "net/tcp.h"

#include "base/bytes.h"
#include "base/check.h"
#include "base/xalloc.h"
#include "net/ticket.h"

#include <errno.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum {
	IN_CAP = TCP_PREFIX + NET_TCP_MAX,
	/* A partial message up to this size is copied back to the shared
	 * buffer, where more can be read at once. A longer one grows in its own
	 * buffer. */
	COPY_MAX = 2 * 1024,
	/* A turn stops answering once it has more output than this, because the largest possible
	 * answer might no longer fit. */
	OUT_FULL = TCP_OUT_CAP - IN_CAP,
	/* Deferred answers are collected in buffers of at least this size. */
	OUT_MIN = 16 * 1024,
};

_Static_assert(TCP_OUT_CAP >= 2 * 64 * 1024, "space for the largest answer");
_Static_assert((int)POOL_BUFFER_MAX >= (int)TCP_OUT_CAP, "output fits into a buffer");
_Static_assert((int)TCP_READ_MAX > (int)COPY_MAX, "space to read behind a beginning");

enum io { IO_OK, IO_AGAIN, IO_ENDED, IO_FAILED };

/* Bytes from the client, in the shared buffer or in the connection's own. */
struct input {
	uint8_t *data;
	size_t len;
	size_t used; /* bytes of messages that were answered */
};

enum status
tcp_init(struct tcp *tcp, const struct net_service *service, struct tickets *tickets,
    const struct net_limits *limits, struct clients *clients, struct tcp_counters *counters)
{
	*tcp = (struct tcp){ .service = service,
		.tickets = tickets,
		.limits = *limits,
		.clients = clients,
		.counters = counters };
	tcp->in = malloc(IN_CAP);
	tcp->out = malloc(TCP_OUT_CAP);
	if (tcp->in == NULL || tcp->out == NULL) {
		tcp_fini(tcp);
		return ERR_FULL;
	}
	pool_init(&tcp->pool, TCP_POOL_MAX);
	return OK;
}

void
tcp_fini(struct tcp *tcp)
{
	require(tcp->n_conns == 0);
	pool_fini(&tcp->pool);
	free(tcp->in);
	free(tcp->out);
	*tcp = (struct tcp){ 0 };
}

struct conn *
tcp_open(struct tcp *tcp, int fd, const struct client_key *key, const struct net_client *relayed,
    uint64_t now_ms)
{
	struct conn *conn = xcalloc(1, sizeof *conn);

	if (relayed != NULL) {
		conn->relayed = xcalloc(1, sizeof *relayed);
		*conn->relayed = *relayed;
	}
	conn->tcp = tcp;
	conn->fd = fd;
	conn->key = *key;
	conn->is_known = tcp->clients != NULL && clients_is_known(tcp->clients, key);
	conn_list_append(conn, LIST_IDLE, now_ms);
	tcp->n_conns++;
	return conn;
}

void
tcp_close(struct conn *conn)
{
	struct tcp *tcp = conn->tcp;

	require(conn->n_tickets == 0);
	conn_list_remove(conn);
	pool_put(&tcp->pool, conn->in);
	while (conn->out != NULL) {
		struct buffer *next = conn->out->next;
		pool_put(&tcp->pool, conn->out);
		conn->out = next;
	}
	/* Stop counting the connection before closing it, because the client may see the close and
	 * connect again at once. */
	if (tcp->clients != NULL)
		clients_leave(tcp->clients, &conn->key);
	close(conn->fd);
	tcp->n_conns--;
	free(conn->relayed);
	free(conn);
}

/* Return the size of the first message, including its length prefix, or 0 if the prefix has not
 * fully arrived. */
static size_t
frame_len(const uint8_t *data, size_t len)
{
	if (len < TCP_PREFIX)
		return 0;
	return TCP_PREFIX + (size_t)get_u16(data);
}

static bool
has_whole_message(const struct buffer *in)
{
	if (in == NULL)
		return false;
	size_t need = frame_len(in->data, in->end);
	return need > 0 && in->end >= need;
}

/* --- output */

/* Send as much as the kernel accepts. @param done out: the number of bytes sent. */
static enum io
send_some(int fd, const uint8_t *data, size_t len, size_t *done)
{
	*done = 0;
	while (*done < len) {
		ssize_t n = send(fd, data + *done, len - *done, MSG_NOSIGNAL | MSG_DONTWAIT);
		if (n >= 0)
			*done += (size_t)n;
		else if (errno == EAGAIN)
			return IO_AGAIN;
		else if (errno != EINTR)
			return IO_FAILED;
	}
	return IO_OK;
}

/* Send the queued answers.
 * @return IO_OK if all are sent; IO_AGAIN if the client must read first; IO_FAILED if the
 * connection must be closed. */
static enum io
flush_waiting(struct conn *conn, uint64_t now_ms)
{
	struct tcp *tcp = conn->tcp;
	enum io io = IO_OK;
	size_t sent = 0;

	while (conn->out != NULL && io == IO_OK) {
		struct buffer *out = conn->out;
		size_t done = 0;
		io = send_some(conn->fd, out->data + out->start, out->end - out->start, &done);
		out->start += (uint32_t)done;
		sent += done;
		if (io == IO_OK) {
			conn->out = out->next;
			pool_put(&tcp->pool, out);
		}
	}
	if (io == IO_AGAIN && conn->list != LIST_WRITING) {
		conn->out_since_ms = now_ms;
		conn_list_move(conn, LIST_WRITING, now_ms);
	} else if (io == IO_AGAIN && sent > 0) {
		/* Progress alone is not enough: a client that reads a byte at a
		 * time could hold the buffers forever. */
		uint64_t limit_ms = (uint64_t)tcp->limits.tcp_write_ms * TCP_DRAIN_FACTOR;
		if (now_ms - conn->out_since_ms >= limit_ms) {
			counter_add(&tcp->counters->timed_out, 1);
			return IO_FAILED;
		}
		conn_list_move(conn, LIST_WRITING, now_ms);
	}
	return io;
}

/* Append an empty buffer with space for `len` bytes to the connection's queue of answers.
 * @return the buffer, or NULL if out of memory. */
static struct buffer *
add_buffer(struct conn *conn, size_t len)
{
	struct buffer *buffer = pool_get(&conn->tcp->pool, len);

	if (buffer == NULL)
		return NULL;
	if (conn->out == NULL)
		conn->out = buffer;
	else
		conn->out_last->next = buffer;
	conn->out_last = buffer;
	return buffer;
}

/* Send the answers of this turn. Keep what the kernel does not accept. */
static enum io
send_answers(struct conn *conn, size_t len, uint64_t now_ms)
{
	struct tcp *tcp = conn->tcp;
	size_t done = 0;

	enum io io = send_some(conn->fd, tcp->out, len, &done);
	if (io != IO_AGAIN)
		return io;
	struct buffer *rest = add_buffer(conn, len - done);
	if (rest == NULL)
		return IO_FAILED;
	memcpy(rest->data, tcp->out + done, len - done);
	rest->end = (uint32_t)(len - done);
	conn->out_since_ms = now_ms;
	conn_list_move(conn, LIST_WRITING, now_ms);
	return IO_AGAIN;
}

/* --- input */

static enum io
receive(struct conn *conn, uint8_t *to, size_t space, size_t *len)
{
	ssize_t n;

	do
		n = recv(conn->fd, to, space, MSG_DONTWAIT);
	while (n < 0 && errno == EINTR);
	if (n > 0) {
		*len = (size_t)n;
		return IO_OK;
	}
	if (n == 0)
		return IO_ENDED;
	return errno == EAGAIN ? IO_AGAIN : IO_FAILED;
}

/* Read more bytes after those left over from the last turn. */
static enum io
read_input(struct conn *conn, struct input *input)
{
	struct tcp *tcp = conn->tcp;
	struct buffer *saved = conn->in;
	size_t cap = TCP_READ_MAX;
	size_t got = 0;

	*input = (struct input){ .data = tcp->in };
	if (saved != NULL) {
		input->len = saved->end;
		if (saved->end <= COPY_MAX) {
			memcpy(tcp->in, saved->data, saved->end);
		} else {
			input->data = saved->data;
			cap = saved->cap;
		}
	}
	if (conn->is_ended || has_whole_message(saved))
		return IO_OK;
	enum io io = receive(conn, input->data + input->len, cap - input->len, &got);
	input->len += got;
	return io;
}

/* Save the unanswered bytes for the next turn. */
static enum io
save_leftover(struct conn *conn, const struct input *input)
{
	struct tcp *tcp = conn->tcp;
	const uint8_t *rest = input->data + input->used;
	size_t len = input->len - input->used;
	struct buffer *saved = conn->in;

	if (len == 0) {
		pool_put(&tcp->pool, saved);
		conn->in = NULL;
		return IO_OK;
	}
	/* The buffer needs space for the whole message, or at least for one more byte. */
	size_t need = frame_len(rest, len);
	need = need > len ? need : len + 1;
	if (saved == NULL || saved->cap < need) {
		struct buffer *larger = pool_get(&tcp->pool, need);
		if (larger == NULL)
			return IO_FAILED;
		memcpy(larger->data, rest, len);
		pool_put(&tcp->pool, saved);
		conn->in = larger;
	} else {
		memmove(saved->data, rest, len);
	}
	conn->in->end = (uint32_t)len;
	return IO_OK;
}

/* Answer the complete messages into the shared buffer. @return the total length of the answers. */
static size_t
answer_messages(struct conn *conn, struct input *input)
{
	struct tcp *tcp = conn->tcp;
	const struct net_service *service = tcp->service;
	const struct net_origin origin = {
		.transport = NET_TCP, .tickets = tcp->tickets, .fd = conn->fd, .conn = conn
	};
	size_t out = 0;
	uint64_t n_in = 0;
	uint64_t n_out = 0;
	bool is_over = false;

	service->batch_begin(tcp->thread_arg);
	while (!is_over && n_in < TCP_TURN_MESSAGES && out <= OUT_FULL &&
	    conn->n_tickets < NET_CONN_TICKETS_MAX && conn->detached == NULL) {
		const uint8_t *at = input->data + input->used;
		size_t left = input->len - input->used;
		size_t need = frame_len(at, left);
		if (need == 0 || left < need)
			break;
		uint8_t *to = tcp->out + out;
		size_t len = service->answer(tcp->thread_arg, &origin, at + TCP_PREFIX,
		    need - TCP_PREFIX, to + TCP_PREFIX, NET_TCP_MAX);
		input->used += need;
		n_in++;
		is_over = service->is_turn_over != NULL && service->is_turn_over(tcp->thread_arg);
		if (len == 0)
			continue;
		put_u16(to, (uint16_t)len);
		out += TCP_PREFIX + len;
		n_out++;
	}
	service->batch_end(tcp->thread_arg);
	counter_add(&tcp->counters->received, n_in);
	counter_add(&tcp->counters->sent, n_out);
	return out;
}

/* End a turn that has left no unsent answers: move the connection to the list that matches its
 * state, and return what it must wait for.
 * @param has_progress whether a message was answered in this turn. */
static enum conn_want
end_turn(struct conn *conn, bool has_progress, uint64_t now_ms)
{
	if (conn->detached != NULL || conn->n_tickets >= NET_CONN_TICKETS_MAX) {
		conn_list_move(conn, LIST_DEFERRED, now_ms);
		return conn->detached != NULL && conn->n_tickets == 1 ? WANT_DETACH : WANT_REPLY;
	}
	if (has_whole_message(conn->in)) {
		conn_list_move(conn, LIST_READY, now_ms);
		return WANT_TURN;
	}
	bool is_deferred = conn->n_tickets > 0;
	if (conn->is_ended) {
		if (!is_deferred)
			return WANT_CLOSE;
		conn_list_move(conn, LIST_DEFERRED, now_ms);
		return WANT_REPLY;
	}
	enum conn_list list = LIST_IDLE;
	if (conn->in != NULL)
		list = LIST_MESSAGE;
	else if (is_deferred)
		list = LIST_DEFERRED;
	/* If the connection stays in the same list, only an answered message restarts its timeout.
	 * A few more bytes of an unfinished message do not. */
	if (has_progress || conn->list != list)
		conn_list_move(conn, list, now_ms);
	return WANT_READ;
}

enum conn_want
conn_turn(struct conn *conn, uint64_t now_ms)
{
	struct input input;

	if (conn->is_broken)
		return WANT_CLOSE;
	enum io io = flush_waiting(conn, now_ms);
	if (io != IO_OK)
		return io == IO_AGAIN ? WANT_WRITE : WANT_CLOSE;
	if (conn->detached != NULL || conn->n_tickets >= NET_CONN_TICKETS_MAX)
		return end_turn(conn, false, now_ms);
	io = read_input(conn, &input);
	if (io == IO_FAILED)
		return WANT_CLOSE;
	if (io == IO_ENDED)
		conn->is_ended = true;
	size_t len = answer_messages(conn, &input);
	if (save_leftover(conn, &input) != IO_OK)
		return WANT_CLOSE;
	if (len > 0) {
		io = send_answers(conn, len, now_ms);
		if (io != IO_OK)
			return io == IO_AGAIN ? WANT_WRITE : WANT_CLOSE;
	}
	return end_turn(conn, input.used > 0, now_ms);
}

void
conn_append(struct conn *conn, const uint8_t *out, size_t len)
{
	size_t need = TCP_PREFIX + len;

	if (len == 0 || conn->is_broken)
		return;
	struct buffer *to = conn->out == NULL ? NULL : conn->out_last;
	if (to == NULL || to->end + need > to->cap)
		to = add_buffer(conn, need < OUT_MIN ? OUT_MIN : need);
	if (to == NULL) {
		conn->is_broken = true;
		return;
	}
	put_u16(to->data + to->end, (uint16_t)len);
	memcpy(to->data + to->end + TCP_PREFIX, out, len);
	to->end += (uint32_t)need;
	counter_add(&conn->tcp->counters->sent, 1);
}

void
conn_stop(struct conn *conn)
{
	pool_put(&conn->tcp->pool, conn->in);
	conn->in = NULL;
	conn->is_ended = true;
}

/*
 * --- timeouts and eviction
 *
 * Each list is ordered by time, so only its first entries need checking.
 */

enum {
	/* A connection can be evicted after this fraction of its timeout: 1/100
	 * while idle, 1/10 with an unfinished message. */
	IDLE_DIVISOR = 100,
	UNFINISHED_DIVISOR = 10,
	CROWD_SCAN_MAX = 32, /* connections examined per list */
	/* The most connections of known clients that the search for one to evict will skip. */
	KNOWN_SCAN_MAX = 1024,
	/* When more than 3/4 of the buffer pool is in use, connections that hold buffers get only
	 * 1/8 of their timeout. */
	PRESSURE_DIVISOR = 8,
};

void
conn_list_remove(struct conn *conn)
{
	struct conn_queue *queue = &conn->tcp->lists[conn->list];

	if (conn->prev != NULL)
		conn->prev->next = conn->next;
	else
		queue->first = conn->next;
	if (conn->next != NULL)
		conn->next->prev = conn->prev;
	else
		queue->last = conn->prev;
	conn->prev = NULL;
	conn->next = NULL;
}

void
conn_list_append(struct conn *conn, enum conn_list list, uint64_t now_ms)
{
	struct conn_queue *queue = &conn->tcp->lists[list];

	conn->list = list;
	conn->since_ms = now_ms;
	conn->next = NULL;
	conn->prev = queue->last;
	if (queue->last != NULL)
		queue->last->next = conn;
	else
		queue->first = conn;
	queue->last = conn;
}

void
conn_list_move(struct conn *conn, enum conn_list list, uint64_t now_ms)
{
	conn_list_remove(conn);
	conn_list_append(conn, list, now_ms);
}

static bool
is_older(const struct conn *conn, uint64_t now_ms, uint32_t limit_ms)
{
	return conn != NULL && now_ms >= conn->since_ms && now_ms - conn->since_ms >= limit_ms;
}

struct conn *
tcp_expired(struct tcp *tcp, uint64_t now_ms)
{
	uint32_t divisor = tcp->pool.busy > tcp->pool.max / 4 * 3 ? PRESSURE_DIVISOR : 1;
	const uint32_t limits_ms[] = {
		[LIST_IDLE] = tcp->limits.tcp_idle_ms,
		[LIST_MESSAGE] = tcp->limits.tcp_message_ms / divisor,
		[LIST_WRITING] = tcp->limits.tcp_write_ms / divisor,
	};

	for (size_t i = 0; i < sizeof limits_ms / sizeof limits_ms[0]; i++) {
		struct conn *conn = tcp->lists[i].first;
		if (!is_older(conn, now_ms, limits_ms[i]))
			continue;
		counter_add(&tcp->counters->timed_out, 1);
		return conn;
	}
	return NULL;
}

/* Return the oldest connection of a list that may be evicted for a new client, or NULL.
 * @param is_known whether the new client is known (net/clients.h). An unknown client may not evict
 * a known one. */
static struct conn *
oldest_evictable(const struct tcp *tcp, enum conn_list list, bool is_known)
{
	struct conn *conn = tcp->lists[list].first;

	for (unsigned n = 0; conn != NULL && conn->is_known && !is_known; n++)
		conn = n < KNOWN_SCAN_MAX ? conn->next : NULL;
	return conn;
}

struct conn *
tcp_longest_idle(struct tcp *tcp, bool is_known, uint64_t now_ms)
{
	struct conn *conn = oldest_evictable(tcp, LIST_IDLE, is_known);

	return is_older(conn, now_ms, tcp->limits.tcp_idle_ms / IDLE_DIVISOR) ? conn : NULL;
}

struct conn *
tcp_longest_unfinished(struct tcp *tcp, bool is_known, uint64_t now_ms)
{
	struct conn *conn = oldest_evictable(tcp, LIST_MESSAGE, is_known);

	return is_older(conn, now_ms, tcp->limits.tcp_message_ms / UNFINISHED_DIVISOR) ? conn :
											 NULL;
}

struct conn *
tcp_crowding(struct tcp *tcp, const struct client_key *newcomer)
{
	/* Prefer to evict connections that keep us waiting. */
	static const enum conn_list order[] = { LIST_MESSAGE, LIST_WRITING, LIST_IDLE };

	if (tcp->clients == NULL)
		return NULL;
	unsigned limit = TCP_CROWD_FACTOR * (clients_held(tcp->clients, newcomer) + 1);
	/* No client can exceed `limit` if all clients together do not. */
	if (limit >= clients_open(tcp->clients))
		return NULL;
	for (size_t i = 0; i < sizeof order / sizeof order[0]; i++) {
		struct conn *conn = tcp->lists[order[i]].first;
		for (unsigned n = 0; conn != NULL && n < CROWD_SCAN_MAX; n++) {
			if (clients_held(tcp->clients, &conn->key) > limit)
				return conn;
			conn = conn->next;
		}
	}
	return NULL;
}
