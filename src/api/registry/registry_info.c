/*
 * /v1/registry tells a client what it needs to know about the registry as a whole, and whether this
 * registrar accepts changes now. The authority also sets the registry's country here.
 */
#include "api/routes.h"

#include "api/route_limits.h"
#include "csv/values.h"
#include "dns/rdata.h"
#include "model/attribute.h"
#include "model/country.h"
#include "model/pin.h"
#include "model/port_order.h"
#include "model/range.h"
#include "model/rrset.h"
#include "replica/service/service.h"

/* List the limits that clients show in hints, or need for dividing their work into calls. */
static json_t *
describe_limits(void)
{
	static const struct {
		const char *name;
		int value;
	} limits[] = {
		{ "numbers_max", RANGE_NUMBERS_MAX },
		{ "pin_min", PIN_MIN },
		{ "pin_max", PIN_MAX },
		{ "subscriber_pin_min", PIN_SUBSCRIBER_MIN },
		{ "code_min", CODE_MIN },
		{ "code_length", CODE_LEN },
		{ "due_days_max", ORDER_DUE_DAYS },
		{ "logo_max", LOGO_MAX },
		{ "default_aging_days", AGING_DAYS_DEFAULT },
		{ "default_pending_limit", ORDER_PENDING_DEFAULT },
	};
	json_t *out = json_object();

	for (size_t i = 0; i < sizeof limits / sizeof limits[0]; i++)
		json_object_set_new(out, limits[i].name, json_integer(limits[i].value));
	return out;
}

/* Convert the SOA's RNAME to an e-mail address (RFC 1035 3.3.13).
 * @return NULL if the name has fewer than two labels. */
static json_t *
describe_mailbox(struct blob soa)
{
	struct reader r = reader_make(soa.data, soa.len);
	uint8_t text[DNAME_MAX];
	struct writer w = writer_make(text, sizeof text);
	unsigned n_labels = 0;

	for (size_t len; (len = read_u8(&r)) > 0;)
		(void)reader_advance(&r, len);
	for (size_t len; (len = read_u8(&r)) > 0; n_labels++) {
		const uint8_t *label = reader_advance(&r, len);
		if (n_labels > 0)
			write_u8(&w, n_labels == 1 ? '@' : '.');
		if (!r.bad)
			write_bytes(&w, label, len);
	}
	return n_labels < 2 ? NULL : http_string(text, writer_len(&w));
}

/* List the kinds of value that a number or block can have. Say of each whether it is public or
 * private, and whether only blocks have it. */
static json_t *
describe_fields(void)
{
	json_t *fields = json_object();

	for (const struct value_type *t = NULL; (t = value_type_next(t)) != NULL;)
		json_object_set_new(fields, t->name,
		    json_pack("{sb,sb,sb}", "public", t->group == GROUP_PUBLIC, "private",
			value_is_private(t), "blocks_only", t->is_for_blocks));
	return fields;
}

void
http_get_registry(struct http_call *call)
{
	char prefix[1 + APEX_DIGITS_CAP] = "+";
	struct engine_status status;
	struct node apex = { .rrsets.len = 0 };
	struct blob soa = blob_of_text("");
	char sole[OCN_TEXT];
	struct country country;
	struct rrset rrset;

	(void)http_registry_country(call, &country);
	const bool has_sole = http_count_carriers(call, sole) == 1;
	service_status(call->service, &status);
	const struct image_version *version = http_version_acquire(call);
	if (version != NULL)
		image_get(version, blob_of_text(""), &call->arena, &apex);
	if (rrset_find(apex.rrsets, TYPE_SOA, &rrset))
		(void)rrset_next_rdata(&rrset.rdatas, &soa);
	apex_digits(prefix + 1, &status.apex);
	const char *changes = status.is_paused ? "paused" : "accepted";
	if (version == NULL)
		http_refuse_no_zone(call);
	else
		http_reply(call, 200,
		    json_pack("{so,so,ss*,ss*,ss*,so*,ss,so}", "fields", describe_fields(), "zone",
			http_dname(&status.apex), "prefix", prefix[1] != '\0' ? prefix : NULL,
			"country", country.code[0] != '\0' ? country.region : NULL, "sole_carrier",
			has_sole ? sole : NULL, "contact", describe_mailbox(soa), "changes",
			status.has_quorum ? changes : "no-quorum", "limits", describe_limits()));
	http_version_release(call);
}

void
http_update_registry(struct http_call *call)
{
	char country[COUNTRY_TEXT];
	json_t *name;

	if (!http_unpack(call, "{so}", "country", &name))
		return;
	const bool is_set = !json_is_null(name);
	if (is_set && (!json_is_string(name) || !country_parse(country, json_string_value(name)))) {
		http_refuse(call, 422, ERROR_CODE_INVALID_VALUE, "/country", COUNTRY_EXPECTED);
		return;
	}
	http_change_delete(call, country_owner, TYPE_ANY);
	if (is_set)
		http_change_add(call, SECTION_UPDATE, country_change(&call->arena, country));
	http_submit(call);
	http_change_reply(call, 200, json_pack("{ss*}", "country", is_set ? country : NULL));
}
