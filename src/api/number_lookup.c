/*
 * Looks up a number or block, and describes it by the schema Number. The holder
 * is found by the functions that the rules use, and the properties are the
 * records that a DNS query gets. A look-up without credentials needs only the
 * image, and stays on the HTTP thread. All others read the store in the queue.
 */
#include "api/number_lookup.h"

#include "api/history.h"
#include "api/routes.h"
#include "base/check.h"
#include "base/sys/clock.h"
#include "base/text.h"
#include "dns/rdata.h"
#include "model/naptr.h"
#include "model/pin.h"
#include "nameserver/image_view.h"
#include "rules/holder.h"
#include "rules/pool_rule.h"

#include <stdlib.h>
#include <string.h>

/* What the zone says about a number or block. */
struct standing {
	struct holder holder;
	struct holder around;       /* of the block around it */
	struct subject block;       /* the innermost one; no digits: none */
	struct digits_range digits; /* of its pool */
	struct tn pool;             /* the innermost open one, or empty */
};

/* --- who may read */

bool
number_may_read(const struct http_call *call,
    const struct image_version *version, const char *ocn)
{
	struct keyring_key key = { .role = call->actor.role };

	if (key.role != ROLE_CARRIER)
		return key.role == ROLE_AUTHORITY;
	memcpy(key.ocn, call->actor.ocn, sizeof key.ocn);
	return strcmp(ocn, key.ocn) == 0 ||
	    successor_has_key(version, ocn, &key);
}

bool
number_read_carrier(struct http_call *call, const struct image_version *version,
    char out[OCN_TEXT])
{
	const char *ocn = http_parameter(call, "carrier");

	if (version == NULL)
		return http_refuse_no_zone(call);
	if (ocn != NULL && !ocn_is_valid(blob_of_text(ocn)))
		return http_refuse(call, 400, ERROR_CODE_FORMAT, NULL,
		    "carrier: expected an OCN, 1 to 16 characters of "
		    "0-9 and A-Z");
	ocn_copy(out, blob_of_text(ocn != NULL ? ocn : call->actor.ocn));
	return number_may_read(call, version, out) ||
	    http_refuse(call, 403, ERROR_CODE_NOT_AUTHORISED, NULL,
		"this needs a key of that carrier, of the authority or of a "
		"reader");
}

/* --- holder and status */

static struct standing
find_standing(struct arena *arena, const struct image_version *version,
    struct subject subject)
{
	const struct owner owner = subject_owner(subject, "", "");
	struct standing standing = { .block.is_block = true };
	struct write_set_name *name;
	struct write_set write_set;
	struct image_view view;
	struct blob value;

	image_view_init(&view, version);
	write_set_init(&write_set, arena, &view.view, 0);
	pool_lookup_begin(&write_set, &(struct request){ .n_changes = 0 });
	ensure(write_set_get(&name, &write_set,
		   arena_copy_blob(arena, owner_blob(&owner))) == OK &&
	    holder_find(&standing.holder, &write_set, name, BEFORE) == OK &&
	    holder_find_around(&standing.around, &write_set, name, BEFORE) ==
		OK &&
	    pool_lookup_digits(&standing.digits, &write_set, subject.tn) == OK);
	const uint32_t blocks = write_set_prefixes(&write_set, name);
	for (unsigned n = 1; n <= tn_count(subject.tn); n++) {
		const struct tn prefix = tn_prefix(subject.tn, n);
		if ((blocks >> prefix_position(n, true) & 1) != 0 &&
		    n < tn_count(subject.tn))
			standing.block.tn = prefix;
		if ((write_set.pool_prefix_mask >> n & 1) != 0 &&
		    pool_lookup_name(&name, &write_set, prefix) == OK &&
		    attribute_before(name, ATTRIBUTE_POOL, &value) &&
		    pool_is_open(value))
			standing.pool = prefix;
	}
	return standing;
}

