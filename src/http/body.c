/*
 * Receives the body of a request, on the HTTP thread: JSON into memory, and a
 * file into call->upload.
 *
 * Most clients send the whole body before they read the answer, and lose the
 * answer if the connection closes under them (RFC 9112 9.6). So the body of a
 * refused call is read and discarded, up to DISCARD_MAX.
 */
#include "http/internal.h"

#include "http/fields.h"
#include "serving/no_engine.h"

#include <stdlib.h>
#include <string.h>

enum {
	JSON_MAX = 64 * 1024,             /* bytes */
	ANONYMOUS_JSON_MAX = 4 * 1024,    /* from a caller without credentials */
	UNDO_JSON_MAX = 20 * 1024 * 1024, /* enough for an undo by key to name a million numbers */
	DISCARD_MAX = HTTP_BULK_MAX,
	/* A chunked body may have CHUNKS_FREE chunks, plus one for every CHUNK_BYTES bytes of its
	 * length. */
	CHUNKS_FREE = 256,
	CHUNK_BYTES = 256,
};

/* Return the Content-Length, or 0 if there is none, as with a chunked body. */
static uint64_t
declared_len(const struct http_call *call)
{
	const char *length = http_header(call, "Content-Length");

	return length == NULL ? 0 : strtoull(length, NULL, 10);
}

static bool
takes_file(const struct http_route *route)
{
	return route->body != NULL && strchr(route->body, '/') != NULL;
}

/* Return the size limit of a JSON body. Anonymous callers get a small one, except on a secondary:
 * all callers are anonymous there, and POST /v1/lookups must still take 1,000 numbers. */
static size_t
json_max(const struct http_call *call)
{
	if (call->caller == CALLER_ANONYMOUS && !http_is_secondary(call))
		return ANONYMOUS_JSON_MAX;
	if (call->actor.role == ROLE_AUTHORITY &&
	    strcmp(call->exchange->route->path, "/v1/undo") == 0)
		return UNDO_JSON_MAX;
	return JSON_MAX;
}

static bool
check_len(struct http_call *call, uint64_t len)
{
	const struct http_route *route = call->exchange->route;

	if (takes_file(route))
		return http_upload_check(call, len);
	if (route->body == NULL && len > 0)
		return http_refuse(call, 400, ERROR_CODE_FORMAT, NULL, "this route takes no body");
	return len <= json_max(call) ||
	    http_refuse(call, 413, ERROR_CODE_TOO_LARGE, NULL,
		"the body is too large: the limit is %zu bytes", json_max(call));
}

#define WORKBOOK_TYPE "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"

/* Whether this is a Content-Type that clients such as curl send when their user has not chosen
 * one. */
static bool
is_default_type(const char *type)
{
	return type == NULL || http_value_is(type, "text/plain") ||
	    http_value_is(type, "application/x-www-form-urlencoded") ||
	    http_value_is(type, "application/octet-stream");
}

/* Whether the request could be a cross-site forgery: it comes from a browser, or has credentials
 * that a browser adds by itself, such as a cookie. Such a request must have the exact Content-Type,
 * because a form on another web site can send the types of is_default_type. */
static bool
may_be_forged(const struct http_call *call)
{
	return call->exchange->is_browser ||
	    (call->caller != CALLER_ANONYMOUS && call->caller != CALLER_OPERATOR &&
		http_header(call, "Authorization") == NULL);
}

static bool
check_type(struct http_call *call)
{
	const struct http_route *route = call->exchange->route;
	const char *coding = http_header(call, "Content-Encoding");
	const char *type = http_header(call, "Content-Type");
	const char *expected = takes_file(route) ? route->body : "application/json";

	if (coding != NULL && !http_value_is(coding, "identity")) {
		http_refuse(call, 415, ERROR_CODE_FORMAT, NULL,
		    "Content-Encoding: send the body uncompressed");
		http_reply_header(call, "Accept-Encoding", "identity");
		return false;
	}
	if (http_value_is(type, expected) || (is_default_type(type) && !may_be_forged(call)) ||
	    (strcmp(expected, "text/csv") == 0 && http_value_is(type, WORKBOOK_TYPE)) ||
	    (strcmp(route->method, "PATCH") == 0 &&
		http_value_is(type, "application/merge-patch+json")))
		return true;
	http_refuse(call, 415, ERROR_CODE_FORMAT, NULL, "expected Content-Type: %s%s", expected,
	    takes_file(route) ? ", and the file itself as the body (curl --data-binary @FILE)" :
				"; a CSV file goes to POST /v1/imports");
	http_reply_header(call, "Accept", expected);
	return false;
}

