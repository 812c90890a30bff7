/*
 * HTTP/2 (RFC 9113) by nghttp2: several requests of a connection at a time.
 * nghttp2 may not be called to send from within its callbacks, so answers that
 * are ready there leave when the callback has returned.
 */
#include "api/web/http2.h"

#include "api/web/http_exchange.h"
#include "base/check.h"
#include "base/xalloc.h"

#include <nghttp2/nghttp2.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>

enum {
	STREAMS_MAX = 32,       /* requests at a time */
	QUEUED_MAX = 64 * 1024, /* bytes: the rest waits in its exchange */
};

struct stream {
	struct http2 *http2;
	LIST_ENTRY(stream) entry;
	int32_t id;
	struct http_exchange exchange;
	bool has_begun;     /* the head of the request is complete */
	bool has_ended;     /* all of the request has come */
	bool is_submitted;  /* the answer has begun */
	struct event stall; /* while the client takes nothing of it */
};

struct http2 {
	struct http_client *http_client;
	nghttp2_session *session;
	LIST_HEAD(, stream) streams;
	bool is_working; /* nghttp2 runs */
};

/* --- sending */

/* Give the client what it can take. It may be closed by this. */
static void
send_frames(struct http2 *http2)
{
	struct http_client *http_client = http2->http_client;
	struct evbuffer *output = bufferevent_get_output(http_client->end);
	const uint8_t *data;

	if (http2->is_working)
		return;
	http2->is_working = true;
	while (evbuffer_get_length(output) < QUEUED_MAX) {
		ssize_t len = nghttp2_session_mem_send(http2->session, &data);
		if (len <= 0)
			break;
		evbuffer_add(output, data, (size_t)len);
	}
	http2->is_working = false;
	if (nghttp2_session_want_read(http2->session) == 0 &&
	    nghttp2_session_want_write(http2->session) == 0)
		http_client_finish(http_client);
}

/* The client's window stays closed: end the stream, which would keep a
 * place. */
static void
on_stall(int fd, short what, void *arg)
{
	struct stream *stream = arg;

	(void)fd;
	(void)what;
	(void)nghttp2_submit_rst_stream(stream->http2->session,
	    NGHTTP2_FLAG_NONE, stream->id, NGHTTP2_INTERNAL_ERROR);
	send_frames(stream->http2);
}

static void
watch_stall(struct stream *stream)
{
	const struct timeval limit = { .tv_sec = WEB_STALL_S };

	if (evbuffer_get_length(stream->exchange.out) > 0)
		event_add(&stream->stall, &limit);
	else
		event_del(&stream->stall);
}

/* nghttp2 wants the next bytes of an answer. */
static ssize_t
read_answer(nghttp2_session *session, int32_t id, uint8_t *data, size_t cap,
    uint32_t *flags, nghttp2_data_source *source, void *arg)
{
	struct stream *stream = source->ptr;
	struct http_exchange *exchange = &stream->exchange;

	(void)session;
	(void)id;
	(void)arg;
	int len = evbuffer_remove(exchange->out, data, cap);
	if (len > 0) {
		exchange_on_drained(exchange);
		watch_stall(stream);
	}
	if (evbuffer_get_length(exchange->out) == 0 && exchange->is_whole) {
		if (exchange->is_broken) /* ends the stream with an error */
			return NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE;
		*flags |= NGHTTP2_DATA_FLAG_EOF;
	} else if (len <= 0) {
		return NGHTTP2_ERR_DEFERRED;
	}
	return len > 0 ? len : 0;
}

static nghttp2_nv
make_header(const char *name, const char *value)
{
	return (nghttp2_nv){
		.name = (uint8_t *)(uintptr_t)name,
		.value = (uint8_t *)(uintptr_t)value,
		.namelen = strlen(name),
		.valuelen = strlen(value),
	};
}

