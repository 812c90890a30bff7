/*
 * Adds the private part to the look-up of a number: the subscriber's data, the last release and the
 * last port. Only a client with credentials sees these, and a secondary server does not have them.
 * They come from the database on disk, so such a look-up runs in a work queue, and not on the HTTP
 * thread.
 */
#include "api/numbers/number_lookup.h"

#include "api/history/history.h"
#include "api/history/last_port.h"
#include "api/numbers/holder_view.h"
#include "api/routes.h"
#include "base/sys/clock.h"
#include "model/last_release.h"
#include "model/pin.h"
#include "nameserver/image_states.h"
#include "replica/service/service.h"

#include <string.h>

/* --- who may read */

bool
number_may_read(const struct http_call *call, const char *ocn)
{
	if (call->actor.role != ROLE_CARRIER)
		return call->actor.role == ROLE_AUTHORITY;
	return strcmp(ocn, call->actor.ocn) == 0;
}

bool
number_read_carrier(struct http_call *call, const struct image_version *version, char out[OCN_TEXT])
{
	const char *ocn = http_parameter(call, "carrier");

	if (version == NULL)
		return http_refuse_no_zone(call);
	if (ocn != NULL && !ocn_is_valid(blob_of_text(ocn)))
		return http_refuse_parameter(
		    call, "carrier", "expected an OCN, 1 to 16 characters of 0-9 and A-Z");
	ocn_copy(out, blob_of_text(ocn != NULL ? ocn : call->actor.ocn));
	return number_may_read(call, out) ||
	    http_refuse(call, 403, ERROR_CODE_NOT_AUTHORIZED, NULL,
		"this needs a key of that carrier, of the authority or of a reader");
}

/* --- private values */

/* Like service_get, but keep the private records of whois data, such as the parked routes. */
static enum status
source_get(void *arg, struct blob owner, struct arena *arena, struct node *out)
{
	struct service *service = arg;

	if (owner_scope(owner) == SCOPE_WHOIS)
		return store_get(engine_store(service->engine), owner, arena, out);
	return service_get(service, owner, arena, out);
}

struct holder_source
holder_source_make(
    struct http_call *call, const struct image_version *version, const struct private_table *table)
{
	return (
	    struct holder_source){ version, table, { .arg = call->service, .get = source_get } };
}

enum status
number_whois(struct whois *out, struct http_call *call, struct arena *arena, struct tn number)
{
	const struct owner owner = subject_owner((struct subject){ .tn = number }, "", "w");
	const struct whois_source source = { .arg = call->service, .get = source_get };

	return whois_find(out, arena, &source, owner_blob(&owner));
}

enum status
number_whois_of(struct whois *out, const struct whois_source *source, struct arena *arena,
    const struct number_facts *facts)
{
	const struct number_state *state = facts->state;

	if (!facts->subject.is_block) {
		const struct owner whois = subject_owner(facts->subject, "", "w");
		return whois_find(out, arena, source, owner_blob(&whois));
	}
	*out = (struct whois){ .exists = false };
	if (ocn_is_valid(state->holder))
		ocn_copy(out->holder, state->holder);
	if (state->status != NUMBER_AGING)
		return OK;
	const struct owner owner = subject_owner(facts->subject, "", "");
	return whois_last_holder(
	    out->holder, arena, source, owner_blob(&owner), state->aging_until);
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
	return json_pack("{so,so,so,ss}", "number", number_string(subject), "for",
	    http_string(code.ocn, strlen(code.ocn)), "expires", http_time(code.until_ms), "by",
	    makers[code.maker]);
}

static enum status
get_records(
    struct blob *out, struct http_call *call, struct arena *arena, const struct owner *owner)
{
	struct node node = { 0 };
	enum status status = source_get(call->service, owner_blob(owner), arena, &node);

	*out = node.rrsets;
	return status;
}

