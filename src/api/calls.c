/*
 * Calls of the control socket. calls.def lists them all; those about the
 * cluster are in cluster_calls.c. Each call runs on
 * the thread of its client.
 */
#include "api/internal.h"

#include "api/long_reply.h"
#include "base/sys/clock.h"
#include "base/sys/file.h"
#include "base/sys/log.h"
#include "dns/name.h"
#include "dns/tn.h"
#include "model/scope.h"
#include "replica/clock_guard.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { GET_NAMES_MAX = 64 };

/* --- status */

static void
call_status(struct session *session, const struct json_message *message)
{
	struct engine_status now = { .serial = 0 };
	struct json_message *out = message_create();
	char zone[NAME_TEXT_MAX];
	char digits[APEX_DIGITS_CAP];

	(void)message;
	service_status(session->control->service, &now);
	message_set_text(out, "zone",
	    dname_format(zone, sizeof zone, &now.apex));
	message_set_text(out, "prefix", apex_digits(digits, &now.apex));
	message_set_number(out, "serial", now.serial);
	message_set_number(out, "slot_applied", now.slot_applied);
	message_set_number(out, "slot_first", now.slot_first);
	session_reply(session, FRAME_REPLY, out);
	message_destroy(out);
}

/* --- records */

static struct dname
zone_apex(const struct session *session)
{
	struct service *service = session->control->service;
	struct engine_status now = { .serial = 0 };

	service_status(service, &now);
	return now.apex;
}

/* Read a name that a client may see. @return false if it was refused. */
static bool
read_owner(struct session *session, const char *text, const struct dname *apex,
    struct owner *out)
{
	struct dname name;
	char error[160];

	if (text != NULL &&
	    dname_parse(&name, text, strlen(text), apex) == OK &&
	    owner_from_dname(out, &name, apex) == OK) {
		if (owner_scope(owner_blob(out)) == SCOPE_PUBLIC)
			return true;
		if (session->control->only_reads) {
			session_refuse_reader(session);
			return false;
		}
		if (owner_scope(owner_blob(out)) == SCOPE_WHOIS)
			return true;
		session_refuse(session, ERR_REFUSED,
		    "the registry keeps that name for itself");
		return false;
	}
	snprintf(error, sizeof error, "'%.100s' is not a name of the zone",
	    text != NULL ? text : "");
	session_refuse(session, ERR_BAD_VALUE, error);
	return false;
}

/* Send the records of a name, if it has any. @return false if it failed. */
static bool
send_node(struct session *session, const struct owner *owner,
    struct arena *arena)
{
	struct service *service = session->control->service;
	struct node node = { 0 };

	enum status status = service_get(service, owner_blob(owner), arena,
	    &node);
	if (status != OK) {
		session_refuse(session, status, status_text(status));
		return false;
	}
	size_t len = node_served_len(owner_blob(owner), &node);
	if (node.rrsets.len + node.inherited.len == 0)
		return true;
	if (len >= FRAME_MAX) {
		session_refuse(session, ERR_TOO_LONG,
		    "the records of one name are too long to be sent");
		return false;
	}
	struct writer w = writer_make(arena_alloc(arena, len), len);
	node_served_write(&w, owner_blob(owner), &node);
	session_send(session, FRAME_DATA, w.start, writer_len(&w));
	return true;
}

static void
call_get(struct session *session, const struct json_message *message)
{
	const struct dname apex = zone_apex(session);
	size_t n = message_count(message, "names");
	struct owner owners[GET_NAMES_MAX];
	struct arena arena;
	bool is_good = true;

	if (n == 0 || n > GET_NAMES_MAX) {
		session_refuse(session, ERR_BAD_VALUE,
		    "expected 1 to 64 names");
		return;
	}
	for (size_t i = 0; i < n; i++) {
		if (!read_owner(session, message_item(message, "names", i),
			&apex, &owners[i]))
			return;
	}
	arena_init(&arena);
	for (size_t i = 0; i < n && is_good; i++) {
		arena_reset(&arena);
		is_good = send_node(session, &owners[i], &arena);
	}
	if (is_good) {
		struct json_message *out = message_create();
		session_reply(session, FRAME_END, out);
		message_destroy(out);
	}
	arena_fini(&arena);
}

