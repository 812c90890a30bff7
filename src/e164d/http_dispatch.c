/*
 * The life of a call. Everything that the head can tell is checked before any
 * of the body is kept. The body of a refused call is discarded, so that the
 * client gets its answer. If it is unclear where the body ends, the answer
 * goes out at once, and the library closes the connection.
 */
#include "e164d/http_internal.h"

#include "base/xalloc.h"
#include "crypto/crypto.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

enum http_right {
	ANYBODY, /* credentials are not examined */
	READER,  /* any key, or an address in allow-query */
	WRITER,  /* a key of a carrier or the authority that may change */
};

struct http_route {
	const char *method;
	const char *path;
	enum http_right right;
	const char *members;
	void (*run)(struct http_call *call);
};

static const struct http_route routes[] = {
#define ROUTE(method, path, right, members, run)                               \
	{ method, path, right, members, run },
#include "e164d/http_routes.def"
#undef ROUTE
};

/* Ignoring these would break what they promise to the caller. */
static const char *const unsupported_headers[] = { "Idempotency-Key",
	"If-Match", "E164-Min-Slot" };

/* --- framing (RFC 9112 6.3, 11.2) */

struct framing {
	unsigned n_lengths;
	bool is_ambiguous;
	const char *end; /* of the last field, in the library's buffer */
};

/* libmicrohttpd 0.9.75 takes the first of several lengths, appends a folded
 * line to the field's name, and allows a bare CR. A proxy in front may read
 * these differently, and would then let a hidden request through. */
static enum MHD_Result
check_field(void *arg, enum MHD_ValueKind kind, const char *name,
    const char *value)
{
	static const char length[] = "Content-Length";
	static const char encoding[] = "Transfer-Encoding";
	struct framing *framing = arg;

	(void)kind;
	if (strcasecmp(name, length) == 0)
		framing->n_lengths++;
	else if (strncasecmp(name, length, sizeof length - 1) == 0 ||
	    strncasecmp(name, encoding, sizeof encoding - 1) == 0)
		framing->is_ambiguous = true;
	if (strpbrk(name, " \t\r") != NULL || strchr(value, '\r') != NULL)
		framing->is_ambiguous = true;
	framing->end = value + strlen(value);
	return MHD_YES;
}

/* Before 1.0, the library ends the head at a line that begins with NUL or a
 * colon. Such a line shows as a gap behind the last field, because the head is
 * parsed in place, beginning at the method. */
static bool
ends_early(struct http_call *call, const char *method, const char *end)
{
	const union MHD_ConnectionInfo
	    *info = MHD_get_connection_info(call->mhd,
		MHD_CONNECTION_INFO_REQUEST_HEADER_SIZE);

	return MHD_get_version()[0] == '0' && info != NULL &&
	    (uintptr_t)method + info->header_size - (uintptr_t)end >
	    strlen("\r\n\r\n");
}

static size_t
body_len(const struct http_call *call)
{
	const char *length = http_header(call, "Content-Length");

	return length == NULL ? 0 : strtoul(length, NULL, 10);
}

static bool
check_framing(struct http_call *call, const char *method, const char *version)
{
	struct framing framing = { .end = version + strlen(version) };

	(void)MHD_get_connection_values(call->mhd, MHD_HEADER_KIND, check_field,
	    &framing);
	if (framing.is_ambiguous || framing.n_lengths > 1 ||
	    ends_early(call, method, framing.end))
		return http_refuse(call, 400, ERROR_CODE_FORMAT, NULL,
		    "expected well-formed header fields, at most one "
		    "Content-Length, and no Transfer-Encoding");
	return body_len(call) <= HTTP_BODY_MAX ||
	    http_refuse(call, 413, ERROR_CODE_TOO_LARGE, NULL,
		"a body has at most %d bytes", HTTP_BODY_MAX);
}

/* --- the head */

