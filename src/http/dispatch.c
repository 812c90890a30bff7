/*
 * Takes a call (one HTTP request) from its arrival to its answer, on the HTTP thread. Everything
 * that can be checked from the head, meaning the request line and the header fields, is checked
 * before any of the body is stored. "The library" is libmicrohttpd.
 */
#include "http/internal.h"

#include "base/check.h"
#include "http/fields.h"
#include "serving/no_engine.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

enum { CATCH_UP_MS = 5000 }; /* the longest wait for the slot in E164-Min-Slot */

/* --- the head */

/* Compare a path with that of a route, and set call->args if it matches. */
static bool
match_path(struct http_call *call, const char *pattern, const char *path)
{
	struct blob args[HTTP_PATH_ARGS_MAX];
	size_t n = 0;

	while (*pattern != '\0') {
		if (*pattern != '{') {
			if (*pattern++ != *path++)
				return false;
			continue;
		}
		const size_t len = strcspn(path, "/");
		if (len == 0 || n == HTTP_PATH_ARGS_MAX)
			return false;
		args[n++] = (struct blob){ (const uint8_t *)path, len };
		path += len;
		pattern = strchr(pattern, '}') + 1;
	}
	for (size_t i = 0; i < n && *path == '\0'; i++) {
		char *arg = arena_copy(&call->arena, args[i].data, args[i].len + 1);
		arg[args[i].len] = '\0';
		call->args[i] = arg;
	}
	return *path == '\0';
}

/* Set the call's host. A target in absolute form overrides the Host field (RFC
 * 9112 3.2.2). @return the path. */
static const char *
read_target(struct http_call *call, const char *target)
{
	call->exchange->host = http_header(call, "Host");
	if (strncasecmp(target, "http://", strlen("http://")) != 0 &&
	    strncasecmp(target, "https://", strlen("https://")) != 0)
		return target;
	target = strchr(target, '/') + 2;
	const size_t len = strcspn(target, "/");
	char *host = arena_copy(&call->arena, target, len + 1);
	host[len] = '\0';
	call->exchange->host = host;
	return target[len] == '\0' ? "/" : target + len;
}

static const struct http_route *
match_route(struct http_call *call, const char *method, const char *path)
{
	const struct http_route *route = call->exchange->server->env.routes;
	const char *route_method = strcmp(method, "HEAD") == 0 ? "GET" : method;

	for (; route->method != NULL; route++) {
		if (strcmp(route->method, route_method) == 0 && match_path(call, route->path, path))
			return route;
	}
	return NULL;
}

/* Whether the request is a CNAM look-up. A telephone switch displays any body as the caller's name,
 * even that of an error. Whoever places the phone call controls what the switch puts into the path,
 * so this must not depend on whether a route matches. */
static bool
asks_for_caller_name(const char *target)
{
	const char *numbers = strstr(target, "/v1/numbers/");

	return numbers != NULL && strstr(numbers, "/cnam") != NULL;
}

/* Find the call's route. If there is none, answer with 404 or 405, or with 204 to OPTIONS. An
 * unknown method gets 405 and not 501, because a proxy may take 501 for a failure of the server.
 * @return false if the call has been answered. */
static bool
find_route(struct http_call *call, const char *method, const char *target)
{
	static const char methods[][8] = { "GET", "HEAD", "POST", "PUT", "PATCH", "DELETE" };
	const char *path = read_target(call, target);
	const char *advice = call->exchange->server->env.route_advice;
	const bool is_options = strcmp(method, "OPTIONS") == 0;
	char allowed[sizeof methods + sizeof "OPTIONS"];
	char *end = allowed;

	call->exchange->route = match_route(call, method, path);
	if (call->exchange->route != NULL)
		return true;
	for (size_t i = 0; i < sizeof methods / sizeof methods[0]; i++) {
		if ((is_options && strcmp(path, "*") == 0) ||
		    match_route(call, methods[i], path) != NULL)
			end = stpcpy(stpcpy(end, methods[i]), ", ");
	}
	if (end == allowed)
		return http_refuse(call, 404, ERROR_CODE_NOT_FOUND, NULL,
		    "there is no route %.16s %.100s; %s", method, path, advice);
	strcpy(end, "OPTIONS");
	if (is_options)
		http_reply(call, 204, NULL);
	else
		http_refuse(call, 405, ERROR_CODE_FORMAT, NULL,
		    "the method %.16s is not supported here; expected: %s; %s", method, allowed,
		    advice);
	http_reply_header(call, "Allow", allowed);
	return false;
}

