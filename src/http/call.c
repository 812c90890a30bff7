/*
 * Creates and frees calls (a call is one HTTP request with its answer), and has the functions with
 * which a route reads the request and sets the answer. "The library" is libmicrohttpd.
 */
#include "http/internal.h"

#include "base/check.h"
#include "base/rfc3339.h"
#include "base/sys/clock.h"
#include "base/sys/duration.h"
#include "base/text.h"
#include "base/xalloc.h"
#include "crypto/crypto.h"
#include "csv/date_spelling.h"
#include "csv/values.h"
#include "replica/intake/account_quota.h"
#include "replica/intake/update_report.h"
#include "serving/no_engine.h"

#include <inttypes.h>
#include <poll.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

enum {
	DETAIL_MAX = 1024, /* bytes */
	LIMIT_DEFAULT = 100,
	LIMIT_MAX = 1000,
	PROBE_MS = 1000, /* between two checks of whether the client has disconnected */
};

/* --- the life of a call */

struct http_exchange *
http_exchange_create(struct http_server *server, struct MHD_Connection *mhd)
{
	struct http_exchange *exchange = xcalloc(1, sizeof *exchange);
	struct http_call *call = &exchange->call;
	const union MHD_ConnectionInfo *info =
	    MHD_get_connection_info(mhd, MHD_CONNECTION_INFO_SOCKET_CONTEXT);

	server->n_calls++;
	exchange->server = server;
	exchange->mhd = mhd;
	exchange->connection = info->socket_context;
	exchange->n_references = 1;
	exchange->probe_ms = clock_mono_ms() + PROBE_MS;
	pthread_mutex_init(&exchange->mutex, NULL);
	duration_cond_init(&exchange->changed);
	call->exchange = exchange;
	call->serving = server->env.serving;
	call->service = server->env.service;
	call->client = exchange->connection->client;
	arena_init(&call->arena);
	/* Our web console sends X-Requested-With, so that it is recognized even in a browser that
	 * does not send Sec-Fetch-Site. */
	exchange->is_browser = http_header(call, "Sec-Fetch-Site") != NULL ||
	    http_header(call, "Origin") != NULL || http_header(call, "X-Requested-With") != NULL;
	/* Acquiring the zone sets call->slot, which the answer reports in E164-Slot. The zone
	 * itself is not needed here. */
	(void)http_version_acquire(call);
	http_version_release(call);
	exchange->is_https = server->listener < 0 && exchange->connection->is_tls;
	return exchange;
}

void
http_change_destroy(struct http_change *change)
{
	if (change == NULL)
		return;
	/* The records may contain a PIN. They are our own copies, so we may wipe them. */
	for (size_t s = SECTION_PREREQ; s <= SECTION_UPDATE; s++) {
		for (size_t i = 0; i < change->sections[s].n; i++) {
			const struct blob rdata = change->sections[s].rrs[i].rdata;
			if (rdata.len > 0)
				sec_wipe((void *)(uintptr_t)rdata.data, rdata.len);
		}
		free(change->sections[s].rrs);
	}
	arena_fini(&change->submission.arena);
	free(change);
}

void
http_bulk_release(struct http_exchange *exchange)
{
	if (!exchange->is_bulk)
		return;
	pthread_mutex_lock(&exchange->server->mutex);
	/* Test again under the mutex, because the writer of a stream and the HTTP thread may both
	 * get here. */
	if (exchange->is_bulk)
		LIST_REMOVE(exchange, bulk_entry);
	exchange->is_bulk = false;
	pthread_mutex_unlock(&exchange->server->mutex);
}

void
http_exchange_trim(struct http_exchange *exchange)
{
	struct http_call *call = &exchange->call;

	http_change_destroy(call->change);
	call->change = NULL;
	if (exchange->text.start != NULL)
		sec_wipe(exchange->text.start, writer_len(&exchange->text));
	exchange->text.start = NULL;
	json_decref(exchange->parameters);
	json_decref(call->body);
	json_decref(call->warnings);
	exchange->parameters = call->body = call->warnings = NULL;
	arena_fini(&call->arena);
	arena_init(&call->arena);
}