enum status
number_read_private(struct number_private *out, struct http_call *call, struct arena *arena,
    const struct number_facts *facts)
{
	const struct subject subject = facts->subject;
	const bool is_subscriber = call->caller == CALLER_SUBSCRIBER;
	const struct owner public = subject_owner(subject, "", "");
	struct owner owner;
	struct whois whois;

	if (is_subscriber && (subject.is_block || tn_compare(subject.tn, call->subscriber) != 0))
		return ERR_REFUSED;
	/* Read the holder last. If the number is ported between the reads, the check below then
	 * uses the new holder, and the old one cannot see the new data. */
	pin_owner(&owner, owner_blob(&public));
	enum status status = get_records(&out->records.pin, call, arena, &owner);
	if (status == OK)
		status = number_whois_of(&whois,
		    &(struct whois_source){ .arg = call->service, .get = source_get }, arena,
		    facts);
	if (status != OK)
		return status;
	if (!is_subscriber && !number_may_read(call, whois.holder))
		return ERR_REFUSED;
	memcpy(out->holder, whois.holder, OCN_TEXT);
	/* A subscriber must not see the holder's note and labels. Omit them from the input of the
	 * entity tag too, or the subscriber could use the tag to test guesses. */
	out->records.whois =
	    is_subscriber ? attribute_omit_holder_only(arena, whois.rrsets) : whois.rrsets;
	if (!subject.is_block || !facts->state->stored.is_parked)
		return OK;
	owner = subject_owner(subject, "", "w"); /* only the entity tag reads these parked routes */
	return get_records(&out->records.whois, call, arena, &owner);
}

void
number_add_private(struct json_text *number, const struct number_private *private,
    const struct image_version *version, const struct number_facts *facts)
{
	const struct subject subject = facts->subject;
	const struct blob whois = facts->view != NULL ? facts->view->whois : private->records.whois;
	struct pin_record pin;

	if (facts->state->status == NUMBER_AGING && private->holder[0] != '\0')
		number_add_carrier(number, "last_carrier", version, blob_of_text(private->holder));
	if (whois.len > 0)
		json_text_members(number, number_private_json(whois));
	if (subject.is_block || (private->holder[0] == '\0' && whois.len == 0))
		return;
	json_text_bool(number, "has_pin", pin_read(&pin, private->records.pin) == OK);
	json_text_value(number, "port_code", number_describe_code(subject, private->records.pin));
}

/* --- the last release */

/* Replace *latest with the date of the subject's last release, if that is later. */
static enum status
find_later_release(struct blob *latest, struct http_call *call, struct subject subject)
{
	const struct owner name = subject_owner(subject, "", "");
	const struct owner owner = owner_join(last_release_subtree, owner_blob(&name));
	struct blob rrsets;

	enum status status = get_records(&rrsets, call, &call->arena, &owner);
	const struct blob date = last_release_date(rrsets);
	if (date.len > 0 && (latest->len == 0 || memcmp(date.data, latest->data, DATE_LEN) > 0))
		*latest = date;
	return status;
}

/*
 * Add `last_released`, the date of the latest release that affected the subject. A number's release
 * also counts for its extensions (the number plus further digits). If the subject is not assigned,
 * the release of a block around it counts too, unless that block is wider than the subject's
 * present allocation.
 */
static enum status
add_last_release(struct json_text *out, struct http_call *call, const struct number_facts *facts)
{
	const struct subject assignment = { .tn = facts->state->assignment };
	const struct tn tn = facts->subject.tn;
	struct blob date = { .len = 0 };
	struct node top = { 0 };

	enum status status = service_get(call->service, last_release_subtree, &call->arena, &top);
	const unsigned lengths = last_release_lengths(top.rrsets);
	const unsigned outermost =
	    tn_count(assignment.tn) > 0 ? TN_DIGITS_MAX + 1 : tn_count(facts->state->allocation.tn);
	for (unsigned n = outermost; n <= tn_count(tn) && status == OK; n++) {
		if ((lengths >> n & 1) != 0)
			status = find_later_release(
			    &date, call, (struct subject){ tn_prefix(tn, n), true });
	}
	if (status == OK && tn_count(assignment.tn) > 0 &&
	    subject_compare(assignment, facts->subject) != 0)
		status = find_later_release(&date, call, assignment);
	if (status == OK)
		status = find_later_release(&date, call, facts->subject);
	if (date.len > 0)
		json_text_blob(out, "last_released", date);
	return status;
}

/* --- the last port */

/* Read the parameter `last_ported`. @return false if the call has been refused. */
static bool
read_last_ported(struct http_call *call, bool *out)
{
	if (!http_parameter_flag(call, "last_ported", out))
		return false;
	if (!*out || call->caller == CALLER_KEY || call->caller == CALLER_OPERATOR)
		return true;
	return http_refuse(call, call->caller == CALLER_ANONYMOUS ? 401 : 403,
	    ERROR_CODE_NOT_AUTHORIZED, NULL, "the day of the last port needs a key");
}