static enum MHD_Result
read_parameter(void *arg, enum MHD_ValueKind kind, const char *name, const char *value)
{
	struct http_call *call = arg;
	struct http_exchange *exchange = call->exchange;
	const char *known = exchange->route->parameters;
	const char *body = exchange->route->body;
	const bool has_json = body != NULL && strchr(body, '/') == NULL;

	(void)kind;
	if (strcmp(name, "If-Match") == 0)
		http_refuse(call, 400, ERROR_CODE_FORMAT, NULL,
		    "If-Match is a header field, not a parameter");
	else if (strcmp(name, "format") == 0 && !http_list_has(known, name))
		http_refuse(call, 400, ERROR_CODE_FORMAT, NULL,
		    "there is no parameter 'format': for a list as CSV, send the header field "
		    "'Accept: text/csv'");
	else if (!http_list_has(known, name) && strcmp(name, "country") != 0)
		http_refuse(call, 400, ERROR_CODE_FORMAT, NULL,
		    "the parameter '%.60s' is not supported; expected: %s%s", name,
		    known[0] == '\0' ? "none" : known,
		    has_json ? "; all else goes into the JSON body" : "");
	else if (value == NULL || http_parameter(call, name) != NULL)
		http_refuse(
		    call, 400, ERROR_CODE_FORMAT, NULL, "%s: expected exactly one value", name);
	if (value == NULL || exchange->response != NULL)
		return MHD_NO;
	char *text = arena_copy(&call->arena, value, strlen(value) + 1);
	if (text[0] == ' ')
		text[0] = '+';
	if (exchange->parameters == NULL)
		exchange->parameters = json_object();
	json_t *string = http_string(text, strlen(text));
	json_t *earlier = json_object_get(exchange->parameters, name);
	if (strcmp(name, "where") != 0)
		json_object_set_new(exchange->parameters, name, string);
	else if (earlier == NULL)
		json_object_set_new(exchange->parameters, name, json_pack("[o]", string));
	else
		json_array_append_new(earlier, string);
	return MHD_YES;
}

/* Parse the {number} of the path. A word in its place, as in /v1/numbers/available, means that the
 * client has guessed a wrong path, so the error lists the common ones. */
static bool
read_number(struct http_call *call)
{
	const char *text = call->args[0];

	if (text[strspn(text, "abcdefghijklmnopqrstuvwxyz-_")] != '\0')
		return http_read_subject(call, text, NULL);
	return http_refuse(call, 400, ERROR_CODE_NOT_A_NUMBER, NULL,
	    "'%.40s' is not a number; " HTTP_COMMON_CALLS, text);
}

static bool
check_options(struct http_call *call)
{
	const struct http_route *route = call->exchange->route;

	if (route->parameters == NULL || (route->right == HTTP_ANYBODY && route->body == NULL))
		return true; /* ignore the parameters, since probes and browsers add their own */
	(void)MHD_get_connection_values(
	    call->exchange->mhd, MHD_GET_ARGUMENT_KIND, read_parameter, call);
	return call->exchange->response == NULL && http_check_conditions(call) &&
	    http_parameter_flag(call, "dry_run", &call->is_dry_run) &&
	    http_parameter_flag(call, "end", &call->exchange->wants_end_line) &&
	    http_read_country(call) &&
	    (strstr(route->path, "{number}") == NULL || read_number(call));
}

/* With the header field E164-Min-Slot, a client asks that this registrar first apply the cluster's
 * log up to that position. Wait for that even before authentication, because the caller's key may
 * have been created that recently.
 * @return false if the call waits or is refused. */
static bool
catch_up(struct http_call *call)
{
	const char *text = http_header(call, "E164-Min-Slot");
	char *end = NULL;

	if (text == NULL)
		return true;
	const uint64_t slot = strtoull(text, &end, 10);
	if (text[0] < '0' || text[0] > '9' || *end != '\0')
		return http_refuse(call, 400, ERROR_CODE_FORMAT, NULL,
		    "E164-Min-Slot: expected the E164-Slot of an answer");
	if (http_is_secondary(call))
		return http_refuse(call, 503, ERROR_CODE_BUSY, NULL,
		    "this is a secondary, and E164-Min-Slot needs a registrar: ask one, or omit "
		    "the "
		    "header field");
	const bool is_serving = http_version_acquire(call) != NULL;
	http_version_release(call);
	if (!is_serving || call->slot >= slot)
		return true;
	if (call->is_wait_over)
		return http_refuse(call, 503, ERROR_CODE_BUSY, NULL,
		    "this registrar has not yet reached slot %s: ask another", text);
	http_wait(call, slot, CATCH_UP_MS);
	return false;
}

static void
admit(struct http_call *call)
{
	if (!catch_up(call))
		return;
	call->is_wait_over = false;
	call->exchange->wait_until_ms = 0;
	if (!http_authorize(call))
		return;
	if (call->caller == CALLER_KEY || call->caller == CALLER_SUBSCRIBER)
		http_revocation_watch(call->exchange);
	if (check_options(call) && http_authorize_number(call))
		http_body_begin(call);
}

/* --- the route */

/* Whether the caller of a route with HTTP_ON_REQUEST has asked for current data. That takes a slot
 * of the log, so it is ignored for a caller who could not use one otherwise. */
static bool
asks_for_current(struct http_call *call)
{
	return call->exchange->route->copy == HTTP_ON_REQUEST &&
	    (call->grants & GRANTS_TO_WRITE) != 0 && !call->only_reads &&
	    http_prefers(call, "current");
}

/* Prepare to run the route, on the route's thread: parse the body, read the Idempotency-Key,
 * check a subscriber's session, and bring this registrar up to date if the route needs that. */
