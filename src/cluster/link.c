/*
 * Frames over TLS over TCP. The receive buffer grows only as bytes arrive, so a
 * peer cannot make us allocate memory merely by announcing a long frame. Frames
 * may contain the cluster's secrets, so buffers are wiped when freed.
 */
#include "cluster/link.h"

#include "base/compress.h"
#include "base/xalloc.h"
#include "crypto/crypto.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum {
	RECORD_MAX = 16 * 1024,       /* bytes of a TLS record (RFC 8446 5.1) */
	WRAPPER_HEAD = PEER_HEAD + 4, /* bytes before a compressed body */
	/* A compressed frame may expand by at most this factor. That bounds the work and memory
	 * that a peer can cause with each byte that it sends. */
	EXPANSION_MAX = 32,
};

_Static_assert(
    (int)PEER_FIRST_MAX <= (int)COMPRESS_ABOVE, "nothing from an unknown sender is decompressed");

/* --- buffers */

/* Make space for `len` bytes at the end. @return where they go. */
static uint8_t *
reserve(struct byte_queue *buffer, size_t len)
{
	size_t n_buffered = buffer->end - buffer->start;

	if (buffer->cap - buffer->end >= len)
		return buffer->data + buffer->end;
	if (n_buffered > 0 && buffer->start > 0)
		memmove(buffer->data, buffer->data + buffer->start, n_buffered);
	buffer->start = 0;
	buffer->end = n_buffered;
	if (buffer->cap - n_buffered >= len)
		return buffer->data + n_buffered;
	size_t cap = buffer->cap < RECORD_MAX ? RECORD_MAX : buffer->cap;
	while (cap - n_buffered < len)
		cap *= 2;
	uint8_t *data = xmalloc(cap); /* realloc would not wipe the old one */
	if (n_buffered > 0)
		memcpy(data, buffer->data, n_buffered);
	sec_free(buffer->data);
	buffer->data = data;
	buffer->cap = cap;
	return data + n_buffered;
}

/* Remove `len` bytes from the start. Free a large buffer when it is empty. */
static void
consume(struct byte_queue *buffer, size_t len)
{
	buffer->start += len;
	if (buffer->start < buffer->end)
		return;
	buffer->start = 0;
	buffer->end = 0;
	if (buffer->cap > RECORD_MAX) {
		sec_free(buffer->data);
		*buffer = (struct byte_queue){ 0 };
	}
}

void
link_close(struct link *link)
{
	if (link->fd < 0)
		return;
	if (link->session != NULL) {
		link->tls->ops->finish(link->session);
		link->tls->ops->close(link->session);
	}
	close(link->fd);
	sec_free(link->in.data);
	sec_free(link->out.data);
	sec_free(link->expanded.data);
	*link = (struct link){ .fd = -1 };
}

/* --- frames */

/*
 * Write the body of a PEER_COMPRESSED frame.
 * @param out has space for body.len bytes.
 * @return the length written, or 0 if the frame is better sent uncompressed.
 */
static size_t
wrap(uint8_t *out, enum peer_frame type, struct blob body)
{
	const size_t least = body.len / EXPANSION_MAX;
	size_t len;

	if (body.len <= COMPRESS_ABOVE ||
	    !compress_blob(out + WRAPPER_HEAD, body.len - WRAPPER_HEAD, &len, body))
		return 0;
	peer_head_write(out, type, body.len);
	put_u32(out + PEER_HEAD, (uint32_t)len);
	len += WRAPPER_HEAD;
	if (len >= least)
		return len;
	memset(out + len, 0, least - len);
	return least;
}

/* Replace a PEER_COMPRESSED frame by the one inside. @return as link_next. */
static enum status
unwrap(struct link *link, enum peer_frame *type, struct blob *body)
{
	struct reader r = reader_make(body->data, body->len);
	const uint8_t *inner = reader_advance(&r, PEER_HEAD);
	struct blob compressed = { .len = read_u32(&r) };
	struct peer_head head;
	size_t len;

	compressed.data = reader_advance(&r, compressed.len);
	if (r.bad)
		return ERR_MALFORMED;
	enum status status = peer_head_read(&head, inner, link->max);
	if (status != OK)
		return status;
	if (head.type == PEER_COMPRESSED || head.len <= COMPRESS_ABOVE ||
	    head.len / EXPANSION_MAX > body->len)
		return ERR_MALFORMED;
	uint8_t *data = reserve(&link->expanded, head.len);
	if (!decompress_blob(data, head.len, &len, compressed) || len != head.len)
		return ERR_MALFORMED;
	*type = head.type;
	*body = (struct blob){ data, len };
	return OK;
}

