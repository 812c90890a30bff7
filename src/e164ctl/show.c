/*
 * `show`: prints a number or block, or the records of any other name.
 */
#include "e164ctl/answer.h"
#include "e164ctl/export.h"
#include "e164ctl/history.h"
#include "e164ctl/rest.h"
#include "e164ctl/terminal.h"
#include "e164ctl/number_list.h"

#include <string.h>

/* Print a line of the summary, unless its text is empty.
 * @param more follows after a comma, unless it is empty. */
static void
print_line(const struct terminal *out, const char *label, const char *text,
    const char *more)
{
	if (text[0] == '\0')
		return;
	terminal_put(out, STYLE_DIM, label);
	terminal_plain(out, text);
	fputs(more[0] != '\0' ? ", " : "", out->out);
	terminal_plain(out, more);
	fputc('\n', out->out);
}

static void
print_carrier(const struct terminal *out, const char *label,
    const json_t *carrier)
{
	const char *ocn = rest_text(carrier, "ocn");
	const char *name = rest_text(carrier, "name");

	print_line(out, label, ocn, strcmp(name, ocn) != 0 ? name : "");
}

/* Say where DNS takes its answer from. */
static void
print_source(const struct terminal *out, const json_t *number)
{
	const char *delegated = rest_text(number, "delegated");
	const char *redirected = rest_text(number, "redirected");
	struct reason text;

	if (delegated[0] != '\0')
		reason_set(&text,
		    "from other servers: all numbers that begin with %s are "
		    "delegated",
		    delegated);
	else if (redirected[0] != '\0')
		reason_set(&text,
		    "from another name: the DNAME at %s redirects all numbers "
		    "that begin with it",
		    redirected);
	else if (json_is_true(json_object_get(number, "stored")))
		reason_set(&text, "its own records");
	else
		reason_set(&text, "no records of its own");
	print_line(out, "answer ", text.text, "");
}

static void
print_summary(const struct terminal *out, const json_t *number)
{
	const json_t *carrier = json_object_get(number, "carrier");
	const json_t *block = json_object_get(number, "block");
	const char *until = rest_text(number, "aging_until");
	struct reason status;

	terminal_put(out, STYLE_TITLE, rest_text(number, "number"));
	fputc('\n', out->out);
	reason_set(&status, "%s%s%s", rest_text(number, "status"),
	    until[0] != '\0' ? " until " : "", until);
	print_line(out, "status ", status.text,
	    json_is_true(json_object_get(number, "ported")) ? "ported" : "");
	print_line(out, "reason ", rest_text(number, "reserved"), "");
	if (carrier == NULL && json_object_get(number, "delegated") == NULL)
		print_line(out, "holder ", "nobody", "");
	print_carrier(out, "holder ", carrier);
	print_carrier(out, "donor  ", json_object_get(number, "donor"));
	print_carrier(out, "last holder ",
	    json_object_get(number, "last_carrier"));
	print_line(out, "last released ", rest_text(number, "last_released"),
	    "");
	print_line(out, "in block ", rest_text(block, "number"),
	    rest_text(json_object_get(block, "carrier"), "ocn"));
	print_line(out, "in pool ", rest_text(number, "pool"), "");
	print_line(out, "name   ", rest_text(number, "domain"), "");
	print_source(out, number);
	print_line(out, "dials  ", rest_text(number, "uri"), "");
}

static void
print_value(const struct terminal *out, const char *name, const char *value,
    bool is_inherited)
{
	struct reason text;

	/* a certificate has many lines */
	reason_set(&text, "%s=%s", name,
	    strncmp(value, "-----", 5) == 0 ? "(PEM; --json has it)" : value);
	fputs("  ", out->out);
	terminal_put(out, STYLE_VALUE, text.text);
	if (is_inherited)
		terminal_put(out, STYLE_DIM, "  (from its block)");
	fputc('\n', out->out);
}

/* Print values as `set` takes them. @param inherited their names; may be
 * NULL. */
static void
print_values(const struct terminal *out, json_t *values,
    const json_t *inherited)
{
	for (void *at = json_object_iter(values); at != NULL;
	     at = json_object_iter_next(values, at)) {
		const char *name = json_object_iter_key(at);
		const json_t *value = json_object_iter_value(at);
		const json_t *first = json_array_get(value, 0);
		bool is_inherited = false;
		char point[64];
		for (size_t i = 0; i < json_array_size(inherited); i++) {
			const char *other =
			    json_string_value(json_array_get(inherited, i));
			is_inherited |= other != NULL &&
			    strcmp(other, name) == 0;
		}
		snprintf(point, sizeof point, "%.6f,%.6f",
		    json_number_value(first),
		    json_number_value(json_array_get(value, 1)));
		if (json_is_string(value) || json_is_number(first))
			print_value(out, name,
			    first != NULL ? point : json_string_value(value),
			    is_inherited);
		for (size_t i = 0; json_is_string(json_array_get(value, i));
		     i++)
			print_value(out, name,
			    json_string_value(json_array_get(value, i)),
			    is_inherited);
	}
}

