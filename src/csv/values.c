/*
 * Converts values, such as a route, into the changes of a DNS UPDATE (doc/reference/update.md).
 * Adding an attribute (a TXT record "name=value") that can occur only once replaces its old value.
 * For all other forms of value, a change that deletes the old records comes first.
 */
#include "csv/values.h"

#include "base/compiler.h"
#include "base/text.h"
#include "csv/heading.h"
#include "dns/rdata.h"
#include "model/attribute.h"
#include "model/backup_route.h"
#include "model/rdata_value.h"
#include "model/rrset.h"

#include <string.h>
#include <strings.h>

enum { FORM_OF_SINGLE = FORM_ATTRIBUTE, FORM_OF_LIST = FORM_ATTRIBUTES };

/* A value is public if the set of places `at` includes numbers or blocks. So the x-... attributes,
 * which are allowed at any name, count as public here. */
#define GROUP_AT(at) ((at) & (AT_NUMBER | AT_BLOCK) ? GROUP_PUBLIC : GROUP_PRIVATE)

#define ATTRIBUTE_GROUP(id, at) ((id) == ATTRIBUTE_INHERIT ? GROUP_SETTINGS : GROUP_AT(at))

/* At most one of the three terms is not SORT_PLAIN, which is 0. */
#define SORT_IF(id, name, sort) ((id) == ATTRIBUTE_##name ? (sort) : SORT_PLAIN)
#define ATTRIBUTE_SORT(id)                                                                         \
	(SORT_IF(id, SUSPENDED, SORT_SUSPENSION) + SORT_IF(id, LABEL, SORT_LABELS) +               \
	    SORT_IF(id, OWN, SORT_OWN))