/* @return what {number} stands for, or ""; NULL: the path is another one. */
static const char *
match_path(const struct http_route *route, const char *path)
{
	const size_t len = strcspn(route->path, "{");

	if (strncmp(route->path, path, len) != 0)
		return NULL;
	path += len;
	if (route->path[len] == '\0')
		return path[0] == '\0' ? path : NULL;
	return path[0] != '\0' && strchr(path, '/') == NULL ? path : NULL;
}

static bool
find_route(struct http_call *call, const char *method, const char *path)
{
	const char *wanted = strcmp(method, "HEAD") == 0 ? "GET" : method;

	for (size_t i = 0; i < sizeof routes / sizeof routes[0]; i++) {
		const char *number = match_path(&routes[i], path);
		if (number == NULL || strcmp(routes[i].method, wanted) != 0)
			continue;
		call->route = &routes[i];
		return number[0] == '\0' ||
		    http_read_subject(call, number, NULL);
	}
	return http_refuse(call, 404, ERROR_CODE_FORMAT, NULL,
	    "there is no route %.16s %.100s; openapi.yaml lists them", method,
	    path);
}

static bool
refuse_and_log(struct http_call *call, unsigned status,
    enum error_code error_code, const char *text)
{
	http_log_refusal(call, error_code, text);
	return http_refuse(call, status, error_code, NULL, "%s", text);
}

static bool
check_right(struct http_call *call)
{
	const enum http_right right = call->route->right;

	if (right == ANYBODY)
		return true;
	if (!http_authenticate(call))
		return false;
	if (call->actor.role == ROLE_NONE && right == READER)
		return http_check_allow_query(call);
	if (call->actor.role == ROLE_NONE)
		return http_refuse(call, 401, ERROR_CODE_NOT_AUTHORISED, NULL,
		    "a change needs a key: send its name and secret by HTTP "
		    "Basic");
	if (right == WRITER && call->only_reads)
		return refuse_and_log(call, 403, ERROR_CODE_NOT_AUTHORISED,
		    "this key may only read");
	return http_connection_hold(call) ||
	    refuse_and_log(call, 429, ERROR_CODE_NOT_DECIDED,
		"too many calls at the same time: try again");
}

static enum MHD_Result
read_parameter(void *arg, enum MHD_ValueKind kind, const char *name,
    const char *value)
{
	struct http_call *call = arg;

	(void)kind;
	if (call->route->right != WRITER || strcmp(name, "dry_run") != 0)
		http_refuse(call, 400, ERROR_CODE_FORMAT, NULL,
		    "the parameter '%.60s' is not supported here", name);
	else if (value != NULL && strcmp(value, "true") == 0)
		call->is_dry_run = true;
	else if (value == NULL || strcmp(value, "false") != 0)
		http_refuse(call, 400, ERROR_CODE_FORMAT, NULL,
		    "dry_run: expected true or false");
	return call->response == NULL ? MHD_YES : MHD_NO;
}

static bool
check_options(struct http_call *call)
{
	for (size_t i = 0;
	     i < sizeof unsupported_headers / sizeof unsupported_headers[0];
	     i++) {
		if (http_header(call, unsupported_headers[i]) != NULL)
			return http_refuse(call, 400, ERROR_CODE_FORMAT, NULL,
			    "the header %s is not supported",
			    unsupported_headers[i]);
	}
	(void)MHD_get_connection_values(call->mhd, MHD_GET_ARGUMENT_KIND,
	    read_parameter, call);
	return call->response == NULL;
}

/* Make space for the body, or refuse it. A form on another web site cannot send
 * the type that is required here. */
static void
begin_body(struct http_call *call)
{
	static const char json[] = "application/json";
	const char *type = http_header(call, "Content-Type");
	const size_t len = body_len(call);

	if (call->route->members == NULL) {
		if (len > 0)
			http_refuse(call, 400, ERROR_CODE_FORMAT, NULL,
			    "this route takes no body");
	} else if (type == NULL || strcspn(type, "; ") != sizeof json - 1 ||
	    strncasecmp(type, json, sizeof json - 1) != 0) {
		http_refuse(call, 415, ERROR_CODE_FORMAT, NULL,
		    "expected Content-Type: %s", json);
	} else {
		call->text = writer_make(arena_alloc(&call->arena, len + 1),
		    len);
	}
}

