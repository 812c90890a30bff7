/*
 * The command `export` writes numbers as CSV, or records as a zone file. The command `ported`
 * writes the list of ported numbers.
 *
 * The registrar produces the CSV itself. It sends records in the generic form of RFC 3597, because
 * it does not link ldns, and they are converted here.
 *
 * A proxy can hide that a download was cut off. So we ask the registrar to append an end line
 * ("#end ..." or ";end"), and only that line proves that a list is complete.
 */
#include "e164ctl/commands/export.h"

#include "base/encoding.h"
#include "base/xalloc.h"
#include "dns/rdata.h"
#include "e164ctl/input/conditions.h"
#include "e164ctl/zonefile/rdata_text.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { OUTPUT_BYTES = 1024 * 1024, PROGRESS_LINES = 1000 };

struct converter {
	uint64_t n_records;
	uint8_t rdata[RDATA_MAX];
	char text[RDATA_TEXT_MAX];
};

struct download {
	bool (*visit)(void *arg, const char *line); /* gets the lines, unless it is NULL */
	void *arg;
	struct converter *converter; /* NULL if the download is CSV */
	bool has_ended;              /* the last line so far is the end line */
	uint64_t n_skipped;
	uint64_t n_defaults;
	uint64_t n_suspended;
	uint64_t n_lines;
	struct progress progress;
};

/* Print "NAME TTL IN TYPE16 \# 2 0161" as "NAME TTL IN TXT "a"". A line of any
 * other form is printed as it is. */
static void
print_line(struct converter *converter, const char *line)
{
	const char *at = strstr(line, " IN TYPE");
	char mnemonic[TYPE_TEXT_MAX];
	struct reason reason;
	char *hex = NULL;

	const uint16_t type = at == NULL ? 0 : (uint16_t)strtoul(at + 8, &hex, 10);
	if (at == NULL || !text_begins_with(hex, " \\# ")) {
		puts(line);
		return;
	}
	const size_t len = strtoul(hex + 4, &hex, 10);
	const struct blob rdata = { converter->rdata, len };
	hex += *hex == ' ';
	const struct blob digits = { (const uint8_t *)hex, strcspn(hex, " ") };
	const bool is_whole = len <= RDATA_MAX && hex_parse(converter->rdata, len, digits);
	converter->n_records++;
	if (!is_whole || rdata_check(type, rdata, &reason) != OK) {
		puts(line);
		return;
	}
	(void)rdata_format(converter->text, type, rdata);
	printf("%.*s IN %s %s%s\n", (int)(at - line), line, type_format(mnemonic, type),
	    converter->text, hex + digits.len);
}

static bool
read_end_line(struct download *download, const char *line)
{
	int len = 0;

	if (download->converter != NULL)
		return strcmp(line, ";end") == 0;
	/* The last count comes only on request. */
	return line[0] == '#' &&
	    sscanf(line, "#end skipped=%" SCNu64 " defaults=%" SCNu64 "%n suspended=%" SCNu64 "%n",
		&download->n_skipped, &download->n_defaults, &len, &download->n_suspended,
		&len) >= 2 &&
	    line[len] == '\0';
}

static bool
on_line(void *arg, const char *line)
{
	struct download *download = arg;

	download->has_ended = read_end_line(download, line);
	if (download->has_ended)
		return true;
	if (download->converter != NULL)
		print_line(download->converter, line);
	else if (download->visit == NULL)
		puts(line);
	else if (!download->visit(download->arg, line))
		return false;
	if (++download->n_lines % PROGRESS_LINES == 0)
		progress_show(&download->progress, download->n_lines, 0, 0);
	return ferror(stdout) == 0;
}

void
export_mark_cut(void)
{
	fputs("\"e164ctl: the download was cut off here\n", stdout);
}

static int
print_list(const struct tool *tool, struct rest_call *call, struct download *download)
{
	if (call->query == NULL)
		call->query = json_object();
	json_object_set_new(call->query, "end", json_true());
	call->accept = download->converter != NULL ? "text/dns" : "text/csv";
	call->text_line = on_line;
	call->arg = download;
	call->progress = &download->progress;
	progress_start_download(call->progress, "lines");
	int code = rest_run(tool, call);
	progress_clear(call->progress);
	call->progress = NULL;
	call->arg = NULL;
	if (code == EXIT_DONE && !download->has_ended) {
		fputs("e164ctl: the list was cut off: run the command again\n", stderr);
		code = EXIT_REFUSED;
	}
	json_decref(call->answer);
	call->answer = NULL;
	if (code != EXIT_DONE && call->status == 200)
		export_mark_cut();
	if (fflush(stdout) != 0 || ferror(stdout) != 0) {
		fputs("e164ctl: the output could not be written\n", stderr);
		code = EXIT_REFUSED;
	}
	if (code != EXIT_DONE && call->status == 200)
		fputs("e164ctl: the export is not complete\n", stderr);
	return code;
}

