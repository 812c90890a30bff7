/*
 * The client side of the control socket. Frames are read into one buffer, which
 * grows to the longest frame.
 */
#include "api/client.h"

#include "base/xalloc.h"
#include "crypto/crypto.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

enum { BUFFER_BYTES = 512 * 1024 }; /* at first */

struct client {
	int fd;
	uint8_t *buffer;
	size_t space;
	size_t len;  /* bytes read */
	size_t used; /* of them, returned by client_next */
};

enum status
client_connect(struct client **out, const char *path, struct reason *reason)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	struct client *client = xcalloc(1, sizeof *client);

	if (strlen(path) >= sizeof address.sun_path) {
		free(client);
		reason_set(reason,
		    "the path of the control socket is too long: %s", path);
		return ERR_IO;
	}
	memcpy(address.sun_path, path, strlen(path));
	client->space = BUFFER_BYTES;
	client->buffer = xmalloc(client->space);
	client->fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	if (client->fd >= 0 &&
	    connect(client->fd, (struct sockaddr *)&address, sizeof address) ==
		0) {
		*out = client;
		return OK;
	}
	int error = errno;
	client_close(client);
	if (error == ENOENT || error == ECONNREFUSED) {
		reason_set(reason,
		    "e164d is not running: no process listens on %s", path);
		return ERR_NOT_RUNNING;
	}
	bool is_denied = error == EACCES || error == EPERM;
	reason_set(reason, "%s: %s%s", path, strerror(error),
	    is_denied ?
		"; only root and the user of e164d may use it: try sudo" :
		"");
	return is_denied ? ERR_REFUSED : ERR_IO;
}

void
client_close(struct client *client)
{
	if (client == NULL)
		return;
	if (client->fd >= 0)
		close(client->fd);
	sec_free(client->buffer);
	free(client);
}

enum status
client_wait_gone(struct client *client, int timeout_ms, struct reason *reason)
{
	struct ucred peer = { .pid = 0 };
	socklen_t len = sizeof peer;
	struct pollfd wait = { .events = POLLIN };

	if (getsockopt(client->fd, SOL_SOCKET, SO_PEERCRED, &peer, &len) != 0 ||
	    peer.pid <= 0) {
		reason_set(reason, "cannot find the process of e164d");
		return ERR_IO;
	}
	wait.fd = (int)syscall(SYS_pidfd_open, peer.pid, 0);
	if (wait.fd < 0)
		return errno == ESRCH ? OK : ERR_IO;
	int n = poll(&wait, 1, timeout_ms);
	close(wait.fd);
	if (n > 0)
		return OK;
	reason_set(reason, "e164d (process %d) is still running",
	    (int)peer.pid);
	return ERR_TIMED_OUT;
}

static enum status
closed_error(struct reason *reason)
{
	reason_set(reason, "e164d has closed the connection");
	return ERR_CLOSED;
}

static enum status
client_write(struct client *client, const void *data, size_t len, int flags)
{
	const uint8_t *p = data;

	while (len > 0) {
		ssize_t n = send(client->fd, p, len, MSG_NOSIGNAL | flags);
		if (n < 0 && errno == EINTR)
			continue;
		if (n <= 0)
			return ERR_CLOSED;
		p += n;
		len -= (size_t)n;
	}
	return OK;
}

/* Errors show in client_next. */
static void
send_frame(struct client *client, enum frame_kind kind, const void *payload,
    size_t len)
{
	uint8_t head[FRAME_HEAD];

	frame_head(head, kind, len);
	if (client_write(client, head, sizeof head, MSG_MORE) == OK)
		(void)client_write(client, payload, len, 0);
}

void
client_send_call(struct client *client, const struct json_message *call)
{
	size_t len = 0;
	char *text = message_encode(call, &len);

	send_frame(client, FRAME_CALL, text, len);
	sec_free(text);
}

enum status
client_send_request(struct client *client, uint32_t tag, struct blob request,
    struct reason *reason)
{
	uint8_t head[FRAME_HEAD + 4];

	frame_head(head, FRAME_REQUEST, 4 + request.len);
	put_u32(head + FRAME_HEAD, tag);
	enum status status = client_write(client, head, sizeof head, MSG_MORE);
	if (status == OK)
		status = client_write(client, request.data, request.len, 0);
	return status == OK ? OK : closed_error(reason);
}

/* Make space in the buffer for at least one more byte. */
static void
make_space(struct client *client)
{
	if (client->used > 0) {
		memmove(client->buffer, client->buffer + client->used,
		    client->len - client->used);
		client->len -= client->used;
		client->used = 0;
	}
	if (client->len < client->space)
		return;
	/* this ends: frame_parse refuses frames longer than FRAME_MAX */
	uint8_t *larger = xmalloc(client->space * 2);
	memcpy(larger, client->buffer, client->len);
	sec_free(client->buffer); /* a reply may contain a key */
	client->buffer = larger;
	client->space *= 2;
}

