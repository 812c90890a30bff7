/*
 * The header fields by which a client selects its answer: content negotiation
 * (RFC 9110 12) and preconditions (RFC 9110 13). No answer has a modification
 * date, so conditions on dates are ignored, as the RFC requires.
 */
#include "http/fields.h"

#include "http/internal.h"
#include "serving/no_engine.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* --- lists (RFC 9110 5.6.1) */

struct list {
	const char *name;
	char *text; /* if this is NULL, append_line only adds up the length */
	size_t len;
};

static enum MHD_Result
append_line(void *arg, enum MHD_ValueKind kind, const char *name, const char *value)
{
	struct list *list = arg;

	(void)kind;
	if (strcasecmp(name, list->name) != 0)
		return MHD_YES;
	if (list->text != NULL)
		*stpcpy(list->text + list->len, value) = ',';
	list->len += strlen(value) + 1;
	return MHD_YES;
}

const char *
http_header_list(struct http_call *call, const char *name)
{
	struct MHD_Connection *mhd = call->exchange->mhd;
	struct list list = { .name = name };

	if (http_header(call, name) == NULL)
		return NULL;
	(void)MHD_get_connection_values(mhd, MHD_HEADER_KIND, append_line, &list);
	list.text = arena_alloc(&call->arena, list.len);
	list.len = 0;
	(void)MHD_get_connection_values(mhd, MHD_HEADER_KIND, append_line, &list);
	list.text[list.len - 1] = '\0';
	return list.text;
}

/* Advance to the next comma or semicolon outside quotes, or to the end. */
static const char *
skip_part(const char *at)
{
	for (bool is_quoted = false; *at != '\0'; at++) {
		if (*at == '"')
			is_quoted = !is_quoted;
		else if (!is_quoted && (*at == ',' || *at == ';'))
			break;
	}
	return at;
}

bool
http_value_is(const char *value, const char *word)
{
	const size_t len = strlen(word);

	return value != NULL && strcspn(value, "; \t") == len && strncasecmp(value, word, len) == 0;
}

/* --- negotiation */

/* Rate how specifically an element of Accept or Accept-Encoding names a media type or coding.
 * @return 3 for an exact match, 2 for a wildcard subtype, 1 for a full wildcard, and 0 if the
 * element does not match. */
static unsigned
specificity(const char *range, const char *offer)
{
	const size_t len = strcspn(range, ",; \t");

	if (len == strlen(offer) && strncasecmp(range, offer, len) == 0)
		return 3;
	if (range[0] == '*')
		return 1;
	if (len > 1 && range[len - 1] == '*' && strncasecmp(range, offer, len - 1) == 0)
		return 2;
	return 0;
}

struct preference {
	double weight;
	unsigned specificity;
};

/* Find the weight (q=) that a client gives to `offer`, from the most specific element that matches.
 * @param at the value of Accept or Accept-Encoding, or NULL. */
static struct preference
find_preference(const char *at, const char *offer)
{
	struct preference best = { 0, 0 };

	while (at != NULL && *at != '\0') {
		at += strspn(at, ", \t");
		struct preference found = { 1, specificity(at, offer) };
		for (at = skip_part(at); *at == ';'; at = skip_part(at)) {
			at += strspn(at, "; \t");
			if (strncasecmp(at, "q=", 2) == 0)
				found.weight = strtod(at + 2, NULL);
		}
		if (found.specificity > best.specificity)
			best = found;
	}
	return best;
}

bool
http_accepts(struct http_call *call, const char *type)
{
	const char *list = http_header_list(call, "Accept");
	const struct preference json = find_preference(list, "application/json");
	const struct preference offered = find_preference(list, type);

	if (offered.specificity > json.specificity)
		return offered.weight > 0 && offered.weight >= json.weight;
	return offered.weight > json.weight;
}

bool
http_prefers(struct http_call *call, const char *preference)
{
	return find_preference(http_header_list(call, "Prefer"), preference).specificity == 3;
}

bool
http_accepts_gzip(struct http_call *call)
{
	const char *list = http_header_list(call, "Accept-Encoding");

	return find_preference(list, "gzip").weight > 0;
}

