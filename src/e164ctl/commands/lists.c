/*
 * `list`, `routes`, `available` and `report`: the commands that print pages of a list.
 */
#include "e164ctl/client/rest.h"
#include "e164ctl/commands/export.h"
#include "e164ctl/output/answer.h"
#include "e164ctl/output/table.h"
#include "e164ctl/output/terminal.h"

#include <stdlib.h>
#include <string.h>

enum {
	PAGE_MAX = 1000,
	AVAILABLE_COUNT = 10, /* the default of --count */
	LIMIT_MAX = 100000,
};

/*
 * Fetch pages until `limit` items have arrived or the list ends.
 * @param out gets the last page, with the items of all pages in it. The caller frees it with
 * json_decref.
 * @param query consumed.
 * @return the exit code.
 */
static int
fetch(const struct tool *tool, json_t **out, const char *path, json_t *query, size_t limit)
{
	json_t *items = json_array();
	int code;

	*out = NULL;
	do {
		const size_t left = limit - json_array_size(items);
		json_object_set_new(
		    query, "limit", json_integer(left < PAGE_MAX ? (json_int_t)left : PAGE_MAX));
		json_object_set(query, "cursor", json_object_get(*out, "next"));
		json_decref(*out);
		code = rest_json(tool, out, "GET", json_copy(query), NULL, "%s", path);
		json_array_extend(items, json_object_get(*out, "items"));
	} while (json_object_get(*out, "next") != NULL && json_array_size(items) < limit);
	if (json_array_size(items) > 0)
		json_object_del(*out, "note");
	json_object_set_new(*out, "items", items);
	json_decref(query);
	return code;
}

/* Pass an option on as a parameter, if it is given. */
static void
copy_option(const struct tool *tool, json_t *query, const char *name)
{
	const char *value = tool_value(tool, name);

	if (value != NULL)
		json_object_set_new(query, name, json_string(value));
}

static const char *
columns_of(const char *status, bool is_csv)
{
	if (status != NULL && strcmp(status, "aging") == 0)
		return "NUMBER=number,LAST HOLDER=last_carrier.ocn,AGING UNTIL=aging_until";
	if (status != NULL && strcmp(status, "reserved") == 0)
		return "NUMBER=number,REASON=reserved";
	/* For a number without a holder, the table falls back to the values that DNS publishes for
	 * it. CSV does not, because its output may be imported again. */
	if (is_csv)
		return "NUMBER=number,OCN=carrier.ocn,CNAM=cnam,ROUTE=route,LRN=lrn,ASSIGNEE="
		       "assignee";
	return "NUMBER=number,OCN=carrier.ocn,CNAM=cnam|published.cnam,"
	       "ROUTE=call_routes.route|route|published.route,LRN=lrn|published.lrn,ASSIGNEE="
	       "assignee";
}

/* Whether the second item is the number after the first. */
static bool
is_next_number(const json_t *item, const json_t *next)
{
	const char *a = rest_text(item, "number");
	const char *b = rest_text(next, "number");

	return strlen(a) == strlen(b) && strchr(a, '*') == NULL && strchr(b, '*') == NULL &&
	    strtoull(a, NULL, 10) + 1 == strtoull(b, NULL, 10);
}

/* Print consecutive numbers whose other cells are equal as FIRST..LAST. */
static void
print_joined(const char *columns, const json_t *items)
{
	const char *others = strchr(columns, ',') + 1;
	json_t *rows = json_array();

	for (size_t i = 0; i < json_array_size(items);) {
		json_t *first = json_array_get(items, i);
		const json_t *last = first;
		const json_t *next;
		while ((next = json_array_get(items, ++i)) != NULL && is_next_number(last, next) &&
		    table_rows_equal(others, first, next))
			last = next;
		json_t *row = json_copy(first);
		if (last != first)
			json_object_set_new(row, "number",
			    json_sprintf(
				"%s..%s", rest_text(first, "number"), rest_text(last, "number")));
		json_array_append_new(rows, row);
	}
	table_print(columns, rows);
	json_decref(rows);
}

int
run_list(const struct tool *tool)
{
	const char *status = tool_value(tool, "status");
	uint64_t limit = PAGE_MAX;
	json_t *query;
	json_t *list;

	if (!tool_integer(tool, "limit", &limit, 1, LIMIT_MAX) ||
	    (query = export_query(tool)) == NULL)
		return EXIT_USAGE;
	copy_option(tool, query, "status");
	const int code = fetch(tool, &list, "/v1/numbers", query, limit);
	if (code == EXIT_DONE && tool_flag(tool, "json"))
		rest_print(list);
	else if (code == EXIT_DONE && table_wants_csv(tool))
		table_print_csv(columns_of(status, true), json_object_get(list, "items"));
	else if (code == EXIT_DONE)
		print_joined(columns_of(status, false), json_object_get(list, "items"));
	if (json_object_get(list, "next") != NULL)
		fputs("note: there are more; raise --limit, or use 'export'\n", stderr);
	json_decref(list);
	return code;
}