static const char *
status_of(const struct standing *standing, struct subject subject,
    bool is_delegated)
{
	const unsigned count = tn_count(subject.tn);
	const struct digits_range digits = standing->digits;

	if (!standing->holder.is_own && digits.max != 0 &&
	    (subject.is_block ? count >= digits.max :
				count > digits.max || count < digits.min))
		return "invalid";
	if (standing->holder.ages)
		return "aging";
	if (standing->holder.is_reserved)
		return "reserved";
	if (standing->holder.ocn.len > 0)
		return "assigned";
	return tn_count(standing->pool) > 0 && !is_delegated ? "available" :
							       "unallocated";
}

/* --- public values */

json_t *
number_string(struct subject subject)
{
	char text[SUBJECT_TEXT];

	return json_string_nocheck(subject_format(text, subject));
}

/* Add the outermost delegation or DNAME that hides the name from DNS.
 * @return whether there is one. */
static bool
add_delegation(json_t *number, const struct image_version *version,
    struct subject subject)
{
	const struct owner owner = subject_owner(subject, "", "");
	struct image_rrset rrset;
	struct image_node node;

	for (unsigned n = 1; n <= tn_count(subject.tn); n++) {
		const struct blob prefix = { owner.bytes, 2 * (size_t)n };
		const char *member = NULL;
		if (!image_find_exact(version, prefix, &node))
			continue;
		if (image_rrset(&node, TYPE_NS, &rrset))
			member = "delegated";
		else if (prefix.len < owner.len &&
		    image_rrset(&node, TYPE_DNAME, &rrset))
			member = "redirected";
		else
			continue;
		json_object_set_new(number, member,
		    number_string((struct subject){
			.tn = tn_prefix(subject.tn, n) }));
		return true;
	}
	return false;
}

/* Add the URI that a caller dials: that of the first NAPTR record, by order and
 * preference (RFC 6116 3.3). A sip or tel URI goes before other kinds. */
static void
add_uri(json_t *number, struct tn tn, struct blob served)
{
	char uri[NAPTR_URI_MAX + 1];
	bool is_call = false;
	struct naptr naptr;
	struct rrset rrset;
	struct blob rdata;

	if (!rrset_find(served, TYPE_NAPTR, &rrset))
		return;
	while (!is_call && rrset_next_rdata(&rrset.rdatas, &rdata)) {
		if (!naptr_read(&naptr, rdata) || !naptr_uri(uri, &naptr, tn))
			continue;
		is_call = strncmp(uri, "sip", 3) == 0 ||
		    strncmp(uri, "tel:", 4) == 0;
		if (is_call || json_object_get(number, "uri") == NULL)
			json_object_set_new(number, "uri",
			    http_string(uri, strlen(uri)));
	}
}

static void
add_properties(json_t *number, struct arena *arena, struct subject subject,
    const struct node *answer)
{
	const struct blob served = node_served(arena, answer);
	json_t *locks = json_pack("{sb,sb}", "port", false, "all", false);
	json_t *properties = number_values_json(served, locks);
	json_t *own = answer->inherited.len == 0 ?
	    json_incref(properties) :
	    number_values_json(answer->rrsets, NULL);
	json_t *inherited = json_array();

	for (void *at = json_object_iter(properties); at != NULL;
	     at = json_object_iter_next(properties, at)) {
		const char *name = json_object_iter_key(at);
		if (json_object_get(own, name) == NULL)
			json_array_append_new(inherited, json_string(name));
	}
	json_decref(own);
	if (!subject.is_block)
		add_uri(number, subject.tn, served);
	json_object_set_new(number, "properties", properties);
	json_object_set_new(number, "inherited", inherited);
	json_object_set_new(number, "locks", locks);
}

static void
add_surroundings(json_t *number, struct http_call *call,
    const struct image_version *version, const struct standing *standing)
{
	const struct blob ocn = standing->around.ocn;

	if (tn_count(standing->block.tn) > 0)
		json_object_set_new(number, "block",
		    json_pack("{so,so*}", "number",
			number_string(standing->block), "carrier",
			ocn.len == 0 ?
			    NULL :
			    http_describe_carrier(call, version, ocn)));
	if (tn_count(standing->pool) > 0)
		json_object_set_new(number, "pool",
		    number_string((struct subject){ .tn = standing->pool }));
}

