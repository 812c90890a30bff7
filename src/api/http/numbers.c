/*
 * Reads the numbers in a call, in the spelling of the country that it names.
 * The functions run on the thread of their call.
 */
#include "api/http/internal.h"

#include "model/scope.h"
#include "nameserver/image_view.h"
#include "zone/image.h"

struct digits_range
http_pool_digits(struct http_call *call, struct tn prefix)
{
	const struct image_version *held = call->exchange->version;
	const uint64_t slot = call->slot;
	const struct image_version *version = held != NULL ?
	    held :
	    http_version_acquire(call);
	struct digits_range digits = { 0, 0 };
	struct arena arena;

	arena_init(&arena);
	for (unsigned n = tn_count(prefix);
	     version != NULL && n > 0 && digits.max == 0; n--) {
		const struct owner owner = pool_owner(tn_prefix(prefix, n));
		struct node pool = { 0 };
		struct blob value;
		image_get(version, owner_blob(&owner), &arena, &pool);
		if (attribute_in(pool.rrsets, ATTRIBUTE_DIGITS, &value))
			(void)pool_digits_read(&digits, value);
	}
	arena_fini(&arena);
	if (held == NULL)
		http_version_release(call);
	call->slot = slot;
	return digits;
}

static struct digits_range
pool_digits(void *call, struct tn number)
{
	return http_pool_digits(call, number);
}

bool
http_read_country(struct http_call *call)
{
	const char *name = http_parameter(call, "country");

	call->dial_plan = (struct dial_plan){ .pool_digits = pool_digits,
		.arg = call };
	return name == NULL ||
	    phone_country_named(&call->dial_plan.country, name) ||
	    http_refuse(call, 400, ERROR_CODE_FORMAT, NULL,
		"country: expected a country code such as GB or 44");
}

bool
http_read_range(struct http_call *call, const char *text, const char *field,
    struct range *out)
{
	struct reason reason;

	return spelling_parse(out, blob_of_text(text), &call->dial_plan,
		   &reason) == OK ||
	    http_refuse(call, 400, ERROR_CODE_NOT_A_NUMBER, field,
		"'%.80s': %s", text, reason.text);
}

bool
http_read_subject(struct http_call *call, const char *text, const char *field)
{
	struct range range;

	if (!http_read_range(call, text, field, &range))
		return false;
	call->subject = (struct subject){ range.first, range.is_block };
	return range_size(range) == 1 ||
	    http_refuse(call, 400, ERROR_CODE_FORMAT, field,
		"expected one number or block, not a range");
}

bool
http_read_prefix(struct http_call *call, const char *text, const char *field,
    struct tn *out)
{
	struct reason reason;

	return spelling_parse_prefix(out, blob_of_text(text), &call->dial_plan,
		   &reason) == OK ||
	    http_refuse(call, 400, ERROR_CODE_NOT_A_NUMBER, field,
		"'%.40s' is not a prefix such as +1201: %s", text, reason.text);
}

bool
http_parameter_prefix(struct http_call *call, const char *name, struct tn *out)
{
	const char *text = http_parameter(call, name);

	return text == NULL || http_read_prefix(call, text, NULL, out);
}

bool
http_find_state(struct http_call *call, struct subject subject,
    struct number_state *out)
{
	const struct image_version *version = http_version_acquire(call);
	enum status status = ERR_BUSY;
	struct image_view view;

	if (version != NULL) {
		image_view_init(&view, version);
		status = number_state_find(out,
		    number_reader_make(&call->arena, &view.view), subject);
	}
	http_version_release(call);
	return status == OK || http_refuse_no_zone(call);
}

bool
http_block_to_range(struct http_call *call, struct range *range)
{
	struct number_state state = { 0 };

	if (!range->is_block)
		return true;
	if (!http_find_state(call, (struct subject){ range->first, true },
		&state))
		return false;
	if (state.digits.min == state.digits.max &&
	    state.digits.max >= tn_count(range->first))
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
		json_array_append_new(numbers,
		    json_string(subject_format(text, subjects[i])));
		json_array_append_new(formatted, http_formatted(subjects[i]));
	}
	return json_pack("{so,so}", "numbers", numbers, "formatted", formatted);
}
