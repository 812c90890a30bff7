/*
 * Converts the DNS records of a number or block into JSON values, such as `route` and `cnam`, and
 * those of a carrier into its OCN and name. The API's schemas for these are PublicValues,
 * PrivateValues and CarrierName. csv/values.c converts a number's values back into records.
 */
#include "api/numbers/number_lookup.h"

#include "api/numbers/certificates.h"
#include "base/check.h"
#include "base/compiler.h"
#include "csv/values.h"
#include "dns/rdata.h"
#include "model/attribute.h"
#include "model/backup_route.h"
#include "model/certificate.h"
#include "model/inherit.h"
#include "model/lrn.h"
#include "model/naptr.h"
#include "rules/numbering/holder.h"
#include "serving/no_engine.h"

#include <stdlib.h>
#include <string.h>

enum {
	LOC_LEN = 16, /* RFC 1876 2 */
	NAPTR_TEXT_MAX = 3 * (4 * UINT8_MAX + 3) + NAME_TEXT_MAX + 16,
};

_Static_assert((int)NAPTR_TEXT_MAX >= (int)ROUTE_TEXT_MAX, "a template fits");

static void
emit(const struct text_visitor *visitor, const char *name, struct blob text, bool is_listed)
{
	visitor->visit(visitor->arg, blob_of_text(name), text, is_listed);
}

static void
add_attribute(const struct text_visitor *visitor, struct blob rdata)
{
	struct attribute attribute;

	if (!attribute_read(&attribute, rdata) || attribute.id == ATTRIBUTE_OCN ||
	    attribute.id == ATTRIBUTE_RESERVED || attribute.id == ATTRIBUTE_LOCK ||
	    attribute.id == ATTRIBUTE_FROZEN || attribute.id == ATTRIBUTE_COUNT)
		return;
	visitor->visit(
	    visitor->arg, attribute.name, attribute.value, !attribute_is_single(attribute.id));
}

/* Write a character string as in a zone file (RFC 1035 5.1). */
static char *
put_quoted(char *out, struct blob text)
{
	*out++ = '"';
	for (size_t i = 0; i < text.len; i++) {
		const uint8_t c = text.data[i];
		if (c == '"' || c == '\\')
			*out++ = '\\';
		if (c < ' ' || c > '~')
			out += sprintf(out, "\\%03u", c);
		else
			*out++ = (char)c;
	}
	return stpcpy(out, "\" ");
}

/*
 * Format a NAPTR record as text, and choose the JSON member that it belongs to. That is `route` or
 * `backup_route` if a URI template reproduces exactly this record, and no later record in the RRset
 * competes with it (routes_compete). Otherwise the record goes into the array `naptr`, in zone file
 * syntax.
 * @param later the rdatas that follow this one in the RRset.
 * @return the name of the member, or NULL if the record is malformed.
 */
static const char *
format_naptr(char text[NAPTR_TEXT_MAX], struct blob rdata, struct blob later)
{
	struct naptr naptr;
	struct dname name UNINITIALIZED;
	size_t at = 0;
	bool is_raw = false;

	for (struct blob other; !is_raw && rrset_next_rdata(&later, &other);)
		is_raw = routes_compete(rdata, other);
	if (!is_raw && route_template_exact(text, rdata))
		return "route";
	if (!is_raw && backup_route_exact(text, rdata))
		return "backup_route";
	if (!naptr_read(&naptr, rdata) ||
	    dname_read(&name, naptr.replacement.data, naptr.replacement.len, &at) != OK)
		return NULL;
	char *end = text + sprintf(text, "%u %u ", naptr.order, naptr.preference);
	end = put_quoted(put_quoted(put_quoted(end, naptr.flags), naptr.services), naptr.regexp);
	dname_format(end, NAME_TEXT_MAX, &name);
	return "naptr";
}

static void
add_naptr(const struct text_visitor *visitor, struct blob rdata, struct blob later)
{
	char text[NAPTR_TEXT_MAX] UNINITIALIZED;
	const char *name = format_naptr(text, rdata, later);

	if (name != NULL)
		emit(visitor, name, blob_of_text(text), strcmp(name, "naptr") == 0);
}

static void
add_certificate(const struct text_visitor *visitor, struct blob rdata)
{
	const struct blob der = cert_data(rdata, CERT_PKIX);
	const struct blob url = cert_data(rdata, CERT_IPKIX);

	if (der.len > 0) {
		char *pem = certificate_pem(der);
		emit(visitor, "certificate", blob_of_text(pem), false);
		free(pem);
	} else if (url.len > 0) {
		emit(visitor, "certificate", url, false);
	}
}

