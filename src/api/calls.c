/*
 * Calls of the control socket. calls.def lists them all; those about the
 * cluster are in cluster_calls.c. Each call runs on
 * the thread of its client.
 */
#include "api/internal.h"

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
