/*
 * Parses the telephone numbers in a call, and refuses those that the zone cannot have. A number
 * without '+' is read as it is dialed in the country of the parameter `country`, or else in the
 * registry's country. The functions run on the thread of their call.
 */
#include "http/internal.h"

#include "base/check.h"
#include "model/country.h"
#include "model/scope.h"
#include "model/zone_prefix.h"
#include "nameserver/image_states.h"
#include "serving/no_engine.h"
#include "zone/image.h"

#include <string.h>

static const struct dname *
apex_of(const struct http_call *call)
{
	return &call->serving->apex;
}

/* A brief read of the zone. If the call has already acquired a version (a snapshot of the zone) on
 * a worker thread, the read uses that one. It leaves call->slot unchanged. */
struct glance {
	const struct image_version *version; /* NULL if there is no current zone */
	bool was_acquired;
	uint64_t slot;
};

static struct glance
glance_begin(struct http_call *call)
{
	struct glance glance = { call->exchange->version, call->exchange->version != NULL,
		call->slot };

	if (!glance.was_acquired)
		glance.version = http_version_acquire(call);
	return glance;
}

static void
glance_end(struct http_call *call, struct glance glance)
{
	if (!glance.was_acquired)
		http_version_release(call);
	call->slot = glance.slot;
}

struct digits_range
http_pool_digits(struct http_call *call, struct tn prefix)
{
	const struct glance glance = glance_begin(call);
	const struct image_version *version = glance.version;
	struct digits_range digits = { 0, 0 };
	struct arena arena;

	arena_init(&arena);
	for (unsigned n = tn_count(prefix); version != NULL && n > 0 && digits.max == 0; n--) {
		const struct owner owner = pool_owner(tn_prefix(prefix, n));
		struct node pool = { 0 };
		struct blob value;
		image_get(version, owner_blob(&owner), &arena, &pool);
		if (attribute_in(pool.rrsets, ATTRIBUTE_DIGITS, &value))
			(void)pool_digits_read(&digits, value);
	}
	arena_fini(&arena);
	glance_end(call, glance);
	return digits;
}

static struct plan_entry
find_entry(void *call, struct tn number)
{
	const struct glance glance = glance_begin(call);
	struct plan_entry entry = { .depth = 0 };
	struct image_states states;

	if (glance.version != NULL) {
		image_states_init(&states, glance.version);
		const struct number_state state =
		    image_states_find(&states, (struct subject){ .tn = number });
		const struct number_state block =
		    image_states_find(&states, (struct subject){ number, true });
		const unsigned n = tn_count(number);
		entry.digits = state.digits.max != 0 ? state.digits : block.digits;
		entry.depth = tn_count(state.block.tn);
		if (tn_count(state.pool) > entry.depth)
			entry.depth = tn_count(state.pool);
		if (state.records.len > 0 || block.records.len > 0)
			entry.depth = n;
		/* A client must be able to name a stored number, even if its length is not among
		 * those allowed there. So report that length as the allowed one. */
		if (state.records.len > 0 && (n < entry.digits.min || n > entry.digits.max))
			entry.digits = (struct digits_range){ n, n };
		image_states_fini(&states);
	}
	glance_end(call, glance);
	return entry;
}

struct country
registry_country(const struct image_version *version, const struct dname *apex)
{
	char prefix[APEX_DIGITS_CAP];
	char stored[COUNTRY_TEXT];
	struct country of_zone;
	struct country country;
	struct arena arena;
	struct node node;

	arena_init(&arena);
	image_get(version, country_owner, &arena, &node);
	const bool is_stored = country_read(stored, node.rrsets);
	arena_fini(&arena);
	if (is_stored && phone_country_named(&country, stored))
		return country;
	if (phone_country_of(&of_zone, apex_digits(prefix, apex)) &&
	    phone_country_named(&country, of_zone.code))
		return country;
	return (struct country){ .code = "" };
}

bool
http_registry_country(struct http_call *call, struct country *out)
{
	const struct glance glance = glance_begin(call);

	*out = (struct country){ .code = "" };
	if (glance.version != NULL)
		*out = registry_country(glance.version, apex_of(call));
	glance_end(call, glance);
	return glance.version != NULL;
}

