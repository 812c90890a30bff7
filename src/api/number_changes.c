/*
 * The routes that change a number or block. Each builds the request that
 * doc/update.md shows for nsupdate.
 */
#include "api/numbers.h"

#include "api/routes.h"
#include "base/sys/clock.h"
#include "base/text.h"
#include "crypto/crypto.h"
#include "dns/rdata.h"
#include "model/attribute.h"
#include "model/pin.h"

#include <stdio.h>
#include <string.h>

enum {
	HOUR_S = 3600,
	CODE_HOURS = 168, /* by default */
	CODE_LEN = 20,    /* characters of 5 bits */
};

/* --- members of the body */

/* @param field a JSON pointer with one level. */
static json_t *
member(const struct http_call *call, const char *field)
{
	return json_object_get(call->body, field + 1);
}

static bool
read_numbers(struct http_call *call)
{
	const json_t *numbers = member(call, "/numbers");
	const char *text = json_string_value(json_array_get(numbers, 0));

	if (text == NULL || json_array_size(numbers) != 1)
		return http_refuse(call, 400, ERROR_CODE_FORMAT, "/numbers",
		    "expected exactly one number or block, as in "
		    "[\"+12015550123\"]");
	return http_read_subject(call, text, "/numbers/0");
}

/* @param absent the OCN if there is no such member; "": it is required.
 * @return NULL: the call is refused. */
static const char *
read_ocn(struct http_call *call, const char *field, const char *absent)
{
	const json_t *value = member(call, field);
	const char *ocn = value == NULL ? absent : json_string_value(value);

	if (ocn != NULL && ocn_is_valid(blob_of_text(ocn)))
		return ocn;
	http_refuse(call, 400, ERROR_CODE_FORMAT, field,
	    "expected a carrier's OCN: 4 characters of 0-9 and A-Z");
	return NULL;
}

static bool
add_set(struct http_call *call)
{
	json_t *values = member(call, "/set");

	return values == NULL || http_add_values(call, values, "/set");
}

/* --- records and results */

/* Add ocn=: the new holder, or as a prerequisite the present one. */
static void
add_holder(struct http_call *call, enum request_section section,
    const char *ocn)
{
	const bool is_prereq = section == SECTION_PREREQ;
	char text[sizeof "ocn=" + OCN_LEN];

	snprintf(text, sizeof text, "ocn=%.4s", ocn);
	http_change_add_txt(call, section,
	    subject_owner(call->subject, is_prereq ? "_has" : "", ""), CLASS_IN,
	    is_prereq ? 0 : HTTP_TTL_S, text);
}

/* An object of the schema Changed. */
static json_t *
changed(const struct http_call *call)
{
	char text[SUBJECT_TEXT];

	return json_pack("{s[s]}", "numbers",
	    subject_format(text, call->subject));
}

static void
submit_status(struct http_call *call, const char *text)
{
	http_change_add_txt(call, SECTION_UPDATE,
	    subject_owner(call->subject, "", ""), CLASS_IN, HTTP_TTL_S, text);
	http_change_submit(call, 200, changed(call));
}

/* --- numbers */

void
http_update_number(struct http_call *call)
{
	if (!http_add_values(call, call->body, ""))
		return;
	if (call->change->sections[SECTION_UPDATE].n == 0)
		http_refuse(call, 400, ERROR_CODE_FORMAT, "",
		    "expected a value to change");
	else if (json_object_get(member(call, "/properties"), "route") !=
		NULL &&
	    http_has_other_services(call))
		http_refuse(call, 422, ERROR_CODE_INVALID_VALUE,
		    "/properties/route",
		    "this would remove NAPTR records of services other than "
		    "E2U+sip: change the route by DNS UPDATE");
	else
		http_change_submit(call, 200, changed(call));
}

void
http_allocate(struct http_call *call)
{
	if (!read_numbers(call))
		return;
	const char *ocn = read_ocn(call, "/carrier", call->actor.ocn);
	if (ocn == NULL)
		return;
	const struct owner owner = subject_owner(call->subject, "", "");
	http_change_add(call, SECTION_PREREQ,
	    (struct request_rr){ .owner = owner_blob(&owner),
		.type = TYPE_ANY,
		.rclass = CLASS_NONE });
	add_holder(call, SECTION_UPDATE, ocn);
	if (add_set(call))
		http_change_submit(call, 201, changed(call));
}

void
http_release(struct http_call *call)
{
	const json_t *force = member(call, "/force");

	if (!read_numbers(call))
		return;
	if (force != NULL && !json_is_boolean(force)) {
		http_refuse(call, 400, ERROR_CODE_FORMAT, "/force",
		    "expected true or false");
		return;
	}
	if (json_is_true(force))
		http_change_add_flag(call, "_force");
	submit_status(call, "status=released");
}