void
export_warn_of_suspended(uint64_t n)
{
	if (n > 0)
		fprintf(stderr,
		    "e164ctl: warning: %" PRIu64
		    " of these numbers %s suspended; CSV has the routes "
		    "that apply after resuming, and 'e164ctl list' marks the numbers\n",
		    n, n == 1 ? "is" : "are");
}

int
export_csv(const struct tool *tool, struct rest_call *call)
{
	struct download download = { .converter = NULL };
	const int code = print_list(tool, call, &download);

	if (code == EXIT_DONE && download.n_skipped > 0)
		fprintf(stderr,
		    "e164ctl: warning: %" PRIu64 " records of numbers have no column in CSV and "
		    "were skipped; --format zone has the public ones\n",
		    download.n_skipped);
	if (code == EXIT_DONE && download.n_defaults > 0)
		fprintf(stderr,
		    "e164ctl: warning: CSV leaves out the carriers' default routes and routing "
		    "numbers, and their entries outside their own blocks, on which %" PRIu64
		    " of its rows rely; in another registry, set the defaults with "
		    "'e164ctl carrier set', and import the output of "
		    "'e164ctl routes --format csv'\n",
		    download.n_defaults);
	if (code == EXIT_DONE)
		export_warn_of_suspended(download.n_suspended);
	return code;
}

int
export_visit_csv(const struct tool *tool, struct rest_call *call,
    bool (*visit)(void *arg, const char *line), void *arg)
{
	return print_list(tool, call, &(struct download){ .visit = visit, .arg = arg });
}

int
export_records(const struct tool *tool, json_t *query, uint64_t *n_records)
{
	struct converter *converter = xcalloc(1, sizeof *converter);
	struct rest_call call = { .path = "/v1/records", .query = query };

	const int code = print_list(tool, &call, &(struct download){ .converter = converter });
	*n_records = converter->n_records;
	free(converter);
	return code;
}

/* Check that no argument is a condition, or a word of one.
 * @return false after printing an error. */
static bool
check_no_condition(const struct tool *tool)
{
	for (size_t i = 0; i < tool->n_args && tool_option_has_value(tool, "where"); i++) {
		const char *word = tool->args[i];
		const bool is_condition = word[strcspn(word, ":=")] == '=';
		if (tool_flag(tool, "where") &&
		    (is_condition || (isalpha((uint8_t)word[0]) && strchr(word, ':') == NULL))) {
			(void)conditions_refuse_argument(tool, word);
			return false;
		}
		if (is_condition) {
			(void)tool_usage(tool, "to select by a value, write --where %.100s", word);
			return false;
		}
	}
	return true;
}

json_t *
export_query(const struct tool *tool)
{
	const char *ocn = tool_value(tool, "ocn");
	char holder[OCN_TEXT];

	if (!check_no_condition(tool) || !tool_expect(tool, 0, 1, "at most one prefix") ||
	    (ocn != NULL && !tool_ocn(tool, ocn, holder)))
		return NULL;
	if (tool->n_args > 0 && strpbrk(tool->args[0], "+:") == NULL &&
	    !isdigit((uint8_t)tool->args[0][tool->args[0][0] == '('])) {
		(void)tool_usage(tool,
		    "'%.100s' is not a prefix such as +1201: for all numbers, leave it out; "
		    "to find a text, use --search; to write a file, use >FILE",
		    tool->args[0]);
		return NULL;
	}
	json_t *conditions = conditions_read(tool);
	if (conditions == NULL)
		return NULL;
	json_t *query =
	    json_pack("{ss*,ss*,ss*}", "prefix", tool->n_args > 0 ? tool->args[0] : NULL, "carrier",
		ocn, "q", tool_value(tool, "search"));
	if (query == NULL)
		(void)tool_usage(tool, "--search: expected text in UTF-8");
	else
		conditions_add_to_query(query, conditions);
	json_decref(conditions);
	return query;
}

int
run_export(const struct tool *tool)
{
	const char *format = tool_value(tool, "format");
	const bool is_csv = format == NULL || strcmp(format, "csv") == 0;
	uint64_t n_records;

	struct rest_call call = {
		.path = "/v1/numbers", .query = export_query(tool), .prefer = "count-suspended"
	};
	if (call.query == NULL)
		return EXIT_USAGE;
	(void)setvbuf(stdout, NULL, _IOFBF, OUTPUT_BYTES);
	if (!is_csv)
		return export_records(tool, call.query, &n_records);
	return export_csv(tool, &call);
}

int
run_ported(const struct tool *tool)
{
	struct rest_call call = { .path = "/v1/ported" };
	uint64_t since = 0;

	if (!tool_integer(tool, "since", &since, 0, INT64_MAX) ||
	    (call.query = export_query(tool)) == NULL)
		return EXIT_USAGE;
	if (tool_flag(tool, "allocations"))
		json_object_set_new(call.query, "allocations", json_string("true"));
	if (tool_flag(tool, "since"))
		json_object_set_new(call.query, "since", json_integer((json_int_t)since));
	const int code = export_csv(tool, &call);
	if (code == EXIT_DONE)
		fprintf(stderr, "as of slot %" PRIu64 "\n", call.slot);
	return code;
}
