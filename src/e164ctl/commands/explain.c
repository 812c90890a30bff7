/*
 * `explain`: what the ids in the log, in refusals, in warnings and in the output of `check` mean.
 * The explanations are compiled in from .def files (see `topics`), so no registrar is needed.
 */
#include "e164ctl/client/rest.h"
#include "e164ctl/output/terminal.h"

#include "base/sys/log.h"
#include "base/text.h"
#include "dns/message.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

enum { SIMILAR_MAX = 3 }; /* ids that are suggested at most */

enum topic_kind { TOPIC_EVENT, TOPIC_ERROR, TOPIC_WARNING, TOPIC_CHECK };

static const struct {
	const char *json;
	const char *singular;
	const char *plural;
} kinds[] = {
	[TOPIC_EVENT] = { "event", "log event", "log events" },
	[TOPIC_ERROR] = { "error", "reason for a refusal", "reasons for a refusal" },
	[TOPIC_WARNING] = { "warning", "warning", "warnings" },
	[TOPIC_CHECK] = { "check", "health check", "health checks" },
};

struct topic {
	const char *id;
	enum topic_kind kind;
	enum log_level level; /* only for a log event */
	uint16_t rcode;       /* the DNS RCODE with which an error is answered */
	const char *text;
	const char *meaning;
	const char *action;
};

static const char check_action[] = "'e164ctl check' prints what is wrong after the check's name.\n"
				   "doc/guides/troubleshooting.md has the remedies.";

