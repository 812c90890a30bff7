/*
 * `show`: prints a number or block, or the records of any other name.
 */
#include "e164ctl/client/rest.h"
#include "e164ctl/commands/export.h"
#include "e164ctl/commands/history.h"
#include "e164ctl/input/certificates.h"
#include "e164ctl/input/number_list.h"
#include "e164ctl/input/value_name.h"
#include "e164ctl/output/answer.h"
#include "e164ctl/output/layout.h"
#include "e164ctl/commands/show_list.h"
#include "e164ctl/output/wording.h"

#include "csv/values.h"
#include "model/range.h"

#include <ctype.h>
#include <string.h>

static void
print_carrier(const char *label, const json_t *carrier)
{
	struct reason text;

	layout_field(label, wording_carrier(&text, carrier));
}

static void
print_block(const json_t *block)
{
	const json_t *carrier = json_object_get(block, "carrier");
	struct reason name;
	struct reason text;

	reason_set(&text, "%s%s%s", rest_text(block, "number"), carrier != NULL ? ", " : "",
	    wording_carrier(&name, carrier));
	layout_field("Block", text.text);
}

static const json_t *
served_values(const json_t *number)
{
	const bool has_holder = json_object_get(number, "carrier") != NULL;

	return has_holder ? number : json_object_get(number, "published");
}

static void
print_surroundings(const json_t *number)
{
	const json_t *allocation = json_object_get(number, "allocation");
	const char *allocated = rest_text(allocation, "number");
	const char *followed = rest_text(number, "extension_of");
	const bool is_shortened = strlen(followed) > strlen(rest_text(number, "number"));

	layout_field(is_shortened ? "Short for" : "Extension of", followed);
	print_block(json_object_get(number, "block"));
	if (strchr(allocated, '*') == NULL)
		print_carrier("Allocated to", json_object_get(allocation, "carrier"));
	if (strcmp(rest_text(allocation, "locality"),
		rest_text(served_values(number), "locality")) != 0)
		layout_field("Block's locality", rest_text(allocation, "locality"));
	layout_field("Pool", rest_text(number, "pool"));
	layout_field("Digits", rest_text(number, "digits"));
}

static void
print_title(const json_t *number)
{
	const char *delegated = rest_text(number, "delegated");
	struct reason holder;

	if (wording_carrier(&holder, json_object_get(number, "carrier"))[0] == '\0')
		reason_set(&holder, "%s", delegated[0] != '\0' ? "delegated" : "no holder");
	layout_title(rest_text(number, "formatted"), holder.text);
	putchar('\n');
}

static bool
is_suspended(const json_t *number)
{
	return json_object_get(number, "suspended") != NULL;
}

static void
print_reservation(const json_t *number)
{
	const char *quote = rest_text(number, "reserved_for");
	char until[RFC3339_TEXT];
	struct reason text;

	if (wording_time(until, rest_text(number, "reserved_until"))[0] == '\0')
		reason_set(&text, "%s, without an end", quote);
	else
		reason_set(&text, "%s, until %s UTC", quote, until);
	if (quote[0] != '\0')
		layout_field("Reserved for", text.text);
}

static void
print_status(const json_t *number)
{
	const json_t *locks = json_object_get(number, "locks");
	const char *until = rest_text(number, "aging_until");
	const char *delegated = rest_text(number, "delegated");
	struct reason text;

	reason_set(&text, "%s%s%s%s%s%s%s%s", rest_text(number, "status"),
	    until[0] != '\0' ? " until " : "", until, is_suspended(number) ? ", SUSPENDED" : "",
	    rest_flag(number, "ported") ? ", ported" : "",
	    strcmp(rest_text(number, "kind"), "entry") == 0 ? ", an entry in its holder's table" :
							      "",
	    rest_flag(locks, "port") ? ", locked against ports" : "",
	    rest_flag(number, "frozen") ? ", frozen" : "");
	layout_field("Status", text.text);
	print_reservation(number);
	layout_field("Reason", rest_text(number, "reserved"));
	print_carrier("Last holder", json_object_get(number, "last_carrier"));
	layout_field("Last ported", rest_text(number, "last_ported"));
	layout_field("Last released", rest_text(number, "last_released"));
	reason_set(&text, "other servers answer for all numbers that begin with %s", delegated);
	if (delegated[0] != '\0')
		layout_field("Delegation", text.text);
}