/* Convert a LOC coordinate to degrees. Its unit is a thousandth of an arc second, and 2^31 is
 * zero. */
static double
degrees_of(const uint8_t *bytes)
{
	return (double)((int64_t)get_u32(bytes) - (INT64_C(1) << 31)) / 3600000;
}

void
number_each_text(struct blob rrsets, const struct text_visitor *visitor)
{
	struct blob rest = rrsets;
	struct rrset rrset;
	struct blob rdata;
	struct blob lrn;

	while (rrset_next(&rest, &rrset)) {
		if (visitor->skips != NULL && visitor->skips(visitor->arg, &rrset))
			continue;
		if (rrset.type != TYPE_NAPTR || !attribute_in(rrsets, ATTRIBUTE_LRN, &lrn))
			lrn = (struct blob){ .len = 0 };
		while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
			if (rrset.type == TYPE_TXT)
				add_attribute(visitor, rdata);
			else if (rrset.type == TYPE_NAPTR && !lrn_is_naptr(lrn, rdata))
				add_naptr(visitor, rdata, rrset.rdatas);
			else if (rrset.type == TYPE_CERT)
				add_certificate(visitor, rdata);
		}
	}
}

static void
set_member(void *values, struct blob name, struct blob text, bool is_listed)
{
	const char *key = (const char *)name.data;
	json_t *string = http_string(text.data, text.len);

	if (!is_listed) {
		json_object_setn_new(values, key, name.len, string);
		return;
	}
	if (json_object_getn(values, key, name.len) == NULL)
		json_object_setn_new(values, key, name.len, json_array());
	json_array_append_new(json_object_getn(values, key, name.len), string);
}

json_t *
number_coordinates_json(struct blob rrsets)
{
	const uint8_t *last = NULL;
	struct rrset rrset = { .count = 0 };
	struct blob rdata;

	(void)rrset_find(rrsets, TYPE_LOC, &rrset);
	while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
		if (rdata.len == LOC_LEN)
			last = rdata.data;
	}
	return last == NULL ? NULL : json_pack("[ff]", degrees_of(last + 4), degrees_of(last + 8));
}

json_t *
number_values_json(struct blob rrsets)
{
	json_t *values = json_object();
	json_t *coordinates = number_coordinates_json(rrsets);

	number_each_text(rrsets, &(struct text_visitor){ .visit = set_member, .arg = values });
	if (coordinates != NULL)
		json_object_set_new(values, "coordinates", coordinates);
	return values;
}

/* Describe a NAPTR record that routes calls, by the API schema CallRoute.
 * @param raw the record's text in the array `naptr`, or NULL if the record is shown as `route` or
 * `backup_route`. */
static json_t *
describe_call_route(struct blob rdata, const char *raw)
{
	char template[ROUTE_TEXT_MAX];
	struct naptr naptr;

	ensure(naptr_read(&naptr, rdata)); /* format_naptr has already parsed the record */
	const bool is_template =
	    blob_is(naptr.flags, "u") && route_template_decode(template, rdata);
	struct blob shown = is_template ? blob_of_text(template) : naptr.regexp;
	if (shown.len == 0 && raw != NULL)
		shown = blob_of_text(raw);
	return json_pack("{si,si,so,sb,ss*}", "order", naptr.order, "preference", naptr.preference,
	    "route", http_string(shown.data, shown.len), "custom", !is_template, "naptr", raw);
}

static json_int_t
rank_of(const json_t *route)
{
	return json_integer_value(json_object_get(route, "order")) << 16 |
	    json_integer_value(json_object_get(route, "preference"));
}

json_t *
number_call_routes(const json_t *values, struct blob rrsets)
{
	char text[NAPTR_TEXT_MAX];
	bool has_raw_route = false;
	struct rrset rrset;
	struct blob rdata;

	if (json_object_get(values, "naptr") == NULL || !rrset_find(rrsets, TYPE_NAPTR, &rrset))
		return NULL;
	json_t *routes = json_array();
	while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
		const char *name = format_naptr(text, rdata, rrset.rdatas);
		if (name == NULL || inherit_category(TYPE_NAPTR, rdata) != CATEGORY_CALL_ROUTE)
			continue;
		const bool is_raw = strcmp(name, "naptr") == 0;
		json_t *route = describe_call_route(rdata, is_raw ? text : NULL);
		size_t at = json_array_size(routes);
		while (at > 0 && rank_of(json_array_get(routes, at - 1)) > rank_of(route))
			at--;
		json_array_insert_new(routes, at, route);
		has_raw_route |= is_raw;
	}
	if (has_raw_route)
		return routes;
	json_decref(routes);
	return NULL;
}

