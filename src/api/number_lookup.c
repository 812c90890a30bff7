/*
 * Looks up a number or block, and describes it by the schema Number. Its state
 * comes from rules/number_state.h, and the properties are the
 * records that a DNS query gets. A look-up without credentials needs only the
 * image, and stays on the HTTP thread. All others read the store in the queue.
 */
#include "api/number_lookup.h"

#include "api/history.h"
#include "api/routes.h"
#include "base/check.h"
#include "base/quick_hash.h"
#include "base/sys/clock.h"
#include "base/text.h"
#include "crypto/crypto.h"
#include "dns/rdata.h"
#include "model/naptr.h"
#include "model/pin.h"
#include "nameserver/image_states.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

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

/* --- public values */

json_t *
number_string(struct subject subject)
{
	char text[SUBJECT_TEXT];

	return json_string_nocheck(subject_format(text, subject));
}

/* Add the outermost delegation, which hides the name from DNS. */
static void
add_delegation(json_t *number, const struct image_version *version,
    struct tn tn)
{
	struct subject cut = { .is_block = false };

	if (!image_is_delegated(version, tn))
		return;
	do
		cut.tn = tn_prefix(tn, tn_count(cut.tn) + 1);
	while (!image_is_delegated(version, cut.tn));
	json_object_set_new(number, "delegated", number_string(cut));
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
add_properties(json_t *number, struct arena *arena,
    const struct number_facts *facts)
{
	const struct node *answer = facts->answer;
	const struct blob served = node_served(arena, answer);
	json_t *locks = json_pack("{sb,sb}", "port", false, "all", false);
	json_t *properties = number_values_json(served, locks);
	json_t *own = answer->inherited.len == 0 ?
	    json_incref(properties) :
	    number_values_json(answer->rrsets, NULL);
	json_t *inherited = json_array();
	json_t *from_carrier = json_array();

	for (void *at = json_object_iter(properties); at != NULL;
	     at = json_object_iter_next(properties, at)) {
		const char *name = json_object_iter_key(at);
		if (json_object_get(own, name) == NULL)
			json_array_append_new(inherited, json_string(name));
	}
	json_decref(own);
	if (facts->state->is_default_route)
		json_array_append_new(from_carrier, json_string("route"));
	if (facts->state->is_default_lrn)
		json_array_append_new(from_carrier, json_string("lrn"));
	if (!facts->subject.is_block)
		add_uri(number, facts->subject.tn, served);
	json_object_set_new(number, "properties", properties);
	json_object_set_new(number, "inherited", inherited);
	json_object_set_new(number, "from_carrier", from_carrier);
	json_object_set_new(number, "locks", locks);
}

/* @param ocn may be empty. @return NULL if the block has no digits. */
static json_t *
describe_block(struct http_call *call, const struct image_version *version,
    struct subject block, struct blob ocn)
{
	if (tn_count(block.tn) == 0)
		return NULL;
	json_t *out = json_pack("{so}", "number", number_string(block));
	if (ocn.len > 0)
		json_object_set_new(out, "carrier",
		    http_describe_carrier(call, version, ocn));
	return out;
}

static void
add_surroundings(json_t *number, struct http_call *call,
    const struct image_version *version, const struct number_facts *facts)
{
	const struct number_state *state = facts->state;
	const struct subject assignment = { .tn = state->assignment };
	char digits[DIGITS_RANGE_TEXT];

	if (tn_count(assignment.tn) > 0 &&
	    subject_compare(assignment, facts->subject) != 0)
		json_object_set_new(number, "extension_of",
		    number_string(assignment));
	json_object_set_new(number, "block",
	    describe_block(call, version, state->block, state->block_holder));
	json_object_set_new(number, "allocation",
	    describe_block(call, version, state->allocation,
		state->allocated_to));
	if (state->digits.max != 0)
		json_object_set_new(number, "digits",
		    json_string(digits_range_format(digits, state->digits)));
	if (tn_count(state->pool) > 0)
		json_object_set_new(number, "pool",
		    number_string((struct subject){ .tn = state->pool }));
	add_delegation(number, version, facts->subject.tn);
}

json_t *
number_describe(struct http_call *call, struct arena *arena,
    const struct image_version *version, const struct number_facts *facts)
{
	static const char *const kinds[] = {
		[NUMBERING_ALLOCATION] = "allocation",
		[NUMBERING_SUB_BLOCK] = "sub-block",
		[NUMBERING_ASSIGNMENT] = "assignment",
		[NUMBERING_EXTENSION] = "extension"
	};
	const struct number_state *state = facts->state;
	json_t *number = json_pack("{so,ss}", "number",
	    number_string(facts->subject), "status",
	    number_status_name(state->status));

	if (number_is_held(state)) {
		json_object_set_new(number, "kind",
		    json_string(kinds[state->stored.kind]));
		json_object_set_new(number, "carrier",
		    http_describe_carrier(call, version, state->holder));
		json_object_set_new(number, "ported",
		    json_boolean(state->is_ported));
		add_properties(number, arena, facts);
	} else if (state->status == NUMBER_AGING) {
		if (date_is_valid(state->aging_until))
			json_object_set_new(number, "aging_until",
			    http_string(state->aging_until.data,
				state->aging_until.len));
	} else {
		json_t *published = number_values_json(node_served(arena,
							   facts->answer),
		    NULL);
		if (json_object_size(published) > 0)
			json_object_set(number, "published", published);
		json_decref(published);
	}
	if (state->status == NUMBER_RESERVED)
		json_object_set_new(number, "reserved",
		    http_string(state->reserved.data, state->reserved.len));
	json_object_set_new(number, "stored",
	    json_boolean(state->records.len > 0));
	add_surroundings(number, call, version, facts);
	return number;
}

/* --- private values */

static enum status
source_get(void *service, struct blob owner, struct arena *arena,
    struct node *out)
{
	return service_get(service, owner, arena, out);
}

enum status
number_whois(struct whois *out, struct http_call *call, struct arena *arena,
    struct tn number)
{
	const struct owner owner =
	    subject_owner((struct subject){ .tn = number }, "", "w");
	const struct whois_source source = { .arg = call->service,
		.get = source_get };

