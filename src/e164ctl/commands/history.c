/*
 * The commands `history` and `show --at`. Events are printed as their pages arrive, because with
 * --follow the list never ends.
 *
 * An event's id has the form SLOT-RANK, such as 812-1. The slot is a position in the cluster's log
 * of changes, and the rank orders the events of one slot.
 */
#include "e164ctl/commands/history.h"

#include "e164ctl/client/rest.h"
#include "e164ctl/output/history_table.h"
#include "e164ctl/output/layout.h"
#include "e164ctl/output/table.h"
#include "e164ctl/output/terminal.h"
#include "e164ctl/output/wording.h"
#include "e164ctl/zonefile/rdata_text.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
	PAGE = 1000,
	/* How many events the table shows if neither --limit nor --since is given. */
	TABLE_LIMIT = 50,
	LIMIT_MAX = 100000,
	WAIT_S = 30,
	REFUSALS_MAX = 30, /* consecutive 503 answers that --follow tolerates */
};

/* --- raw changes */

static void
print_records(const struct terminal *out, char sign, const json_t *records)
{
	static uint8_t rdata[UINT16_MAX];
	static char text[RDATA_TEXT_MAX];

	for (size_t i = 0; i < json_array_size(records); i++) {
		const json_t *record = json_array_get(records, i);
		const uint16_t type = (uint16_t)rest_number(record, "type");
		const char *hex = rest_text(record, "rdata");
		size_t len = strnlen(hex, 2 * sizeof rdata) / 2;
		for (size_t k = 0; k < len; k++) {
			const char pair[] = { hex[2 * k], hex[2 * k + 1], '\0' };
			rdata[k] = (uint8_t)strtoul(pair, NULL, 16);
		}
		printf("    %c %" PRIu64 " %s ", sign, rest_number(record, "ttl"),
		    type_format(text, type));
		(void)rdata_format(text, type, (struct blob){ rdata, len });
		terminal_plain(out, text);
		putchar('\n');
	}
}

static void
print_request(json_t *request)
{
	const struct terminal out = terminal_of(stdout);
	const json_t *names = json_object_get(request, "names");
	const bool is_done = strcmp(rest_text(request, "result"), "done") == 0;

	terminal_put(&out, STYLE_DIM, rest_text(request, "time"));
	printf("  slot %" PRIu64 "  ", rest_number(request, "slot"));
	terminal_plain(&out, rest_text(request, "by"));
	fputs(" (", stdout);
	terminal_plain(&out, rest_text(request, "channel"));
	fputs(is_done ? ")  action " : ")  refused: ", stdout);
	terminal_plain(&out, rest_text(request, is_done ? "action_id" : "result"));
	puts(is_done && json_array_size(names) == 0 ? "\n  nothing changed" : "");
	for (size_t i = 0; i < json_array_size(names); i++) {
		const json_t *name = json_array_get(names, i);
		const char *number = rest_text(name, "number");
		fputs("  ", stdout);
		terminal_put(
		    &out, STYLE_VALUE, number[0] != '\0' ? number : rest_text(name, "name"));
		fputs(json_object_get(name, "part") != NULL ? ", " : "", stdout);
		terminal_plain(&out, rest_text(name, "part"));
		putchar('\n');
		print_records(&out, '-', json_object_get(name, "removed"));
		print_records(&out, '+', json_object_get(name, "added"));
	}
}

/* --- the command */

/* Add --since to the query. Its value is a time, or else a slot or an event id after which the list
 * begins. */
static bool
read_since(const struct tool *tool, json_t *query)
{
	const char *text = tool_value(tool, "since");
	char time[RFC3339_TEXT];

	if (text == NULL)
		return true;
	const size_t len = strspn(text, "0123456789");
	const char *rank = text + len + (text[len] == '-');
	if (len > 0 && rank[strspn(rank, "0123456789")] == '\0')
		return json_object_set_new(query, "cursor",
			   text[len] == '-' ?
			       json_string(text) :
			       json_sprintf("%llu-0", strtoull(text, NULL, 10) + 1)) == 0;
	return tool_time(tool, "since", TOOL_SINCE, time) &&
	    json_object_set_new(query, "since", json_string(time)) == 0;
}