/* --- the body */

static bool
parse_body(struct http_call *call)
{
	json_error_t error;

	call->body = json_loadb((const char *)call->text.start,
	    writer_len(&call->text), JSON_REJECT_DUPLICATES, &error);
	/* error.text is not shown, because it may quote a PIN */
	if (call->body == NULL)
		return http_refuse(call, 400, ERROR_CODE_FORMAT, NULL,
		    "invalid JSON, or a repeated member, at byte %d",
		    error.position);
	return http_check_members(call, call->body, "", call->route->members);
}

static void
run_route(struct http_call *call)
{
	if (call->route->members != NULL && !parse_body(call))
		return;
	if (call->route->right == WRITER)
		http_change_create(call);
	call->route->run(call);
}

/* Count a change, with its result if it was refused before it became a
 * request. */
static void
count_change(const struct http_call *call)
{
	struct update_counters *counters = &call->server->service->http_changes;

	counter_add(&counters->received, 1);
	if (call->is_counted)
		return;
	if (call->status == 401)
		counter_add(&counters->unverified, 1);
	else if (call->status == 429 || call->status == 503)
		counter_add(&counters->undecided, 1);
	else
		counter_add(&counters->malformed, 1);
}

/* --- the library's callbacks */

static struct http_call *
call_create(struct http_server *server, struct MHD_Connection *mhd)
{
	struct http_call *call = xcalloc(1, sizeof *call);
	const union MHD_ConnectionInfo *info = MHD_get_connection_info(mhd,
	    MHD_CONNECTION_INFO_SOCKET_CONTEXT);

	server->n_calls++;
	call->server = server;
	call->mhd = mhd;
	call->connection = info->socket_context;
	arena_init(&call->arena);
	(void)http_version_acquire(call); /* for the slot */
	http_version_release(call);
	return call;
}

enum MHD_Result
http_dispatch(void *arg, struct MHD_Connection *mhd, const char *path,
    const char *method, const char *version, const char *data, size_t *len,
    void **state)
{
	struct http_call *call = *state;

	if (call == NULL) {
		*state = call = call_create(arg, mhd);
		if (!check_framing(call, method, version))
			return MHD_queue_response(mhd, call->status,
			    call->response);
		if (find_route(call, method, path) && check_right(call) &&
		    check_options(call))
			begin_body(call);
		return MHD_YES;
	}
	if (*len > 0) {
		if (call->response == NULL)
			write_bytes(&call->text, data, *len);
		*len = 0;
		return MHD_YES;
	}
	if (call->is_submitted)
		http_change_finish(call);
	else if (call->response == NULL)
		run_route(call);
	return call->is_submitted ?
	    MHD_YES :
	    MHD_queue_response(mhd, call->status, call->response);
}

void
http_dispatch_end(void *arg, struct MHD_Connection *mhd, void **state,
    enum MHD_RequestTerminationCode code)
{
	struct http_server *server = arg;
	struct http_call *call = *state;

	(void)mhd;
	(void)code;
	if (call == NULL)
		return;
	if (call->is_submitted) /* the client has gone; count the result */
		http_change_finish(call);
	if (call->route != NULL && call->route->right == WRITER)
		count_change(call);
	http_connection_release(call);
	http_change_destroy(call->change);
	if (call->response != NULL)
		MHD_destroy_response(call->response);
	if (call->text.start != NULL)
		sec_wipe(call->text.start, writer_len(&call->text));
	json_decref(call->body);
	arena_fini(&call->arena);
	free(call);
	*state = NULL;
	server->n_calls--;
}