/* Only a JSON answer below /v1/ is ever refused with 406. Probes, scrapers and RDAP clients name
 * all sorts of types, and a server may disregard them (RFC 9110 12.4.1). */
static bool
is_acceptable(struct http_call *call, const char *type)
{
	const char *list = http_header_list(call, "Accept");

	return list == NULL || list[0] == '\0' ||
	    !text_begins_with(call->exchange->route->path, "/v1/") ||
	    !http_value_is(type, "application/json") ||
	    find_preference(list, "application/json").weight > 0;
}

/* --- preconditions */

bool
http_next_etag(const char **list, struct blob *out)
{
	const char *at = *list + strspn(*list, ", \t");

	if (*at == '\0')
		return false;
	if (text_begins_with(at, "W/"))
		at += 2;
	const bool is_quoted = *at == '"';
	at += is_quoted;
	*out = (struct blob){ (const uint8_t *)at, strcspn(at, is_quoted ? "\"" : ", \t") };
	at += out->len;
	*list = at + strcspn(at, ",");
	return true;
}

/* Whether the list in If-Match or If-None-Match matches the answer.
 * @param etag the answer's ETag, or NULL if it has none. */
static bool
has_etag(const char *list, const char *etag)
{
	struct blob current;
	struct blob tag;

	if (http_value_is(list, "*"))
		return true;
	if (etag == NULL || !http_next_etag(&etag, &current))
		return false;
	while (http_next_etag(&list, &tag)) {
		if (blob_equal(tag, current))
			return true;
	}
	return false;
}

bool
http_check_conditions(struct http_call *call)
{
	const struct http_route *route = call->exchange->route;

	if (strcmp(route->method, "GET") == 0)
		return true;
	if (http_header(call, "If-None-Match") != NULL)
		return http_refuse(
		    call, 412, ERROR_CODE_FORMAT, NULL, "a change does not support If-None-Match");
	return http_header(call, "If-Match") == NULL ||
	    http_list_has(route->parameters, "If-Match") ||
	    http_refuse(call, 412, ERROR_CODE_FORMAT, NULL, "this route does not support If-Match");
}

static void
replace_answer(
    struct http_call *call, unsigned status, enum error_code error_code, const char *text)
{
	http_answer_drop(call->exchange);
	http_refuse(call, status, error_code, NULL, "%s", text);
}

void
http_select_answer(struct http_call *call)
{
	struct http_exchange *exchange = call->exchange;
	struct MHD_Response *response = exchange->response;

	if (exchange->status != 200 || exchange->stream.bytes != NULL ||
	    strcmp(exchange->route->method, "GET") != 0)
		return;
	const char *type = MHD_get_response_header(response, "Content-Type");
	const char *etag = MHD_get_response_header(response, "ETag");
	const char *required = http_header_list(call, "If-Match");
	const char *cached = http_header_list(call, "If-None-Match");
	if (!is_acceptable(call, type)) {
		replace_answer(call, 406, ERROR_CODE_FORMAT, "Accept: expected application/json");
	} else if (required != NULL && !has_etag(required, etag)) {
		replace_answer(
		    call, 412, ERROR_CODE_ETAG, "If-Match does not name the current ETag");
	} else if (cached != NULL && has_etag(cached, etag)) {
		exchange->status = 304; /* the library omits the body */
		(void)MHD_del_response_header(response, "Content-Type", type);
		(void)MHD_del_response_header(response, "Content-Encoding", "gzip");
	}
}

json_t *
http_changes(json_t *before, json_t *after)
{
	json_t *changes = json_object();
	const char *name;
	json_t *value;

	for (int side = 0; side < 2; side++) {
		json_object_foreach(side == 0 ? after : before, name, value)
		{
			json_t *old = json_object_get(before, name);
			json_t *new = json_object_get(after, name);
			if (!json_equal(old, new))
				json_object_set_new(changes, name, json_pack("[O?O?]", old, new));
		}
	}
	json_decref(before);
	json_decref(after);
	return changes;
}