enum status
client_next(struct client *client, struct frame *out, struct reason *reason)
{
	for (;;) {
		struct blob rest = { client->buffer + client->used,
			client->len - client->used };
		size_t used = 0;
		if (frame_parse(out, rest, FRAME_MAX, &used) != OK) {
			reason_set(reason,
			    "the process that answers is not e164d, or is "
			    "another version of it");
			return ERR_MALFORMED;
		}
		if (used > 0) {
			client->used += used;
			return OK;
		}
		make_space(client);
		ssize_t n = recv(client->fd, client->buffer + client->len,
		    client->space - client->len, 0);
		if (n < 0 && errno == EINTR)
			continue;
		if (n <= 0)
			return closed_error(reason);
		client->len += (size_t)n;
	}
}

enum status
client_reply(const struct frame *frame, struct json_message **out,
    struct reason *reason)
{
	struct json_message *message = NULL;
	uint64_t status = 0;

	*out = NULL;
	enum status result = message_decode(&message, frame->payload, reason);
	if (result != OK)
		return result;
	const char *error = message_text(message, "error");
	if (error == NULL) {
		*out = message;
		return OK;
	}
	reason_set(reason, "%s", error);
	bool has_status = message_number(message, "status", &status) &&
	    status > 0 && status < STATUS_COUNT;
	message_destroy(message);
	return has_status ? (enum status) - (int)status : ERR_REFUSED;
}

enum status
client_answer(struct client *client, struct answer *out, struct reason *reason)
{
	struct frame frame;

	enum status status = client_next(client, &frame, reason);
	if (status == OK && frame.kind == FRAME_REPLY) {
		struct json_message *message = NULL;
		status = client_reply(&frame, &message, reason);
		message_destroy(message);
	}
	if (status != OK)
		return status;
	if (frame.kind == FRAME_OUTCOME &&
	    answer_read(out, frame.payload) == OK)
		return OK;
	reason_set(reason, "e164ctl does not understand the answer of e164d");
	return ERR_MALFORMED;
}

enum status
client_call(struct client *client, const struct json_message *call,
    struct json_message **reply, struct reason *reason)
{
	struct frame frame;

	client_send_call(client, call);
	enum status status = client_next(client, &frame, reason);
	if (status != OK)
		return status;
	if (frame.kind != FRAME_REPLY) {
		reason_set(reason,
		    "e164d answered the call with a frame of the wrong kind");
		return ERR_MALFORMED;
	}
	return client_reply(&frame, reply, reason);
}

static enum status
on_data(const struct client_sink *sink, struct blob payload)
{
	struct reader r = reader_make(payload.data, payload.len);

	if (sink->node == NULL)
		return sink->data(sink->arg, payload);
	for (;;) {
		struct blob owner;
		struct node node;
		enum status status = node_served_read(&r, &owner, &node);
		if (status == ERR_NOT_FOUND)
			return OK; /* end of the payload */
		if (status == OK)
			status = sink->node(sink->arg, owner, &node);
		if (status != OK)
			return status;
	}
}

static enum status
on_long_reply_frame(const struct frame *frame, const struct client_sink *sink,
    bool *is_end, struct reason *reason)
{
	struct json_message *message = NULL;
	struct reader r = reader_make(frame->payload.data, frame->payload.len);

	if (frame->kind == FRAME_DATA)
		return on_data(sink, frame->payload);
	if (frame->kind == FRAME_PROGRESS) {
		uint64_t done = read_u64(&r);
		uint64_t all = read_u64(&r);
		if (reader_done(&r) && sink->progress != NULL)
			sink->progress(sink->arg, done, all);
		return OK;
	}
	if (frame->kind != FRAME_REPLY && frame->kind != FRAME_END) {
		reason_set(reason,
		    "e164d answered the call with a frame of the wrong kind");
		return ERR_MALFORMED;
	}
	enum status status = client_reply(frame, &message, reason);
	if (status == OK && frame->kind == FRAME_REPLY && sink->begin != NULL)
		status = sink->begin(sink->arg, message);
	message_destroy(message);
	*is_end = frame->kind == FRAME_END;
	return status;
}

static enum status
receive_stream(struct client *client, const struct client_sink *sink,
    struct reason *reason)
{
	struct frame frame;
	enum status status = OK;
	bool is_end = false;

	while (status == OK && !is_end) {
		status = client_next(client, &frame, reason);
		if (status == OK)
			status = on_long_reply_frame(&frame, sink, &is_end,
			    reason);
	}
	return status;
}

enum status
client_stream(struct client *client, const struct json_message *call,
    const struct client_sink *sink, struct reason *reason)
{
	client_send_call(client, call);
	return receive_stream(client, sink, reason);
}
