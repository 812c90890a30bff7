/*
 * `show NUMBER --at TIME`: who held a number then. It follows from the number's
 * events, else from those of the longest block around it.
 */
#include "cmd/history.h"
#include "cmd/past_line.h"
#include "cmd/show_at.h"

#include "base/check.h"
#include "base/date.h"

#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { FIELD_CAP = 64 };

/* The holder of the number at that time, or of a block around it. */
struct span {
	char number[FIELD_CAP]; /* digits, with '*' for a block */
	char holder[FIELD_CAP]; /* "": nobody */
	char since[FIELD_CAP];
	char until[FIELD_CAP]; /* "": now */
};

struct asked {
	char time[TIME_TEXT];
	bool is_json;
	struct span spans[TN_DIGITS_MAX + 1]; /* of the number, and of blocks */
	size_t n;
};

/* @return the span of the event's number; NULL: too many. */
static struct span *
span_of(struct asked *asked, const char *number)
{
	for (size_t i = 0; i < asked->n; i++) {
		if (strcmp(asked->spans[i].number, number) == 0)
			return &asked->spans[i];
	}
	if (asked->n == sizeof asked->spans / sizeof asked->spans[0])
		return NULL;
	struct span *span = &asked->spans[asked->n++];
	snprintf(span->number, sizeof span->number, "%s", number);
	return span;
}

/* Events come oldest first. */
static void
take(void *arg, struct blob txt)
{
	struct asked *asked = arg;
	char text[FIELD_CAP];
	char time[FIELD_CAP];

	past_line_field(text, sizeof text, txt, "event");
	bool is_released = strcmp(text, "released") == 0;
	if (!is_released && strcmp(text, "allocated") != 0 &&
	    strcmp(text, "ported") != 0)
		return;
	struct span *span = span_of(asked,
	    past_line_field(text, sizeof text, txt, "number"));
	if (span == NULL)
		return;
	past_line_field(time, sizeof time, txt, "time");
	if (strcmp(time, asked->time) > 0) {
		if (span->until[0] == '\0')
			memcpy(span->until, time, sizeof time);
		return;
	}
	memcpy(span->since, time, sizeof time);
	/* a released number returns to its block */
	past_line_field(span->holder, sizeof span->holder, txt,
	    is_released ? "" : "to");
}

/* The number itself counts, then the longest block. */
static const struct span *
find(const struct asked *asked)
{
	const struct span *found = NULL;

	for (size_t i = 0; i < asked->n; i++) {
		const struct span *span = &asked->spans[i];
		if (span->holder[0] == '\0')
			continue;
		bool is_block = strchr(span->number, '*') != NULL;
		if (found == NULL || !is_block ||
		    (strchr(found->number, '*') != NULL &&
			strlen(span->number) > strlen(found->number)))
			found = span;
	}
	return found;
}

static void
print(const struct asked *asked, const char *title, const struct span *span)
{
	bool is_block = strchr(span->number, '*') != NULL;

	if (!asked->is_json) {
		printf("%s: %s held it%s%s%s, since %s%s%s\n", title,
		    span->holder, is_block ? " by the block +" : "",
		    is_block ? span->number : "", "", span->since,
		    span->until[0] != '\0' ? " until " : "", span->until);
		return;
	}
	struct message *out = message_create();
	message_set_text(out, "holder", span->holder);
	message_set_text(out, "since", span->since);
	message_set_text(out, "until", span->until);
	message_set_text(out, "block", is_block ? span->number : "");
	message_print(out, stdout);
	message_destroy(out);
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
	}
	time_format(asked->time, time_ms);
	return EXIT_DONE;
}

int
run_show_at(const struct tool *tool)
{
	struct asked *asked = calloc(1, sizeof *asked);
	struct reason reason = { "" };
	struct subject subject;
	char title[SUBJECT_TEXT];
	int n_rest = 0;

	if (asked == NULL)
		check_fail("memory", "show", __FILE__, __LINE__);
	int code = parse(tool, asked);
	char **rest = tool_rest(tool, &n_rest);
	if (code == EXIT_DONE &&
	    (n_rest != 1 ||
		subject_parse(&subject, rest[0], strlen(rest[0]), &reason) !=
		    OK))
		code = tool_usage(tool, "expected one number or block%s%s",
		    reason.text[0] != '\0' ? ": " : "", reason.text);
	if (code == EXIT_DONE) {
		enum status status = history_fetch(tool, subject, take, asked,
		    &reason);
		const struct span *span = find(asked);
		subject_format(title, subject);
		if (status != OK) {
			code = tool_fail(status, &reason);
		} else if (span == NULL) {
			fprintf(stderr, "%s: nobody held it at %s%s\n", title,
			    asked->time,
			    tool->server != NULL ?
				", as far as this key may see" :
				"");
			code = EXIT_REFUSED;
		} else {
			print(asked, title, span);
		}
	}
	free(asked);
	return code;
}