/* Say where a value comes from. @return "" for the number's own value. */
static const char *
source_of(struct reason *text, const json_t *number, const char *name)
{
	if (strcmp(name, "backup_route") == 0 && rest_has_text(number, "inherited", name))
		/* A backup route is always inherited together with the route. */
		name = "route";
	const char *entry = rest_text(json_object_get(number, "from_entry"), name);

	reason_set(text, "(from the entry %s)", entry);
	if (entry[0] != '\0')
		return text->text;
	if (rest_has_text(number, "from_carrier", name))
		return "(carrier's default)";
	if (!rest_has_text(number, "inherited", name))
		return "";
	if (json_object_get(number, "extension_of") != NULL &&
	    (strcmp(name, "route") == 0 || strcmp(name, "lrn") == 0 ||
		strcmp(name, "suspended") == 0 || value_name_is_label(name)))
		return "(from the number that it follows)";
	return "(inherited)";
}

/* @return the label of a value, or its name if it has none. */
static const char *
label_of(const char *name)
{
	const struct value_type *type = value_type_find(name);

	return type != NULL && type->label[0] != '\0' ? type->label : name;
}

/* Pick the public or private values from an answer. @return a new object. */
static json_t *
select_values(const json_t *number, enum value_group group)
{
	json_t *values = number != NULL ? json_deep_copy(number) : json_object();

	values_keep_group(values, group);
	return values;
}

static void
print_value(const json_t *number, const char *name, const char *value)
{
	struct reason source;
	struct layout line = layout_label(label_of(name));

	/* Do not print a PEM certificate, because it has many lines. */
	layout_put(&line, STYLE_PLAIN, "%s",
	    text_begins_with(value, "-----") ? "(PEM; --json has it)" : value);
	layout_put(&line, STYLE_DIM, "%s", source_of(&source, number, name));
	if (is_suspended(number) &&
	    (strcmp(name, "route") == 0 || strcmp(name, "backup_route") == 0))
		layout_put(&line, STYLE_DIM, "(parked until it is resumed)");
	layout_end(&line);
}

/* Print each member of `values` on a line with its label.
 * @param number the registrar's description of the number, which says where each value comes from.
 * NULL if the values are not its members. */
static void
print_values(json_t *values, const json_t *number)
{
	for (void *at = json_object_iter(values); at != NULL;
	    at = json_object_iter_next(values, at)) {
		const char *name = json_object_iter_key(at);
		const json_t *value = json_object_iter_value(at);
		const json_t *first = json_array_get(value, 0);
		char point[64];
		snprintf(point, sizeof point, "%.6f,%.6f", json_number_value(first),
		    json_number_value(json_array_get(value, 1)));
		if (json_is_string(value) || json_is_number(first))
			print_value(number, name, first != NULL ? point : json_string_value(value));
		for (size_t i = 0; json_is_string(json_array_get(value, i)); i++)
			print_value(number, name, json_string_value(json_array_get(value, i)));
	}
}

/* Whether a carrier holds a number for which DNS has no NAPTR record. This is false for a block,
 * because the numbers in it may have routes of their own. */
static bool
lacks_route(const json_t *number)
{
	/* An unassigned number with records of its own may have a CNAME, which the API does not
	 * describe. So we cannot tell that it lacks a route. */
	if (rest_flag(number, "stored") && strcmp(rest_text(number, "status"), "allocated") == 0)
		return false;
	return json_object_get(number, "carrier") != NULL &&
	    strchr(rest_text(number, "number"), '*') == NULL &&
	    json_object_get(number, "uri") == NULL &&
	    json_array_size(json_object_get(number, "naptr")) == 0;
}

static void
print_public(const json_t *number)
{
	const json_t *carrier = json_object_get(number, "carrier");
	json_t *values = select_values(served_values(number), GROUP_PUBLIC);

	if (is_suspended(number) && json_object_get(number, "uri") == NULL)
		layout_field("Calls go to", "nowhere: it is suspended");
	else if (lacks_route(number))
		layout_field("Calls go to", "nowhere: it has no route");
	else if (is_suspended(number) ||
	    strcmp(rest_text(number, "uri"), rest_text(values, "route")) != 0)
		layout_field("Calls go to", rest_text(number, "uri"));
	print_values(values, number);
	json_decref(values);
	layout_field("Status label", rest_text(served_values(number), "status_label"));
	layout_field("MCC", rest_text(carrier, "mcc"));
	layout_field("MNC", rest_text(carrier, "mnc"));
	layout_field("Inherit", rest_text(number, "inherit"));
}