	return whois_find(out, arena, &source, owner_blob(&owner));
}

enum status
number_whois_of(struct whois *out, struct http_call *call, struct arena *arena,
    const struct number_facts *facts)
{
	const struct whois_source source = { .arg = call->service,
		.get = source_get };
	const struct number_state *state = facts->state;

	if (!facts->subject.is_block)
		return number_whois(out, call, arena, facts->subject.tn);
	*out = (struct whois){ .exists = false };
	if (ocn_is_valid(state->holder))
		ocn_copy(out->holder, state->holder);
	if (state->status != NUMBER_AGING)
		return OK;
	const struct owner owner = subject_owner(facts->subject, "", "");
	return whois_last_holder(out->holder, arena, &source,
	    owner_blob(&owner), state->aging_until);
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
    const struct image_version *version, const struct number_facts *facts)
{
	const struct subject subject = facts->subject;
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
		status = number_whois_of(&whois, call, arena, facts);
	if (status != OK)
		return status;
	if (!is_subscriber && !number_may_read(call, version, whois.holder))
		return ERR_REFUSED;
	if (facts->state->status == NUMBER_AGING && whois.holder[0] != '\0')
		json_object_set_new(number, "last_carrier",
		    http_describe_carrier(call, version,
			blob_of_text(whois.holder)));
	if (subject.is_block ||
	    (whois.holder[0] == '\0' && whois.rrsets.len == 0))
		return OK;
	json_object_set_new(number, "subscriber",
	    number_values_json(whois.rrsets, NULL));
	json_object_set_new(number, "has_pin",
	    json_boolean(pin_read(&pin, out->pin) == OK));
	json_object_set_new(number, "port_code",
	    number_describe_code(subject, out->pin));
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
    const struct image_version *version, const struct number_facts *facts)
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
	    &call->arena, version, facts);
	if (status == OK)
		(void)etag_format(etag, facts->answer, &private);
	else if (status != ERR_REFUSED)
		return status;
	return call->caller == CALLER_SUBSCRIBER ?
	    OK :
	    add_last_release(number, call);
}

json_t *
number_look_up(struct http_call *call, char etag[ETAG_TEXT])
{
	const struct image_version *version = http_version_acquire(call);
	const struct owner owner = subject_owner(call->subject, "", "");
	enum status status = OK;
	struct image_states states;
	struct node answer;

	if (version == NULL) {
		http_version_release(call);
		http_refuse_no_zone(call);
		return NULL;
	}
	image_get_answer(version, owner_blob(&owner), &call->arena, &answer);
	image_states_init(&states, version);
	const struct number_state state = image_states_find(&states,
	    call->subject);
	const struct number_facts facts = { call->subject, &state, &answer };
	json_t *number = number_describe(call, &call->arena, version, &facts);
	json_object_set_new(number, "formatted", http_formatted(call->subject));
	(void)etag_format(etag, &answer, NULL);
	if (call->caller != CALLER_ANONYMOUS)
		status = add_restricted(number, etag, call, version, &facts);
	image_states_fini(&states);
	http_version_release(call);
	if (status != OK) {
		json_decref(number);
		http_fail(call, status, NULL);
		return NULL;
	}
	return number;
}

/* The answer also depends on the pool, the carrier and the history. The suffix
 * of the tag covers these, so that 304 is never stale. */
static void
reply_number(struct http_call *call)
{
	char etag[ETAG_TEXT];
	char field[ETAG_TEXT + sizeof "\"-0123456789abcdef\""];
	json_t *number = number_look_up(call, etag);

	if (number == NULL)
		return;
	char *text = json_dumps(number, 0);
	ensure(text != NULL);
	const struct blob body = { (const uint8_t *)text, strlen(text) + 1 };
	text[body.len - 1] = '\n';
	http_reply_bytes(call, 200, "application/json", body);
	snprintf(field, sizeof field, "\"%s-%016" PRIx64 "\"", etag,
	    fnv_add(FNV_START, body));
	http_reply_header(call, "ETag", field);
	sec_free(text);
	json_decref(number);
}

static void
reply_past(struct http_call *call)
{
	const struct image_version *version = http_version_acquire(call);
	struct image_states states;
	bool is_open = false;

	if (version != NULL) {
		image_states_init(&states, version);
		is_open = tn_count(image_states_find(&states, call->subject)
				       .pool) > 0;
		image_states_fini(&states);
	}
	http_version_release(call);
	http_reply_number_at(call, is_open ? "available" : "unallocated");
}

void
http_get_number(struct http_call *call)
{
	if (http_parameter(call, "at") != NULL)
		http_continue(call, HTTP_READ, reply_past);
	else
		http_continue(call, HTTP_READ, reply_number);
}

void
http_get_health(struct http_call *call)
{
	if (http_version_acquire(call) == NULL || http_is_stopping(call))
		http_refuse_no_zone(call);
	else
		http_reply(call, 200, json_pack("{ss}", "status", "ok"));
	http_version_release(call);
}
