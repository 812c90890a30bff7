/*
 * Reads the numbers in a call, in the spelling of the country that it names,
 * or else of the registry's, and refuses those that the zone cannot have. The
 * functions run on the thread of their call.
 */
#include "api/http/internal.h"

#include "base/check.h"
#include "model/scope.h"
#include "model/zone_prefix.h"
#include "nameserver/image_states.h"
#include "replica/service/service.h"
#include "zone/image.h"

#include <string.h>

enum { HOME_POOLS_MAX = 100 }; /* read to find the registry's country */

static const struct dname *
apex_of(const struct http_call *call)
{
	return &engine_identity(call->service->engine)->zone;
}

/* A look at the zone that leaves the call as it was. */
struct glance {
	const struct image_version *version; /* NULL: there is no zone */
	bool was_held;
	uint64_t slot;
};

static struct glance
glance_begin(struct http_call *call)
{
	struct glance glance = { call->exchange->version, call->exchange->version != NULL,
		call->slot };

	if (!glance.was_held)
		glance.version = http_version_acquire(call);
	return glance;
}

static void
glance_end(struct http_call *call, struct glance glance)
{
	if (!glance.was_held)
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
		/* whatever is stored can be named */
		if (state.records.len > 0 && entry.digits.max == 0)
			entry.digits = (struct digits_range){ n, n };
		image_states_fini(&states);
	}
	glance_end(call, glance);
	return entry;
}

/* Find the country that all numbers and blocks share.
 * @return false: there is none. */
static bool
find_numbers_country(struct country *out, const struct image_version *version)
{
	char code[sizeof out->code] = "";
	struct owner prefix = { .len = 0 };
	struct owner below;

	for (size_t n = 0; !phone_country_of(out, code) && n + 1 < sizeof code; n++) {
		unsigned n_used = 0;
		for (char digit = '0'; digit <= '9'; digit++) {
			struct owner child = prefix;
			ensure(owner_push(&child, &digit, 1) == OK);
			if (!image_next_below(
				version, owner_blob(&child), blob_of_text(""), &below))
				continue;
			code[n] = digit;
			n_used++;
		}
		if (n_used != 1)
			return false;
		ensure(owner_push(&prefix, &code[n], 1) == OK);
	}
	return out->code[0] != '\0';
}

static struct country
pools_country(const struct image_version *version)
{
	char digits[TN_DIGITS_MAX + 1];
	struct country shared = { .code = "" };
	struct owner last = { .len = 0 };
	struct owner pool;

	for (size_t n = 0; n < HOME_POOLS_MAX &&
	     image_next_below(version, blob_of_text("\5_pool"), owner_blob(&last), &pool);
	     n++, last = pool) {
		(void)tn_digits(digits, name_classify(owner_blob(&pool)).tn);
		if (n == 0)
			(void)phone_country_of(&shared, digits);
		else if (strncmp(digits, shared.code, strlen(shared.code)) != 0)
			return (struct country){ .code = "" };
	}
	return shared;
}

/* It is found once, so that all rows of an import are read alike. */
static struct country
home_country(void *arg)
{
	struct http_call *call = arg;
	struct country *home = &call->exchange->home;
	char prefix[APEX_DIGITS_CAP];

	if (call->exchange->knows_home)
		return *home;
	call->exchange->knows_home = true;
	const struct glance glance = glance_begin(call);
	if (glance.version != NULL) {
		apex_digits(prefix, apex_of(call));
		if (!phone_country_of(home, prefix) && !find_numbers_country(home, glance.version))
			*home = pools_country(glance.version);
	}
	glance_end(call, glance);
	return *home;
}

bool
http_read_country(struct http_call *call)
{
	const char *name = http_parameter(call, "country");
	bool forces = false;

	if (!http_parameter_flag(call, "force", &forces))
		return false;
	call->dial_plan =
	    (struct dial_plan){ .find = find_entry, .home = home_country, .arg = call };
	/* in a sync, force only overrules the guard */
	if (forces && http_parameter(call, "sync") == NULL)
		call->dial_plan.lengths = UINT32_MAX;
	/* how a number is read would reveal what a closed registry stores */
	if ((call->grants & GRANT_QUERY) == 0) {
		call->dial_plan.find = NULL;
		call->dial_plan.lengths = UINT32_MAX;
	}
	return name == NULL || phone_country_named(&call->dial_plan.country, name) ||
	    http_refuse(call, 400, ERROR_CODE_FORMAT, NULL,
		"country: expected a country code such as GB or 44");
}

/* A look-up and a spelling have an answer for every number in the world. */
static bool
takes_any_number(const struct http_route *route)
{
	return strcmp(route->method, "GET") == 0 &&
	    (strcmp(route->path, "/v1/numbers/{number}") == 0 ||
		strcmp(route->path, "/v1/numbers/{number}/certificates") == 0 ||
		strcmp(route->path, "/v1/spelling") == 0);
}

bool
http_read_range(struct http_call *call, const char *text, const char *field, struct range *out)
{
	struct reason reason;

	if (spelling_parse(out, blob_of_text(text), &call->dial_plan, &reason) != OK)
		return http_refuse(
		    call, 400, ERROR_CODE_NOT_A_NUMBER, field, "'%.80s': %s", text, reason.text);
	const struct subject first = { out->first, out->is_block };
	if (zone_admits_subject(apex_of(call), first, &reason) &&
	    zone_admits_prefix(apex_of(call), out->last, &reason))
		return true;
	return takes_any_number(call->exchange->route) ||
	    http_refuse(
		call, 409, ERROR_CODE_OUTSIDE_ZONE, field, "'%.80s': %s", text, reason.text);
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
	struct reason reason;

	if (spelling_parse_prefix(out, blob_of_text(text), &call->dial_plan, &reason) != OK)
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
