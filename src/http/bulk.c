/*
 * Handles bodies that do not fit into memory. An upload goes into a temporary file in the state
 * directory. A streamed answer goes through a small buffer, which a worker thread fills and the
 * HTTP thread drains. "The library" is libmicrohttpd.
 */
#include "http/internal.h"

#include "base/check.h"
#include "base/sys/duration.h"
#include "base/xalloc.h"
#include "model/account.h"
#include "serving/no_engine.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
	STREAM_BUFFER = 256 * 1024, /* bytes */
	STREAM_POLL_MS = 100,       /* how often a blocked writer checks whether e164d stops */
	AUTHORITY_UPLOAD_GIB = 64,
};

/* --- temporary files */

bool
http_bulk_claim(struct http_call *call)
{
	struct http_exchange *exchange = call->exchange;
	struct http_server *server = exchange->server;
	struct http_exchange *other;

	if (call->account == ACCOUNT_AUTHORITY)
		return true;
	pthread_mutex_lock(&server->mutex);
	LIST_FOREACH(other, &server->bulk, bulk_entry) {
		if (other->call.account == call->account)
			break;
	}
	if (other == NULL) {
		LIST_INSERT_HEAD(&server->bulk, exchange, bulk_entry);
		exchange->is_bulk = true;
	}
	pthread_mutex_unlock(&server->mutex);
	return exchange->is_bulk ||
	    http_refuse(call, 429, ERROR_CODE_BUSY, NULL,
		"a carrier or reader may run only one import, whole list or undo by key at a time: "
		"wait for the other to finish");
}

FILE *
http_temporary_open(struct http_call *call)
{
	char path[CONF_PATH_MAX + sizeof "/spool.XXXXXX"];

	if (!http_bulk_claim(call))
		return NULL;
	snprintf(path, sizeof path, "%s/spool.XXXXXX", call->serving->conf->state);
	const int fd = mkostemp(path, O_CLOEXEC);
	FILE *file = fd < 0 ? NULL : fdopen(fd, "w+");
	if (file == NULL)
		http_refuse(call, 507, ERROR_CODE_FAILED, NULL,
		    "the registrar cannot make a temporary file: %s", strerror(errno));
	if (fd >= 0)
		(void)unlink(path);
	if (fd >= 0 && file == NULL)
		close(fd);
	return file;
}

bool
http_upload_check(struct http_call *call, uint64_t len)
{
	if (call->actor.role == ROLE_AUTHORITY)
		return len <= (uint64_t)AUTHORITY_UPLOAD_GIB << 30 ||
		    http_refuse(call, 413, ERROR_CODE_TOO_LARGE, NULL,
			"a file may have at most %d GiB: split it", AUTHORITY_UPLOAD_GIB);
	return len <= HTTP_BULK_MAX ||
	    http_refuse(call, 413, ERROR_CODE_TOO_LARGE, NULL,
		"a carrier may upload at most %d MiB in one file: split it, or if it is a sheet, "
		"let the authority import it",
		HTTP_BULK_MAX >> 20);
}

/* --- streams */

/* The library calls this on the HTTP thread to get the next bytes of a stream. */
static ssize_t
stream_read(void *arg, uint64_t position, char *out, size_t cap)
{
	struct http_exchange *exchange = arg;
	struct http_stream *stream = &exchange->stream;
	ssize_t len = 0;

	(void)position;
	pthread_mutex_lock(&exchange->mutex);
	const size_t left = stream->end - stream->start;
	if (left > 0) {
		len = (ssize_t)(left < cap ? left : cap);
		memcpy(out, stream->bytes + stream->start, (size_t)len);
		stream->start += (size_t)len;
		if (stream->start == stream->end) {
			stream->start = stream->end = 0;
			pthread_cond_signal(&exchange->changed);
		}
	} else if (stream->is_ended && stream->is_aborted) {
		len = MHD_CONTENT_READER_END_WITH_ERROR;
	} else if (stream->is_ended) {
		len = MHD_CONTENT_READER_END_OF_STREAM;
	} else {
		stream->is_starved = true;
		MHD_suspend_connection(exchange->mhd);
	}
	pthread_mutex_unlock(&exchange->mutex);
	/* The stream has ended, so let the account start another bulk call (http_bulk_claim). Any
	 * later would be too late, because the client may begin its next import as soon as it sees
	 * the end. Any sooner would let a client pile up streams whose buffers it never reads. */
	if (len < 0)
		http_bulk_release(exchange);
	return len;
}