const struct dial_plan *
http_dial_plan(struct http_call *call)
{
	struct dial_plan *plan = &call->dial_plan;

	if (plan->country.code[0] != '\0' || http_registry_country(call, &plan->country))
		return plan;
	http_refuse_no_zone(call);
	return NULL;
}

/* Get the dial plan with which to parse a text. Most texts are single numbers that begin with '+',
 * and for those the look-up of the country is skipped.
 * @return NULL if the call is refused. */
static const struct dial_plan *
plan_for(struct http_call *call, const char *text)
{
	return text[0] == '+' && strstr(text, "..") == NULL ? &call->dial_plan :
							      http_dial_plan(call);
}

unsigned
http_count_carriers(struct http_call *call, char sole[OCN_TEXT])
{
	const struct glance glance = glance_begin(call);
	struct owner at = { .len = 0 };
	unsigned n = 0;

	for (struct owner last = at; glance.version != NULL && n < 2 &&
	    image_next_below(glance.version, blob_of_text("\4_ocn"), owner_blob(&last), &at);
	    last = at) {
		const struct name_class class = name_classify(owner_blob(&at));
		if (class.kind == NAME_OCN && n++ == 0)
			memcpy(sole, class.ocn, OCN_TEXT);
	}
	glance_end(call, glance);
	if (n != 1)
		sole[0] = '\0';
	return n;
}

const char *
http_default_carrier(struct http_call *call)
{
	if (call->actor.role != ROLE_AUTHORITY)
		return call->actor.ocn;
	char *sole = arena_alloc(&call->arena, OCN_TEXT);
	(void)http_count_carriers(call, sole);
	return sole;
}

bool
http_read_country(struct http_call *call)
{
	const char *name = http_parameter(call, "country");
	bool forces = false;

	if (!http_parameter_flag(call, "force", &forces))
		return false;
	call->dial_plan = (struct dial_plan){ .find = find_entry, .arg = call };
	if (forces)
		call->dial_plan.lengths = UINT32_MAX;
	/* If allow-query excludes the caller, do not check numbers against the lengths that the
	 * registry has stored, because a refusal would reveal that data. */
	call->dial_plan.is_unchecked = (call->grants & GRANT_QUERY) == 0;
	return name == NULL || phone_country_named(&call->dial_plan.country, name) ||
	    http_refuse_parameter(call, "country", "'%.40s' is invalid; " COUNTRY_EXPECTED, name);
}

/* Whether a route accepts numbers outside the zone. The look-ups and /v1/parse have an answer for
 * every number in the world. */
static bool
takes_any_number(const struct http_route *route)
{
	return strcmp(route->method, "GET") == 0 &&
	    (strcmp(route->path, "/v1/numbers/{number}") == 0 ||
		strcmp(route->path, "/v1/numbers/{number}/cnam") == 0 ||
		strcmp(route->path, "/v1/numbers/{number}/certificates") == 0 ||
		strcmp(route->path, "/v1/parse") == 0);
}

void
http_suggest_range(json_t *object, struct blob text, const struct dial_plan *plan)
{
	char plain[RANGE_TEXT];
	struct range range;

	if (spelling_suggest_range(&range, text, plan))
		json_object_set_new(object, "suggestion", json_string(range_format(plain, range)));
}

/* Whether a number may just as well be a range, as 089 444400-29 may. If so, set the reason. */
static bool
may_be_range(const struct spelling *spelling, const char *text, const struct dial_plan *plan,
    struct reason *reason)
{
	struct range unused;

	return spelling_is_ambiguous(spelling, reason) &&
	    spelling_suggest_range(&unused, blob_of_text(text), plan);
}

static bool
read_range(
    struct http_call *call, const char *text, const char *field, bool is_strict, struct range *out)
{
	const struct dial_plan *plan = plan_for(call, text);
	struct spelling spelling;
	struct reason reason;

