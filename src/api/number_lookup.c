/*
 * The routes that read: /healthz, and a number as the schema Number. The holder
 * is found by the functions that the rules use, and the properties are the
 * records that a DNS query gets.
 */
#include "api/numbers.h"
#include "api/history.h"

#include "api/routes.h"
#include "base/check.h"
#include "dns/rdata.h"
#include "model/route_template.h"
#include "model/lrn.h"
#include "model/naptr.h"
#include "model/pin.h"
#include "nameserver/image_view.h"
#include "nameserver/whois.h"
#include "rules/holder.h"
#include "rules/pool_rule.h"

#include <string.h>

/* What the zone says about a number or block. */
struct standing {
	struct blob holder; /* empty: nobody holds it */
	bool is_own; /* the holder or the aging is explicit at this name */
	bool ages;
	struct blob aging_until;
	struct digits_range digits; /* of its pool */
};

static json_t *
string_of(struct blob text)
{
	return json_stringn((const char *)text.data, text.len);
}

static struct blob
records_at(struct http_call *call, const struct image_version *version,
    struct owner owner)
{
	struct node node;

	image_get(version, owner_blob(&owner), &call->arena, &node);
	return node.rrsets;
}

/* --- holder and status */

static bool
never_stop(void *arg)
{
	(void)arg;
	return false;
}

static struct standing
find_standing(struct http_call *call, const struct image_version *version)
{
	const struct owner owner = subject_owner(call->subject, "", "");
	struct standing standing = { .ages = false };
	struct write_set write_set;
	struct image_view view;
	struct holder holder;

	image_view_init(&view, version, never_stop, NULL);
	write_set_init(&write_set, &call->arena, &view.view, 0);
	pool_lookup_begin(&write_set, &(struct request){ .n_changes = 0 });
	enum status status = holder_find_at(&holder, &write_set,
	    arena_copy_blob(&call->arena, owner_blob(&owner)), BEFORE);
	if (status == OK)
		status = pool_lookup_digits(&standing.digits, &write_set,
		    call->subject.tn);
	ensure(status == OK); /* this view fails only if it is stopped */
	standing.holder = holder.ocn;
	standing.is_own = holder.is_own;
	standing.ages = holder.ages;
	if (holder.ages && holder.by != NULL)
		(void)attribute_before(holder.by, ATTRIBUTE_AGING_UNTIL,
		    &standing.aging_until);
	return standing;
}

static bool
is_in_open_pool(struct http_call *call, const struct image_version *version)
{
	const struct tn tn = call->subject.tn;
	struct blob value;

	for (unsigned n = tn_count(tn); n > 0; n--) {
		const struct owner pool = pool_owner(tn_prefix(tn, n));
		if (attribute_in(records_at(call, version, pool),
			ATTRIBUTE_POOL, &value))
			return pool_is_open(value);
	}
	return false;
}

static const char *
status_of(struct http_call *call, const struct image_version *version,
    const struct standing *standing)
{
	const unsigned count = tn_count(call->subject.tn);
	const struct digits_range digits = standing->digits;

	if (!standing->is_own && digits.max != 0 &&
	    (count > digits.max ||
		(count < digits.min && !call->subject.is_block)))
		return "invalid";
	if (standing->ages)
		return "aging";
	if (standing->holder.len > 0)
		return "assigned";
	return is_in_open_pool(call, version) &&
		!image_is_delegated(version, call->subject.tn) ?
	    "available" :
	    "unallocated";
}

json_t *
http_describe_carrier(struct http_call *call,
    const struct image_version *version, struct blob ocn)
{
	json_t *carrier = json_object();
	struct blob name;

	json_object_set_new(carrier, "ocn", string_of(ocn));
	if (version != NULL && ocn_is_valid(ocn) &&
	    attribute_in(records_at(call, version, ocn_owner(ocn)),
		ATTRIBUTE_NAME, &name))
		json_object_set_new(carrier, "name", string_of(name));
	return carrier;
}

json_t *
http_describe_holder(struct http_call *call,
    const struct image_version *version)
{
	const struct blob ocn = find_standing(call, version).holder;

	return ocn.len == 0 ? NULL : http_describe_carrier(call, version, ocn);
}

/* --- values */

/* Add an attribute to the object for properties or for the subscriber. */
static void
add_attribute(json_t *values, json_t *locks, const struct attribute *attribute)
{
	const struct blob name = attribute->name;
	const struct blob value = attribute->value;

	switch (attribute->id) {
	case ATTRIBUTE_OCN:
	case ATTRIBUTE_STATUS:
	case ATTRIBUTE_COUNT:
		break;
	case ATTRIBUTE_ROUTE: /* add_routes replaces it if there is a route */
		json_object_set_new(values, "route", json_string("none"));
		break;
	case ATTRIBUTE_LOCK:
		json_object_setn_new(locks, (const char *)value.data, value.len,
		    json_true());
		break;
	case ATTRIBUTE_CONTACT:
		if (json_object_get(values, "contact") == NULL)
			json_object_set_new(values, "contact", json_array());
		json_array_append_new(json_object_get(values, "contact"),
		    string_of(value));
		break;
	default:
		json_object_setn_new(values, (const char *)name.data, name.len,
		    string_of(value));
	}
}

