/*
 * Bodies that do not fit into memory: uploads and whole lists, which go through
 * a temporary file in the state directory, and streams, which go through a
 * small buffer.
 */
#include "api/http/internal.h"

#include "base/check.h"
#include "base/sys/duration.h"
#include "base/xalloc.h"
#include "model/account.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
	STREAM_BUFFER = 256 * 1024, /* bytes */
	STREAM_POLL_MS = 100,       /* for a blocked writer to notice a stop */
};

/* --- temporary files */

static bool
is_limited(const struct http_call *call)
{
	return call->actor.role != ROLE_AUTHORITY;
}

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
		"a carrier or reader has one import, whole list or undo by key "
		"at a time: wait until the other has ended");
}

FILE *
http_temporary_open(struct http_call *call)
{
	char path[CONF_PATH_MAX + sizeof "/spool.XXXXXX"];
	struct engine_status now;

	if (!http_bulk_claim(call))
		return NULL;
	service_status(call->service, &now);
	/* an export is the operator's last resort if the state directory
	 * fails */
	const bool is_failing = call->caller == CALLER_OPERATOR &&
	    (now.is_disk_full || now.problem[0] != '\0');
	snprintf(path, sizeof path, "%s/spool.XXXXXX",
	    is_failing ? "/var/tmp" : call->service->conf->state);
	const int fd = mkostemp(path, O_CLOEXEC);
	FILE *file = fd < 0 ? NULL : fdopen(fd, "w+");
	if (file == NULL)
		http_refuse(call, 507, ERROR_CODE_FAILED, NULL,
		    "the registrar cannot make a temporary file: %s",
		    strerror(errno));
	if (fd >= 0)
		(void)unlink(path);
	if (fd >= 0 && file == NULL)
		close(fd);
	return file;
}

bool
http_upload_check(struct http_call *call, uint64_t len)
{
	return !is_limited(call) || len <= HTTP_BULK_MAX ||
	    http_refuse(call, 413, ERROR_CODE_TOO_LARGE, NULL,
		"a carrier's file has at most %d MiB: split it",
		HTTP_BULK_MAX >> 20);
}

FILE *
http_spool_open(struct http_call *call)
{
	require(call->exchange->spool == NULL);
	return call->exchange->spool = http_temporary_open(call);
}

bool
http_spool_is_full(const struct http_call *call)
{
	FILE *spool = call->exchange->spool;

	return ferror(spool) != 0 || http_is_cancelled(call) ||
	    (is_limited(call) && ftello(spool) > HTTP_BULK_MAX);
}

void
http_reply_spool(struct http_call *call, const char *type)
{
	FILE *spool = call->exchange->spool;
	int fd = -1;

	if (http_is_cancelled(call))
		http_fail(call, ERR_CLOSED, NULL);
	else if (fflush(spool) != 0 || ferror(spool) != 0)
		http_refuse(call, 507, ERROR_CODE_FAILED, NULL,
		    "the registrar cannot write the list to its disk");
	else if (http_spool_is_full(call))
		http_refuse(call, 413, ERROR_CODE_TOO_LARGE, NULL,
		    "the list has more than %d MiB: ask for a part of it",
		    HTTP_BULK_MAX >> 20);
	else if ((fd = fcntl(fileno(spool), F_DUPFD_CLOEXEC, 0)) < 0)
		http_fail(call, ERR_BUSY, NULL);
	else /* the library closes fd */
		http_respond(call, 200, type,
		    MHD_create_response_from_fd64((uint64_t)ftello(spool), fd));
}

/* --- streams */

/* The library asks for more of the body, on the HTTP thread. */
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
		if (stream->start == stream->end)
			stream->start = stream->end = 0;
		pthread_cond_signal(&exchange->changed);
	} else if (stream->is_ended) {
		len = stream->is_aborted ? MHD_CONTENT_READER_END_WITH_ERROR :
					   MHD_CONTENT_READER_END_OF_STREAM;
	} else {
		stream->is_starved = true;
		MHD_suspend_connection(exchange->mhd);
	}
	pthread_mutex_unlock(&exchange->mutex);
	return len;
}

/* The caller holds the mutex. */
static void
stream_feed(struct http_exchange *exchange)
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
	    MHD_create_response_from_callback(MHD_SIZE_UNKNOWN, 16 * 1024,
		stream_read, exchange, NULL));
	/* nginx would hold progress lines back */
	http_reply_header(call, "X-Accel-Buffering", "no");
	exchange->stream.bytes = xmalloc(STREAM_BUFFER);
	http_connection_resume(exchange->server, exchange->mhd);
}

bool
http_stream_write(struct http_call *call, const void *bytes, size_t len)
{
	struct http_exchange *exchange = call->exchange;
	struct http_stream *stream = &exchange->stream;
	const uint8_t *from = bytes;

	pthread_mutex_lock(&exchange->mutex);
	while (len > 0 && !exchange->is_gone && !stream->is_aborted) {
		const size_t space = STREAM_BUFFER - stream->end;
		const size_t n = len < space ? len : space;
		memcpy(stream->bytes + stream->end, from, n);
		stream->end += n;
		from += n;
		len -= n;
		stream_feed(exchange);
		if (len == 0)
			break;
		const struct timespec until = duration_deadline(STREAM_POLL_MS);
		(void)pthread_cond_timedwait(&exchange->changed,
		    &exchange->mutex, &until);
		stream->is_aborted = exchange->server->is_stopping;
	}
	pthread_mutex_unlock(&exchange->mutex);
	return len == 0;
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
	/* The client may begin its next import as soon as it sees the end. */
	pthread_mutex_lock(&exchange->server->mutex);
	if (exchange->is_bulk)
		LIST_REMOVE(exchange, bulk_entry);
	exchange->is_bulk = false;
	pthread_mutex_unlock(&exchange->server->mutex);

	pthread_mutex_lock(&exchange->mutex);
	exchange->stream.is_ended = true;
	stream_feed(exchange);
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