static void
on_answer(void *arg)
{
	struct stream *stream = arg;
	struct http_exchange *exchange = &stream->exchange;
	nghttp2_session *session = stream->http2->session;
	nghttp2_nv headers[EXCHANGE_HEADERS_MAX + 2];
	const nghttp2_data_provider body = { .source.ptr = stream,
		.read_callback = read_answer };
	char status[16];
	char length[24];
	size_t n = 0;

	if (event_pending(&stream->stall, EV_TIMEOUT, NULL) == 0)
		watch_stall(stream);
	if (stream->is_submitted) {
		(void)nghttp2_session_resume_data(session, stream->id);
		send_frames(stream->http2);
		return;
	}
	stream->is_submitted = true;
	snprintf(status, sizeof status, "%u", exchange->status);
	headers[n++] = make_header(":status", status);
	for (unsigned i = 0; i < exchange->n_headers; i++)
		headers[n++] = make_header(exchange->headers[i].name,
		    exchange->headers[i].value);
	if (exchange->is_whole && !exchange->is_broken &&
	    exchange->status != 304) {
		snprintf(length, sizeof length, "%zu",
		    evbuffer_get_length(exchange->out));
		headers[n++] = make_header("content-length", length);
	}
	bool has_body = exchange->status != 304 &&
	    exchange->request.method != REQUEST_HEAD;
	if (nghttp2_submit_response(session, stream->id, headers, n,
		has_body ? &body : NULL) != 0)
		check_fail("memory", "an answer", __FILE__, __LINE__);
	send_frames(stream->http2);
}

/* --- callbacks of nghttp2 */

static int
on_begin(nghttp2_session *session, const nghttp2_frame *frame, void *arg)
{
	struct http2 *http2 = arg;

	if (frame->hd.type != NGHTTP2_HEADERS ||
	    frame->headers.cat != NGHTTP2_HCAT_REQUEST)
		return 0;
	struct stream *stream = xcalloc(1, sizeof *stream);
	stream->http2 = http2;
	stream->id = frame->hd.stream_id;
	stream->exchange.web = http2->http_client->web;
	stream->exchange.client = http2->http_client->address;
	stream->exchange.on_answer = on_answer;
	stream->exchange.arg = stream;
	exchange_init(&stream->exchange);
	event_assign(&stream->stall, http2->http_client->web->base, -1, 0,
	    on_stall, stream);
	LIST_INSERT_HEAD(&http2->streams, stream, entry);
	return nghttp2_session_set_stream_user_data(session, stream->id,
	    stream);
}

static int
on_header(nghttp2_session *session, const nghttp2_frame *frame,
    const uint8_t *name, size_t name_len, const uint8_t *value,
    size_t value_len, uint8_t flags, void *arg)
{
	struct stream *stream = nghttp2_session_get_stream_user_data(session,
	    frame->hd.stream_id);

	(void)flags;
	(void)arg;
	if (stream != NULL && !stream->has_begun)
		http_head_add(&stream->exchange.request, (const char *)name,
		    name_len, (const char *)value, value_len);
	return 0;
}

static int
on_frame(nghttp2_session *session, const nghttp2_frame *frame, void *arg)
{
	struct http2 *http2 = arg;
	struct stream *stream = nghttp2_session_get_stream_user_data(session,
	    frame->hd.stream_id);

	if (stream == NULL ||
	    (frame->hd.type != NGHTTP2_HEADERS &&
		frame->hd.type != NGHTTP2_DATA))
		return 0;
	if (!stream->has_begun) {
		stream->has_begun = true;
		http_client_on_busy(http2->http_client);
		http_head_end(&stream->exchange.request);
		exchange_begin(&stream->exchange);
	}
	if ((frame->hd.flags & NGHTTP2_FLAG_END_STREAM) != 0) {
		stream->has_ended = true;
		exchange_end_body(&stream->exchange);
	}
	return 0;
}

static int
on_data(nghttp2_session *session, uint8_t flags, int32_t id,
    const uint8_t *data, size_t len, void *arg)
{
	struct stream *stream = nghttp2_session_get_stream_user_data(session,
	    id);

	(void)flags;
	(void)arg;
	if (stream != NULL)
		exchange_add_body(&stream->exchange, data, len);
	return 0;
}

