/*
 * Sends a whole list, such as a CSV export, while the route is still writing it. This runs on the
 * route's thread.
 *
 * The beginning of a list is held back. A short list is therefore an ordinary
 * answer, and an early failure gets its status. A longer or slower list becomes
 * a stream. Its last chunk (RFC 9112 7.1) shows that it is complete, but some
 * proxies add that chunk to a stream that was cut off. So a client can ask for
 * an end line in the list itself.
 *
 * A stream occupies a thread, and usually keeps an old version of the image (the zone in memory)
 * from being freed. So a stream is cut off if the client stops reading (connection.c). Like a zone
 * transfer, it is also cut off if the image grows too much meanwhile.
 */
#include "http/internal.h"

#include "base/check.h"
#include "base/sys/clock.h"
#include "base/xalloc.h"
#include "replica/service/service.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum {
	LIST_HELD_MAX = 256 * 1024, /* a longer list, in bytes, becomes a stream */
	HELD_MS = 500,              /* a list that takes longer becomes a stream */
	FLUSH_MS = 100,             /* between two flushes of a slow route */
	PIECE = 64 * 1024,          /* bytes that are passed on at once */
	RETAINED_MAX = 512 << 20,   /* bytes by which the image may grow during a list */
	LIST_STREAMS_MAX = 100,     /* half of the threads of HTTP_LONG */
};

struct http_list {
	FILE *file;
	const char *type;
	enum status status; /* once it is not OK, writes are discarded */
	uint64_t begin_ms;  /* the time after which http_list_poll begins a stream */
	uint64_t flush_ms;
	uint64_t n_skipped;
	uint64_t n_defaults;
	char suspended[sizeof " suspended=" + 20]; /* the last part of the end line, or "" */
	size_t image_max; /* the list is cut off if the image uses more bytes than this */
	size_t held_len;
	uint8_t *held;
	char buffer[PIECE]; /* the stdio buffer of `file` */
};

static bool
is_streaming(const struct http_call *call)
{
	return call->exchange->stream.bytes != NULL;
}

/* Whether the client could tell a truncated stream from a complete one. HTTP/1.0 has no chunks, so
 * its clients can do that only by the end line. */
static bool
can_show_end(const struct http_exchange *exchange)
{
	return !exchange->is_http_1_0 || exchange->wants_end_line;
}

/* A subscriber never gets a stream. There are too many subscribers to give each a thread, and the
 * PIN must be checked again after the last read, before anything is sent. */
static bool
may_stream(const struct http_call *call)
{
	return call->exchange->mode == HTTP_LONG && can_show_end(call->exchange) &&
	    call->caller != CALLER_SUBSCRIBER;
}

static struct image_usage
current_image_usage(const struct http_call *call)
{
	struct engine_status now;

	engine_thread_status(call->service->engine_thread, &now);
	return now.usage;
}

static enum status
check_limits(const struct http_call *call)
{
	const struct http_exchange *exchange = call->exchange;

	if (http_is_canceled(call))
		return ERR_CLOSED;
	if (exchange->version != NULL && current_image_usage(call).used > exchange->list->image_max)
		return ERR_BUSY;
	return OK;
}

static enum status
send_bytes(struct http_call *call, struct blob bytes)
{
	enum status status;

	while ((status = check_limits(call)) == OK && bytes.len > 0) {
		if (!http_stream_offer(call->exchange, &bytes))
			return ERR_CLOSED;
	}
	return status;
}

/* Check that the list may become a stream, and count it in server->n_lists.
 * @return false if the call is refused. */
static bool
admit_stream(struct http_call *call)
{
	struct http_server *server = call->exchange->server;

	if (call->caller == CALLER_SUBSCRIBER)
		return http_refuse(call, 413, ERROR_CODE_TOO_LARGE, NULL,
		    "the list is too long: ask for a shorter period");
	if (!can_show_end(call->exchange)) {
		http_refuse(call, 426, ERROR_CODE_FORMAT, NULL,
		    "a long list needs end=true or HTTP/1.1, also from a proxy: in nginx, set "
		    "proxy_http_version 1.1");
		http_reply_header(call, "Upgrade", "HTTP/1.1");
		return false;
	}
	if (++server->n_lists <= LIST_STREAMS_MAX || call->account == ACCOUNT_AUTHORITY)
		return true;
	server->n_lists--;
	return http_refuse(call, 503, ERROR_CODE_BUSY, NULL,
	    "this registrar is sending too many lists: try again later");
}