/* Resume the connection if it was suspended for lack of data. The caller holds exchange->mutex. */
static void
resume_if_starved(struct http_exchange *exchange)
{
	if (exchange->stream.is_starved)
		http_connection_resume(exchange->server, exchange->mhd);
	exchange->stream.is_starved = false;
}

void
http_stream_begin(struct http_call *call, const char *type)
{
	struct http_exchange *exchange = call->exchange;

	require(exchange->mode == HTTP_LONG);
	http_respond(call, 200, type,
	    MHD_create_response_from_callback(
		MHD_SIZE_UNKNOWN, 16 * 1024, stream_read, exchange, NULL));
	/* In the answer to HEAD, the library would send a final chunk although there must be no
	 * body. Prevent that by answering as in HTTP/1.0, which has no chunks. */
	if (exchange->is_head)
		(void)MHD_set_response_options(
		    exchange->response, MHD_RF_HTTP_VERSION_1_0_ONLY, MHD_RO_END);
	/* Without this field, nginx would buffer the progress lines. */
	http_reply_header(call, "X-Accel-Buffering", "no");
	exchange->stream.bytes = xmalloc(STREAM_BUFFER);
	http_connection_resume(exchange->server, exchange->mhd);
}

bool
http_stream_offer(struct http_exchange *exchange, struct blob *bytes)
{
	struct http_stream *stream = &exchange->stream;

	pthread_mutex_lock(&exchange->mutex);
	if (stream->end == STREAM_BUFFER && !exchange->is_gone && !stream->is_aborted) {
		const struct timespec until = duration_deadline(STREAM_POLL_MS);
		(void)pthread_cond_timedwait(&exchange->changed, &exchange->mutex, &until);
		stream->is_aborted = exchange->server->is_stopping;
	}
	const bool is_open = !exchange->is_gone && !stream->is_aborted;
	if (is_open) {
		const size_t space = STREAM_BUFFER - stream->end;
		const size_t n = bytes->len < space ? bytes->len : space;
		memcpy(stream->bytes + stream->end, bytes->data, n);
		stream->end += n;
		bytes->data += n;
		bytes->len -= n;
		resume_if_starved(exchange);
	}
	pthread_mutex_unlock(&exchange->mutex);
	return is_open;
}

bool
http_stream_write(struct http_call *call, const void *bytes, size_t len)
{
	struct blob rest = { bytes, len };

	while (rest.len > 0 && http_stream_offer(call->exchange, &rest))
		continue;
	return rest.len == 0;
}

bool
http_stream_json(struct http_call *call, json_t *line)
{
	char *text = json_dumps(line, JSON_COMPACT);

	ensure(text != NULL);
	const size_t len = strlen(text);
	text[len] = '\n';
	const bool is_sent = http_stream_write(call, text, len + 1);
	free(text);
	json_decref(line);
	return is_sent;
}

void
http_stream_abort(struct http_call *call)
{
	pthread_mutex_lock(&call->exchange->mutex);
	call->exchange->stream.is_aborted = true;
	pthread_mutex_unlock(&call->exchange->mutex);
}

void
http_stream_end(struct http_exchange *exchange)
{
	pthread_mutex_lock(&exchange->mutex);
	exchange->stream.is_ended = true;
	resume_if_starved(exchange);
	pthread_mutex_unlock(&exchange->mutex);
}

void
http_stream_cancel(struct http_exchange *exchange)
{
	pthread_mutex_lock(&exchange->mutex);
	exchange->is_gone = true;
	pthread_cond_signal(&exchange->changed);
	pthread_mutex_unlock(&exchange->mutex);
}