static void
begin_route(struct http_call *call)
{
	const struct http_route *route = call->exchange->route;

	/* When the server stops, refuse the queued calls instead of running them. */
	if (call->exchange->is_away && call->exchange->server->is_stopping) {
		http_refuse_stopping(call);
		return;
	}
	/* The caller's key or session may have ended while the call was queued. */
	if (call->exchange->is_revoked) {
		http_refuse_revoked(call);
		return;
	}
	if (!http_body_end(call))
		return;
	if (strcmp(route->method, "GET") != 0 && !http_is_secondary(call) &&
	    !idempotency_begin(call))
		return;
	if (call->caller == CALLER_SUBSCRIBER && !http_subscriber_check(call))
		return;
	if ((route->copy == HTTP_CURRENT || asks_for_current(call)) && !http_barrier(call))
		return;
	if ((route->right & GRANTS_TO_WRITE) || route->copy == HTTP_CURRENT)
		http_change_create(call, CHANGE_ORDINARY);
	http_continue(call, route->mode, route->run);
}

/* Choose the mode in which begin_route runs. For a subscriber this is never HTTP_INLINE, because
 * checking the session reads the store. */
static enum http_mode
first_mode(struct http_call *call)
{
	const struct http_route *route = call->exchange->route;

	if (asks_for_current(call))
		return HTTP_SETTING; /* http_barrier waits */
	if (route->mode == HTTP_INLINE && call->caller == CALLER_SUBSCRIBER)
		return HTTP_READ;
	return route->mode;
}

/* --- the library's callbacks */

static enum MHD_Result
answer(struct http_exchange *exchange)
{
	(void)http_revocation_check(exchange);
	exchange->is_answered = true;
	http_connection_begin_answer(exchange);
	return MHD_queue_response(exchange->mhd, exchange->status, exchange->response);
}

/* Handle the head of a request. If the connection is suspended here, the library reports the head
 * again when it is resumed, so this may run several times. */
static enum MHD_Result
on_head(struct http_exchange *exchange)
{
	if (!http_advance(exchange))
		return MHD_YES;
	exchange->is_admitted = true;
	if (exchange->response == NULL || http_body_should_discard(&exchange->call))
		return MHD_YES;
	return answer(exchange); /* the library then closes the connection */
}

enum MHD_Result
http_dispatch(void *arg, struct MHD_Connection *mhd, const char *path, const char *method,
    const char *version, const char *data, size_t *len, void **state)
{
	struct http_exchange *exchange = *state;

	if (exchange == NULL) {
		*state = exchange = http_exchange_create(arg, mhd);
		exchange->has_bare_errors = asks_for_caller_name(path);
		if (!http_check_framing(&exchange->call, method, version))
			return answer(exchange);
		if (find_route(&exchange->call, method, path) &&
		    http_identify_client(&exchange->call))
			http_continue(&exchange->call, HTTP_INLINE, admit);
		exchange->call.account =
		    account_of_network(net_address_host(&exchange->call.client));
	}
	struct http_call *call = &exchange->call;
	if (!exchange->is_admitted)
		return on_head(exchange);
	if (*len > 0) {
		/* The library cannot answer in the middle of a body, so the only way to stop one is
		 * to close the connection, with MHD_NO. */
		if (!http_body_add(call, data, *len))
			return MHD_NO;
		*len = 0;
		return MHD_YES;
	}
	if (exchange->response == NULL && !exchange->has_run && http_revocation_check(exchange))
		http_continue(call, first_mode(call), begin_route);
	exchange->has_run = true;
	if (!http_advance(exchange))
		return MHD_YES;
	ensure(exchange->response != NULL); /* the route has answered */
	/* Free the request now. The client decides how long sending the answer takes, and parsed
	 * JSON can be 70 times the size of its text. */
	if (exchange->stream.bytes == NULL) {
		http_exchange_trim(exchange);
		http_unread_charge(exchange);
	}
	if (!http_turn_await(exchange))
		return MHD_YES;
	http_select_answer(call);
	return answer(exchange);
}

void
http_dispatch_end(
    void *arg, struct MHD_Connection *mhd, void **state, enum MHD_RequestTerminationCode code)
{
	struct http_exchange *exchange = *state;

	(void)arg;
	(void)mhd;
	if (exchange == NULL)
		return;
	if (exchange->status >= 400 && !exchange->is_counted && exchange->route != NULL &&
	    (exchange->route->right & GRANTS_TO_WRITE) && exchange->call.caller != CALLER_OPERATOR)
		http_count_refusal(exchange);
	if (code == MHD_REQUEST_TERMINATED_COMPLETED_OK) {
		/* Let the account start another bulk call (http_bulk_claim) now. The client's next
		 * call may arrive before the worker has dropped its reference to this one. */
		http_bulk_release(exchange);
		http_connection_end_answer(exchange);
	}
	http_connection_release(exchange);
	http_revocation_forget(exchange);
	http_stream_cancel(exchange);
	http_exchange_release(exchange);
	*state = NULL;
}