static void
add_holder(json_t *number, struct http_call *call,
    const struct image_version *version, const struct standing *standing)
{
	const struct holder *holder = &standing->holder;
	struct blob home = standing->around.ocn;

	json_object_set_new(number, "carrier",
	    http_describe_carrier(call, version, holder->ocn));
	if (holder->is_own &&
	    attribute_before(holder->by, ATTRIBUTE_DONOR, &home))
		json_object_set_new(number, "donor",
		    http_describe_carrier(call, version, home));
	json_object_set_new(number, "ported",
	    json_boolean(home.len > 0 && !holder_is(holder, home)));
}

json_t *
number_describe(struct http_call *call, struct arena *arena,
    const struct image_version *version, struct subject subject,
    const struct node *answer)
{
	const struct standing standing = find_standing(arena, version, subject);
	const struct holder *holder = &standing.holder;
	json_t *number = json_pack("{so,sn}", "number", number_string(subject),
	    "status");
	/* a name with records of its own is not below a delegation, unless the
	 * authority has left it there */
	const bool is_delegated = (!holder->is_own ||
				      image_is_delegated(version,
					  subject.tn)) &&
	    add_delegation(number, version, subject);
	const char *status = status_of(&standing, subject, is_delegated);
	struct blob date;
	struct blob why;

	json_object_set_new(number, "status", json_string_nocheck(status));
	if (strcmp(status, "assigned") == 0) {
		add_holder(number, call, version, &standing);
		add_properties(number, arena, subject, answer);
	} else if (holder->ages) {
		if (attribute_before(holder->by, ATTRIBUTE_AGING_UNTIL,
			&date) &&
		    date_is_valid(date))
			json_object_set_new(number, "aging_until",
			    http_string(date.data, date.len));
	} else if (answer->rrsets.len + answer->inherited.len > 0) {
		json_object_set_new(number, "published",
		    number_values_json(node_served(arena, answer), NULL));
	}
	if (json_object_size(json_object_get(number, "published")) == 0 &&
	    holder->is_reserved)
		json_object_del(number, "published");
	if (holder->is_reserved &&
	    attribute_before(holder->by, ATTRIBUTE_RESERVED, &why))
		json_object_set_new(number, "reserved",
		    http_string(why.data, why.len));
	json_object_set_new(number, "stored",
	    json_boolean(answer->rrsets.len > 0));
	add_surroundings(number, call, version, &standing);
	return number;
}

/* --- private values */

static enum status
source_get(void *service, struct blob owner, struct arena *arena,
    struct node *out)
{
	return service_get(service, owner, arena, out);
}

/* The API does not tell a name without data from one that does not exist. */
static enum status
source_exists(void *service, struct blob owner, bool *out)
{
	(void)service;
	(void)owner;
	*out = false;
	return OK;
}

enum status
number_whois(struct whois *out, struct http_call *call, struct arena *arena,
    struct subject subject, bool only_own)
{
	const struct owner owner = subject_owner(subject, "", "w");
	const struct whois_source source = { .arg = call->service,
		.get = source_get,
		.exists = source_exists,
		.only_own = only_own };

	return whois_find(out, arena, &source, owner_blob(&owner));
}

json_t *
number_describe_code(struct subject subject, struct blob rrsets)
{
	static const char *const makers[] = { [CODE_BY_HOLDER] = "holder",
		[CODE_BY_SUBSCRIBER] = "subscriber",
		[CODE_BY_AUTHORITY] = "authority" };
	struct code_record code;

	if (code_read(&code, rrsets) != OK || code.until_ms <= clock_wall_ms())
		return NULL;
	return json_pack("{so,so,so,ss}", "number", number_string(subject),
	    "for", http_string(code.ocn, strlen(code.ocn)), "expires",
	    http_time(code.until_ms), "by", makers[code.maker]);
}

static enum status
get_records(struct blob *out, struct http_call *call, struct arena *arena,
    const struct owner *owner)
{
	struct node node = { 0 };
	enum status status = service_get(call->service, owner_blob(owner),
	    arena, &node);

	*out = node.rrsets;
	return status;
}