void
http_answer_drop(struct http_exchange *exchange)
{
	if (exchange->unread != NULL) {
		pthread_mutex_lock(&exchange->server->mutex);
		account_quotas_release(
		    exchange->unread, exchange->call.account, exchange->answer_len);
		pthread_mutex_unlock(&exchange->server->mutex);
	}
	if (exchange->response != NULL)
		MHD_destroy_response(exchange->response);
	exchange->response = NULL;
	exchange->unread = NULL;
	exchange->answer_len = 0;
}

void
http_exchange_release(struct http_exchange *exchange)
{
	struct http_server *server = exchange->server;
	struct http_call *call = &exchange->call;

	if (--exchange->n_references > 0)
		return;
	http_bulk_release(exchange);
	http_connection_refund(exchange);
	http_exchange_trim(exchange);
	http_answer_drop(exchange);
	if (call->upload != NULL)
		(void)fclose(call->upload);
	free(exchange->stream.bytes);
	sec_wipe(&exchange->idempotency, sizeof exchange->idempotency);
	pthread_cond_destroy(&exchange->changed);
	pthread_mutex_destroy(&exchange->mutex);
	free(exchange);
	server->n_calls--;
}

/* The library does not watch a suspended connection, so this function polls the socket itself. A
 * client that has closed only its sending side, and still waits for the answer, looks the same as
 * one that has left. The first poll is therefore delayed by PROBE_MS, by which time most calls are
 * answered. */
bool
http_client_has_left(struct http_exchange *exchange)
{
	const uint64_t now_ms = clock_mono_ms();
	bool has_left = true;

	if (now_ms < exchange->probe_ms ||
	    (exchange->stream.bytes != NULL && exchange->list == NULL))
		return exchange->is_gone;
	/* A stream can outlive its connection. The mutex keeps the connection from being freed
	 * during the poll. */
	pthread_mutex_lock(&exchange->mutex);
	if (!exchange->is_gone) {
		struct pollfd end = { .fd = exchange->connection->fd, .events = POLLRDHUP };
		has_left = poll(&end, 1, 0) > 0;
	}
	pthread_mutex_unlock(&exchange->mutex);
	if (!has_left)
		exchange->probe_ms = now_ms + PROBE_MS;
	return has_left;
}

bool
http_is_unwanted(struct http_exchange *exchange)
{
	const struct http_route *route = exchange->route;

	return (route->mode == HTTP_READ || strcmp(route->method, "GET") == 0) &&
	    http_client_has_left(exchange);
}

bool
http_is_secondary(const struct http_call *call)
{
	return call->service == NULL;
}

bool
http_is_stopping(const struct http_call *call)
{
	return call->exchange->server->is_stopping;
}

bool
http_is_canceled(const struct http_call *call)
{
	struct http_exchange *exchange = call->exchange;

	return exchange->is_gone || exchange->is_revoked || exchange->is_undone ||
	    exchange->server->is_stopping || http_is_unwanted(exchange);
}

bool
http_is_abandoned(const struct http_call *call)
{
	return http_is_canceled(call) || http_client_has_left(call->exchange);
}

const struct image_version *
http_version_acquire(struct http_call *call)
{
	struct http_exchange *exchange = call->exchange;
	struct publish *publish = call->serving->publish;
	const struct image_version *version = NULL;

	if (!exchange->is_away) {
		publish_wake(exchange->server->reader);
		version = publish_acquire(exchange->server->reader);
	} else if (call->caller == CALLER_OPERATOR || publish_is_open(publish)) {
		require(exchange->version == NULL);
		version = exchange->version = publish_acquire_shared(publish);
	}
	if (version != NULL)
		call->slot = image_slot(version);
	return version;
}