static void
print_port_code(const struct tool *tool, const json_t *code)
{
	struct layout line = layout_label("Port code");
	json_t *carriers = json_object();
	char time[RFC3339_TEXT];

	layout_put(&line, STYLE_PLAIN, "for %s until %s UTC, issued by the %s",
	    wording_ocn(tool, carriers, rest_text(code, "for")),
	    wording_time(time, rest_text(code, "expires")), rest_text(code, "by"));
	layout_end(&line);
	json_decref(carriers);
}

static void
print_private(const struct tool *tool, const json_t *number)
{
	json_t *values = select_values(number, GROUP_PRIVATE);
	json_t *own = json_object_get(number, "private_x");
	const json_t *code = json_object_get(number, "port_code");
	const bool has_pin = rest_flag(number, "has_pin");

	if (json_object_size(values) + json_object_size(own) > 0 || code != NULL || has_pin)
		layout_heading("Not public");
	print_values(values, number);
	print_values(own, NULL);
	json_decref(values);
	if (has_pin)
		layout_field("PIN", "set");
	if (code != NULL)
		print_port_code(tool, code);
}

static void
print_number(const struct tool *tool, const json_t *number)
{
	const bool is_verbose = tool_flag(tool, "verbose");

	print_title(number);
	print_status(number);
	print_public(number);
	print_surroundings(number);
	if (is_verbose) {
		layout_field("DNS name", rest_text(number, "domain"));
		layout_field("Own records", rest_flag(number, "stored") ? "yes" : "no");
	}
	certificates_print(number, is_verbose);
	print_private(tool, number);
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

/* Fetch the description of a number. With a key, also ask for the day of its last port. A secondary
 * refuses that parameter, so the call is then repeated without it.
 * @param out gets the answer, which the caller frees with json_decref, or NULL after an error. */
static int
look_up(const struct tool *tool, json_t **out, const char *text)
{
	const bool is_formatted = !tool_flag(tool, "json");
	char path[REST_PATH_MAX];
	struct rest_call call = { .path = path,
		.query = json_pack(
		    "{sb,sb}", "formatted", is_formatted, "last_ported", rest_has_key(tool)),
		.is_quiet = true };

	snprintf(path, sizeof path, "/v1/numbers/%s", text);
	int code = rest_run(tool, &call);
	*out = code == EXIT_DONE ? json_incref(call.answer) : NULL;
	if (strcmp(rest_text(call.answer, "parameter"), "last_ported") == 0)
		code = rest_json(tool, out, "GET", json_pack("{sb}", "formatted", is_formatted),
		    NULL, "%s", path);
	else if (call.error[0] != '\0')
		answer_print_line(stderr, "e164ctl:", call.error);
	json_decref(call.answer);
	return code;
}

static int
show_number(const struct tool *tool, const char *text)
{
	json_t *number;

	int code = look_up(tool, &number, text);
	if (code != EXIT_DONE)
		return code;
	if (is_unknown(number)) {
		fprintf(stderr, "e164ctl: %s: the registry has no records of it\n", text);
		code = EXIT_REFUSED;
	}
	if (tool_flag(tool, "json"))
		rest_print(number);
	else if (code == EXIT_DONE)
		print_number(tool, number);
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

	if (tool_flag(tool, "list")) {
		if (tool->n_args > 0 || tool_flag(tool, "at") || tool_flag(tool, "json") ||
		    tool_flag(tool, "verbose"))
			return tool_usage(tool,
			    "--list prints CSV, and takes no number, --at, --json or --verbose");
		return show_list(tool, tool_value(tool, "list"));
	}
	if (!tool_expect(tool, 1, tool_flag(tool, "at") ? 1 : SIZE_MAX, expected))
		return EXIT_USAGE;
	if (tool_flag(tool, "at"))
		return history_show_at(tool);
	if (tool->n_args == 1 && is_name(tool->args[0]))
		return show_name(tool, tool->args[0]);
	json_t *list = json_array();
	int code = number_list_of_args(tool, list, tool->n_args);
	if (code == EXIT_DONE && json_array_size(list) != 1)
		code = tool_usage(tool,
		    "expected %s; for several numbers, use --list FILE (- is standard input)",
		    expected);
	if (code == EXIT_DONE)
		code = show_item(tool, json_array_get(list, 0));
	json_decref(list);
	return code;
}