static enum status
begin_stream(struct http_call *call)
{
	const struct http_list *list = call->exchange->list;

	if (!admit_stream(call))
		return ERR_REFUSED;
	http_stream_begin(call, list->type);
	return send_bytes(call, (struct blob){ list->held, list->held_len });
}

static ssize_t
on_write(void *arg, const char *bytes, size_t len)
{
	struct http_call *call = arg;
	struct http_list *list = call->exchange->list;

	if (list->status == OK && !is_streaming(call)) {
		if (list->held_len + len <= LIST_HELD_MAX || call->exchange->mode != HTTP_LONG) {
			list->held = xrealloc(list->held, list->held_len + len);
			memcpy(list->held + list->held_len, bytes, len);
			list->held_len += len;
			return (ssize_t)len;
		}
		list->status = begin_stream(call);
	}
	if (list->status == OK)
		list->status = send_bytes(call, (struct blob){ (const uint8_t *)bytes, len });
	return (ssize_t)len;
}

FILE *
http_list_open(struct http_call *call, const char *type)
{
	struct http_exchange *exchange = call->exchange;

	require(exchange->list == NULL && exchange->mode != HTTP_INLINE);
	if (!http_bulk_claim(call))
		return NULL;
	const struct image_usage image = current_image_usage(call);
	const size_t spare = (image.max - image.used) / 4;
	struct http_list *list = exchange->list = xcalloc(1, sizeof *list);
	list->type = type;
	list->begin_ms = clock_mono_ms() + HELD_MS;
	list->image_max = image.used + (spare < RETAINED_MAX ? spare : RETAINED_MAX);
	list->file = fopencookie(call, "w", (cookie_io_functions_t){ .write = on_write });
	if (list->file == NULL)
		check_fail("memory", "a list", __FILE__, __LINE__);
	(void)setvbuf(list->file, list->buffer, _IOFBF, sizeof list->buffer);
	return list->file;
}

enum status
http_list_poll(struct http_call *call)
{
	struct http_list *list = call->exchange->list;

	if (list == NULL)
		return OK;
	const uint64_t now_ms = clock_mono_ms();
	if (list->status != OK || now_ms < list->flush_ms)
		return list->status;
	list->flush_ms = now_ms + FLUSH_MS;
	list->status = check_limits(call);
	(void)fflush(list->file);
	if (list->status == OK && now_ms >= list->begin_ms && !is_streaming(call) &&
	    may_stream(call))
		list->status = begin_stream(call);
	return list->status;
}

void
http_list_close(struct http_call *call, enum status status, const struct reason *reason)
{
	struct http_exchange *exchange = call->exchange;
	struct http_list *list = exchange->list;

	if (list->status == OK)
		list->status = status;
	if (list->status == OK && exchange->wants_end_line) {
		if (strcmp(list->type, "text/dns") == 0)
			fputs(";end\n", list->file);
		else
			fprintf(list->file, "#end skipped=%" PRIu64 " defaults=%" PRIu64 "%s\n",
			    list->n_skipped, list->n_defaults, list->suspended);
	}
	(void)fclose(list->file);
	if (is_streaming(call)) {
		exchange->server->n_lists--;
		if (list->status != OK)
			http_stream_abort(call);
	} else if (list->status == OK) {
		http_reply_bytes(
		    call, 200, list->type, (struct blob){ list->held, list->held_len });
	} else if (exchange->response == NULL) {
		http_fail(call, list->status, reason);
	}
	exchange->list = NULL;
	free(list->held);
	free(list);
}

void
http_list_set_skipped(struct http_call *call, uint64_t n_records, uint64_t n_defaults)
{
	call->exchange->list->n_skipped = n_records;
	call->exchange->list->n_defaults = n_defaults;
}

void
http_list_set_suspended(struct http_call *call, uint64_t n_rows)
{
	struct http_list *list = call->exchange->list;

	snprintf(list->suspended, sizeof list->suspended, " suspended=%" PRIu64, n_rows);
}