void
http_version_release(struct http_call *call)
{
	struct http_exchange *exchange = call->exchange;

	if (!exchange->is_away) {
		publish_release(exchange->server->reader);
		publish_sleep(exchange->server->reader);
	} else if (exchange->version != NULL) {
		publish_release_shared(call->serving->publish, exchange->version);
		exchange->version = NULL;
	}
}

/* --- the request */

const char *
http_header(const struct http_call *call, const char *name)
{
	require(call->exchange->stream.bytes == NULL);
	return MHD_lookup_connection_value(call->exchange->mhd, MHD_HEADER_KIND, name);
}

const char *
http_parameter(const struct http_call *call, const char *name)
{
	return json_string_value(json_object_get(call->exchange->parameters, name));
}

const char *
http_parameter_at(const struct http_call *call, const char *name, size_t i)
{
	return json_string_value(
	    json_array_get(json_object_get(call->exchange->parameters, name), i));
}

/* @return the index of a word in a list, or -1. */
static int
list_find(const char *list, const char *word)
{
	const size_t word_len = strlen(word);

	for (int i = 0; *list != '\0'; i++) {
		const size_t len = strcspn(list, " ");
		if (len == word_len && memcmp(list, word, len) == 0)
			return i;
		list += len + (list[len] == ' ');
	}
	return -1;
}

bool
http_list_has(const char *list, const char *word)
{
	return list_find(list, word) >= 0;
}

bool
http_parameter_word(struct http_call *call, const char *name, unsigned *out, const char *words)
{
	const char *text = http_parameter(call, name);

	if (text == NULL)
		return true;
	if (!http_list_has(words, text))
		return http_refuse_parameter(
		    call, name, "'%.60s' is invalid; expected one of: %s", text, words);
	*out = (unsigned)list_find(words, text);
	return true;
}

bool
http_parameter_flag(struct http_call *call, const char *name, bool *out)
{
	unsigned index = *out;
	const bool is_read = http_parameter_word(call, name, &index, "false true");

	*out = index == 1;
	return is_read;
}

bool
http_parameter_integer(
    struct http_call *call, const char *name, uint64_t *out, uint64_t min, uint64_t max)
{
	const char *text = http_parameter(call, name);

	if (text == NULL)
		return true;
	const size_t len = strspn(text, "0123456789");
	const uint64_t value = strtoull(text, NULL, 10);
	if (len == 0 || len > 19 || text[len] != '\0' || value < min || value > max)
		return http_refuse_parameter(call, name,
		    "'%.60s' is invalid; expected %" PRIu64 " to %" PRIu64, text, min, max);
	*out = value;
	return true;
}

bool
http_parameter_limit(struct http_call *call, size_t *out)
{
	uint64_t limit = LIMIT_DEFAULT;
	const bool is_read = http_parameter_integer(call, "limit", &limit, 1, LIMIT_MAX);

	*out = (size_t)limit;
	return is_read;
}

static bool
read_period(struct http_call *call, const char *name, struct period *out)
{
	const char *text = http_parameter(call, name);
	struct reason why;

	return text == NULL || date_spelling_read_period(out, text, &why) ||
	    http_refuse_parameter(call, name, "'%.60s' is invalid; %s", text, why.text);
}

bool
http_parameter_since(struct http_call *call, uint64_t *out)
{
	struct period period = { .first_ms = *out };
	const bool is_read = read_period(call, "since", &period);

	*out = period.first_ms;
	return is_read;
}

bool
http_parameter_until(struct http_call *call, uint64_t *out)
{
	struct period period = { .last_ms = *out };
	const bool is_read = read_period(call, "until", &period);

	*out = period.last_ms;
	return is_read;
}

const char *
http_read_only_members(const struct http_call *call)
{
	const char *bar = strstr(call->exchange->route->body, " | ");

	return bar != NULL ? bar + 3 : "";
}