void
http_reinstate(struct http_call *call)
{
	if (read_numbers(call))
		submit_status(call, "status=reinstated");
}

/* --- ports */

static void
make_code(char out[CODE_LEN + 1])
{
	static const char letters[] = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";

	sec_random(out, CODE_LEN);
	for (size_t i = 0; i < CODE_LEN; i++)
		out[i] = letters[(uint8_t)out[i] % (sizeof letters - 1)];
	out[CODE_LEN] = '\0';
}

void
http_create_code(struct http_call *call)
{
	const json_t *value = member(call, "/hours");
	const json_int_t hours = value == NULL ? CODE_HOURS :
						 json_integer_value(value);
	char text[OCN_LEN + 1 + CODE_LEN + 1];
	char *const code = text + OCN_LEN + 1;
	char expires[TIME_TEXT];

	if (!read_numbers(call))
		return;
	const char *ocn = read_ocn(call, "/for", "");
	if (ocn == NULL)
		return;
	if (hours < 1 || hours > CODE_TTL_MAX / HOUR_S) {
		http_refuse(call, 422, ERROR_CODE_INVALID_VALUE, "/hours",
		    "expected an integer from 1 to %d", CODE_TTL_MAX / HOUR_S);
		return;
	}
	const uint32_t ttl = (uint32_t)hours * HOUR_S;
	snprintf(text, sizeof text, "%.4s:", ocn);
	make_code(code);
	http_change_add_txt(call, SECTION_UPDATE,
	    subject_owner(call->subject, "_code", ""), CLASS_IN, ttl, text);
	time_format(expires, clock_wall_ms() + (uint64_t)ttl * 1000);
	http_change_submit(call, 201,
	    json_pack("{ss,ss}", "code", code, "expires", expires));
	sec_wipe(text, sizeof text);
}

void
http_cancel_code(struct http_call *call)
{
	const struct owner owner = subject_owner(call->subject, "_code", "");

	http_change_add(call, SECTION_UPDATE,
	    (struct request_rr){ .owner = owner_blob(&owner),
		.type = TYPE_TXT,
		.rclass = CLASS_ANY });
	http_change_submit(call, 204, NULL);
}

/* Add the PIN or code as a prerequisite. Without either, the same records would
 * allocate an available number, so only the authority may omit them, and it
 * must name the holder.
 * @return the kind of proof; NULL: the call is refused. */
static const char *
add_proof(struct http_call *call)
{
	const bool has_pin = member(call, "/pin") != NULL;
	const bool has_code = member(call, "/code") != NULL;
	const char *field = has_pin ? "/pin" : "/code";

	if (!has_pin && !has_code && call->actor.role == ROLE_AUTHORITY)
		return "authority";
	if (has_pin == has_code || (has_pin && call->subject.is_block)) {
		http_refuse(call, 400, ERROR_CODE_FORMAT, "",
		    "expected either 'pin' or 'code'; a block has no PIN");
		return NULL;
	}
	const char *secret = http_read_string(call, member(call, field), field);
	if (secret == NULL)
		return NULL;
	http_change_add_txt(call, SECTION_PREREQ,
	    subject_owner(call->subject, has_pin ? "_pin" : "_code", ""),
	    CLASS_IN, 0, secret);
	return field + 1;
}

/* An object of the schema Port. */
static json_t *
describe_port(struct http_call *call, const char *to, const char *proof)
{
	const struct image_version *version = http_version_acquire(call);
	json_t *port = changed(call);

	json_object_set_new(port, "state", json_string("completed"));
	json_object_set_new(port, "proof", json_string(proof));
	if (version != NULL)
		json_object_set_new(port, "from",
		    http_describe_holder(call, version));
	json_object_set_new(port, "to",
	    http_describe_carrier(call, version, blob_of_text(to)));
	http_version_release(call);
	return port;
}

void
http_port(struct http_call *call)
{
	if (!read_numbers(call))
		return;
	const char *to = read_ocn(call, "/to", call->actor.ocn);
	const char *proof = to == NULL ? NULL : add_proof(call);
	if (proof == NULL)
		return;
	if (member(call, "/from") != NULL ||
	    call->actor.role == ROLE_AUTHORITY) {
		const char *from = read_ocn(call, "/from", "");
		if (from == NULL)
			return;
		add_holder(call, SECTION_PREREQ, from);
	}
	add_holder(call, SECTION_UPDATE, to);
	if (add_set(call))
		http_change_submit(call, 201, describe_port(call, to, proof));
}