static void
print_heading(const struct terminal *out, const char *text)
{
	fputc('\n', out->out);
	terminal_put(out, STYLE_TITLE, text);
	fputc('\n', out->out);
}

static void
print_public(const struct terminal *out, const json_t *number)
{
	static const char *const kinds[] = { "port", "all" };
	const json_t *carrier = json_object_get(number, "carrier");
	const json_t *locks = json_object_get(number, "locks");
	json_t *values = json_object_get(number,
	    carrier != NULL ? "properties" : "published");

	if (values == NULL)
		return;
	print_heading(out, "public");
	if (carrier != NULL)
		print_value(out, "ocn", rest_text(carrier, "ocn"), false);
	print_values(out, values, json_object_get(number, "inherited"));
	for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++) {
		if (json_is_true(json_object_get(locks, kinds[i])))
			print_value(out, "lock", kinds[i], false);
	}
}

static void
print_private(const struct terminal *out, const json_t *number)
{
	json_t *subscriber = json_object_get(number, "subscriber");
	const json_t *code = json_object_get(number, "port_code");
	const bool has_pin = json_is_true(json_object_get(number, "has_pin"));
	struct reason text;

	if (json_object_size(subscriber) == 0 && code == NULL && !has_pin)
		return;
	print_heading(out, "subscriber, not public");
	print_values(out, subscriber, NULL);
	if (has_pin)
		print_line(out, "  ", "has a PIN", "");
	reason_set(&text, "port code for %s until %s, made by the %s",
	    rest_text(code, "for"), rest_text(code, "expires"),
	    rest_text(code, "by"));
	if (code != NULL)
		print_line(out, "  ", text.text, "");
}

/* Whether the registry knows nothing of a number, not even its pool. */
static bool
is_unknown(const json_t *number)
{
	static const char *const members[] = { "carrier", "aging_until",
		"reserved", "block", "pool", "published", "delegated",
		"redirected" };

	for (size_t i = 0; i < sizeof members / sizeof members[0]; i++) {
		if (json_object_get(number, members[i]) != NULL)
			return false;
	}
	return true;
}

static int
show_number(const struct tool *tool, const char *text)
{
	const struct terminal out = terminal_of(stdout);
	json_t *number;

	int code = rest_json(tool, &number, "GET", NULL, NULL, "/v1/numbers/%s",
	    text);
	if (code != EXIT_DONE)
		return code;
	if (is_unknown(number)) {
		fprintf(stderr,
		    "e164ctl: %s: the registry has no records of it\n", text);
		code = EXIT_REFUSED;
	}
	if (tool_flag(tool, "json")) {
		rest_print(number);
	} else if (code == EXIT_DONE) {
		print_summary(&out, number);
		print_public(&out, number);
		print_private(&out, number);
	}
	json_decref(number);
	return code;
}

static int
show_name(const struct tool *tool, const char *name)
{
	json_t *query = json_pack("{ss}", "name", name);
	uint64_t n_records;

	if (query == NULL || tool_flag(tool, "json")) {
		json_decref(query);
		return tool_usage(tool,
		    "'%.100s' is not a number; expected one such as "
		    "+12015550123 or '1201555*'",
		    name);
	}
	const int code = export_records(tool, query, &n_records);
	if (code != EXIT_DONE || n_records > 0)
		return code;
	fprintf(stderr, "e164ctl: %s: the registry has no records of it\n",
	    name);
	return EXIT_REFUSED;
}

static int
show_range(const struct tool *tool, const char *text)
{
	char number[RANGE_TEXT];
	struct range range;

	int code = answer_fetch_range(tool, &range, text);
	if (range_size(range) > RANGE_NUMBERS_MAX)
		return tool_usage(tool,
		    "expected at most %d numbers; 'e164ctl list' shows more",
		    RANGE_NUMBERS_MAX);
	while (range_size(range) > 0 &&
	    (code == EXIT_DONE || code == EXIT_REFUSED)) {
		const int shown = show_number(tool,
		    range_format(number, range_take(&range, 1)));
		code = shown != EXIT_DONE ? shown : code;
		if (range_size(range) > 0 && !tool_flag(tool, "json"))
			putchar('\n');
	}
	return code;
}

int
run_show(const struct tool *tool)
{
	json_t *spelling = NULL;

	if (!tool_expect(tool, 1, 1, "one number, block, range or name"))
		return EXIT_USAGE;
	if (tool_flag(tool, "at"))
		return history_show_at(tool);
	const char *text = tool->args[0];
	/* "*.1" and "1.0.2.1." are names */
	if (!number_is_spelling(text) || text[0] == '*' ||
	    text[strlen(text) - 1] == '.')
		return show_name(tool, text);
	if (strstr(text, "..") != NULL)
		return show_range(tool, text);
	int code = rest_json(tool, &spelling, "GET",
	    json_pack("{ss}", "text", text), NULL, "/v1/spelling");
	if (code == EXIT_DONE)
		code = show_number(tool, rest_text_at(spelling, "numbers", 0));
	json_decref(spelling);
	return code;
}
