/*
 * GET /v1/numbers/{number}?at= tells who held a number at some time (past_facts.h). A carrier
 * learns only of the times in which it was the holder. This runs on a worker.
 */
#include "api/history/history.h"

#include "api/history/past_facts.h"
#include "base/rfc3339.h"
#include "api/numbers/number_lookup.h"
#include "base/text.h"
#include "csv/date_spelling.h"
#include "replica/engine.h"
#include "storage/code_reuse.h"

#include <string.h>

/* List the holders between two times, as far as the caller may know them.
 * @param status out: "aging", "reserved" or "invalid" if the number had that status in the period;
 * otherwise unchanged. */
static json_t *
list_holders(struct http_call *call, const struct past_spans *spans, uint64_t first_ms,
    uint64_t last_ms, const char **status)
{
	json_t *holders = json_array();
	char text[SUBJECT_TEXT];
	char day[DATE_TEXT];

	date_format(day, first_ms);
	for (size_t i = 0; i < spans->n; i++) {
		const struct past_span *span = &spans->all[i];
		const bool has_end = i + 1 < spans->n;
		if (span->since_ms > last_ms || (has_end && span[1].since_ms <= first_ms))
			continue;
		if (strcmp(span->aging, day) > 0 || span->status == NUMBER_RESERVED ||
		    span->status == NUMBER_INVALID)
			*status = number_status_name(span->status);
		if (span->holder[0] == '\0' ||
		    (call->actor.role != ROLE_AUTHORITY &&
			strcmp(span->holder, call->actor.ocn) != 0))
			continue;
		json_array_append_new(holders,
		    json_pack("{ss,so,so*,ss*}", "ocn", span->holder, "since",
			http_time(span->since_ms), "until",
			has_end ? http_time(span[1].since_ms) : NULL, "block",
			span->by.is_block ? subject_format(text, span->by) : NULL));
	}
	return holders;
}

static void
reply_holders(struct http_call *call, json_t *holders, const char *status)
{
	const json_t *first = json_array_get(holders, 0);
	const char *ocn = json_string_value(json_object_get(first, "ocn"));
	const struct image_version *version = http_version_acquire(call);
	char text[SUBJECT_TEXT];

	if (first != NULL)
		status = json_object_get(first, "block") != NULL ? "allocated" : "assigned";
	if (version == NULL)
		http_refuse_no_zone(call);
	else if (ocn == NULL && call->actor.role != ROLE_AUTHORITY)
		http_refuse(call, 403, ERROR_CODE_NOT_HOLDER, NULL,
		    "%s: a carrier sees only the times in which it was the holder",
		    subject_format(text, call->subject));
	else
		http_reply(call, 200,
		    json_pack("{ss,so,ss,so*,sO}", "number", subject_format(text, call->subject),
			"formatted", http_formatted(call->subject), "status", status, "carrier",
			ocn == NULL ? NULL :
				      http_describe_carrier(call, version, blob_of_text(ocn)),
			"holders", holders));
	http_version_release(call);
	json_decref(holders);
}

/* Read the parameter `at`: a time, a date, or an interval FIRST/LAST (ISO 8601). An interval lets a
 * client name a day in its own time zone. */
static bool
read_at(struct http_call *call, struct period *out)
{
	const char *text = http_parameter(call, "at");
	char *first = arena_copy(&call->arena, text, strlen(text) + 1);
	char *slash = strchr(first, '/');
	struct period end;
	struct reason why;

	/* A date may have slashes of its own. */
	if (date_spelling_read_period(out, text, &why))
		return true;
	if (slash != NULL)
		*slash = '\0';
	if (slash == NULL || !date_spelling_read_period(out, first, NULL) ||
	    !date_spelling_read_period(&end, slash + 1, NULL) || end.last_ms < out->first_ms)
		return http_refuse(
		    call, 400, ERROR_CODE_FORMAT, NULL, "at: %s, or FIRST/LAST", why.text);
	out->last_ms = end.last_ms;
	return true;
}

/* Drop the states that ended before the caller's code was given to it. The code meant another
 * carrier then. */
static enum status
omit_predecessor(struct past_spans *spans, struct http_call *call)
{
	struct code_reuse reuse;

	const enum status status =
	    code_reuse_find(&reuse, engine_store(call->service->engine), call->actor.ocn, 0);
	while (reuse.slot != 0 && spans->n > 1 && spans->all[1].since_ms <= reuse.time_ms) {
		spans->all++;
		spans->n--;
	}
	return status;
}

void
http_reply_number_at(struct http_call *call, const char *vacant)
{
	struct past_spans spans;
	struct period at = { 0 };

	if ((call->grants & GRANT_READ) == 0) {
		http_refuse(call, call->caller == CALLER_ANONYMOUS ? 401 : 403,
		    ERROR_CODE_NOT_AUTHORIZED, NULL,
		    "at: this needs the key of a carrier, the authority or a reader");
		return;
	}
	if (!read_at(call, &at))
		return;
	enum status status = past_facts_read(&spans, &call->arena, call->service, call->subject);
	if (status == OK && call->actor.role == ROLE_CARRIER)
		status = omit_predecessor(&spans, call);
	if (status == OK) {
		json_t *holders = list_holders(call, &spans, at.first_ms, at.last_ms, &vacant);
		reply_holders(call, holders, vacant);
	} else if (status == ERR_TOO_LONG) {
		http_refuse(call, 413, ERROR_CODE_TOO_LARGE, NULL,
		    "its holder or state has changed more than %d times: read its history instead",
		    PAST_FACTS_MAX);
	} else {
		http_fail(call, status, NULL);
	}
}

enum status
history_add_stayed(struct http_call *call, struct past_spans *spans, struct subject subject,
    json_t *event, const struct event_item *item)
{
	const struct past_span *then = NULL;

	if (item->event.kind != EVENT_TRANSFERRED || tn_count(subject.tn) == 0 || subject.is_block)
		return OK;
	if (spans->all == NULL) {
		const enum status status =
		    past_facts_read(spans, &call->arena, call->service, subject);
		/* If the number has too long a history to replay, its events are still listed. */
		if (status != OK)
			return status == ERR_TOO_LONG ? OK : status;
	}
	for (size_t i = 0; i < spans->n && spans->all[i].since_ms <= item->entry.time_ms; i++)
		then = &spans->all[i];
	if (then != NULL && then->holder[0] != '\0' && strcmp(then->holder, item->event.to) != 0)
		json_object_set_new(event, "stayed", json_true());
	return OK;
}
