/*
 * `show`: prints a number or block, or the records of any other name.
 */
#include "e164ctl/answer.h"
#include "e164ctl/certificates.h"
#include "e164ctl/export.h"
#include "e164ctl/history.h"
#include "e164ctl/rest.h"
#include "e164ctl/terminal.h"
#include "e164ctl/number_list.h"

#include <ctype.h>
#include <string.h>

/* Print a line of the summary, unless its text is empty.
 * @param more follows after a comma, unless it is empty. */
static void
print_line(const struct terminal *out, const char *label, const char *text, const char *more)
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
print_carrier(const struct terminal *out, const char *label, const json_t *carrier)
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
	struct reason text;

	if (delegated[0] != '\0')
		reason_set(&text,
		    "from other servers: all numbers that begin with %s are delegated", delegated);
	else if (json_is_true(json_object_get(number, "stored")))
		reason_set(&text, "its own records");
	else
		reason_set(&text, "no records of its own");
	print_line(out, "answer ", text.text, "");
}

static void
print_block(const struct terminal *out, const char *label, const json_t *block)
{
	print_line(out, label, rest_text(block, "number"),
	    rest_text(json_object_get(block, "carrier"), "ocn"));
}

static void
print_surroundings(const struct terminal *out, const json_t *number)
{
	const json_t *allocation = json_object_get(number, "allocation");
	const json_t *block = json_object_get(number, "block");
	const char *allocated = rest_text(allocation, "number");

	print_line(out, "extension of ", rest_text(number, "extension_of"), "");
	if (strlen(rest_text(block, "number")) > strlen(allocated)) {
		print_block(out, "in sub-block ", block);
		block = allocation;
	}
	print_block(out, "in block ", block);
	if (strchr(allocated, '*') == NULL)
		print_carrier(out, "allocated to ", json_object_get(allocation, "carrier"));
	print_line(out, "in pool ", rest_text(number, "pool"), "");
	print_line(out, "digits ", rest_text(number, "digits"), "");
}

static void
print_summary(const struct terminal *out, const json_t *number)
{
	const json_t *carrier = json_object_get(number, "carrier");
	const char *remark = "";
	const char *until = rest_text(number, "aging_until");
	struct reason status;

	terminal_put(out, STYLE_TITLE, rest_text(number, "number"));
	fputc('\n', out->out);
	reason_set(&status, "%s%s%s", rest_text(number, "status"),
	    until[0] != '\0' ? " until " : "", until);
	if (json_is_true(json_object_get(number, "ported")))
		remark = "ported";
	else if (strcmp(rest_text(number, "kind"), "sub-block") == 0)
		remark = "a sub-block";
	print_line(out, "status ", status.text, remark);
	print_line(out, "reason ", rest_text(number, "reserved"), "");
	if (carrier == NULL && json_object_get(number, "delegated") == NULL)
		print_line(out, "holder ", "nobody", "");
	print_carrier(out, "holder ", carrier);
	print_carrier(out, "last holder ", json_object_get(number, "last_carrier"));
	print_line(out, "last released ", rest_text(number, "last_released"), "");
	print_surroundings(out, number);
	print_line(out, "name   ", rest_text(number, "domain"), "");
	print_source(out, number);
	print_line(out, "dials  ", rest_text(number, "uri"), "");
}

static bool
has_name(const json_t *names, const char *name)
{
	for (size_t i = 0; json_is_string(json_array_get(names, i)); i++) {
		if (strcmp(json_string_value(json_array_get(names, i)), name) == 0)
			return true;
	}
	return false;
}

/* Say where a property comes from. @return NULL if it is the number's own. */
static const char *
source_of(const json_t *number, const char *name)
{
	if (has_name(json_object_get(number, "from_carrier"), name))
		return "  (from its carrier)";
	if (!has_name(json_object_get(number, "inherited"), name))
		return NULL;
	if (json_object_get(number, "extension_of") != NULL)
		return "  (from the number that it extends)";
	return "  (from its block)";
}

static void
print_value(const struct terminal *out, const char *name, const char *value, const char *source)
{
	struct reason text;

	/* a certificate has many lines */
	reason_set(
	    &text, "%s=%s", name, strncmp(value, "-----", 5) == 0 ? "(PEM; --json has it)" : value);
	fputs("  ", out->out);
	terminal_put(out, STYLE_VALUE, text.text);
	if (source != NULL)
		terminal_put(out, STYLE_DIM, source);
	fputc('\n', out->out);
}

/* Print values as `set` takes them. @param number whose properties they are, or
 * NULL. */