const char *
http_expand_members(struct arena *arena, const char *known)
{
	size_t cap = strlen(known) + 1;

	if (!http_list_has(known, "x-"))
		return known;
	for (const struct value_type *type = NULL; (type = value_type_next(type)) != NULL;)
		cap += strlen(type->name) + 1;
	const char *mark = strstr(known, "x-");
	char *list = arena_alloc(arena, cap);
	char *end = mempcpy(list, known, (size_t)(mark - known));
	for (const struct value_type *type = NULL; (type = value_type_next(type)) != NULL;)
		end = stpcpy(stpcpy(end, type->name), " ");
	strcpy(end - 1, mark + strlen("x-"));
	return list;
}

static bool
has_member(const char *known, const char *name)
{
	return http_list_has(known, name) ||
	    (value_type_find(name) != NULL && http_list_has(known, "x-"));
}

/* Append the name of an unknown member to the error text `list`, with a hint if it is evident what
 * the client meant. */
static void
note_unknown(struct reason *list, const char *name, const json_t *value, const char *known)
{
	const struct reason before = *list;
	const char *meant = value_name_of(name);
	const bool is_group = json_is_object(value) && strcmp(name, "carrier") != 0;
	struct reason hint = { "" };

	if (strcmp(name, "private_x") == 0)
		reason_set(&hint, " (read-only; x- members are public, and note is private)");
	else if (strcmp(name, "uri") == 0 && has_member(known, "route"))
		reason_set(&hint, " (write route)");
	else if (is_group && has_member(known, "route"))
		reason_set(&hint,
		    " (do not nest values: write {\"route\": \"sip:...\"}; x- members are "
		    "public)");
	else if (has_member(known, meant))
		reason_set(&hint, " (write %s)", meant);
	else if (value_type_find(meant) != NULL && has_member(known, "set"))
		reason_set(&hint, " (write \"set\": {\"%.60s\": ...})", meant);
	else if (http_list_has("status ocn carrier", name) && has_member(known, "route") &&
	    !has_member(known, "carrier"))
		reason_set(&hint, " (use POST /v1/ports or /v1/numbers/release)");
	else if (strcmp(name, "number") == 0 && has_member(known, "numbers"))
		reason_set(&hint, " (write \"numbers\": [...])");
	reason_set(list, "%s%s'%.60s'%s", before.text, before.text[0] != '\0' ? ", " : "", name,
	    hint.text);
}

bool
http_check_members(struct http_call *call, json_t *object, const char *field, const char *known)
{
	const char *expected = known[0] != '\0' ? known : "none";
	struct reason unknown = { "" };
	const char *name;
	json_t *value;

	if (!json_is_object(object))
		return http_refuse(call, 400, ERROR_CODE_FORMAT, field,
		    "expected a JSON object; its members: %s",
		    http_expand_members(&call->arena, expected));
	json_object_foreach(object, name, value)
	{
		if (!has_member(known, name))
			note_unknown(&unknown, name, value, known);
	}
	return unknown.text[0] == '\0' ||
	    http_refuse(call, 400, ERROR_CODE_FORMAT, field, "unknown name %.220s; expected: %s",
		unknown.text, http_expand_members(&call->arena, expected));
}

/* Check a value against a type letter of json_unpack.
 * @return NULL if the value has that type, or else a description of the type, such as "a
 * string". */
static const char *
expected_type(char type, const json_t *value)
{
	switch (type) {
	case 's':
		return json_is_string(value) ? NULL : "a string";
	case 'I':
		return json_is_integer(value) ? NULL : "an integer";
	case 'b':
		return json_is_boolean(value) ? NULL : "true or false";
	default:
		return value != NULL ? NULL : "a value";
	}
}

/* Name each member that is missing or has the wrong type. Jansson names only the first missing
 * member. */