	if (plan == NULL)
		return false;
	/* /v1/parse only shows how a text is read, so it can take more forms than a change. */
	const enum status status = strcmp(call->exchange->route->path, "/v1/parse") == 0 ?
	    spelling_parse_typed(&spelling, blob_of_text(text), plan, &reason) :
	    spelling_parse(&spelling, blob_of_text(text), plan, &reason);
	if (status != OK ||
	    (call->exchange->route->mode == HTTP_CHANGE &&
		spelling_is_letterhead(&spelling, &reason)) ||
	    (is_strict && may_be_range(&spelling, text, plan, &reason))) {
		json_t *problem = http_problem(field, "'%.80s': %s", text, reason.text);
		http_suggest_range(problem, blob_of_text(text), plan);
		return http_refuse_with(
		    call, 400, ERROR_CODE_NOT_A_NUMBER, http_advise(problem, spelling.advice));
	}
	*out = spelling.range;
	const struct subject first = { out->first, out->is_block };
	if (spelling.is_unknown) {
		struct warning warning = { .code = WARNING_CODE_UNKNOWN_NUMBER, .subject = first };
		spelling_describe_unknown(&warning.reason, *out);
		http_warn(call, &warning);
	}
	if (zone_admits_subject(apex_of(call), first, &reason) &&
	    zone_admits_prefix(apex_of(call), out->last, &reason))
		return true;
	return takes_any_number(call->exchange->route) ||
	    http_refuse(
		call, 409, ERROR_CODE_OUTSIDE_ZONE, field, "'%.80s': %s", text, reason.text);
}

bool
http_read_range(struct http_call *call, const char *text, const char *field, struct range *out)
{
	return read_range(call, text, field, false, out);
}

bool
http_read_range_strictly(
    struct http_call *call, const char *text, const char *field, struct range *out)
{
	return read_range(call, text, field, true, out);
}

bool
http_read_subject(struct http_call *call, const char *text, const char *field)
{
	struct range range;

	if (!http_read_range(call, text, field, &range))
		return false;
	call->subject = (struct subject){ range.first, range.is_block };
	return range_size(range) == 1 ||
	    http_refuse(
		call, 400, ERROR_CODE_FORMAT, field, "expected one number or block, not a range");
}

bool
http_read_prefix(struct http_call *call, const char *text, const char *field, struct tn *out)
{
	const struct dial_plan *plan = plan_for(call, text);
	struct reason reason;

	if (plan == NULL)
		return false;
	if (spelling_parse_prefix(out, blob_of_text(text), plan, &reason) != OK)
		return http_refuse(call, 400, ERROR_CODE_NOT_A_NUMBER, field,
		    "'%.40s' is not a prefix such as +1201: %s", text, reason.text);
	return zone_admits_prefix(apex_of(call), *out, &reason) ||
	    http_refuse(
		call, 409, ERROR_CODE_OUTSIDE_ZONE, field, "'%.80s': %s", text, reason.text);
}

bool
http_parameter_prefix(struct http_call *call, const char *name, struct tn *out)
{
	const char *text = http_parameter(call, name);

	return text == NULL || http_read_prefix(call, text, NULL, out);
}

bool
http_find_state(struct http_call *call, struct subject subject, struct number_state *out)
{
	const struct image_version *version = http_version_acquire(call);
	enum status status = ERR_BUSY;
	struct image_view view;

	if (version != NULL) {
		image_view_init(&view, version);
		status =
		    number_state_find(out, number_reader_make(&call->arena, &view.view), subject);
	}
	http_version_release(call);
	return status == OK || http_refuse_no_zone(call);
}

bool
http_block_to_range(struct http_call *call, struct range *range)
{
	struct number_state state = { 0 };

	if (!range->is_block || (call->grants & GRANT_QUERY) == 0)
		return true;
	if (!http_find_state(call, (struct subject){ range->first, true }, &state))
		return false;
	if (state.digits.min == state.digits.max && state.digits.max >= tn_count(range->first))
		*range = range_of_block(range->first, state.digits.max);
	return true;
}

json_t *
http_formatted(struct subject subject)
{
	char text[PHONE_TEXT];

	return json_string(spelling_format(text, subject));
}

json_t *
http_describe_numbers(const struct subject *subjects, size_t n)
{
	json_t *numbers = json_array();
	json_t *formatted = json_array();
	char text[SUBJECT_TEXT];

	for (size_t i = 0; i < n; i++) {
		json_array_append_new(numbers, json_string(subject_format(text, subjects[i])));
		json_array_append_new(formatted, http_formatted(subjects[i]));
	}
	return json_pack("{so,so}", "numbers", numbers, "formatted", formatted);
}