/* @return NULL after printing an error. */
static json_t *
read_query(const struct tool *tool)
{
	char until[RFC3339_TEXT];

	if (table_wants_csv(tool) && (tool_flag(tool, "raw") || tool_flag(tool, "follow"))) {
		(void)tool_usage(tool, "--raw and --follow have no CSV form: use --format json");
		return NULL;
	}
	if (tool_flag(tool, "raw") &&
	    (tool_flag(tool, "until") || tool_flag(tool, "ocn") || tool_flag(tool, "type") ||
		tool_flag(tool, "by") || tool_flag(tool, "limit"))) {
		(void)tool_usage(tool, "--raw takes no --until, --ocn, --by, --type or --limit");
		return NULL;
	}
	if (!tool_expect(tool, 0, 1, "one number or block") ||
	    !tool_time(tool, "until", TOOL_UNTIL, until))
		return NULL;
	json_t *query = json_pack("{si,si,ss*,ss*,ss*,ss*,ss*}", "limit", PAGE, "wait",
	    tool_flag(tool, "follow") ? WAIT_S : 0, "number", tool->args[0], "carrier",
	    tool_value(tool, "ocn"), "key", tool_value(tool, "by"), "type",
	    tool_value(tool, "type"), "until", until[0] != '\0' ? until : NULL);
	if (query == NULL)
		(void)tool_usage(tool, "an argument is not UTF-8");
	else if (read_since(tool, query))
		return query;
	json_decref(query);
	return NULL;
}

/* Fetch a page. With --follow, wait for a registrar that restarts or lags. */
static int
fetch_page(const struct tool *tool, json_t *query, json_t **page)
{
	for (unsigned n = 0, n_refusals = 0;; n++, sleep(1)) {
		struct rest_call call = { .query = json_incref(query),
			.path = tool_flag(tool, "raw") ? "/v1/changes" : "/v1/events",
			.is_quiet = true };
		const int code = rest_run(tool, &call);
		*page = call.answer;
		if (code == EXIT_DONE)
			return code;
		const bool is_final = !tool_flag(tool, "follow") ||
		    (code != EXIT_NOT_RUNNING && call.status != 429 &&
			(call.status != 503 || ++n_refusals > REFUSALS_MAX));
		if ((n == 0 || is_final) && call.error[0] != '\0') {
			const struct terminal errors = terminal_of(stderr);
			fputs("e164ctl: ", stderr);
			terminal_plain(&errors, call.error);
			putc('\n', stderr);
		}
		if (is_final)
			return code;
		json_decref(call.answer);
	}
}

static void
print_page(struct history_table *table, const json_t *items)
{
	if (tool_flag(table->tool, "json")) {
		for (size_t i = 0; i < json_array_size(items); i++) {
			json_dumpf(json_array_get(items, i), stdout, JSON_COMPACT);
			putchar('\n');
		}
	} else if (tool_flag(table->tool, "raw")) {
		for (size_t i = 0; i < json_array_size(items); i++)
			print_request(json_array_get(items, i));
	} else {
		history_table_print(table, items);
	}
}

/* Whether the event id `id` is later than `other`. Both have the form SLOT-RANK. */
static bool
is_after(const char *id, const char *other)
{
	char *rank;
	char *other_rank;
	const uint64_t slot = strtoull(id, &rank, 10);
	const uint64_t other_slot = strtoull(other, &other_rank, 10);

	if (slot != other_slot || *rank == '\0' || *other_rank == '\0')
		return slot > other_slot;
	return strtoull(rank + 1, NULL, 10) > strtoull(other_rank + 1, NULL, 10);
}

/*
 * Narrow a query to its newest `limit` events. To do so, read the history backward until one event
 * too many is found, and set the query's cursor to that event. The caller then reads forward from
 * there, in any format.
 */
static int
keep_newest(const struct tool *tool, json_t *query, size_t limit)
{
	json_t *backward = json_copy(query);
	int code = EXIT_DONE;
	bool has_more = true;

	json_object_del(backward, "cursor");
	json_object_del(backward, "wait");
	json_object_set_new(backward, "order", json_string("newest"));
	json_object_set_new(
	    backward, "limit", json_integer(limit < PAGE ? (json_int_t)limit + 1 : PAGE));
	for (size_t n = 0; code == EXIT_DONE && has_more && n <= limit;) {
		json_t *page = NULL;
		code = fetch_page(tool, backward, &page);
		const json_t *items = json_object_get(page, "items");
		const json_t *beyond = json_array_get(items, limit - n);
		if (beyond != NULL && is_after(rest_text(beyond, "id"), rest_text(query, "cursor")))
			json_object_set(query, "cursor", json_object_get(beyond, "id"));
		n += json_array_size(items);
		has_more = rest_flag(page, "more");
		json_object_set(backward, "cursor", json_object_get(page, "next"));
		json_decref(page);
	}
	json_decref(backward);
	return code;
}