static enum status
add_last_port(struct json_text *out, struct http_call *call, const struct number_state *state)
{
	char day[DATE_TEXT];

	const enum status status = last_port_find(day, call->service, state, call->slot);
	if (day[0] != '\0')
		json_text_string(out, "last_ported", day);
	return status;
}

/* --- routes */

/* Describe a number whose private records the client may read. */
static enum status
describe_private(struct json_text *number, const struct number_private *private,
    struct http_call *call, const struct image_version *version, struct number_facts facts)
{
	struct holder_view view = {
		.subject = facts.subject, .state = *facts.state, .answer = *facts.answer
	};
	struct private_table table = { .n = 0 };
	const struct holder_source source = holder_source_make(call, version, &table);
	enum status status = OK;

	if (call->caller != CALLER_SUBSCRIBER) {
		if (private->holder[0] != '\0')
			status = private_table_load_above(
			    &table, call, private->holder, view.subject.tn);
		if (status == OK)
			status = holder_view_complete(
			    &view, private->holder, private->records.whois, &source, &call->arena);
		facts = holder_view_facts(&view);
	}
	if (status != OK)
		return status;
	number_describe(number, &call->arena, version, &facts);
	number_add_private(number, private, version, &facts);
	return OK;
}

/* Describe a number with the members that need credentials.
 * @param etag is replaced if the client may see the private values. */
static enum status
add_restricted(struct json_text *number, char etag[ETAG_TEXT], struct http_call *call,
    const struct image_version *version, const struct number_facts *facts)
{
	const struct owner owner = subject_owner(call->subject, "", "");
	char domain[NAME_TEXT_MAX];
	struct number_private private;
	const struct dname *apex = &call->serving->apex;
	struct dname name;

	enum status status = number_read_private(&private, call, &call->arena, facts);
	if (status == OK) {
		(void)etag_format(
		    etag, facts->answer, facts->state->stored.skips_table, &private.records);
		status = describe_private(number, &private, call, version, *facts);
	} else if (status == ERR_REFUSED) {
		number_describe(number, &call->arena, version, facts);
		status = OK;
	}
	if (status != OK)
		return status;
	if (owner_to_dname(&name, owner_blob(&owner), apex) == OK)
		json_text_string(number, "domain", dname_format(domain, sizeof domain, &name));
	return call->caller == CALLER_SUBSCRIBER ? OK : add_last_release(number, call, facts);
}

static enum status
add_restricted_and_last_port(struct json_text *number, char etag[ETAG_TEXT], struct http_call *call,
    const struct image_version *version, const struct number_facts *facts)
{
	const enum status status = add_restricted(number, etag, call, version, facts);

	return status == OK ? add_last_port(number, call, facts->state) : status;
}

json_t *
number_look_up(struct http_call *call, char etag[ETAG_TEXT])
{
	struct json_text out = { .arena = &call->arena };

	if (number_describe_subject(&out, etag, call, false,
		call->caller == CALLER_ANONYMOUS ? NULL : add_restricted) != OK)
		return NULL;
	json_text_close(&out, '}');
	const struct blob text = json_text_end(&out);
	json_t *number = json_loadb((const char *)text.data, text.len, JSON_ALLOW_NUL, NULL);
	if (number == NULL)
		http_fail(call, ERR_FULL, NULL);
	return number;
}

static void
reply_past(struct http_call *call)
{
	const struct image_version *version = http_version_acquire(call);
	struct image_states states;
	bool is_open = false;

	if (version != NULL) {
		image_states_init(&states, version);
		is_open = tn_count(image_states_find(&states, call->subject).pool) > 0;
		image_states_fini(&states);
	}
	http_version_release(call);
	http_reply_number_at(call, is_open ? "available" : "unallocated");
}

static void
reply_queued(struct http_call *call)
{
	bool wants_last_port = false;

	if (http_is_stopping(call)) /* so that queued look-ups do not delay a shutdown */
		http_refuse_no_zone(call);
	else if (http_parameter(call, "at") != NULL)
		reply_past(call);
	else if (read_last_ported(call, &wants_last_port))
		(void)number_reply(
		    call, false, wants_last_port ? add_restricted_and_last_port : add_restricted);
}

void
http_get_number(struct http_call *call)
{
	bool wants_last_port = false;

	if (call->caller != CALLER_ANONYMOUS || http_parameter(call, "at") != NULL)
		http_continue(call, HTTP_READ, reply_queued);
	else if (read_last_ported(call, &wants_last_port))
		number_reply_public(call);
}