/* @param locks gets the locks; NULL: ignore them. @return a new object. */
static json_t *
describe_attributes(struct blob rrsets, json_t *locks)
{
	json_t *values = json_object();
	struct attribute attribute;
	struct rrset rrset;
	struct blob rdata;

	if (!rrset_find(rrsets, TYPE_TXT, &rrset))
		return values;
	while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
		if (attribute_read(&attribute, rdata))
			add_attribute(values, locks, &attribute);
	}
	return values;
}

/* Add `route` and `uri`. The records are sorted by order and preference. */
static void
add_routes(json_t *number, struct subject subject, struct blob rrsets)
{
	char uri[NAPTR_URI_MAX + 1];
	char route[ROUTE_TEXT_MAX];
	json_t *properties = json_object_get(number, "properties");
	struct naptr naptr;
	struct rrset rrset;
	struct blob rdata;

	if (!rrset_find(rrsets, TYPE_NAPTR, &rrset))
		return;
	json_object_del(properties, "route");
	while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
		if (!subject.is_block &&
		    json_object_get(number, "uri") == NULL &&
		    naptr_read(&naptr, rdata) &&
		    naptr_uri(uri, &naptr, subject.tn))
			json_object_set_new(number, "uri", json_string(uri));
		if (json_object_get(properties, "route") == NULL &&
		    route_template_decode(route, rdata))
			json_object_set_new(properties, "route",
			    json_string(route));
	}
}

static void
add_public(struct http_call *call, const struct image_version *version,
    json_t *number)
{
	const struct owner owner = subject_owner(call->subject, "", "");
	json_t *locks = json_pack("{sb,sb}", "port", false, "all", false);
	struct node node;

	image_get_answer(version, owner_blob(&owner), &call->arena, &node);
	const struct blob served = node_served(&call->arena, &node);
	json_object_set_new(number, "properties",
	    describe_attributes(served, locks));
	json_object_set_new(number, "locks", locks);
	add_routes(number, call->subject, served);
}

/* Whether the caller may read whois data: as for a signed DNS query. */
static bool
may_read_private(const struct http_call *call,
    const struct image_version *version, struct blob holder)
{
	struct keyring_key key = { .role = call->actor.role };
	char ocn[OCN_TEXT] = "";

	if (key.role == ROLE_AUTHORITY)
		return true;
	if (key.role != ROLE_CARRIER || !ocn_is_valid(holder))
		return false;
	memcpy(key.ocn, call->actor.ocn, sizeof key.ocn);
	memcpy(ocn, holder.data, OCN_LEN);
	return strcmp(ocn, key.ocn) == 0 ||
	    successor_has_key(version, ocn, &key);
}

static enum status
add_private(struct http_call *call, json_t *number)
{
	struct service *service = call->service;
	const struct owner own = subject_owner(call->subject, "", "");
	struct owner owner = subject_owner(call->subject, "", "w");
	struct pin_record pin;
	struct node node;

	enum status status = service_get(service, owner_blob(&owner),
	    &call->arena, &node);
	if (status != OK)
		return status;
	json_object_set_new(number, "subscriber",
	    describe_attributes(node.rrsets, NULL));
	pin_owner(&owner, owner_blob(&own));
	status = service_get(service, owner_blob(&owner), &call->arena, &node);
	if (status == OK)
		json_object_set_new(number, "has_pin",
		    json_boolean(pin_read(&pin, node.rrsets) == OK));
	return status;
}

/* --- routes */

static void
reply_number(struct http_call *call, const struct image_version *version)
{
	const struct standing standing = find_standing(call, version);
	const char *state = status_of(call, version, &standing);
	enum status status = OK;
	char text[SUBJECT_TEXT];

	json_t *number = json_pack("{ss,ss}", "number",
	    subject_format(text, call->subject), "status", state);
	if (strcmp(state, "aging") == 0 && standing.aging_until.len > 0)
		json_object_set_new(number, "aging_until",
		    string_of(standing.aging_until));
	if (strcmp(state, "assigned") == 0) {
		json_object_set_new(number, "carrier",
		    http_describe_carrier(call, version, standing.holder));
		add_public(call, version, number);
		if (may_read_private(call, version, standing.holder))
			status = add_private(call, number);
	}
	if (status == OK)
		http_reply(call, 200, json_incref(number));
	else
		http_refuse(call, 503, ERROR_CODE_NOT_DECIDED, NULL,
		    "the store cannot be read: %s", status_text(status));
	json_decref(number);
}

static void
reply_past(struct http_call *call)
{
	const struct image_version *version = http_version_acquire(call);
	const bool is_open = version != NULL && is_in_open_pool(call, version);

	http_version_release(call);
	http_reply_number_at(call, is_open ? "available" : "unallocated");
}

void
http_get_number(struct http_call *call)
{
	const struct image_version *version = http_version_acquire(call);

	if (version == NULL)
		http_refuse_no_zone(call);
	else if (http_parameter(call, "at") != NULL)
		http_continue(call, HTTP_QUEUED, reply_past);
	else
		reply_number(call, version);
	http_version_release(call);
}

void
http_get_health(struct http_call *call)
{
	if (http_version_acquire(call) == NULL || http_is_cancelled(call))
		http_refuse_no_zone(call);
	else
		http_reply(call, 200, json_pack("{ss}", "status", "ok"));
	http_version_release(call);
}