static void
list_wrong_members(struct reason *out, const json_t *body, const char *format, va_list args)
{
	for (const char *at = format; (at = strpbrk(at, "{,")) != NULL; at++) {
		const bool is_optional = at[2] == '?';
		const char *name = va_arg(args, const char *);
		const json_t *value = json_object_get(body, name);
		const char *expected = expected_type(at[2 + is_optional], value);
		const struct reason before = *out;
		(void)va_arg(args, void *);
		if (expected != NULL && (value != NULL || !is_optional))
			reason_set(out, "%s'%s' %s %s; ", before.text, name,
			    value == NULL ? "is missing: expected" : "must be", expected);
	}
}

bool
http_unpack(struct http_call *call, const char *format, ...)
{
	struct reason wrong = { "" };
	json_error_t error;
	va_list args;

	va_start(args, format);
	const int result = json_vunpack_ex(call->body, &error, 0, format, args);
	va_end(args);
	if (result == 0)
		return true;
	va_start(args, format);
	list_wrong_members(&wrong, call->body, format, args);
	va_end(args);
	return http_refuse(call, 400, ERROR_CODE_FORMAT, NULL, "%sthis route takes: %s",
	    wrong.text[0] != '\0' ? wrong.text : "these members cannot be combined; ",
	    http_expand_members(&call->arena, call->exchange->route->body));
}

/* --- the answer */

json_t *
http_string(const void *bytes, size_t len)
{
	json_t *string = json_stringn(len == 0 ? "" : bytes, len);

	if (string != NULL)
		return string;
	char *ascii = memcpy(xmalloc(len), bytes, len);
	for (size_t i = 0; i < len; i++) {
		if ((uint8_t)ascii[i] > 0x7f)
			ascii[i] = '?';
	}
	string = json_stringn(ascii, len);
	free(ascii);
	return string;
}

json_t *
http_time(uint64_t time_ms)
{
	char text[RFC3339_TEXT];

	return json_string(rfc3339_format(text, time_ms));
}

json_t *
http_dname(const struct dname *name)
{
	char text[NAME_TEXT_MAX];

	dname_format(text, sizeof text, name);
	return http_string(text, strlen(text) - 1);
}

static void
add_header(struct http_call *call, const char *name, const char *value)
{
	if (MHD_add_response_header(call->exchange->response, name, value) != MHD_YES)
		check_fail("memory", "an HTTP header", __FILE__, __LINE__);
}

void
http_reply_constant(struct http_call *call, const char *type, struct blob body)
{
	http_respond(call, 200, type,
	    MHD_create_response_from_buffer(
		body.len, (void *)(uintptr_t)body.data, MHD_RESPMEM_PERSISTENT));
}

void
http_reply_header(struct http_call *call, const char *name, const char *value)
{
	struct MHD_Response *response = call->exchange->response;
	const char *old = MHD_get_response_header(response, name);

	if (old != NULL)
		(void)MHD_del_response_header(response, name, old);
	add_header(call, name, value);
}

void
http_respond(
    struct http_call *call, unsigned status, const char *type, struct MHD_Response *response)
{
	struct http_exchange *exchange = call->exchange;
	char slot[24];

	require(exchange->response == NULL);
	if (response == NULL)
		check_fail("memory", "an HTTP answer", __FILE__, __LINE__);
	exchange->status = status;
	exchange->response = response;
	if (type != NULL)
		add_header(call, "Content-Type", type);
	add_header(call, "Cache-Control", "no-store");
	add_header(call, "X-Content-Type-Options", "nosniff");
	if (exchange->is_https) /* RFC 6797; one year */
		add_header(call, "Strict-Transport-Security", "max-age=31536000");
	snprintf(slot, sizeof slot, "%" PRIu64, call->slot);
	/* E164-Slot tells the client which position in the cluster's log the answer reflects. A
	 * secondary omits it, because its slot numbers only count its own zone transfers. */
	if (call->slot > 0 && !http_is_secondary(call))
		add_header(call, "E164-Slot", slot);
	/* Many clients send their key only after a Basic challenge, so offer one, with two
	 * exceptions. A browser would open its password dialog. And a 401 from the route itself can
	 * mean a wrong PIN, which the client would then send again. */
	if (status == 401 && !exchange->is_browser && !exchange->has_run)
		add_header(call, "WWW-Authenticate", "Basic realm=\"e164d\"");
	if (status == 401)
		add_header(call, "WWW-Authenticate", "Bearer realm=\"e164d\"");
	if (exchange->server->is_stopping || !exchange->may_keep_alive)
		add_header(call, "Connection", "close");
}