enum status
number_add_private(json_t *number, struct etag_private *out,
    struct http_call *call, struct arena *arena,
    const struct image_version *version, struct subject subject)
{
	const bool is_subscriber = call->caller == CALLER_SUBSCRIBER;
	const struct owner public = subject_owner(subject, "", "");
	struct owner owner = subject_owner(subject, "", "w");
	struct pin_record pin;
	struct whois whois;

	if (is_subscriber &&
	    (subject.is_block || tn_compare(subject.tn, call->subscriber) != 0))
		return ERR_REFUSED;
	/* the holder is read last, so that a port in between shows */
	enum status status = get_records(&out->whois, call, arena, &owner);
	pin_owner(&owner, owner_blob(&public));
	if (status == OK)
		status = get_records(&out->pin, call, arena, &owner);
	if (status == OK)
		status = number_whois(&whois, call, arena, subject,
		    is_subscriber);
	if (status != OK)
		return status;
	if (!is_subscriber && !number_may_read(call, version, whois.holder))
		return ERR_REFUSED;
	if (whois.holder[0] == '\0' && whois.rrsets.len == 0)
		return OK;
	json_object_set_new(number, "subscriber",
	    number_values_json(whois.rrsets, NULL));
	json_object_set_new(number, "has_pin",
	    json_boolean(pin_read(&pin, out->pin) == OK));
	json_object_set_new(number, "port_code",
	    number_describe_code(subject, out->pin));
	if (json_object_get(number, "aging_until") != NULL)
		json_object_set_new(number, "last_carrier",
		    http_describe_carrier(call, version,
			blob_of_text(whois.holder)));
	return OK;
}

/* --- the last release */

struct release_search {
	struct subject subject;
	uint64_t slot;    /* that is being read */
	uint64_t time_ms; /* of a release in it, or 0 */
};

/* The release of a block counts for all numbers in it. */
static bool
note_release(void *arg, const struct history_entry *entry)
{
	struct release_search *search = arg;
	const struct subject subject = search->subject;
	struct event_reader events;
	struct history_event event;

	events_begin(&events, entry->events);
	while (entry->slot == search->slot && events_next(&events, &event)) {
		if (event.kind != EVENT_RELEASED)
			events_skip_run(&events);
		else if (tn_compare(event.number, subject.tn) == 0 ?
			event.is_block == subject.is_block :
			event.is_block &&
			    tn_is_prefix(event.number, subject.tn))
			search->time_ms = entry->time_ms;
	}
	return entry->slot == search->slot;
}

static enum status
add_last_release(json_t *number, struct http_call *call)
{
	struct release_search search = { .subject = call->subject };
	struct slots slots = { .n = 0 };
	char date[DATE_TEXT];

	enum status status = service_slots_of_number(call->service, &slots,
	    &(struct slots_query){ .number = call->subject.tn,
		.is_block = call->subject.is_block,
		.ocn = "",
		.lightest = WEIGHT_HOLDER });
	for (size_t i = slots.n; i > 0 && status == OK && search.time_ms == 0;
	     i--) {
		search.slot = slots.at[i - 1];
		status = service_events_after(call->service, search.slot - 1,
		    note_release, &search);
	}
	free(slots.at);
	if (search.time_ms > 0)
		json_object_set_new(number, "last_released",
		    json_string(date_format(date, search.time_ms)));
	return status;
}

/* --- routes */

/* Add what needs credentials. @param etag out, if the caller sees more than the
 * public values. */
static enum status
add_restricted(json_t *number, char etag[ETAG_TEXT], struct http_call *call,
    const struct image_version *version, const struct node *answer)
{
	const struct owner owner = subject_owner(call->subject, "", "");
	char domain[NAME_TEXT_MAX];
	struct etag_private private;
	struct engine_status now;
	struct dname name;

	service_status(call->service, &now);
	if (owner_to_dname(&name, owner_blob(&owner), &now.apex) == OK)
		json_object_set_new(number, "domain",
		    json_string(dname_format(domain, sizeof domain, &name)));
	enum status status = number_add_private(number, &private, call,
	    &call->arena, version, call->subject);
	if (status == OK)
		(void)etag_format(etag, answer, &private);
	else if (status != ERR_REFUSED)
		return status;
	return call->caller == CALLER_SUBSCRIBER ?
	    OK :
	    add_last_release(number, call);
}