/* The answer has left before the whole request came: the client need not send
 * the rest (RFC 9113 8.1). */
static int
on_sent(nghttp2_session *session, const nghttp2_frame *frame, void *arg)
{
	const struct stream *stream =
	    nghttp2_session_get_stream_user_data(session, frame->hd.stream_id);

	(void)arg;
	if (stream == NULL || stream->has_ended ||
	    (frame->hd.type != NGHTTP2_HEADERS &&
		frame->hd.type != NGHTTP2_DATA) ||
	    (frame->hd.flags & NGHTTP2_FLAG_END_STREAM) == 0)
		return 0;
	return nghttp2_submit_rst_stream(session, NGHTTP2_FLAG_NONE, stream->id,
	    NGHTTP2_NO_ERROR);
}

static void
free_stream(struct stream *stream)
{
	event_del(&stream->stall);
	exchange_fini(&stream->exchange);
	LIST_REMOVE(stream, entry);
	free(stream);
}

static int
on_close(nghttp2_session *session, int32_t id, uint32_t code, void *arg)
{
	struct http2 *http2 = arg;
	struct stream *stream = nghttp2_session_get_stream_user_data(session,
	    id);

	(void)code;
	if (stream == NULL)
		return 0;
	if (stream->has_begun)
		http_client_on_idle(http2->http_client);
	free_stream(stream);
	return 0;
}

/* --- the connection */

bool
http2_on_input(struct http2 *http2)
{
	struct http_client *http_client = http2->http_client;
	struct evbuffer *input = bufferevent_get_input(http_client->end);
	size_t len = evbuffer_get_length(input);
	const uint8_t *data = evbuffer_pullup(input, -1);

	http2->is_working = true;
	ssize_t used = nghttp2_session_mem_recv(http2->session, data, len);
	http2->is_working = false;
	if (used < 0)
		return false;
	evbuffer_drain(input, (size_t)used);
	send_frames(http2);
	return true;
}

void
http2_on_sent(struct http2 *http2)
{
	send_frames(http2);
}

struct http2 *
http2_open(struct http_client *http_client)
{
	const nghttp2_settings_entry settings[] = {
		{ NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, STREAMS_MAX },
		{ NGHTTP2_SETTINGS_MAX_HEADER_LIST_SIZE, REQUEST_HEAD_MAX },
	};
	struct http2 *http2 = xcalloc(1, sizeof *http2);
	nghttp2_session_callbacks *callbacks = NULL;

	if (nghttp2_session_callbacks_new(&callbacks) != 0)
		check_fail("memory", "HTTP/2", __FILE__, __LINE__);
	http2->http_client = http_client;
	nghttp2_session_callbacks_set_on_begin_headers_callback(callbacks,
	    on_begin);
	nghttp2_session_callbacks_set_on_header_callback(callbacks, on_header);
	nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks,
	    on_frame);
	nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks,
	    on_data);
	nghttp2_session_callbacks_set_on_frame_send_callback(callbacks,
	    on_sent);
	nghttp2_session_callbacks_set_on_stream_close_callback(callbacks,
	    on_close);
	if (nghttp2_session_server_new(&http2->session, callbacks, http2) != 0)
		check_fail("memory", "HTTP/2", __FILE__, __LINE__);
	nghttp2_session_callbacks_del(callbacks);
	if (nghttp2_submit_settings(http2->session, NGHTTP2_FLAG_NONE, settings,
		sizeof settings / sizeof settings[0]) != 0)
		check_fail("memory", "HTTP/2", __FILE__, __LINE__);
	send_frames(http2);
	return http2;
}

void
http2_close(struct http2 *http2)
{
	struct stream *stream;

	if (http2 == NULL)
		return;
	while ((stream = LIST_FIRST(&http2->streams)) != NULL)
		free_stream(stream);
	nghttp2_session_del(http2->session);
	free(http2);
}
