/*
 * `list`, `routes`, `available` and `report`: the commands that print pages of a list.
 */
#include "base/text.h"
#include "csv/date_spelling.h"
#include "e164ctl/client/rest.h"
#include "e164ctl/commands/compare.h"
#include "e164ctl/commands/export.h"
#include "e164ctl/input/value_name.h"
#include "e164ctl/output/answer.h"
#include "e164ctl/output/listing.h"
#include "e164ctl/output/terminal.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

enum {
	LIST_COUNT = 1000,    /* the default of --limit */
	AVAILABLE_COUNT = 10, /* the default of --count */
	LIMIT_MAX = 100000,
	STOCK_NAMES_MAX = 5,     /* of `report --by` */
	STOCK_PAGE_ROWS = 20000, /* the registrar counts everything again for each page */
};

#define QUOTE_COLUMNS "RESERVED FOR=reserved_for,RESERVED UNTIL=reserved_until"

/* Consecutive numbers whose other cells are equal. The table shows them in one row. */
struct run {
	json_t *first;
	json_t *last;
};

/* What `list` and `routes` remember from one item to the next. */
struct rows {
	struct run run;
	uint64_t n_suspended;
	bool lacks_labels; /* some labels have got no column */
};

/* Fetch at most `limit` items. A page's `note` says why it is empty, so it is kept only if all are.
 * @param query consumed.
 * @return the exit code. */