int
run_routes(const struct tool *tool)
{
	json_t *query = export_query(tool);

	if (query == NULL)
		return EXIT_USAGE;
	return table_list(tool, "/v1/routes", query,
	    "PREFIX=route_prefix,OCN=ocn,ROUTE=call_routes.route|route,LRN=lrn,?CNAM=cnam,"
	    "HOLDER=holder,UNUSED=unused");
}

/* Print the numbers. Except in CSV there is no heading, so that the output can be used in a
 * shell's command substitution. */
static void
print_available(const struct tool *tool, const json_t *items)
{
	json_t *rows = json_array();

	for (size_t i = 0; i < json_array_size(items); i++) {
		json_t *item = json_array_get(items, i);
		if (table_wants_csv(tool))
			json_array_append_new(rows, json_pack("{sO}", "number", item));
		else if (json_is_string(item))
			answer_print_line(stdout, "", json_string_value(item));
	}
	if (table_wants_csv(tool))
		table_print_csv("NUMBER=number", rows);
	json_decref(rows);
}

int
run_available(const struct tool *tool)
{
	uint64_t count = AVAILABLE_COUNT;
	uint64_t checked;
	json_t *query;
	json_t *list;

	if (!tool_expect(tool, 1, 1, "one prefix") ||
	    !tool_integer(tool, "count", &count, 1, LIMIT_MAX) ||
	    !tool_integer(tool, "digits", &checked, 1, TN_DIGITS_MAX) ||
	    (query = export_query(tool)) == NULL)
		return EXIT_USAGE;
	copy_option(tool, query, "digits");
	copy_option(tool, query, "pattern");
	copy_option(tool, query, "size");
	int code = fetch(tool, &list, "/v1/available", query, count);
	const json_t *items = json_object_get(list, "items");
	if (code == EXIT_DONE && tool_flag(tool, "json"))
		rest_print(list);
	else if (code == EXIT_DONE)
		print_available(tool, items);
	if (code == EXIT_DONE && json_array_size(items) == 0) {
		const struct terminal error = terminal_of(stderr);
		fputs("e164ctl: ", stderr);
		terminal_plain(&error, rest_text(list, "note"));
		fputc('\n', stderr);
		code = EXIT_REFUSED;
	}
	json_decref(list);
	return code;
}

static int
print_report(const struct tool *tool, const char *path, const char *columns)
{
	json_t *query;
	char since[RFC3339_TEXT];
	char until[RFC3339_TEXT];

	if (!tool_time(tool, "since", TOOL_REPORT, since) ||
	    !tool_time(tool, "until", TOOL_REPORT, until) || (query = export_query(tool)) == NULL)
		return EXIT_USAGE;
	copy_option(tool, query, "by");
	if (since[0] != '\0')
		json_object_set_new(query, "since", json_string(since));
	if (until[0] != '\0')
		json_object_set_new(query, "until", json_string(until));
	return table_list(tool, path, query, columns);
}

int
run_report(const struct tool *tool)
{
	return print_report(tool, "/v1/reports/utilization",
	    "KIND=kind,PREFIX=number,OCN=ocn,SIZE=size,ASSIGNED=assigned,?ALLOCATED=allocated,"
	    "?AGING=aging,?RESERVED=reserved,AVAILABLE=available,?PORTED=ported,USED%=utilization,"
	    "EXHAUSTED=exhaust_date");
}

int
run_report_activity(const struct tool *tool)
{
	return print_report(tool, "/v1/reports/activity",
	    "DAY=day,OCN=ocn,ALLOCATED=allocated,RELEASED=released,PORTED IN=ported_in,PORTED "
	    "OUT=ported_out,BY TIMER=by_timer,REJECTED=rejected,STOPPED=stopped");
}

int
run_report_ports(const struct tool *tool)
{
	const char *columns =
	    "LOSING=losing,GAINING=gaining,OUTCOME=outcome,ENDED BY=ended_by,REASON=reason,"
	    "ORDERS=orders,NUMBERS=numbers,UNASSIGNED=unassigned";

	if (tool_value(tool, "by") != NULL)
		columns = "OCN=ocn,PORTED OUT=ported_out,STOPPED=stopped,REFUSED=refused,PORTED "
			  "IN=ported_in,DISPUTED=disputed,BY TIMER=by_timer,UNASSIGNED=unassigned";
	return print_report(tool, "/v1/reports/ports", columns);
}
