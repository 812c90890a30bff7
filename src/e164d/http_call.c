/*
 * What every route does with its call: read the request, and set the answer.
 */
#include "e164d/http_internal.h"

#include "base/check.h"
#include "e164d/update_report.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

enum { DETAIL_MAX = 1024 }; /* bytes */

const char *
http_header(const struct http_call *call, const char *name)
{
	return MHD_lookup_connection_value(call->mhd, MHD_HEADER_KIND, name);
}

const struct image_version *
http_version_acquire(struct http_call *call)
{
	publish_wake(call->server->reader);
	const struct image_version *version = publish_acquire(call->server
								  ->reader);
	if (version != NULL)
		call->slot = image_slot(version);
	return version;
}

void
http_version_release(struct http_call *call)
{
	publish_release(call->server->reader);
	publish_sleep(call->server->reader);
}

static void
add_header(struct http_call *call, const char *name, const char *value)
{
	if (MHD_add_response_header(call->response, name, value) != MHD_YES)
		check_fail("memory", "an HTTP header", __FILE__, __LINE__);
}

void
http_reply(struct http_call *call, unsigned status, json_t *body)
{
	const size_t len = body == NULL ? 0 : json_dumpb(body, NULL, 0, 0) + 1;
	char *text = arena_alloc(&call->arena, len + 1);
	char slot[24];

	require(call->response == NULL);
	if (body != NULL) {
		(void)json_dumpb(body, text, len, 0);
		text[len - 1] = '\n';
		json_decref(body);
	}
	call->status = status;
	call->response = MHD_create_response_from_buffer(len, text,
	    MHD_RESPMEM_MUST_COPY);
	if (call->response == NULL)
		check_fail("memory", "an HTTP answer", __FILE__, __LINE__);
	if (len > 0)
		add_header(call, "Content-Type",
		    status < 400 ? "application/json" :
				   "application/problem+json");
	add_header(call, "Cache-Control", "no-store");
	snprintf(slot, sizeof slot, "%" PRIu64, call->slot);
	if (call->slot > 0)
		add_header(call, "E164-Slot", slot);
	/* a browser, which sends this field, would open its password dialog */
	if (status == 401 && http_header(call, "Sec-Fetch-Mode") == NULL)
		add_header(call, "WWW-Authenticate", "Basic realm=\"e164d\"");
	/* Before 1.0, the library takes a colon or NUL before a bare LF for the
	 * end of the head, and leaves no trace of it. What follows must not be
	 * run as another request. */
	if (call->server->is_stopping || MHD_get_version()[0] == '0')
		add_header(call, "Connection", "close");
}

/* Make a JSON string of text that may quote arbitrary bytes. */
static json_t *
string_of(struct http_call *call, const char *text)
{
	json_t *string = json_string(text);

	if (string != NULL)
		return string;
	char *ascii = arena_copy(&call->arena, text, strlen(text) + 1);
	for (char *c = ascii; *c != '\0'; c++) {
		if ((uint8_t)*c > 0x7f)
			*c = '?';
	}
	return json_string(ascii);
}

bool
http_refuse(struct http_call *call, unsigned status, enum error_code error_code,
    const char *field, const char *format, ...)
{
	char detail[DETAIL_MAX];
	va_list args;

	va_start(args, format);
	vsnprintf(detail, sizeof detail, format, args);
	va_end(args);
	http_reply(call, status,
	    json_pack("{si,ss,ss,so,so*}", "status", (int)status, "code",
		error_code_id(error_code), "title", error_code_text(error_code),
		"detail", string_of(call, detail), "field",
		field == NULL ? NULL : string_of(call, field)));
	/* the backoff after wrong PINs lasts a minute at least */
	if (status == 429 || status == 503)
		add_header(call, "Retry-After",
		    error_code == ERROR_CODE_PIN_LOCKED ? "60" : "1");
	return false;
}

void
http_log_refusal(struct http_call *call, enum error_code error_code,
    const char *text)
{
	char client[NET_ADDRESS_TEXT];

	net_address_format(client, sizeof client, &call->connection->client);
	update_log_refused(&call->server->logged, &call->actor.key, client,
	    error_code, text);
}

static bool
is_known(const char *name, const char *known)
{
	const size_t name_len = strncmp(name, "x-", 2) == 0 ? 2 : strlen(name);

	while (*known != '\0') {
		const size_t len = strcspn(known, " ");
		if (len == name_len && memcmp(known, name, len) == 0)
			return true;
		known += len + (known[len] == ' ');
	}
	return false;
}

bool
http_check_members(struct http_call *call, json_t *object, const char *field,
    const char *known)
{
	if (!json_is_object(object))
		return http_refuse(call, 400, ERROR_CODE_FORMAT, field,
		    "expected a JSON object");
	for (void *at = json_object_iter(object); at != NULL;
	     at = json_object_iter_next(object, at)) {
		const char *name = json_object_iter_key(at);
		if (!is_known(name, known))
			return http_refuse(call, 400, ERROR_CODE_FORMAT, field,
			    "the member '%.60s' is not supported; expected: %s",
			    name, known);
	}
	return true;
}

bool
http_read_subject(struct http_call *call, const char *text, const char *field)
{
	struct reason reason = { "" };

	if (strstr(text, "..") != NULL)
		return http_refuse(call, 400, ERROR_CODE_FORMAT, field,
		    "ranges are not supported: name one number or block");
	return subject_parse(&call->subject, text, strlen(text), &reason) ==
	    OK ||
	    http_refuse(call, 400, ERROR_CODE_NOT_A_NUMBER, field, "%s",
		reason.text);
}
