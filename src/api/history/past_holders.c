/*
 * GET /v1/numbers/{number}?at=: who held a number then. That follows from the
 * number's events, else from those of the longest block around it.
 */
#include "api/history/history.h"

#include "base/rfc3339.h"
#include "api/numbers/number_lookup.h"
#include "base/text.h"
#include "base/xalloc.h"

#include <stdlib.h>
#include <string.h>

enum { NUMBER_AT = TN_DIGITS_MAX + 1, HOLDERS_PAGE = 1024 };

/* A time in which one carrier, or nobody, held the number or a block. */
struct span {
	struct subject subject;
	char holder[OCN_TEXT]; /* "": nobody */
	char aging[DATE_TEXT]; /* the day on which it ends; "": none */
	bool is_reserved;
	uint64_t since_ms;
	uint64_t slot; /* in which it began */
};

struct timeline {
	/* of blocks, by the length of their prefix; of the number at the end */
	struct span latest[NUMBER_AT + 1];
	struct span *spans; /* those that counted, oldest first */
	size_t n;
	uint64_t slot; /* of the last event */
	uint64_t time_ms;
};

/* The innermost span up to an index that is held, aging or reserved. */
static const struct span *
find_span(const struct timeline *line, size_t at)
{
	const struct span *span = &line->latest[at];

	while (span > line->latest && span->holder[0] == '\0' && span->aging[0] == '\0' &&
	    !span->is_reserved)
		span--;
	return span;
}

/* Find the holder after a slot. */
static void
end_slot(struct timeline *line)
{
	const struct span *span = find_span(line, NUMBER_AT);
	const struct span *last = line->n > 0 ? &line->spans[line->n - 1] : NULL;

	if (last != NULL && strcmp(span->holder, last->holder) == 0 &&
	    strcmp(span->aging, last->aging) == 0 && span->is_reserved == last->is_reserved &&
	    span->subject.is_block == last->subject.is_block &&
	    tn_compare(span->subject.tn, last->subject.tn) == 0)
		return;
	if ((line->n & (line->n + 1)) == 0)
		line->spans = xrealloc(line->spans, (2 * line->n + 1) * sizeof *span);
	line->spans[line->n] = *span;
	line->spans[line->n++].since_ms = span->slot == line->slot ? span->since_ms : line->time_ms;
}

static void
add_event(struct timeline *line, const struct event_item *item)
{
	const struct history_event *event = &item->event;
	const size_t at = event->is_block ? tn_count(event->number) : NUMBER_AT;
	struct span *span = &line->latest[at];
	char day[DATE_TEXT];

	if (item->entry.slot != line->slot)
		end_slot(line);
	line->slot = item->entry.slot;
	line->time_ms = item->entry.time_ms;
	if (event->kind == EVENT_BACKDATED) {
		(void)date_parse(&span->since_ms, event->detail);
		return;
	}
	*span = (struct span){ .subject = { event->number, event->is_block },
		.is_reserved = event->kind == EVENT_RESERVED,
		.since_ms = line->time_ms,
		.slot = line->slot };
	if (event->kind == EVENT_RELEASED)
		memcpy(span->aging, item->detail, strnlen(item->detail, DATE_LEN));
	else if (event->kind != EVENT_RESERVED && event->kind != EVENT_UNRESERVED)
		memcpy(span->holder, event->to, sizeof span->holder);
	/* Aging outside of blocks ends without an event. It is over when
	 * somebody allocates a block there after its day. */
	date_format(day, line->time_ms);
	for (size_t i = at + 1; event->kind == EVENT_ALLOCATED && i <= NUMBER_AT; i++) {
		if (strcmp(line->latest[i].aging, day) <= 0)
			line->latest[i].aging[0] = '\0';
	}
}

static enum status
read_timeline(struct timeline *line, struct http_call *call)
{
	struct event_query query = { .is_authority = true,
		.number = call->subject,
		.kinds = EVENT_HOLDER_KINDS | 1 << EVENT_RESERVED | 1 << EVENT_UNRESERVED |
		    1 << EVENT_BACKDATED,
		.last = service_history_last(call->service),
		.limit = HOLDERS_PAGE };
	struct history_page page = { .has_more = true };
	enum status status = OK;

	while (page.has_more && status == OK) {
		status = history_page_read(&page, call->service, &query);
		for (size_t i = 0; i < page.n; i++)
			add_event(line, &page.items[i]);
		free(page.items);
		query.cursor = page.next;
	}
	end_slot(line);
	/* since= or a wrong clock may date an event before the previous one. */
	for (size_t i = line->n; i > 1; i--) {
		if (line->spans[i - 2].since_ms > line->spans[i - 1].since_ms)
			line->spans[i - 2].since_ms = line->spans[i - 1].since_ms;
	}
	return status;
}

/* List the holders between two times, as far as the caller may know them.
 * @param status out: set to "aging" or "reserved" if the number was so then. */
static json_t *
list_holders(struct http_call *call, const struct timeline *line, uint64_t first_ms,
    uint64_t last_ms, const char **status)
{
	json_t *holders = json_array();
	char text[SUBJECT_TEXT];
	char day[DATE_TEXT];

	date_format(day, first_ms);
	for (size_t i = 0; i < line->n; i++) {
		const struct span *span = &line->spans[i];
		const bool has_end = i + 1 < line->n;
		if (span->since_ms > last_ms || (has_end && span[1].since_ms <= first_ms))
			continue;
		if (strcmp(span->aging, day) > 0)
			*status = "aging";
		if (span->is_reserved)
			*status = "reserved";
		if (span->holder[0] == '\0' ||
		    (call->actor.role != ROLE_AUTHORITY &&
			strcmp(span->holder, call->actor.ocn) != 0))
			continue;
		json_array_append_new(holders,
		    json_pack("{ss,so,so*,ss*}", "ocn", span->holder, "since",
			http_time(span->since_ms), "until",
			has_end ? http_time(span[1].since_ms) : NULL, "block",
			span->subject.is_block ? subject_format(text, span->subject) : NULL));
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

/* Read a time, a date, or FIRST/LAST (ISO 8601), with which a client names a
 * day of its own time zone. */
static bool
read_at(struct http_call *call, struct period *out)
{
	const char *text = http_parameter(call, "at");
	char *first = arena_copy(&call->arena, text, strlen(text) + 1);
	char *slash = strchr(first, '/');
	struct period end;

	if (slash != NULL)
		*slash = '\0';
	if (!rfc3339_parse_period(out, first) ||
	    !rfc3339_parse_period(&end, slash != NULL ? slash + 1 : first) ||
	    end.last_ms < out->first_ms)
		return http_refuse(call, 400, ERROR_CODE_FORMAT, NULL,
		    "at: " RFC3339_EXPECTED_PERIOD ", or FIRST/LAST");
	out->last_ms = end.last_ms;
	return true;
}

void
http_reply_number_at(struct http_call *call, const char *vacant)
{
	struct timeline line = { .n = 0 };
	struct period at = { 0 };

	if ((call->grants & GRANT_READ) == 0) {
		http_refuse(call, call->caller == CALLER_ANONYMOUS ? 401 : 403,
		    ERROR_CODE_NOT_AUTHORISED, NULL,
		    "at: this needs the key of a carrier, the authority or a reader");
		return;
	}
	if (!read_at(call, &at))
		return;
	enum status status = read_timeline(&line, call);
	if (status == OK) {
		json_t *holders = list_holders(call, &line, at.first_ms, at.last_ms, &vacant);
		reply_holders(call, holders, vacant);
	} else {
		http_fail(call, status, NULL);
	}
	free(line.spans);
}