static void
call_walk(struct session *session, const struct json_message *message)
{
	const struct dname apex = zone_apex(session);
	struct owner top;

	if (!read_owner(session, message_text(message, "top"), &apex, &top))
		return;
	if (owner_scope(owner_blob(&top)) != SCOPE_PUBLIC) {
		session_refuse(session, ERR_REFUSED,
		    "only public names can be listed");
		return;
	}
	reply_walk(session, &top);
}

/* Read the member "prefix", which may be missing. @return false after refusing
 * the call. */
static bool
read_prefix(struct session *session, const struct json_message *message,
    struct tn *out)
{
	const char *text = message_text(message, "prefix");

	*out = (struct tn){ 0 };
	if (text == NULL || tn_parse(out, text, strlen(text), NULL) == OK)
		return true;
	session_refuse(session, ERR_BAD_VALUE,
	    "expected a prefix of 1 to 15 digits");
	return false;
}

static void
call_export(struct session *session, const struct json_message *message)
{
	struct tn prefix;

	if (read_prefix(session, message, &prefix))
		reply_export(session, prefix, message_flag(message, "whois"));
}

/* Arguments, all optional: prefix, ocn; slot, time_ms. */
static void
call_report(struct session *session, const struct json_message *message)
{
	struct utilization_query order = { .after_slot = 0 };
	const char *ocn = message_text(message, "ocn");

	(void)message_number(message, "slot", &order.after_slot);
	(void)message_number(message, "time_ms", &order.since_ms);
	snprintf(order.selection.holder, OCN_TEXT, "%.4s",
	    ocn != NULL ? ocn : "");
	if (read_prefix(session, message, &order.selection.prefix))
		reply_report(session, &order);
}

static void
call_available(struct session *session, const struct json_message *message)
{
	struct available_numbers_query order = { .count = 0 };
	const char *prefix = message_text(message, "prefix");
	uint64_t digits = 0;
	uint64_t count = 0;

	(void)message_number(message, "digits", &digits);
	if (prefix == NULL ||
	    tn_parse(&order.prefix, prefix, strlen(prefix), NULL) != OK ||
	    digits > TN_DIGITS_MAX ||
	    !message_number(message, "count", &count) || count == 0 ||
	    count > AVAILABLE_NUMBERS_MAX) {
		session_refuse(session, ERR_BAD_VALUE,
		    "expected a prefix of 1 to 15 digits, a count of 1 to "
		    "10000, and digits up to 15");
		return;
	}
	order.digits = (unsigned)digits;
	order.count = (size_t)count;
	reply_available_numbers(session, &order);
}

/* --- backups */

/* --- the server */

/* Only root and the user of e164d get here. They could write any name into the
 * journal themselves, so the name is believed. */
static void
call_person(struct session *session, const struct json_message *message)
{
	const char *name = message_text(message, "name");
	struct json_message *out = message_create();

	snprintf(session->person, sizeof session->person, "%s",
	    name != NULL ? name : "");
	session_reply(session, FRAME_REPLY, out);
	message_destroy(out);
}

void
session_call(struct session *session, const struct json_message *message)
{
	static const struct {
		const char *verb;
		void (*handle)(struct session *session,
		    const struct json_message *message);
		bool only_reads;
	} calls[] = {
#define CALL(verb, function, help) { verb, function, false },
#define READ_CALL(verb, function, help) { verb, function, true },
#include "api/calls.def"
#undef READ_CALL
#undef CALL
	};
	const char *verb = message_text(message, "verb");
	const struct log_field fields[] = { log_number("uid", session->uid),
		log_text("what", verb != NULL ? verb : "") };

	log_event(LOG_CONTROL_CALL, LOG_FIELDS(fields));
	for (size_t i = 0; verb != NULL && i < sizeof calls / sizeof calls[0];
	     i++) {
		if (strcmp(calls[i].verb, verb) != 0)
			continue;
		if (session->control->only_reads && !calls[i].only_reads)
			session_refuse_reader(session);
		else
			calls[i].handle(session, message);
		return;
	}
	session_refuse(session, ERR_UNSUPPORTED,
	    "e164d does not know this call; use the e164ctl of its version");
}