/* Whether to show only the newest TABLE_LIMIT events. This applies only to the table, because a
 * script that asks for JSON or CSV expects everything. */
static bool
has_default_limit(const struct tool *tool)
{
	return !tool_flag(tool, "limit") && !tool_flag(tool, "since") && !tool_flag(tool, "raw") &&
	    !tool_flag(tool, "json") && !table_wants_csv(tool);
}

int
run_history(const struct tool *tool)
{
	uint64_t limit = has_default_limit(tool) ? TABLE_LIMIT : 0;
	json_t *query = tool_integer(tool, "limit", &limit, 1, LIMIT_MAX) ? read_query(tool) : NULL;
	int code = query != NULL ? EXIT_DONE : EXIT_USAGE;
	bool has_more = true;
	size_t n = 0;

	if (code == EXIT_DONE && limit > 0)
		code = keep_newest(tool, query, limit);
	if (has_default_limit(tool) && json_object_get(query, "cursor") != NULL)
		fprintf(stderr,
		    "note: these are the newest %d events; for more, use --limit or --since\n",
		    TABLE_LIMIT);
	if (code == EXIT_DONE && table_wants_csv(tool))
		return table_download(tool, "/v1/events", query);
	struct history_table table = { .tool = tool, .carriers = json_object() };
	/* Apply the limit again, because more events may have arrived since keep_newest. */
	const size_t n_max = limit > 0 && !tool_flag(tool, "follow") ? limit : SIZE_MAX;
	while (code == EXIT_DONE && has_more && n < n_max) {
		json_t *page = NULL;
		if (n_max - n < PAGE)
			json_object_set_new(query, "limit", json_integer((json_int_t)(n_max - n)));
		code = fetch_page(tool, query, &page);
		const json_t *items = json_object_get(page, "items");
		print_page(&table, items);
		n += json_array_size(items);
		has_more = fflush(stdout) == 0 &&
		    (tool_flag(tool, "follow") || json_is_true(json_object_get(page, "more")));
		json_object_set(query, "cursor", json_object_get(page, "next"));
		json_decref(page);
	}
	if (code == EXIT_DONE && n == 0 && tool->n_args > 0)
		fprintf(stderr, "%s: no %s\n", tool->args[0],
		    tool_flag(tool, "raw") ? "retained changes" : "events");
	json_decref(table.carriers);
	json_decref(query);
	return code;
}

static void
print_time(const struct tool *tool, const char *label, const char *time)
{
	char minute[RFC3339_TEXT];
	struct reason text;

	reason_set(&text, "%s UTC", wording_time(minute, time));
	if (time[0] != '\0')
		layout_field(label, tool_flag(tool, "verbose") ? time : text.text);
}

static void
print_holders(const struct tool *tool, const char *number, const json_t *holders)
{
	json_t *carriers = json_object();

	for (size_t i = 0; i < json_array_size(holders); i++) {
		const json_t *holder = json_array_get(holders, i);
		if (i > 0)
			putchar('\n');
		layout_title(number, wording_ocn(tool, carriers, rest_text(holder, "ocn")));
		print_time(tool, "Held since", rest_text(holder, "since"));
		print_time(tool, "Held until", rest_text(holder, "until"));
		layout_field("Block", rest_text(holder, "block"));
	}
	json_decref(carriers);
}

int
history_show_at(const struct tool *tool)
{
	const char *at = tool_value(tool, "at");
	char first[RFC3339_TEXT];
	char last[RFC3339_TEXT];
	json_t *answer = NULL;

	if (!tool_time(tool, "at", TOOL_SINCE, first) || !tool_time(tool, "at", TOOL_UNTIL, last))
		return EXIT_USAGE;
	int code = rest_json(tool, &answer, "GET", json_pack("{ss++}", "at", first, "/", last),
	    NULL, "/v1/numbers/%s", tool->args[0]);
	const json_t *holders = json_object_get(answer, "holders");
	if (code == EXIT_DONE && tool_flag(tool, "json"))
		rest_print(answer);
	else
		print_holders(tool, rest_text(answer, "formatted"), holders);
	if (code == EXIT_DONE && json_array_size(holders) == 0) {
		fprintf(stderr, "%s: nobody held it at %s\n", tool->args[0], at);
		code = EXIT_REFUSED;
	}
	json_decref(answer);
	return code;
}
