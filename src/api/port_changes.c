/*
 * The routes that make and cancel port codes, and that port numbers. Each
 * builds the request that doc/update.md shows for nsupdate.
 */
#include "api/routes.h"

#include "api/number_edit.h"
#include "api/number_lookup.h"
#include "base/sys/clock.h"
#include "base/text.h"
#include "crypto/crypto.h"
#include "dns/rdata.h"
#include "model/aging.h"
#include "model/pin.h"
#include "rules/holder.h"

#include <string.h>

enum {
	HOUR_S = 3600,
	CODE_HOURS = 168, /* by default */
	CODE_LEN = 20,    /* characters of 5 bits */
};

/* The records that answer a query for a name; none without a current zone. */
static struct blob
served_at(struct http_call *call, struct owner owner)
{
	const struct image_version *version = http_version_acquire(call);
	struct blob served = { .len = 0 };
	struct node node;

	if (version != NULL) {
		image_get_answer(version, owner_blob(&owner), &call->arena,
		    &node);
		served = node_served(&call->arena, &node);
	}
	if (served.len > 0)
		served = arena_copy_blob(&call->arena, served);
	http_version_release(call);
	return served;
}

/* --- port codes */

/* Make the code of a call. The same call always gets the same one. */
static void
derive_code(char out[CODE_LEN + 1], struct http_call *call)
{
	/* 32 characters that are not mistaken for each other */
	static const char letters[] = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";

	http_derive(call, "port code", out, CODE_LEN);
	for (size_t i = 0; i < CODE_LEN; i++)
		out[i] = letters[(uint8_t)out[i] % (sizeof letters - 1)];
	out[CODE_LEN] = '\0';
}

static void
reply_code(struct http_call *call)
{
	struct number_edit *edit = call->state;
	uint64_t time_ms = clock_wall_ms();
	char code[CODE_LEN + 1] = "";
	struct event_reader reader;

	if (!edit_is_accepted(edit) ||
	    (!call->is_dry_run && !edit_read_events(edit, &reader, &time_ms)))
		return;
	if (!call->is_dry_run)
		derive_code(code, call);
	json_t *result = http_describe_numbers(edit->subjects,
	    edit->n_subjects);
	json_object_update_new(result,
	    json_pack("{ss,so}", "code", code, "expires",
		http_time(time_ms + (uint64_t)edit->ttl * 1000)));
	http_change_reply(call, 201, result);
	sec_wipe(code, sizeof code);
}

void
http_create_code(struct http_call *call)
{
	struct number_edit *edit = edit_create(call);
	json_int_t hours = CODE_HOURS;
	char text[OCN_MAX + 1 + CODE_LEN + 1];

	if (edit == NULL || !edit_read_numbers(edit) ||
	    !http_unpack(call, "{s?I}", "hours", &hours))
		return;
	const char *ocn = edit_read_ocn(edit, "/for", "");
	if (ocn == NULL)
		return;
	if (hours < 1 || hours > CODE_TTL_MAX / HOUR_S) {
		http_refuse(call, 422, ERROR_CODE_INVALID_VALUE, "/hours",
		    "expected an integer from 1 to %d", CODE_TTL_MAX / HOUR_S);
		return;
	}
	/* a code for a mistyped OCN would be useless, and void the last one */
	if (served_at(call, ocn_owner(blob_of_text(ocn))).len == 0) {
		http_refuse(call, 422, ERROR_CODE_UNKNOWN_OCN, "/for",
		    "no carrier has the OCN %s: ask the gaining carrier for "
		    "its "
		    "OCN",
		    ocn);
		return;
	}
	edit->ttl = (uint32_t)hours * HOUR_S;
	snprintf(text, sizeof text, "%s:", ocn);
	derive_code(text + strlen(text), call);
	edit_add_text(edit,
	    (struct edit_record){ .section = SECTION_UPDATE,
		.label = "_code",
		.rclass = CLASS_IN,
		.ttl = edit->ttl },
	    text);
	sec_wipe(text, sizeof text);
	edit_submit(edit, reply_code);
}

static void
reply_cancelled(struct http_call *call)
{
	if (edit_is_accepted(call->state))
		http_change_reply(call, 204, NULL);
}

void
http_cancel_code(struct http_call *call)
{
	struct number_edit *edit = edit_create(call);

	if (edit == NULL)
		return;
	edit_add(edit,
	    (struct edit_record){ .section = SECTION_UPDATE,
		.label = "_code",
		.type = TYPE_TXT,
		.rclass = CLASS_ANY });
	edit_submit(edit, reply_cancelled);
}

/* --- ports */

struct port {
	const char *to;
	const char *proof;
};

/* The holder of a number or block, or its last one if it is aging.
 * @return `otherwise` if this registrar knows none. */
static struct blob
last_holder(struct http_call *call, struct subject subject,
    const char *otherwise)
{
	const struct owner owner = subject_owner(subject, "", "");
	struct node node = { .rrsets = served_at(call, owner) };
	struct blob ocn = blob_of_text(otherwise);
	struct owner saved;
	struct blob date;

	if (attribute_in(node.rrsets, ATTRIBUTE_AGING_UNTIL, &date) &&
	    date_is_valid(date)) {
		aging_owner(&saved, owner_blob(&owner), date);
		if (service_get(call->service, owner_blob(&saved), &call->arena,
			&node) != OK)
			return ocn;
	}
	(void)attribute_in(node.rrsets, ATTRIBUTE_OCN, &ocn);
	return ocn;
}

