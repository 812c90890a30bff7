/*
 * `report`: prints how pools, blocks and carriers use their numbers. The
 * registrar counts (replica/service/utilization.h); rows are printed as they
 * arrive.
 */
#include "e164ctl/tool.h"

#include "model/attribute.h"
#include "replica/service/utilization.h"

#include <getopt.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum format { FORMAT_TABLE, FORMAT_CSV, FORMAT_JSON };

static const char *const kind_names[UTILIZATION_KINDS] = { "pool", "range",
	"block", "carrier" };
static const char *const stat_names[STAT_COUNT] = {
#define STAT(id, name) name,
#include "replica/service/utilization.def"
#undef STAT
};

struct printer {
	enum format format;
	uint64_t slot;
	bool has_head;
};

/* Print a line of a table or of CSV. */
static void
print_line(enum format format, const char *kind, const char *prefix,
    const char *ocn, const char *const stats[STAT_COUNT])
{
	const bool is_csv = format == FORMAT_CSV;

	printf(is_csv ? "%s,%s,%s" : "%-7s %-12s %-4s", kind, prefix, ocn);
	for (size_t i = 0; i < STAT_COUNT; i++)
		printf(is_csv ? ",%s" : " %11s", stats[i]);
	putchar('\n');
}

static void
print_head(struct printer *printer)
{
	if (printer->format == FORMAT_JSON)
		printf("{\"slot\": %" PRIu64 ", \"rows\": [", printer->slot);
	else
		print_line(printer->format, "kind", "prefix", "ocn",
		    stat_names);
	printer->has_head = true;
}

static void
print_row(struct printer *printer, const struct utilization_row *row)
{
	static const char *const unknown[] = { "?", "", "null" };
	const char *none = printer->format == FORMAT_TABLE ? "-" : "";
	const bool is_first = !printer->has_head;
	char texts[STAT_COUNT][sizeof "18446744073709551615"];
	const char *stats[STAT_COUNT];
	char digits[TN_DIGITS_MAX + 1];

	const char *prefix = tn_digits(digits, row->prefix) > 0 ? digits : none;
	const char *ocn = row->ocn[0] != '\0' ? row->ocn : none;
	for (size_t i = 0; i < STAT_COUNT; i++) {
		snprintf(texts[i], sizeof texts[i], "%" PRIu64, row->stats[i]);
		stats[i] = row->stats[i] == UTILIZATION_UNKNOWN ?
		    unknown[printer->format] :
		    texts[i];
	}
	if (is_first)
		print_head(printer);
	if (printer->format != FORMAT_JSON) {
		print_line(printer->format, kind_names[row->kind], prefix, ocn,
		    stats);
		return;
	}
	printf("%s\n  {\"kind\": \"%s\", \"prefix\": \"%s\", \"ocn\": \"%s\"",
	    is_first ? "" : ",", kind_names[row->kind], prefix, ocn);
	for (size_t i = 0; i < STAT_COUNT; i++)
		printf(", \"%s\": %s", stat_names[i], stats[i]);
	putchar('}');
}

static enum status
on_begin(void *arg, const struct json_message *reply)
{
	struct printer *printer = arg;

	return message_number(reply, "slot", &printer->slot) ? OK :
							       ERR_MALFORMED;
}

static enum status
on_rows(void *arg, struct blob payload)
{
	struct reader r = reader_make(payload.data, payload.len);
	struct utilization_row row;

	while (!reader_done(&r)) {
		if (!utilization_row_read(&r, &row))
			return ERR_MALFORMED;
		print_row(arg, &row);
	}
	return OK;
}

static enum status
on_carrier(void *arg, struct blob owner, const struct node *node)
{
	(void)owner;
	(void)node;
	*(bool *)arg = true;
	return OK;
}

/* Whether the argument is an OCN. Four digits may be a prefix, too: they are an
 * OCN if the registry knows such a carrier. */
static bool
is_carrier(const struct tool *tool, const char *text)
{
	bool is_known = false;
	const struct client_sink sink = { .arg = &is_known,
		.node = on_carrier };
	char name[sizeof "1510._ocn"];
	struct reason unused = { "" }; /* the report will fail the same way */

	if (!ocn_is_valid(blob_of_text(text)))
		return false;
	if (strspn(text, "0123456789") < OCN_LEN)
		return true;
	struct json_message *call = message_create();
	snprintf(name, sizeof name, "%.4s._ocn", text);
	message_set_text(call, "verb", "walk");
	message_set_text(call, "top", name);
	enum status status = tool_stream(tool, call, &sink, &unused);
	message_destroy(call);
	return status == OK && is_known;
}

/* @return EXIT_DONE, or EXIT_USAGE after printing an error. */
static int
read_arguments(const struct tool *tool, struct json_message *call,
    enum format *format)
{
	static const struct option options[] = {
		{ "format", required_argument, NULL, 'f' },
		{ "json", no_argument, NULL, 'j' },
		{ "since", required_argument, NULL, 's' },
		{ NULL, 0, NULL, 0 },
	};
	char text[TN_TEXT_MAX];
	uint64_t slot = 0;
	uint64_t time_ms = 0;
	struct tn prefix;
	int opt;
	int n;

	while ((opt = tool_option(tool, options)) != -1) {
		if (opt == '?')
			return EXIT_USAGE;
		if (opt == 's' && tool_since(optarg, &slot, &time_ms))
			continue;
		if (opt == 's')
			return tool_usage(tool,
			    "--since: expected a slot, or a time such as "
			    "2026-11-01T00:00Z");
		if (opt == 'j' || strcmp(optarg, "json") == 0)
			*format = FORMAT_JSON;
		else if (strcmp(optarg, "csv") == 0)
			*format = FORMAT_CSV;
		else if (strcmp(optarg, "table") == 0)
			*format = FORMAT_TABLE;
		else
			return tool_usage(tool,
			    "--format: expected table, csv or json");
	}
	message_set_number(call, "slot", slot);
	message_set_number(call, "time_ms", time_ms);
	char **rest = tool_rest(tool, &n);
	if (n > 1)
		return tool_usage(tool, "expected one prefix or OCN");
	if (n == 0)
		return EXIT_DONE;
	if (is_carrier(tool, rest[0]))
		message_set_text(call, "ocn", rest[0]);
	else if (tool_prefix(tool, rest[0], &prefix))
		message_set_text(call, "prefix", tn_format(text, prefix));
	else
		return EXIT_USAGE;
	return EXIT_DONE;
}

int
run_report(const struct tool *tool)
{
	struct printer printer = { .format = FORMAT_TABLE };
	const struct client_sink sink = {
		.arg = &printer, .begin = on_begin, .data = on_rows
	};
	struct json_message *call = message_create();
	struct reason reason = { "" };

	message_set_text(call, "verb", "report");
	int code = read_arguments(tool, call, &printer.format);
	if (code == EXIT_DONE) {
		enum status status = tool_stream(tool, call, &sink, &reason);
		if (status != OK)
			code = tool_fail(status, &reason);
	}
	message_destroy(call);
	if (code == EXIT_DONE && !printer.has_head)
		print_head(&printer);
	if (code == EXIT_DONE && printer.format == FORMAT_JSON)
		puts("\n]}");
	return code;
}
