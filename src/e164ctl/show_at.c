/*
 * `show NUMBER --at TIME`: who held a number then. It follows from the number's
 * events, else from those of the longest block around it.
 */
#include "e164ctl/history.h"
#include "e164ctl/history_line.h"
#include "e164ctl/show_at.h"

#include "base/text.h"
#include "base/xalloc.h"

#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { FIELD_CAP = 64, NUMBER_AT = TN_DIGITS_MAX + 1 };

/* A time in which one carrier had the number, or a block around it. */
struct span {
	char number[FIELD_CAP]; /* digits, with '*' for a block */
	char holder[FIELD_CAP]; /* "": nobody */
	char since[FIELD_CAP];
	char aging[FIELD_CAP]; /* the day on which it ends; "": none */
};

struct asked {
	char first[TIME_TEXT]; /* the time, or the first second of the day */
	char last[TIME_TEXT];
	char title[SUBJECT_TEXT];
	bool is_json;
	/* of blocks, by the length of their prefix; of the number at the end */
	struct span spans[NUMBER_AT + 1];
	struct span *counted; /* those that counted, oldest first; owned */
	size_t n_counted;
	uint64_t slot; /* of the last event */
	char time[FIELD_CAP];
	unsigned n_printed;
};

/* Print a span if it was asked for. @param until "": it still lasts. */
static void
print_span(struct asked *asked, const struct span *span, const char *until)
{
	const char *block = strchr(span->number, '*') != NULL ? span->number :
								"";

	if (span->holder[0] == '\0' || strcmp(span->since, asked->last) > 0 ||
	    (until[0] != '\0' && strcmp(until, asked->first) <= 0))
		return;
	if (!asked->is_json) {
		printf("%s: %s held it%s%s, since %s%s%s\n", asked->title,
		    span->holder, block[0] != '\0' ? " by the block +" : "",
		    block, span->since, until[0] != '\0' ? " until " : "",
		    until);
	} else if (asked->n_printed == 0) {
		struct json_message *out = message_create();
		message_set_text(out, "holder", span->holder);
		message_set_text(out, "since", span->since);
		message_set_text(out, "until", until);
		message_set_text(out, "block", block);
		message_print(out, stdout);
		message_destroy(out);
	}
	asked->n_printed++;
}

/* Find the holder after a slot: that of the number, else of the longest block.
 * Nobody holds what rests. */
static void
end_slot(struct asked *asked)
{
	const struct span *span = &asked->spans[NUMBER_AT];

	while (span > asked->spans && span->holder[0] == '\0' &&
	    span->aging[0] == '\0')
		span--;
	const size_t n = asked->n_counted;
	if (n > 0 && strcmp(span->holder, asked->counted[n - 1].holder) == 0 &&
	    strcmp(span->number, asked->counted[n - 1].number) == 0)
		return;
	asked->counted = xrealloc(asked->counted, (n + 1) * sizeof *span);
	asked->counted[asked->n_counted++] = *span;
	memcpy(asked->counted[n].since, asked->time, FIELD_CAP);
}

static void
print_spans(struct asked *asked)
{
	struct span *spans = asked->counted;
	const size_t n = asked->n_counted;

	/* A wrong clock may have dated an event after the next one. */
	for (size_t i = n; i > 1; i--) {
		if (strcmp(spans[i - 2].since, spans[i - 1].since) > 0)
			memcpy(spans[i - 2].since, spans[i - 1].since,
			    FIELD_CAP);
	}
	for (size_t i = 0; i < n; i++)
		print_span(asked, &spans[i],
		    i + 1 < n ? spans[i + 1].since : "");
}

/* Events come oldest first. */
static void
on_event(void *arg, struct blob txt)
{
	struct asked *asked = arg;
	struct span span = { .holder = "" };
	char text[FIELD_CAP];

	if (!history_line_changes_holder(txt))
		return;
	if (history_line_slot(txt) != asked->slot)
		end_slot(asked);
	asked->slot = history_line_slot(txt);
	history_line_field(asked->time, FIELD_CAP, txt, "time");
	history_line_field(span.number, FIELD_CAP, txt, "number");
	if (strcmp(history_line_field(text, FIELD_CAP, txt, "event"),
		"released") != 0)
		history_line_field(span.holder, FIELD_CAP, txt, "to");
	history_line_field(span.aging, FIELD_CAP, txt, "aging");
	size_t len = strcspn(span.number, "*");
	if (len < NUMBER_AT)
		asked->spans[span.number[len] == '*' ? len : NUMBER_AT] = span;
	/* A rest outside of blocks ends without an event. It is over when
	 * somebody takes a block there after its day. */
	if (strcmp(history_line_field(text, FIELD_CAP, txt, "event"),
		"allocated") != 0)
		return;
	for (size_t i = len + 1; i <= NUMBER_AT; i++) {
		if (strcmp(asked->spans[i].aging, asked->time) < 0)
			asked->spans[i].aging[0] = '\0';
	}
}

bool
show_at_is_asked(const struct tool *tool)
{
	for (int i = 1; i < tool->argc; i++) {
		if (strncmp(tool->argv[i], "--at", 4) == 0)
			return true;
	}
	return false;
}

static int
parse(const struct tool *tool, struct asked *asked)
{
	static const struct option long_options[] = {
		{ "at", required_argument, NULL, 'a' },
		{ "json", no_argument, NULL, 'j' },
		{ NULL, 0, NULL, 0 },
	};
	uint64_t slot = 0;
	uint64_t time_ms = 0;
	bool is_day = false;
	int opt;

	while ((opt = tool_option(tool, long_options)) != -1) {
		if (opt == '?')
			return EXIT_USAGE;
		if (opt == 'j')
			asked->is_json = true;
		else if (!tool_since(optarg, &slot, &time_ms) || time_ms == 0)
			return tool_usage(tool,
			    "--at: expected a time in UTC such as 2026-03-03 "
			    "or 2026-03-03T09:15Z, found '%.40s'",
			    optarg);
		else
			is_day = strchr(optarg, 'T') == NULL;
	}
	time_format(asked->first, time_ms);
	time_format(asked->last, is_day ? time_ms + DAY_MS - 1 : time_ms);
	return EXIT_DONE;
}

int
run_show_at(const struct tool *tool)
{
	struct asked *asked = xcalloc(1, sizeof *asked);
	struct reason reason = { "" };
	struct subject subject;
	int n_rest = 0;

	int code = parse(tool, asked);
	char **rest = tool_rest(tool, &n_rest);
	if (code == EXIT_DONE &&
	    (n_rest != 1 ||
		subject_parse(&subject, rest[0], strlen(rest[0]), &reason) !=
		    OK))
		code = tool_usage(tool, "expected one number or block%s%s",
		    reason.text[0] != '\0' ? ": " : "", reason.text);
	if (code == EXIT_DONE) {
		subject_format(asked->title, subject);
		enum status status = history_fetch(tool, subject, on_event,
		    asked, &reason);
		if (status != OK)
			code = tool_fail(status, &reason);
	}
	if (code == EXIT_DONE) {
		end_slot(asked);
		print_spans(asked);
	}
	if (code == EXIT_DONE && asked->n_printed == 0) {
		fprintf(stderr, "%s: nobody held it at %s%s\n", asked->title,
		    asked->first,
		    tool->server != NULL ? ", as far as this key may see" :
					   ", as far as the events tell");
		code = EXIT_REFUSED;
	}
	free(asked->counted);
	free(asked);
	return code;
}