static void
reply_number(struct http_call *call)
{
	const struct image_version *version = http_version_acquire(call);
	const struct owner owner = subject_owner(call->subject, "", "");
	enum status status = OK;
	char etag[1 + ETAG_TEXT + 1] = "\"";
	struct node answer;

	if (version == NULL) {
		http_version_release(call);
		http_refuse_no_zone(call);
		return;
	}
	image_get_answer(version, owner_blob(&owner), &call->arena, &answer);
	json_t *number = number_describe(call, &call->arena, version,
	    call->subject, &answer);
	json_object_set_new(number, "formatted", http_formatted(call->subject));
	(void)etag_format(etag + 1, &answer, NULL);
	if (call->caller != CALLER_ANONYMOUS)
		status = add_restricted(number, etag + 1, call, version,
		    &answer);
	http_version_release(call);
	if (status != OK) {
		json_decref(number);
		http_fail(call, status, NULL);
		return;
	}
	http_reply(call, 200, number);
	http_reply_header(call, "ETag", strcat(etag, "\""));
}

static void
reply_past(struct http_call *call)
{
	const struct image_version *version = http_version_acquire(call);
	const bool is_open = version != NULL &&
	    tn_count(find_standing(&call->arena, version, call->subject).pool) >
		0;

	http_version_release(call);
	http_reply_number_at(call, is_open ? "available" : "unallocated");
}

void
http_get_number(struct http_call *call)
{
	if (http_parameter(call, "at") != NULL)
		http_continue(call, HTTP_QUEUED, reply_past);
	else if (call->caller == CALLER_ANONYMOUS)
		reply_number(call);
	else
		http_continue(call, HTTP_QUEUED, reply_number);
}

/* Group a list of numbers and blocks, which commas separate. */
static void
reply_grouped(struct http_call *call, const char *list)
{
	enum { GROUPED_MAX = 100 };
	struct subject subjects[GROUPED_MAX];
	char *copy = arena_copy(&call->arena, list, strlen(list) + 1);
	char *rest;
	size_t n = 0;

	for (char *one = strtok_r(copy, ",", &rest); one != NULL;
	     one = strtok_r(NULL, ",", &rest)) {
		if (n == GROUPED_MAX) {
			http_refuse(call, 400, ERROR_CODE_FORMAT, NULL,
			    "numbers: expected at most %d", GROUPED_MAX);
			return;
		}
		if (!http_read_subject(call, one, NULL))
			return;
		subjects[n++] = call->subject;
	}
	http_reply(call, 200, http_describe_numbers(subjects, n));
}

void
http_get_spelling(struct http_call *call)
{
	const char *text = http_parameter(call, "text");
	char plain[RANGE_TEXT];
	char first[PHONE_TEXT];
	char last[PHONE_TEXT] = "";
	struct range range;

	if (text == NULL && http_parameter(call, "numbers") != NULL) {
		reply_grouped(call, http_parameter(call, "numbers"));
		return;
	}
	if (!http_read_range(call, text != NULL ? text : "", NULL, &range))
		return;
	range_format(plain, range);
	spelling_format(first, (struct subject){ range.first, range.is_block });
	if (range_size(range) > 1)
		spelling_format(last, (struct subject){ .tn = range.last });
	if (!http_block_to_range(call, &range))
		return;
	json_t *answer = json_pack("{s[s],s[s++]}", "numbers", plain,
	    "formatted", first, last[0] != '\0' ? ".." : "", last);
	if (!range.is_block)
		json_object_update_new(answer,
		    json_pack("{ss,ss,sI}", "first",
			tn_format(first, range.first), "last",
			tn_format(last, range.last), "count",
			(json_int_t)range_size(range)));
	http_reply(call, 200, answer);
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
