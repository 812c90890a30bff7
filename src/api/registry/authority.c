/*
 * The routes of /v1/authority: the name, logo and links that the console shows. Each member of the
 * JSON object is stored as one public TXT record, such as that at logo._console. Its value is the
 * concatenation of the record's strings. A DNS UPDATE can write anything there, so values are also
 * checked when they are read.
 */
#include "api/routes.h"

#include "api/route_limits.h"
#include "dns/rdata.h"
#include "model/rrset.h"

#include <string.h>

#define PNG_URL "data:image/png;base64,"
#define LINK_TEXT "a link that begins with https:// or /"

enum { VALUE_MAX = 200 }; /* bytes */

static bool
is_name(const char *text)
{
	return text[strspn(text, " ")] != '\0';
}

static bool
is_link(const char *text)
{
	return text_begins_with(text, "https://") || text[0] == '/';
}

/* Accept only a data URL that has the signature of PNG, because an SVG image could contain
 * scripts. */
static bool
is_logo(const char *text)
{
	static const char base64[] =
	    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/=";

	if (!text_begins_with(text, PNG_URL "iVBORw0KGg"))
		return false;
	text += strlen(PNG_URL);
	return text[strspn(text, base64)] == '\0';
}

static const struct member {
	const char *name;
	size_t len_max;
	bool (*has_form)(const char *text);
	const char *form;
} members[] = {
	{ "name", VALUE_MAX, is_name, "a name" },
	{ "logo", LOGO_MAX, is_logo, "the data URL of a PNG image" },
	{ "help_url", VALUE_MAX, is_link, LINK_TEXT },
	{ "sign_on_url", VALUE_MAX, is_link, LINK_TEXT },
	{ "sign_out_url", VALUE_MAX, is_link, LINK_TEXT },
	{ NULL, 0, NULL, NULL },
};

static bool
is_valid(const struct member *member, const json_t *value)
{
	return json_is_string(value) && json_string_length(value) <= member->len_max &&
	    member->has_form(json_string_value(value));
}

static struct owner
member_owner(const struct member *member)
{
	return owner_child(blob_of_text("\10_console"), member->name, strlen(member->name));
}

/* Read the stored value of a member. @return NULL: the member has no record. */
static json_t *
read_member(const struct image_version *version, struct arena *arena, const struct member *member)
{
	const struct owner owner = member_owner(member);
	struct node node = { 0 };
	struct rrset texts;
	struct blob rdata;

	image_get(version, owner_blob(&owner), arena, &node);
	if (!rrset_find(node.rrsets, TYPE_TXT, &texts) || !rrset_next_rdata(&texts.rdatas, &rdata))
		return NULL;
	uint8_t *text = arena_alloc(arena, rdata.len);
	struct reader r = reader_make(rdata.data, rdata.len);
	struct writer w = writer_make(text, rdata.len);
	while (!r.bad) {
		const size_t len = read_u8(&r);
		const uint8_t *string = reader_advance(&r, len);
		if (!r.bad)
			write_bytes(&w, string, len);
	}
	return http_string(text, writer_len(&w));
}

/* Make the JSON object of the answer. A value in the call's body takes the place of the stored one.
 * @return NULL: the call is refused. */
static json_t *
describe(struct http_call *call)
{
	const struct image_version *version = http_version_acquire(call);
	json_t *result = version == NULL ? NULL : json_object();

	for (const struct member *at = members; result != NULL && at->name != NULL; at++) {
		json_t *value = json_incref(json_object_get(call->body, at->name));
		if (value == NULL)
			value = read_member(version, &call->arena, at);
		if (is_valid(at, value))
			json_object_set(result, at->name, value);
		json_decref(value);
	}
	http_version_release(call);
	if (result == NULL)
		http_refuse_no_zone(call);
	return result;
}

void
http_get_authority(struct http_call *call)
{
	json_t *result = describe(call);

	if (result != NULL)
		http_reply(call, 200, result);
}

/* Replace a member's record, or only delete it if `text` is NULL. */
static void
change_member(struct http_call *call, const struct member *member, const char *text)
{
	const struct owner owner = member_owner(member);

	http_change_delete(call, owner_blob(&owner), TYPE_TXT);
	if (text == NULL)
		return;
	const size_t cap = strlen(text) + strlen(text) / UINT8_MAX + 1;
	uint8_t *rdata = arena_alloc(&call->arena, cap);
	struct writer w = writer_make(rdata, cap);
	for (size_t len; (len = strnlen(text, UINT8_MAX)) > 0; text += len) {
		write_u8(&w, (uint8_t)len);
		write_bytes(&w, text, len);
	}
	http_change_add(call, SECTION_UPDATE,
	    (struct request_rr){
		owner_blob(&owner), TYPE_TXT, CLASS_IN, HTTP_TTL_S, { rdata, writer_len(&w) } });
}

void
http_update_authority(struct http_call *call)
{
	char field[32];

	for (const struct member *at = members; at->name != NULL; at++) {
		const json_t *value = json_object_get(call->body, at->name);
		if (value == NULL)
			continue;
		if (!json_is_null(value) && !is_valid(at, value)) {
			snprintf(field, sizeof field, "/%s", at->name);
			http_refuse(call, 422, ERROR_CODE_INVALID_VALUE, field,
			    "expected %s, of at most %zu bytes", at->form, at->len_max);
			return;
		}
		change_member(call, at, json_string_value(value));
	}
	json_t *result = describe(call);
	if (result == NULL)
		return;
	http_submit(call);
	http_change_reply(call, 200, result);
}