/* All values, from attribute.def. Those with the group 0 are not values that clients can set. */
static const struct value_type types[] = {
#define RECORD_VALUE(name, at, form, label, meaning)                                               \
	{ name, form, GROUP_AT(at), false, label, SORT_PLAIN },
#define ATTRIBUTE(id, name, at, valued, kind, min, max, warn, flags, version, label, ...)          \
	{ name, (enum value_form)FORM_OF_##valued,                                                 \
		(flags) & CLIENT_VALUE ? ATTRIBUTE_GROUP(ATTRIBUTE_##id, at) : 0,                  \
		((at) & (AT_NUMBER | AT_BLOCK)) == AT_BLOCK, label,                                \
		ATTRIBUTE_SORT(ATTRIBUTE_##id) },
#include "model/attribute.def"
#undef ATTRIBUTE
#undef RECORD_VALUE
};

const struct value_type *
value_type_next(const struct value_type *type)
{
	for (type = type == NULL ? types : type + 1; type < types + sizeof types / sizeof types[0];
	    type++) {
		if (type->group != 0)
			return type;
	}
	return NULL;
}

const char *
value_name_of(const char *heading)
{
	const struct blob text = blob_of_text(heading);

	for (const struct value_type *t = NULL; (t = value_type_next(t)) != NULL;) {
		if (!value_is_pattern(t) &&
		    (heading_equals(text, blob_of_text(t->name)) ||
			heading_equals(text, blob_of_text(t->label))))
			return t->name;
	}
	return heading;
}

bool
value_respell_label(char *heading)
{
	if (strncasecmp(heading, "my", 2) != 0 || heading[2] == '\0' ||
	    strchr("-_ ", heading[2]) == NULL)
		return false;
	const bool keeps_underscores = heading[2] == '-';
	for (char *c = heading; *c != '\0'; c++) {
		const bool is_gap = *c == ' ' || (*c == '_' && !keeps_underscores);
		*c = (char)(is_gap ? '-' : dns_lower((uint8_t)*c));
	}
	return true;
}

const struct value_type *
value_type_find(const char *name)
{
	if (text_begins_with(name, "x-"))
		name = "x-";
	else if (text_begins_with(name, "my-"))
		name = "my-";
	for (const struct value_type *t = NULL; (t = value_type_next(t)) != NULL;) {
		if (strcmp(t->name, name) == 0)
			return t;
	}
	return NULL;
}

void
values_keep_group(json_t *values, enum value_group group)
{
	const char *name;
	json_t *value;
	void *next;

	json_object_foreach_safe(values, next, name, value)
	{
		const struct value_type *type = value_type_find(name);
		if (type == NULL || type->group != group)
			json_object_del(values, name);
	}
}

static json_t *
point_from_text(const char *text)
{
	double north;
	double east;
	char more;

	if (sscanf(text, "%lf%*[, ]%lf %c", &north, &east, &more) != 2)
		return NULL;
	return json_pack("[ff]", north, east);
}

/* Split a text at commas and semicolons into a JSON array. A text without any element, such as ",",
 * is malformed and gives NULL, because an empty array would remove the stored value. */
static json_t *
list_from_text(const char *text)
{
	json_t *list = NULL;

	while (*(text += strspn(text, ",; ")) != '\0') {
		size_t len = strcspn(text, ",;");
		while (text[len - 1] == ' ')
			len--;
		if (list == NULL)
			list = json_array();
		json_array_append_new(list, json_stringn_nocheck(text, len));
		text += len;
	}
	return list;
}

json_t *
value_from_text(enum value_form form, struct blob text)
{
	json_t *string = json_stringn_nocheck((const char *)text.data, text.len);
	const char *at = json_string_value(string);
	json_t *value;

	if (at == NULL || value_is_string(form))
		return string;
	if (at[strspn(at, " ")] == '[')
		value = json_loads(at, 0, NULL);
	else if (form == FORM_COORDINATES)
		value = point_from_text(at);
	else if (form == FORM_ATTRIBUTES)
		value = list_from_text(at);
	else
		value = json_pack("[O]", string);
	json_decref(string);
	return value;
}

const char *
value_copy_text(struct arena *arena, struct blob text)
{
	return memcpy(arena_alloc(arena, text.len + 1), text.data, text.len);
}

/* @return `out`, or `text` itself if that is to stay as it is. */
static const char *
compact_lrn(char out[UINT8_MAX + 1], const char *text)
{
	size_t len = 0;

	/* Remove dots only from a number with '+'. Otherwise a spreadsheet's 1.2E11 would become
	 * a national routing number. */
	const char *ignored = text[0] == '+' ? " ()-." : " ()-";
	/* Leave +44 (0)20 as it is, and so invalid. Compacting it would add a digit. */
	if (strpbrk(text, ignored) == NULL || strstr(text, "(0)") != NULL ||
	    strlen(text) > UINT8_MAX)
		return text;
	/* Do not repair what a spreadsheet has turned into a float, or the negative number that it
	 * computes from +1-201-555-0000. These must stay invalid. */
	if (text[text[0] == '+'] == '-' || text_is_float(blob_of_text(text)))
		return text;
	for (; *text != '\0'; text++) {
		if (strchr(ignored, *text) == NULL)
			out[len++] = *text;
	}
	out[len] = '\0';
	return out;
}

void
value_compact_lrn(json_t *lrn)
{
	const char *text = json_string_value(lrn);
	char compact[UINT8_MAX + 1] UNINITIALIZED;

	if (text != NULL && compact_lrn(compact, text) != text)
		json_string_set_nocheck(lrn, compact);
}

/* Return the string of a value, or NULL if it is no string. */
static const char *
text_of(const struct value *value)
{
	return value->json != NULL ? json_string_value(value->json) : value->text;
}

static bool
fail(struct value_sink *sink, const char *error)
{
	sink->error = error;
	return false;
}

static bool
fail_type(struct value_sink *sink, const char *error)
{
	sink->has_wrong_type = true;
	return fail(sink, error);
}

/* Pass a change with the rdata in `w` to the sink.
 * @param error if this is not NULL, encoding the rdata has failed, and the sink gets this error
 * instead. */
static bool
emit(struct value_sink *sink, uint16_t rclass, uint16_t type, const struct writer *w,
    const char *error)
{
	if (error != NULL || w->bad)
		return fail(sink, error != NULL ? error : "the value is too long");
	sink->add(sink,
	    (struct request_rr){
		.type = type, .rclass = rclass, .rdata = { w->start, writer_len(w) } });
	return true;
}

/* Add the attribute name=text. If `text` is NULL, delete the attribute with that name instead. */
static bool
emit_named(struct value_sink *sink, const char *name, const char *text)
{
	uint8_t rdata[1 + UINT8_MAX] UNINITIALIZED;
	struct writer w = writer_make(rdata, sizeof rdata);

	if (strchr(name, '=') != NULL)
		return fail_type(sink, "expected a name without '='");
	write_u8(&w, 0);
	write_bytes(&w, name, strlen(name));
	if (text != NULL) {
		write_u8(&w, '=');
		write_bytes(&w, text, strlen(text));
	}
	rdata[0] = (uint8_t)(writer_len(&w) - 1);
	return emit(sink, text != NULL ? CLASS_IN : CLASS_NONE, TYPE_TXT, &w,
	    w.bad ? "name and value are too long: at most 254 bytes together" : NULL);
}

static bool
emit_attribute(struct value_sink *sink, const char *text)
{
	return emit_named(sink, sink->value->name, text);
}

/* Find out whether a route or backup is written "rank ORDER PREFERENCE URI". It then replaces only
 * the record of that rank, or without a URI removes it.
 * @return the length of the part before the URI, as from rank_read, or 0 if there is no rank. */
static size_t
read_rank(uint32_t *out, const struct value *value)
{
	const char *text = text_of(value);

	if (text == NULL || (value->form != FORM_ROUTE && value->form != FORM_BACKUP_ROUTE))
		return 0;
	return rank_read(out, blob_of_text(text));
}

static bool
delete_value(struct value_sink *sink)
{
	const enum value_form form = sink->value->form;
	char name[sizeof "rank 65535 65535"];
	uint32_t rank;

	if (read_rank(&rank, sink->value) > 0) {
		snprintf(name, sizeof name, "rank %u %u", rank >> 16, rank & 0xffffu);
		return emit_named(sink, name, NULL);
	}
	if (form != FORM_CERTIFICATE && form != FORM_COORDINATES)
		return emit_attribute(sink, NULL);
	sink->add(sink,
	    (struct request_rr){
		.rclass = CLASS_ANY, .type = form == FORM_CERTIFICATE ? TYPE_CERT : TYPE_LOC });
	return true;
}

/* Make an error message for an invalid route that suggests what was probably meant, such as
 * sip:user@host for user@host, or sip:{number}@host for a bare host name.
 * @return NULL if there is no suggestion. */
static const char *
advise_route(struct value_sink *sink, const char *text)
{
	const struct blob given = text_trim(blob_of_text(text));
	const bool has_user = text[strcspn(text, ":@")] == '@';
	char route[100];

	if (strcasecmp(text, "none") == 0 || strcasecmp(text, "own") == 0) {
		if (sink->value->form == FORM_BACKUP_ROUTE)
			return "it is not a SIP address: for no backup, remove the value";
		return "it is not a SIP address: for no route at all, write 'none'";
	}
	if (text[strspn(text, "0123456789- ")] == '\0') /* an extension, or a number */
		return NULL;
	const int len = snprintf(route, sizeof route, "sip:%s%.*s", has_user ? "" : "{number}@",
	    (int)given.len, (const char *)given.data);
	if ((size_t)len >= sizeof route || !route_template_fits_all(blob_of_text(route)))
		return NULL;
	snprintf(sink->advice, sizeof sink->advice, "it is not a SIP address: try '%s'", route);
	return sink->advice;
}

/* Add the record for a value, or for an element of a list.
 * @param text its string, or NULL if it is no string. */
static bool
add_record(struct value_sink *sink, const char *text)
{
	const enum value_form form = sink->value->form;
	uint8_t rdata[RDATA_VALUE_MAX] UNINITIALIZED;
	struct writer w = writer_make(rdata, sizeof rdata);
	double north;
	double east;

	if (form == FORM_COORDINATES) {
		if (json_unpack(sink->value->json, "[FF!]", &north, &east) != 0)
			return fail_type(sink,
			    "expected latitude and longitude in degrees, such as [40.6892, "
			    "-74.0445]");
		return emit(sink, CLASS_IN, TYPE_LOC, &w, loc_from_degrees(&w, north, east));
	}
	if (text == NULL)
		return fail_type(sink, "expected a string");
	if (form == FORM_CERTIFICATE)
		return emit(sink, CLASS_IN, TYPE_CERT, &w, cert_from_text(&w, text));
	if (form == FORM_NAPTRS)
		return emit(sink, CLASS_IN, TYPE_NAPTR, &w, naptr_from_text(&w, text));
	if (form != FORM_BACKUP_ROUTE && (form != FORM_ROUTE || strcmp(text, "none") == 0))
		return emit_attribute(sink, text);
	uint32_t rank;
	const size_t rank_len = read_rank(&rank, sink->value);
	if (rank_len == 0)
		rank = form == FORM_ROUTE ? ROUTE_RANK : BACKUP_ROUTE_RANK;
	else if (text[rank_len] == '\0')
		return true;
	else
		text += rank_len + strspn(text + rank_len, " ");
	const char *error = ranked_route_encode(&w, rank, blob_of_text(text));
	const char *advice = error != NULL ? advise_route(sink, text) : NULL;
	return emit(sink, CLASS_IN, TYPE_NAPTR, &w, advice != NULL ? advice : error);
}

static bool
add_value(struct value_sink *sink)
{
	const struct value *value = sink->value;
	char compact[UINT8_MAX + 1] UNINITIALIZED;

	if (strcmp(value->name, "lrn") == 0) {
		if (value->text != NULL)
			return add_record(sink, compact_lrn(compact, value->text));
		value_compact_lrn(value->json);
	}
	if (!value_is_list(value->form))
		return add_record(sink, text_of(value));
	if (!json_is_array(value->json))
		return fail_type(sink, "expected a list, as in [\"TEXT\"]");
	if (json_array_size(value->json) > RRSET_RECORDS_MAX)
		return fail(sink, "a list has at most 100 elements");
	for (size_t i = 0; i < json_array_size(value->json); i++) {
		sink->element = (int)i;
		if (!add_record(sink, json_string_value(json_array_get(value->json, i))))
			return false;
	}
	sink->element = -1;
	return true;
}

bool
values_convert(struct value_sink *sink, const struct value *values, size_t n)
{
	sink->element = -1;
	for (size_t i = 0; i < n; i++) {
		const bool replaces =
		    values[i].form == FORM_ATTRIBUTE && !json_is_null(values[i].json);
		sink->value = &values[i];
		if (!(replaces ? add_value(sink) : delete_value(sink)))
			return false;
	}
	/* Add the other forms only after all deletes, because deleting `route` may also delete
	 * its backups. */
	for (unsigned form = FORM_ATTRIBUTE + 1; form < VALUE_FORMS; form++) {
		for (size_t i = 0; i < n; i++) {
			sink->value = &values[i];
			if (values[i].form == form && !json_is_null(values[i].json) &&
			    !add_value(sink))
				return false;
		}
	}
	return true;
}
