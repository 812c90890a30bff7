/*
 * `list`, `routes`, `available` and `report`: the commands that print pages of a list.
 */
#include "e164ctl/client/rest.h"
#include "e164ctl/commands/export.h"
#include "e164ctl/output/answer.h"
#include "e164ctl/output/listing.h"
#include "e164ctl/output/terminal.h"

#include <stdlib.h>
#include <string.h>

enum {
	LIST_COUNT = 1000,    /* the default of --limit */
	AVAILABLE_COUNT = 10, /* the default of --count */
	LIMIT_MAX = 100000,
};

/* Consecutive numbers whose other cells are equal. The table shows them in one row. */
struct run {
	json_t *first;
	json_t *last;
};

/* Fetch at most `limit` items. A page's `note` says why it is empty, so it is kept only if all are.
 * @param query consumed.
 * @return the exit code. */
static int
fetch(struct listing *listing, const char *path, json_t *query, size_t limit)
{
	listing->prints_page = true;
	listing_begin(listing);
	const int code = listing_fetch(listing, path, query, limit);
	if (listing->n_items > 0)
		json_object_del(listing->page, "note");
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

/* Add the run to the table, as FIRST..LAST if it has several numbers, and empty it. */
static void
end_run(struct run *run, struct row_table *table)
{
	if (run->first != run->last)
		json_object_set_new(run->first, "number",
		    json_sprintf(
			"%s..%s", rest_text(run->first, "number"), rest_text(run->last, "number")));
	if (run->first != NULL)
		table_add(table, run->first);
	json_decref(run->first);
	json_decref(run->last);
	*run = (struct run){ NULL, NULL };
}

static void
add_to_run(struct listing *listing, json_t *item)
{
	struct run *run = listing->arg;

	if (run->first == NULL || !is_next_number(run->last, item) ||
	    !table_rows_equal(listing->table, run->first, item)) {
		end_run(run, listing->table);
		run->first = json_incref(item);
	}
	json_decref(run->last);
	run->last = json_incref(item);
}

int
run_list(const struct tool *tool)
{
	const bool is_csv = table_wants_csv(tool);
	struct run run = { NULL, NULL };
	struct listing listing = { .tool = tool,
		.columns = columns_of(tool_value(tool, "status"), is_csv),
		.add = is_csv ? NULL : add_to_run,
		.arg = &run };
	uint64_t limit = LIST_COUNT;
	json_t *query;

	if (!tool_integer(tool, "limit", &limit, 1, LIMIT_MAX) ||
	    (query = export_query(tool)) == NULL)
		return EXIT_USAGE;
	copy_option(tool, query, "status");
	int code = fetch(&listing, "/v1/numbers", query, limit);
	const bool has_more = json_object_get(listing.page, "next") != NULL;
	end_run(&run, listing.table);
	code = listing_end(&listing, code);
	if (has_more)
		fputs("note: there are more; raise --limit, or use 'export'\n", stderr);
	return code;
}

int
run_routes(const struct tool *tool)
{
	json_t *query = export_query(tool);

	if (query == NULL)
		return EXIT_USAGE;
	return listing_print(tool, "/v1/routes", query,
	    "PREFIX=route_prefix,OCN=ocn,ROUTE=call_routes.route|route,LRN=lrn,?CNAM=cnam,"
	    "HOLDER=holder,UNUSED=unused");
}

/* Print a number. Except in CSV there is no heading, so that the output can be used in a
 * shell's command substitution. */
static void
add_available(struct listing *listing, json_t *item)
{
	if (listing->table != NULL) {
		json_t *row = json_pack("{sO}", "number", item);
		table_add(listing->table, row);
		json_decref(row);
	} else if (json_is_string(item)) {
		answer_print_line(stdout, "", json_string_value(item));
	}
}

int
run_available(const struct tool *tool)
{
	uint64_t count = AVAILABLE_COUNT;
	uint64_t checked;
	json_t *query;
	struct listing listing = { .tool = tool,
		.columns = table_wants_csv(tool) ? "NUMBER=number" : NULL,
		.add = add_available };

	if (!tool_expect(tool, 1, 1, "one prefix") ||
	    !tool_integer(tool, "count", &count, 1, LIMIT_MAX) ||
	    !tool_integer(tool, "digits", &checked, 1, TN_DIGITS_MAX) ||
	    (query = export_query(tool)) == NULL)
		return EXIT_USAGE;
	copy_option(tool, query, "digits");
	copy_option(tool, query, "pattern");
	copy_option(tool, query, "size");
	int code = fetch(&listing, "/v1/available", query, count);
	json_t *list = json_incref(listing.page);
	code = listing_end(&listing, code);
	if (code == EXIT_DONE && listing.n_items == 0) {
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
	return listing_print(tool, path, query, columns);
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