static const struct topic topics[] = {
#define EVENT(code, id, level, from, text, meaning, action)                                        \
	{ id, TOPIC_EVENT, LOG_LEVEL_##level, 0, text, meaning, action },
#include "base/sys/log.def"
#undef EVENT
#define ERROR_CODE(code, id, rcode, text, meaning, action)                                         \
	{ id, TOPIC_ERROR, 0, rcode, text, meaning, action },
#include "model/error_code.def"
#undef ERROR_CODE
#define WARNING_CODE(code, id, text, meaning, action)                                              \
	{ id, TOPIC_WARNING, 0, 0, text, meaning, action },
#include "model/warning_code.def"
#undef WARNING_CODE
#define CHECK(name, help)                                                                          \
	{ #name, TOPIC_CHECK, 0, 0, "a check of 'e164ctl check'", help, check_action },
#define CLIENT_CHECK CHECK
#include "api/operations/checks.def"
#undef CLIENT_CHECK
#undef CHECK
};

enum { TOPICS = sizeof topics / sizeof topics[0] };

static bool
is_event(const struct topic *topic)
{
	return topic->kind == TOPIC_EVENT;
}

/* Level of an event, or RCODE of an error code: "warning", "REFUSED". A check has neither. */
static const char *
topic_class(const struct topic *topic)
{
	const char *rcode = rcode_mnemonic(topic->rcode);

	if (is_event(topic))
		return log_level_name(topic->level);
	return rcode != NULL && topic->kind != TOPIC_CHECK ? rcode : "";
}

/* ------------------------------------------------------------------ output */

/* Print a paragraph, indented. */
static void
print_lines(const char *text)
{
	while (*text != '\0') {
		size_t len = strcspn(text, "\n");
		printf("  %.*s\n", (int)len, text);
		text += len;
		text += *text == '\n';
	}
}

static void
print_topic(const struct topic *topic)
{
	const struct terminal terminal = terminal_of(stdout);

	terminal_put(&terminal, STYLE_TITLE, topic->id);
	printf(": %s", kinds[topic->kind].singular);
	if (topic->kind == TOPIC_CHECK) {
		putchar('\n');
	} else {
		printf(", %s\n", topic_class(topic));
		print_lines(topic->text);
	}
	puts("\nWhat it means");
	print_lines(topic->meaning);
	puts("\nWhat to do");
	print_lines(topic->action);
}

static void
print_all(void)
{
	const struct terminal terminal = terminal_of(stdout);

	for (size_t i = 0; i < TOPICS; i++) {
		if (i == 0 || topics[i].kind != topics[i - 1].kind)
			printf("%s%s\n", i == 0 ? "" : "\n", kinds[topics[i].kind].plural);
		printf("  ");
		terminal_put(&terminal, STYLE_TITLE, topics[i].id);
		printf("%*s %-8s %s\n", (int)(21 - strlen(topics[i].id)), "",
		    topic_class(&topics[i]), topics[i].text);
	}
}

static json_t *
describe(const struct topic *topic)
{
	return json_pack("{ss,ss,ss,ss,ss,ss}", "id", topic->id, "kind", kinds[topic->kind].json,
	    is_event(topic) ? "level" : "rcode", topic_class(topic), "text", topic->text, "meaning",
	    topic->meaning, "action", topic->action);
}

/* ------------------------------------------------------------------ asking */

static int
fold_char(char c)
{
	return c == '_' ? '-' : tolower((unsigned char)c);
}

/* Find an id. Case is ignored, and '_' equals '-', as in NOT_AUTHORIZED.
 * @param after NULL to find the first match, or the previous result to find the next. There can be
 * several, because a health check may have the same id as another topic. */
static const struct topic *
topic_find(const char *asked, const struct topic *after)
{
	for (const struct topic *topic = after != NULL ? after + 1 : topics;
	    topic < topics + TOPICS; topic++) {
		size_t n = 0;
		while (asked[n] != '\0' && fold_char(topic->id[n]) == fold_char(asked[n]))
			n++;
		if (topic->id[n] == '\0' && asked[n] == '\0')
			return topic;
	}
	return NULL;
}

/* Print a topic as JSON, or all topics if `topic` is NULL. If a health check has the same id as the
 * single topic, it is included as the member "check". */
static void
print_json(const struct topic *topic)
{
	json_t *out = topic != NULL ? describe(topic) : json_pack("{s[]}", "ids");
	const struct topic *check = topic != NULL ? topic_find(topic->id, topic) : NULL;

	if (check != NULL)
		json_object_set_new(out, "check", describe(check));
	for (size_t i = 0; topic == NULL && i < TOPICS; i++)
		json_array_append_new(json_object_get(out, "ids"), describe(&topics[i]));
	rest_print(out);
	json_decref(out);
}

/* Print a topic, and any later topics with the same id. */
static void
print_topics(const struct topic *topic)
{
	print_topic(topic);
	while ((topic = topic_find(topic->id, topic)) != NULL) {
		putchar('\n');
		print_topic(topic);
	}
}

/* Whether two ids differ in only a few letters, or one contains the other. */
static bool
is_similar(const char *id, const char *asked)
{
	size_t len = strlen(asked);
	unsigned limit = 1 + (unsigned)len / 4;

	return spelling_distance(id, strlen(id), asked, len) <= limit ||
	    (len >= 3 && (strstr(id, asked) != NULL || strstr(asked, id) != NULL));
}

static int
print_unknown(const char *asked)
{
	char word[SPELLING_MAX + 1] = "";
	unsigned n = 0;

	for (size_t i = 0; asked[i] != '\0' && i < SPELLING_MAX; i++)
		word[i] = (char)fold_char(asked[i]);
	fprintf(stderr, "e164ctl: explain: no id '%.64s'", asked);
	for (size_t i = 0; i < TOPICS && n < SIMILAR_MAX; i++) {
		if (is_similar(topics[i].id, word) && topic_find(topics[i].id, NULL) == &topics[i])
			fprintf(
			    stderr, "%s'%s'", n++ == 0 ? "; did you mean " : " or ", topics[i].id);
	}
	fputs(n > 0 ? "?\n" : "\n", stderr);
	fputs("'e164ctl explain' lists all ids\n", stderr);
	return EXIT_REFUSED;
}

int
run_explain(const struct tool *tool)
{
	const char *id = tool->args[0];

	if (tool->n_args > 1)
		return tool_usage(tool, "expected one id at most");
	const struct topic *topic = id == NULL ? NULL : topic_find(id, NULL);
	if (id != NULL && topic == NULL)
		return print_unknown(id);
	if (tool_flag(tool, "json"))
		print_json(topic);
	else if (topic != NULL)
		print_topics(topic);
	else
		print_all();
	return EXIT_DONE;
}