json_t *
number_routed_json(struct blob rrsets)
{
	json_t *values = number_public_json(rrsets);
	json_t *routes = number_call_routes(values, rrsets);

	if (routes != NULL)
		json_object_set_new(values, "call_routes", routes);
	return values;
}

/*
 * With force, the authority can store a value in the wrong place, such as a private one among the
 * public records. This function and number_private_json leave out such misplaced values. The answer
 * is one flat JSON object, so a misplaced value could be mistaken for another member, or a private
 * value for a public one.
 */
json_t *
number_public_json(struct blob rrsets)
{
	json_t *values = number_values_json(rrsets);
	json_t *label = json_incref(json_object_get(values, "status"));

	values_keep_group(values, GROUP_PUBLIC);
	if (label != NULL)
		json_object_set_new(values, "status_label", label);
	return values;
}

json_t *
number_private_json(struct blob whois)
{
	json_t *values = number_values_json(whois);
	json_t *custom = json_object();
	const char *name;
	json_t *value;

	json_object_foreach(values, name, value)
	{
		if (text_begins_with(name, "x-"))
			json_object_set(custom, name, value);
	}
	values_keep_group(values, GROUP_PRIVATE);
	if (json_object_size(custom) > 0)
		json_object_set(values, "private_x", custom);
	json_decref(custom);
	return values;
}

static struct blob
carrier_records(struct arena *arena, const struct image_version *version, struct blob ocn)
{
	struct node node;

	if (version == NULL || !ocn_is_valid(ocn))
		return (struct blob){ .len = 0 };
	const struct owner owner = ocn_owner(ocn);
	image_get(version, owner_blob(&owner), arena, &node);
	return node.rrsets;
}

json_t *
http_describe_carrier(struct http_call *call, const struct image_version *version, struct blob ocn)
{
	json_t *carrier = json_object();
	struct blob name;

	json_object_set_new(carrier, "ocn", http_string(ocn.data, ocn.len));
	if (attribute_in(carrier_records(&call->arena, version, ocn), ATTRIBUTE_NAME, &name))
		json_object_set_new(carrier, "name", http_string(name.data, name.len));
	return carrier;
}

void
number_add_carrier(
    struct json_text *out, const char *member, const struct image_version *version, struct blob ocn)
{
	struct blob name;

	json_text_open(out, member, '{');
	json_text_blob(out, "ocn", ocn);
	if (attribute_in(carrier_records(out->arena, version, ocn), ATTRIBUTE_NAME, &name))
		json_text_blob(out, "name", name);
	json_text_close(out, '}');
}

struct number_holder
number_find_holder(
    struct arena *arena, const struct image_version *version, const struct number_facts *facts)
{
	const struct blob carrier = carrier_records(arena, version, facts->state->holder);
	struct number_holder holder = { .name.len = 0 };

	(void)attribute_in(carrier, ATTRIBUTE_NAME, &holder.name);
	(void)attribute_in(carrier, ATTRIBUTE_MCC, &holder.mcc);
	(void)attribute_in(carrier, ATTRIBUTE_MNC, &holder.mnc);
	if (!attribute_in(facts->answer->rrsets, ATTRIBUTE_LINE_TYPE, &holder.line_type) &&
	    !attribute_in(facts->state->entry, ATTRIBUTE_LINE_TYPE, &holder.line_type) &&
	    !attribute_in(facts->answer->inherited, ATTRIBUTE_LINE_TYPE, &holder.line_type))
		(void)attribute_in(carrier, ATTRIBUTE_LINE_TYPE, &holder.line_type);
	return holder;
}

static void
add_unless_empty(struct json_text *out, const char *member, struct blob value)
{
	if (value.len > 0)
		json_text_blob(out, member, value);
}

void
number_add_holder(struct json_text *out, struct blob ocn, const struct number_holder *holder)
{
	json_text_open(out, "carrier", '{');
	json_text_blob(out, "ocn", ocn);
	add_unless_empty(out, "name", holder->name);
	add_unless_empty(out, "mcc", holder->mcc);
	add_unless_empty(out, "mnc", holder->mnc);
	json_text_close(out, '}');
}