void
http_reply_bytes(struct http_call *call, unsigned status, const char *type, struct blob body)
{
	http_respond(call, status, type,
	    MHD_create_response_from_buffer(
		body.len, (void *)(uintptr_t)body.data, MHD_RESPMEM_MUST_COPY));
	call->exchange->answer_len = body.len;
}

void
http_reply(struct http_call *call, unsigned status, json_t *body)
{
	if (body == NULL) {
		http_reply_bytes(call, status, NULL, blob_of_text(""));
		return;
	}
	char *text = json_dumps(body, 0);
	ensure(text != NULL);
	const size_t len = strlen(text) + 1;
	text[len - 1] = '\n';
	json_decref(body);
	http_respond(call, status, status < 400 ? "application/json" : "application/problem+json",
	    MHD_create_response_from_buffer_with_free_callback(len, text, sec_free));
	call->exchange->answer_len = len;
}

/* If the rules' error text names a time, repeat it in the member `time`. */
static void
add_named_time(json_t *problem, const struct outcome *outcome)
{
	char text[TIME_TEXT];

	if (outcome->validated != VALIDATED_REPEAT && outcome->named_s != 0)
		json_object_set_new(
		    problem, "time", json_string(time_format(text, outcome->named_s * 1000)));
}

bool
http_refuse_with(
    struct http_call *call, unsigned status, enum error_code error_code, json_t *problem)
{
	json_t *body = json_pack("{si,ss,ss}", "status", (int)status, "code",
	    error_code_id(error_code), "title", error_code_text(error_code));

	if (call->change != NULL && call->change->answer.error_code == error_code)
		add_named_time(body, &call->change->submission.outcome);
	json_object_update_new(body, problem);
	if (call->exchange->has_bare_errors) {
		json_decref(body);
		http_reply_bytes(call, status, "text/plain", blob_of_text(""));
	} else {
		http_reply(call, status, body);
	}
	/* A PIN lockout or throttling lasts longer than a few seconds. */
	const bool is_long =
	    error_code == ERROR_CODE_PIN_LOCKED || error_code == ERROR_CODE_THROTTLED;
	if (status == 429 || status == 503)
		add_header(call, "Retry-After", is_long ? "60" : "1");
	return false;
}

__attribute__((format(printf, 2, 0))) static json_t *
make_problem(const char *field, const char *format, va_list args)
{
	char detail[DETAIL_MAX];

	vsnprintf(detail, sizeof detail, format, args);
	return json_pack("{so,so*}", "detail", http_string(detail, strlen(detail)), "field",
	    field == NULL ? NULL : http_string(field, strlen(field)));
}

json_t *
http_problem(const char *field, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	json_t *problem = make_problem(field, format, args);
	va_end(args);
	return problem;
}

json_t *
http_advise(json_t *problem, enum advice advice)
{
	json_t *values = NULL;

	if (problem == NULL || advice == ADVICE_NONE)
		return problem;
	for (const char *const *value = advice_values(advice); *value != NULL; value++) {
		if (values == NULL)
			values = json_array();
		json_array_append_new(values, json_string(*value));
	}
	json_object_set_new(problem, "advice",
	    json_pack("{ss,ss,so*}", "parameter", advice_parameter(advice), "purpose",
		advice_purpose(advice), "values", values));
	return problem;
}