static int
fetch(struct listing *listing, const char *path, json_t *query, size_t limit)
{
	listing->prints_page = true;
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
columns_of(const json_t *query, bool is_csv)
{
	const char *status = json_string_value(json_object_get(query, "status"));

	for (size_t i = 0; i < json_array_size(json_object_get(query, "where")); i++) {
		if (text_begins_with(rest_text_at(query, "where", i), "reserved_for="))
			return "NUMBER=number," QUOTE_COLUMNS;
	}
	if (status != NULL && strcmp(status, "aging") == 0)
		return "NUMBER=number,LAST HOLDER=last_carrier.ocn,AGING UNTIL=aging_until";
	if (status != NULL && strcmp(status, "reserved") == 0)
		return "NUMBER=number,REASON=reserved," QUOTE_COLUMNS;
	/* For a number without a holder, the table falls back to the values that DNS publishes for
	 * it. CSV does not, because its output may be imported again. */
	if (is_csv)
		return "NUMBER=number,OCN=carrier.ocn,CNAM=cnam,ROUTE=route,LRN=lrn,ASSIGNEE="
		       "assignee";
	return "NUMBER=number,OCN=carrier.ocn,CNAM=cnam|published.cnam,"
	       "ROUTE=suspension|call_routes.route|route|published.route,LRN=lrn|published.lrn,"
	       "ASSIGNEE=assignee";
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

/* Give the table a column for each label of an item. */
static void
add_label_columns(struct listing *listing, json_t *item)
{
	struct rows *rows = listing->arg;

	for (void *at = json_object_iter(item); at != NULL; at = json_object_iter_next(item, at)) {
		const char *name = json_object_iter_key(at);
		if (value_name_is_label(name) && !table_add_column(listing->table, name, true))
			rows->lacks_labels = true;
	}
}

/* Like listing_end, for a table with the columns of add_label_columns. */
static int
end_with_labels(struct listing *listing, int code)
{
	const struct rows *rows = listing->arg;

	code = listing_end(listing, code);
	if (code == EXIT_DONE && rows->lacks_labels)
		fputs("note: there are more labels than columns; --json has all\n", stderr);
	return code;
}

/* Give a suspended number the member `suspension`, which the table shows in place of the route. */
static void
mark_suspension(json_t *item)
{
	const char *route =
	    rest_text(json_array_get(json_object_get(item, "call_routes"), 0), "route");

	if (json_object_get(item, "suspended") == NULL)
		return;
	if (route[0] == '\0')
		route = rest_text(item, "route");
	json_object_set_new(item, "suspension",
	    route[0] == '\0' ? json_string("SUSPENDED") :
			       json_sprintf("SUSPENDED, parked: %s", route));
}

static void
add_to_run(struct listing *listing, json_t *item)
{
	struct run *run = &((struct rows *)listing->arg)->run;

	mark_suspension(item);
	if (!tool_flag(listing->tool, "show"))
		add_label_columns(listing, item);
	if (run->first == NULL || !is_next_number(run->last, item) ||
	    !table_rows_equal(listing->table, run->first, item)) {
		end_run(run, listing->table);
		run->first = json_incref(item);
	}
	json_decref(run->last);
	run->last = json_incref(item);
}

static void
add_to_csv(struct listing *listing, json_t *item)
{
	struct rows *rows = listing->arg;

	rows->n_suspended += json_object_get(item, "suspended") != NULL;
	table_add(listing->table, item);
}

/* Add the columns that --show names. JSON has no table, and all values anyway.
 * @return the exit code. */
static int
add_named_columns(const struct listing *listing)
{
	char name[VALUE_NAME_CAP];

	for (const char *at = tool_value(listing->tool, "show"); at != NULL;) {
		const struct blob typed = { (const uint8_t *)at, strcspn(at, ",") };
		if (!value_name_read(name, typed))
			return value_name_refuse(listing->tool, name);
		if (listing->table != NULL && !table_add_column(listing->table, name, false))
			return tool_usage(listing->tool, "--show: too many columns; use --json");
		at = at[typed.len] == ',' ? at + typed.len + 1 : NULL;
	}
	return EXIT_DONE;
}

int
run_list(const struct tool *tool)
{
	const bool is_csv = table_wants_csv(tool);
	struct rows rows = { .n_suspended = 0 };
	struct listing listing = {
		.tool = tool, .add = is_csv ? add_to_csv : add_to_run, .arg = &rows
	};
	uint64_t limit = LIST_COUNT;
	json_t *query;

	if (!tool_integer(tool, "limit", &limit, 1, LIMIT_MAX) ||
	    (query = export_query(tool)) == NULL)
		return EXIT_USAGE;
	copy_option(tool, query, "status");
	listing.columns = columns_of(query, is_csv);
	listing_begin(&listing);
	int code = add_named_columns(&listing);
	if (code == EXIT_DONE)
		code = fetch(&listing, "/v1/numbers", json_incref(query), limit);
	json_decref(query);
	const bool has_more = json_object_get(listing.page, "next") != NULL;
	end_run(&rows.run, listing.table);
	code = end_with_labels(&listing, code);
	if (code == EXIT_DONE)
		export_warn_of_suspended(rows.n_suspended);
	if (has_more)
		fputs("note: there are more; raise --limit, or use 'export'\n", stderr);
	return code;
}

static void
add_entry(struct listing *listing, json_t *item)
{
	add_label_columns(listing, item);
	table_add(listing->table, item);
}

int
run_routes(const struct tool *tool)
{
	static const char path[] = "/v1/routes";
	json_t *query = export_query(tool);
	struct rows rows = { .lacks_labels = false };
	struct listing listing = { .tool = tool,
		.columns = "PREFIX=route_prefix,OCN=ocn,ROUTE=call_routes.route|route,LRN=lrn,"
			   "?CNAM=cnam,HOLDER=holder,UNUSED=unused",
		.add = add_entry,
		.arg = &rows };

	if (query == NULL)
		return EXIT_USAGE;
	if (table_wants_csv(tool))
		return table_download(tool, path, query);
	listing_begin(&listing);
	return end_with_labels(&listing, listing_fetch(&listing, path, query, SIZE_MAX));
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
	listing_begin(&listing);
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

/* Add --since or --until to a query. A date stays one, because it is a day of the report's time
 * zone. @return false after printing an error. */
static bool
copy_day(const struct tool *tool, json_t *query, const char *name)
{
	char time[RFC3339_TEXT];
	struct period period;

	if (!tool_time(tool, name, TOOL_REPORT, time))
		return false;
	if (time[0] != '\0' &&
	    !(date_spelling_read_period(&period, tool_value(tool, name), NULL) &&
		date_spelling_is_day(period)))
		json_object_set_new(query, name, json_string(time));
	else
		copy_option(tool, query, name);
	return true;
}

/* Add the totals to the table of a report, and print its days above it.
 * @param columns as for table_print. */
static void
add_summary(struct listing *listing, const char *columns)
{
	const json_t *page = listing->page;
	json_t *totals = json_object_get(page, "totals");
	const char *first = strchr(columns, '=') + 1;

	if (totals == NULL || listing->table == NULL)
		return;
	if (json_object_get(page, "date") != NULL)
		printf("On %s (%s)\n", rest_text(page, "date"), rest_text(page, "tz"));
	else
		printf("From %s to %s (%s)\n", rest_text(page, "since"), rest_text(page, "until"),
		    rest_text(page, "tz"));
	json_object_setn_new(totals, first, strcspn(first, ","), json_string("total"));
	table_add(listing->table, totals);
}

static int
print_report(const struct tool *tool, const char *path, const char *columns)
{
	const bool has_summary = tool_flag(tool, "summary");
	json_t *query = export_query(tool);

	if (query == NULL || !copy_day(tool, query, "since") || !copy_day(tool, query, "until")) {
		json_decref(query);
		return EXIT_USAGE;
	}
	copy_option(tool, query, "by");
	copy_option(tool, query, "tz");
	if (has_summary)
		json_object_set_new(query, "summary", json_true());
	struct listing listing = { .tool = tool,
		.columns = columns,
		.prefer = "count-prefix",
		.prints_page = has_summary };
	if (table_wants_csv(tool))
		return export_csv(tool,
		    &(struct rest_call){ .path = path, .query = query, .prefer = listing.prefer });
	listing_begin(&listing);
	const int code = listing_fetch(&listing, path, query, SIZE_MAX);
	add_summary(&listing, columns);
	return listing_end(&listing, code);
}

/* The names of `report --by`, as the API spells them. */
struct stock_names {
	char at[STOCK_NAMES_MAX][VALUE_NAME_CAP];
	size_t n;
};

/* Read --by, and add it to the query. The registrar checks the names.
 * @return false after printing an error. */
static bool
read_stock_names(struct stock_names *out, const struct tool *tool, json_t *query)
{
	char joined[STOCK_NAMES_MAX * VALUE_NAME_CAP];
	size_t joined_len = 0;

	out->n = 0;
	for (const char *at = tool_value(tool, "by"); at != NULL; out->n++) {
		const size_t len = strcspn(at, ",");
		if (out->n == STOCK_NAMES_MAX) {
			(void)tool_usage(tool, "--by: expected at most %d names", STOCK_NAMES_MAX);
			return false;
		}
		(void)value_name_read(out->at[out->n], (struct blob){ (const uint8_t *)at, len });
		joined_len += (size_t)snprintf(joined + joined_len, sizeof joined - joined_len,
		    "%s%s", out->n > 0 ? "," : "", out->at[out->n]);
		at = at[len] == ',' ? at + len + 1 : NULL;
	}
	if (out->n == 0 || json_object_set_new(query, "by", json_string(joined)) == 0)
		return true;
	(void)tool_usage(tool, "--by: expected text in UTF-8");
	return false;
}

/* Add a row of a report by value to the table. The cell for the i-th name is the member "i". */
static void
add_stock_row(struct listing *listing, json_t *row)
{
	const struct stock_names *names = listing->arg;
	const json_t *values = json_object_get(row, "values");

	for (size_t i = 0; i < names->n; i++) {
		const char *name = names->at[i];
		json_t *cell = json_object_get(values, name);
		if (strcmp(name, "block") == 0 || strcmp(name, "number") == 0)
			cell = json_object_get(row, "number");
		else if (cell == NULL)
			cell = json_object_get(row, "ocn");
		(void)json_object_set(row, (const char[]){ (char)('0' + i), '\0' }, cell);
	}
	table_add(listing->table, row);
}

/* Print a report by value as a table, or as JSON. @param query consumed. */
static int
print_stock_pages(const struct tool *tool, json_t *query, struct stock_names *names)
{
	enum { HEAD_MAX = 60 };
	static const char counts[] = "SIZE=size,ASSIGNED=assigned,ALLOCATED=allocated,?AGING=aging,"
				     "?RESERVED=reserved,?PORTED=ported,?USED%=utilization";
	char columns[STOCK_NAMES_MAX * (HEAD_MAX + sizeof "=0,") + sizeof counts];
	struct listing listing = { .tool = tool,
		.columns = columns,
		.add = add_stock_row,
		.arg = names,
		.page_max = STOCK_PAGE_ROWS };
	char *end = columns;

	for (size_t i = 0; i < names->n; i++) {
		const char *name = names->at[i];
		/* A head must not be empty, or have the signs that separate the columns. */
		for (size_t j = 0;
		    j == 0 || (j < HEAD_MAX && name[j - 1] != '\0' && name[j] != '\0'); j++)
			*end++ = (char)(strchr("=?_", name[j]) != NULL ? ' ' :
									 toupper((uint8_t)name[j]));
		end += snprintf(end, sizeof "=0,", "=%c,", (char)('0' + i));
	}
	memcpy(end, counts, sizeof counts);
	listing_begin(&listing);
	return listing_end(
	    &listing, listing_fetch(&listing, "/v1/reports/utilization", query, SIZE_MAX));
}

static int
report_stock(const struct tool *tool)
{
	const char *format = tool_value(tool, "format");
	struct rest_call call = { .path = "/v1/reports/utilization", .out = stdout };
	struct stock_names names;

	if (tool_flag(tool, "since") || tool_flag(tool, "until"))
		return tool_usage(tool,
		    "a report by value or status counts the numbers as they are now: leave out "
		    "--since and --until");
	if (tool_flag(tool, "summary") || tool_flag(tool, "tz"))
		return tool_usage(tool,
		    "a report by value or status has no summary: leave out --summary and --tz");
	if (tool_flag(tool, "compare") &&
	    (tool_flag(tool, "by") || tool_flag(tool, "json") ||
		(format != NULL && !table_wants_csv(tool))))
		return tool_usage(tool,
		    "--compare prints single numbers as CSV: leave out --by, --format and --json");
	if ((call.query = export_query(tool)) == NULL)
		return EXIT_USAGE;
	copy_option(tool, call.query, "status");
	if (tool_flag(tool, "compare"))
		return compare_with_report(tool, call.query);
	if (!read_stock_names(&names, tool, call.query)) {
		json_decref(call.query);
		return EXIT_USAGE;
	}
	if (table_wants_csv(tool))
		return table_download(tool, call.path, call.query);
	if (format == NULL || strcmp(format, "prometheus") != 0)
		return print_stock_pages(tool, call.query, &names);
	copy_option(tool, call.query, "format");
	const int code = rest_run(tool, &call);
	json_decref(call.answer);
	return code;
}

int
run_report(const struct tool *tool)
{
	const char *by = tool_value(tool, "by");
	const char *format = tool_value(tool, "format");

	if (tool_flag(tool, "column") && !tool_flag(tool, "compare"))
		return tool_usage(tool, "--column describes the file of --compare: add that");
	if (tool_flag(tool, "until") && (by == NULL || strcmp(by, "pool") != 0))
		return tool_usage(tool,
		    "a report counts the numbers as they are now: leave out --until. It only sets "
		    "the period of the forecast, with --by pool");
	if (tool_flag(tool, "where") || tool_flag(tool, "status") || tool_flag(tool, "compare") ||
	    (format != NULL && strcmp(format, "prometheus") == 0) ||
	    (by != NULL && strcmp(by, "pool") != 0 && strcmp(by, "block") != 0 &&
		strcmp(by, "carrier") != 0))
		return report_stock(tool);
	if (tool_flag(tool, "summary"))
		return print_report(tool, "/v1/reports/utilization",
		    "OCN=ocn,NAME=name,SIZE=size,ASSIGNED=assigned,?ALLOCATED=allocated,?AGING="
		    "aging,"
		    "?RESERVED=reserved,?PORTED=ported,USED%=utilization");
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

#define PORT_TOTALS                                                                                \
	"PORTED OUT=ported_out,STOPPED=stopped,REFUSED=refused,PORTED IN=ported_in,"               \
	"DISPUTED=disputed,BY TIMER=by_timer,UNASSIGNED=unassigned"
#define PORT_OUTCOMES                                                                              \
	"OUTCOME=outcome,ENDED BY=ended_by,REASON=reason,ORDERS=orders,NUMBERS=numbers,"           \
	"UNASSIGNED=unassigned"

static const char *
port_columns(const char *by, bool has_names)
{
	if (by != NULL && strcmp(by, "day") == 0)
		return "DAY=day," PORT_TOTALS;
	if (by != NULL)
		return has_names ? "OCN=ocn,NAME=name," PORT_TOTALS : "OCN=ocn," PORT_TOTALS;
	if (has_names)
		return "LOSING=losing,?NAME=losing_name,GAINING=gaining,?NAME=gaining_"
		       "name," PORT_OUTCOMES;
	return "LOSING=losing,GAINING=gaining," PORT_OUTCOMES;
}

int
run_report_ports(const struct tool *tool)
{
	return print_report(tool, "/v1/reports/ports",
	    port_columns(tool_value(tool, "by"), tool_flag(tool, "summary")));
}