void
link_put(struct link *link, enum peer_frame type, struct blob body)
{
	uint8_t *p = reserve(&link->out, PEER_HEAD + body.len);
	size_t len = wrap(p + PEER_HEAD, type, body);

	if (len > 0) {
		type = PEER_COMPRESSED;
	} else if (body.len > 0) {
		len = body.len;
		memcpy(p + PEER_HEAD, body.data, len);
	}
	peer_head_write(p, type, len);
	link->out.end += PEER_HEAD + len;
}

enum tls_result
link_flush(struct link *link)
{
	while (link_queued(link) > 0) {
		size_t put = 0;
		enum tls_result result = link->tls->ops->write(
		    link->session, link->out.data + link->out.start, link_queued(link), &put);
		if (result != TLS_DONE)
			return result;
		consume(&link->out, put);
	}
	return TLS_DONE;
}

enum tls_result
link_fill(struct link *link)
{
	size_t got = 0;

	consume(&link->in, 0); /* frees the last frame that link_next returned */
	consume(&link->expanded, 0);
	uint8_t *p = reserve(&link->in, RECORD_MAX);

	enum tls_result result = link->tls->ops->read(link->session, p, RECORD_MAX, &got);
	if (result == TLS_DONE)
		link->in.end += got;
	return result;
}

enum status
link_next(struct link *link, enum peer_frame *type, struct blob *body)
{
	struct peer_head head;
	size_t n_buffered = link->in.end - link->in.start;

	if (n_buffered < PEER_HEAD)
		return ERR_NOT_FOUND;
	const uint8_t *p = link->in.data + link->in.start;
	enum status status = peer_head_read(&head, p, link->max);
	if (status != OK)
		return status;
	if (n_buffered - PEER_HEAD < head.len)
		return ERR_NOT_FOUND;
	*type = head.type;
	*body = (struct blob){ p + PEER_HEAD, head.len };
	link->in.start += PEER_HEAD + head.len; /* *body stays valid until link_fill */
	return head.type == PEER_COMPRESSED ? unwrap(link, type, body) : OK;
}

void
link_discard_input(struct link *link)
{
	consume(&link->in, link->in.end - link->in.start);
}

/* --- the socket: connecting, and TCP timeouts */

enum {
	/* TCP user timeouts. The one for consensus messages is short, so that a stalled connection
	 * is soon replaced. After a network partition heals, a new connection works at once, while
	 * an old one waits for its next retransmission. */
	MESSAGES_MS = 2000,
	RPC_MS = 30000,
};

static void
set_option(int fd, int level, int option, int value)
{
	(void)setsockopt(fd, level, option, &value, sizeof value);
}

void
link_set_timeouts(const struct link *link, enum link_timeouts timeout)
{
	int ms = timeout == LINK_MESSAGES ? MESSAGES_MS : RPC_MS;

	set_option(link->fd, IPPROTO_TCP, TCP_USER_TIMEOUT, ms);
	set_option(link->fd, IPPROTO_TCP, TCP_KEEPIDLE, ms / 2000);
	set_option(link->fd, IPPROTO_TCP, TCP_KEEPINTVL, ms / 2000);
	set_option(link->fd, SOL_SOCKET, SO_KEEPALIVE, 1);
}

enum status
link_open(struct link *out, int fd, const struct tls *tls, enum tls_side side)
{
	struct link link = { .fd = fd, .tls = tls, .max = PEER_FIRST_MAX };

	set_option(fd, IPPROTO_TCP, TCP_NODELAY, 1);
	link_set_timeouts(&link, LINK_MESSAGES);
	link.session = tls->ops->open(tls->context, fd, side);
	if (link.session == NULL) {
		close(fd);
		return ERR_FULL;
	}
	*out = link;
	return OK;
}

enum status
link_dial(int *out, const struct net_address *address)
{
	const struct sockaddr *where = (const struct sockaddr *)&address->storage;

	int fd = socket(where->sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return ERR_IO;
	if (connect(fd, where, address->len) != 0 && errno != EINPROGRESS) {
		int error = errno;
		close(fd);
		errno = error;
		return ERR_IO;
	}
	*out = fd;
	return OK;
}

int
link_connected(const struct link *link)
{
	int error = 0;
	socklen_t len = sizeof error;

	if (getsockopt(link->fd, SOL_SOCKET, SO_ERROR, &error, &len) != 0)
		return errno;
	return error;
}