void
http_body_begin(struct http_call *call)
{
	struct http_exchange *exchange = call->exchange;
	const char *expect = http_header(call, "Expect");
	const uint64_t len = declared_len(call);

	if (!check_len(call, len))
		return;
	if (expect != NULL && !http_value_is(expect, "100-continue")) {
		http_refuse(
		    call, 417, ERROR_CODE_FORMAT, NULL, "Expect: only 100-continue is supported");
	} else if (!takes_file(exchange->route)) {
		const size_t cap = exchange->is_chunked ? json_max(call) : (size_t)len;
		if (exchange->route->body != NULL && cap > 0 && check_type(call))
			exchange->text = writer_make(arena_alloc(&call->arena, cap), cap);
	} else if (!exchange->is_chunked && http_header(call, "Content-Length") == NULL) {
		http_refuse(call, 411, ERROR_CODE_FORMAT, NULL,
		    "a file needs Content-Length or chunked transfer coding");
	} else if (check_type(call)) {
		call->upload = http_temporary_open(call);
	}
}

bool
http_body_should_discard(const struct http_call *call)
{
	return http_header(call, "Expect") == NULL && declared_len(call) <= DISCARD_MAX;
}

/*
 * Count a chunk, and refuse the call if it has too many. libmicrohttpd parses a whole buffer of
 * tiny chunks before it serves the next connection, so they would delay other clients. File uploads
 * are exempt, because a carrier can have only one at a time.
 * @return false if there are too many chunks even to discard, so the connection must be closed.
 */
static bool
count_chunk(struct http_call *call)
{
	struct http_exchange *exchange = call->exchange;
	const uint64_t max = CHUNKS_FREE + exchange->body_len / CHUNK_BYTES;

	if (!exchange->is_chunked || call->upload != NULL)
		return true;
	if (++exchange->n_chunks > max && exchange->response == NULL)
		http_refuse(call, 413, ERROR_CODE_TOO_LARGE, NULL,
		    "too many small chunks: send %d bytes or more in each", CHUNK_BYTES);
	return exchange->n_chunks <= max + CHUNKS_FREE;
}

bool
http_body_add(struct http_call *call, const char *data, size_t len)
{
	struct http_exchange *exchange = call->exchange;

	exchange->body_len += len;
	if (!count_chunk(call))
		return false;
	if (exchange->response != NULL || !check_len(call, exchange->body_len))
		exchange->discarded_len += len;
	else if (call->upload != NULL)
		(void)fwrite(data, 1, len, call->upload);
	else
		write_bytes(&exchange->text, data, len);
	return exchange->discarded_len <= DISCARD_MAX;
}

/* List the members that the body may have. A client may GET an object, edit it and send it back,
 * including its read-only members. The read-only members are allowed only if the body has the first
 * of them, such as `number`, which identifies the object. */
static const char *
allowed_members(struct http_call *call)
{
	const char *all = call->exchange->route->body;
	const char *id = http_read_only_members(call);

	if (id[0] == '\0')
		return all;
	char *list = arena_copy(&call->arena, all, strlen(all) + 1);
	char *bar = strchr(list, '|');
	if (json_object_getn(call->body, id, strcspn(id, " ")) != NULL)
		strcpy(bar, id);
	else
		bar[-1] = '\0';
	return list;
}

static bool
parse_body(struct http_call *call)
{
	const struct writer *text = &call->exchange->text;
	json_error_t error = { .position = 0 };

	if (call->exchange->body_len == 0)
		call->body = json_object();
	else
		call->body = json_loadb(
		    (const char *)text->start, writer_len(text), JSON_REJECT_DUPLICATES, &error);
	/* Do not show error.text, because it may quote a PIN. */
	if (call->body == NULL)
		return http_refuse(call, 400, ERROR_CODE_FORMAT, NULL,
		    "invalid JSON, or a repeated member, at byte %d; expected an object, as in "
		    "{\"NAME\": \"VALUE\"}",
		    error.position);
	return http_check_members(call, call->body, "", allowed_members(call));
}

bool
http_body_end(struct http_call *call)
{
	if (call->upload == NULL)
		return call->exchange->route->body == NULL || parse_body(call);
	if (fflush(call->upload) != 0 || ferror(call->upload) != 0)
		return http_refuse(call, 507, ERROR_CODE_FAILED, NULL,
		    "the registrar cannot write the file to its disk");
	rewind(call->upload);
	return true;
}