/* A port removes the losing carrier's routes. Warn if there is no new one. */
static void
warn_of_no_route(struct number_edit *edit, json_t *result)
{
	const struct subject first = edit->subjects[0];
	char text[SUBJECT_TEXT];
	struct rrset rrset;

	if (!rrset_find(served_at(edit->call, subject_owner(first, "", "")),
		TYPE_NAPTR, &rrset))
		json_object_set_new(result, "warnings",
		    json_pack("[s+]", subject_format(text, first),
			" has no route now: set its route or lrn"));
}

static void
reply_port(struct http_call *call)
{
	struct number_edit *edit = call->state;
	const struct port *port = edit->state;
	struct event_reader reader;
	struct history_event event;
	uint64_t time_ms;

	if (!edit_is_accepted(edit))
		return;
	struct blob from = last_holder(call, edit->subjects[0], port->to);
	if (!call->is_dry_run && !edit_read_events(edit, &reader, &time_ms))
		return;
	while (!call->is_dry_run && events_next(&reader, &event)) {
		if (event.kind == EVENT_PORTED && event.from[0] != '\0') {
			from = blob_of_text(event.from);
			break;
		}
	}
	const struct image_version *version = http_version_acquire(call);
	json_t *result = json_pack("{ss,ss,so,so}", "state", "completed",
	    "proof", port->proof, "from",
	    http_describe_carrier(call, version, from), "to",
	    http_describe_carrier(call, version, blob_of_text(port->to)));
	http_version_release(call);
	if (!call->is_dry_run)
		warn_of_no_route(edit, result);
	edit_reply(edit, 201, result);
}

/* Add the PIN or code as a prerequisite. Without either, the same records would
 * allocate an available number, so only the authority may omit them.
 * @return the kind of proof; NULL: the call is refused. */
static const char *
add_proof(struct number_edit *edit)
{
	struct http_call *call = edit->call;
	const json_t *pin = json_object_get(call->body, "pin");
	const json_t *code = json_object_get(call->body, "code");
	const char *field = pin != NULL ? "/pin" : "/code";

	if (pin == NULL && code == NULL && call->actor.role == ROLE_AUTHORITY)
		return "authority";
	if ((pin == NULL) == (code == NULL) ||
	    (pin != NULL && edit->n_subjects > 1)) {
		http_refuse(call, 400, ERROR_CODE_FORMAT, NULL,
		    "expected either the 'pin' of one number, or a 'code' from "
		    "the holder");
		return NULL;
	}
	const char *secret = edit_read_string(edit, pin != NULL ? pin : code,
	    field);
	if (secret == NULL)
		return NULL;
	edit_add_text(edit,
	    (struct edit_record){ .section = SECTION_PREREQ,
		.label = pin != NULL ? "_pin" : "_code",
		.rclass = CLASS_IN,
		.field = field },
	    secret);
	return field + 1;
}

/* Name the losing carrier as a prerequisite. The authority must say who it is,
 * unless it forces the port. Several numbers must all have the first one's. */
static bool
add_loser(struct number_edit *edit)
{
	struct http_call *call = edit->call;
	struct blob ocn = { .len = 0 };
	char text[sizeof "ocn=" + OCN_MAX];

	if (json_object_get(call->body, "from") != NULL ||
	    (call->actor.role == ROLE_AUTHORITY && !edit->is_forced)) {
		const char *from = edit_read_ocn(edit, "/from", "");
		if (from == NULL)
			return false;
		ocn = blob_of_text(from);
	} else if (edit->n_subjects > 1) {
		(void)attribute_in(served_at(call,
				       subject_owner(edit->subjects[0], "",
					   "")),
		    ATTRIBUTE_OCN, &ocn);
	}
	if (!ocn_is_valid(ocn))
		return true;
	snprintf(text, sizeof text, "ocn=%.*s", (int)ocn.len,
	    (const char *)ocn.data);
	edit_add_text(edit,
	    (struct edit_record){ .section = SECTION_PREREQ,
		.label = "_has",
		.rclass = CLASS_IN },
	    text);
	edit->missing = ERROR_CODE_NOT_HOLDER;
	edit->missing_text =
	    "the losing carrier does not hold it: a port moves "
	    "the numbers of one carrier";
	return true;
}

void
http_port(struct http_call *call)
{
	struct number_edit *edit = edit_create(call);
	struct port *port = arena_alloc(&call->arena, sizeof *port);

	if (edit == NULL || !edit_read_numbers(edit) ||
	    (port->to = edit_add_holder(edit, "/to")) == NULL ||
	    (port->proof = add_proof(edit)) == NULL || !add_loser(edit) ||
	    !edit_add_values(edit, json_object_get(call->body, "set"), "/set"))
		return;
	edit->state = port;
	edit_submit(edit, reply_port);
}