bool
http_refuse(struct http_call *call, unsigned status, enum error_code error_code, const char *field,
    const char *format, ...)
{
	va_list args;

	va_start(args, format);
	json_t *problem = make_problem(field, format, args);
	va_end(args);
	return http_refuse_with(call, status, error_code, problem);
}

bool
http_refuse_parameter(struct http_call *call, const char *name, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	json_t *problem = make_problem(NULL, format, args);
	va_end(args);
	json_object_set_new(problem, "parameter", json_string(name));
	return http_refuse_with(call, 400, ERROR_CODE_FORMAT, problem);
}

bool
http_fail(struct http_call *call, enum status status, const struct reason *reason)
{
	const char *text =
	    reason != NULL && reason->text[0] != '\0' ? reason->text : update_failure_text(status);
	enum error_code error_code = ERROR_CODE_FAILED;
	unsigned code = 409;

	if (status == ERR_NO_QUORUM || status == ERR_CLOSED) {
		error_code = ERROR_CODE_NOT_DECIDED;
		code = 503;
	} else if (status == ERR_BUSY) {
		error_code = ERROR_CODE_BUSY;
		code = 503;
	} else if (status == ERR_NOT_FOUND) {
		error_code = ERROR_CODE_NOT_FOUND;
		code = 404;
	} else if (status == ERR_BAD_VALUE || status == ERR_MALFORMED) {
		error_code = ERROR_CODE_INVALID_VALUE;
		code = 422;
	} else if (status == ERR_FULL || status == ERR_NO_SPACE) {
		code = 507;
	} else if (status == ERR_IO || status == ERR_CORRUPT || status == ERR_UNREADABLE) {
		code = 500;
	}
	return http_refuse(call, code, error_code, NULL, "%s", text);
}

bool
http_refuse_no_zone(struct http_call *call)
{
	return http_refuse(call, 503, ERROR_CODE_NOT_DECIDED, NULL,
	    "this server has no current zone: ask another");
}

unsigned
http_status_of(enum error_code error_code)
{
	switch (error_code) {
	case ERROR_CODE_FORMAT:
		return 400;
	case ERROR_CODE_NOT_AUTHORIZED:
	case ERROR_CODE_NOT_HOLDER:
	case ERROR_CODE_FOREIGN_OCN:
	case ERROR_CODE_PIN_WRONG:
	case ERROR_CODE_BAD_SIGNATURE:
		return 403;
	case ERROR_CODE_KEY_UNKNOWN:
		return 404;
	case ERROR_CODE_ETAG:
		return 412;
	case ERROR_CODE_TOO_LARGE:
		return 413;
	case ERROR_CODE_NOT_A_NUMBER:
	case ERROR_CODE_INVALID_VALUE:
	case ERROR_CODE_UNKNOWN_ATTRIBUTE:
	case ERROR_CODE_PIN_INVALID:
	case ERROR_CODE_LENGTH:
	case ERROR_CODE_UNKNOWN_OCN:
	case ERROR_CODE_IDEMPOTENCY_KEY:
		return 422;
	case ERROR_CODE_THROTTLED:
	case ERROR_CODE_PIN_LOCKED:
	case ERROR_CODE_BUSY:
		return 429;
	case ERROR_CODE_NOT_DECIDED:
	case ERROR_CODE_BAD_TIME: /* this registrar's clock, not the client's, set the time */
		return 503;
	default:
		return 409;
	}
}

void
http_log_refusal(struct http_call *call, enum error_code error_code, const char *text)
{
	struct http_server *server = call->exchange->server;
	char client[NET_ADDRESS_TEXT];

	if (call->caller == CALLER_OPERATOR)
		return;
	net_address_format(client, sizeof client, &call->client);
	pthread_mutex_lock(&server->mutex);
	update_log_refused(
	    &server->logged, call->account, &call->actor.key, client, error_code, text);
	pthread_mutex_unlock(&server->mutex);
}