static void
print_values(const struct terminal *out, json_t *values, const json_t *number)
{
	for (void *at = json_object_iter(values); at != NULL;
	     at = json_object_iter_next(values, at)) {
		const char *name = json_object_iter_key(at);
		const json_t *value = json_object_iter_value(at);
		const json_t *first = json_array_get(value, 0);
		const char *source = source_of(number, name);
		char point[64];
		snprintf(point, sizeof point, "%.6f,%.6f", json_number_value(first),
		    json_number_value(json_array_get(value, 1)));
		if (json_is_string(value) || json_is_number(first))
			print_value(
			    out, name, first != NULL ? point : json_string_value(value), source);
		for (size_t i = 0; json_is_string(json_array_get(value, i)); i++)
			print_value(out, name, json_string_value(json_array_get(value, i)), source);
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
	json_t *values = json_object_get(number, carrier != NULL ? "properties" : "published");

	if (values == NULL)
		return;
	print_heading(out, "public");
	if (carrier != NULL)
		print_value(out, "ocn", rest_text(carrier, "ocn"), NULL);
	print_values(out, values, number);
	for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++) {
		if (json_is_true(json_object_get(locks, kinds[i])))
			print_value(out, "lock", kinds[i], NULL);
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
	reason_set(&text, "port code for %s until %s, made by the %s", rest_text(code, "for"),
	    rest_text(code, "expires"), rest_text(code, "by"));
	if (code != NULL)
		print_line(out, "  ", text.text, "");
}

/* Whether the registry knows nothing of a number, not even its pool. */
static bool
is_unknown(const json_t *number)
{
	static const char *const members[] = { "carrier", "aging_until", "reserved", "block",
		"pool", "published", "delegated" };

	for (size_t i = 0; i < sizeof members / sizeof members[0]; i++) {
		if (json_object_get(number, members[i]) != NULL)
			return false;
	}
	return !json_is_true(json_object_get(number, "stored"));
}

static int
show_number(const struct tool *tool, const char *text)
{
	const struct terminal out = terminal_of(stdout);
	json_t *number;

	int code = rest_json(tool, &number, "GET", NULL, NULL, "/v1/numbers/%s", text);
	if (code != EXIT_DONE)
		return code;
	if (is_unknown(number)) {
		fprintf(stderr, "e164ctl: %s: the registry has no records of it\n", text);
		code = EXIT_REFUSED;
	}
	if (tool_flag(tool, "json")) {
		rest_print(number);
	} else if (code == EXIT_DONE) {
		print_summary(&out, number);
		print_public(&out, number);
		certificates_print(number);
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
		    "'%.100s' is not a number; expected one such as +12015550123 or '1201555*'",
		    name);
	}
	const int code = export_records(tool, query, &n_records);
	if (code != EXIT_DONE || n_records > 0)
		return code;
	fprintf(stderr, "e164ctl: %s: the registry has no records of it\n", name);
	return EXIT_REFUSED;
}

static int
show_item(const struct tool *tool, const json_t *item)
{
	const char *first = rest_text(item, "first");
	const char *last = rest_text(item, "last");
	struct range range = { .is_block = false };
	char number[RANGE_TEXT];
	int code = EXIT_DONE;

	if (strchr(rest_text(item, "number"), '*') != NULL ||
	    tn_parse(&range.first, first, strlen(first), NULL) != OK ||
	    tn_parse(&range.last, last, strlen(last), NULL) != OK)
		return show_number(tool, rest_text(item, "number"));
	if (range_size(range) > RANGE_NUMBERS_MAX)
		return tool_usage(tool, "expected at most %d numbers; 'e164ctl list' shows more",
		    RANGE_NUMBERS_MAX);
	while (range_size(range) > 0 && (code == EXIT_DONE || code == EXIT_REFUSED)) {
		const int shown = show_number(tool, range_format(number, range_take(&range, 1)));
		code = shown != EXIT_DONE ? shown : code;
		if (range_size(range) > 0 && !tool_flag(tool, "json"))
			putchar('\n');
	}
	return code;
}

/* Whether an argument is a domain name, such as "ns1", "*.1" or "1.0.2.1.". */
static bool
is_name(const char *text)
{
	if (text[0] == '\0' || strpbrk(text, "+: ") != NULL)
		return false;
	for (const char *c = text; *c != '\0'; c++) {
		if (isalpha((uint8_t)*c) || *c == '@')
			return true;
	}
	return text[0] == '*' || text[strlen(text) - 1] == '.';
}

int
run_show(const struct tool *tool)
{
	static const char expected[] = "one number, block, range or name";

	if (!tool_expect(tool, 1, tool_flag(tool, "at") ? 1 : SIZE_MAX, expected))
		return EXIT_USAGE;
	if (tool_flag(tool, "at"))
		return history_show_at(tool);
	if (tool->n_args == 1 && is_name(tool->args[0]))
		return show_name(tool, tool->args[0]);
	json_t *list = json_array();
	int code = number_list_of_args(tool, list, tool->n_args);
	if (code == EXIT_DONE && json_array_size(list) != 1)
		code = tool_usage(tool, "expected %s", expected);
	if (code == EXIT_DONE)
		code = show_item(tool, json_array_get(list, 0));
	json_decref(list);
	return code;
}
