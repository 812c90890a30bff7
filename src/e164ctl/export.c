/*
 * `export`: writes numbers as CSV, which the registrar makes, or records as a
 * zone file. The registrar sends those in the generic form of RFC 3597, because
 * it does not link ldns. `ported` writes the list of ported numbers.
 */
#include "e164ctl/export.h"

#include "base/xalloc.h"
#include "dns/rdata.h"
#include "e164ctl/zonefile/rdata_text.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum {
	GENERIC_LINE_MAX = NAME_TEXT_MAX + 2 * RDATA_MAX + 64,
	OUTPUT_BYTES = 1024 * 1024,
};

struct converter {
	uint64_t n_records;
	size_t len; /* of the line so far */
	char line[GENERIC_LINE_MAX];
	uint8_t rdata[RDATA_MAX];
	char text[RDATA_TEXT_MAX];
};

static unsigned
nibble(char c)
{
	return (unsigned)(c <= '9' ? c - '0' : c - 'a' + 10);
}

/* Print "NAME TTL IN TYPE16 \# 2 0161" as "NAME TTL IN TXT "a"". A line of any
 * other form is printed as it is. */
static void
print_line(struct converter *converter)
{
	char *line = converter->line;
	char *at = strstr(line, " IN TYPE");
	char mnemonic[TYPE_TEXT_MAX];
	struct reason reason;
	char *hex = NULL;

	const uint16_t type = at == NULL ? 0 : (uint16_t)strtoul(at + 8, &hex, 10);
	if (at == NULL || strncmp(hex, " \\# ", 4) != 0) {
		puts(line);
		return;
	}
	const size_t len = strtoul(hex + 4, &hex, 10);
	const struct blob rdata = { converter->rdata, len };
	hex += *hex == ' ';
	const bool is_whole = len <= RDATA_MAX && strspn(hex, "0123456789abcdef") == 2 * len;
	for (size_t i = 0; is_whole && i < len; i++, hex += 2)
		converter->rdata[i] = (uint8_t)(nibble(hex[0]) << 4 | nibble(hex[1]));
	converter->n_records++;
	if (!is_whole || rdata_check(type, rdata, &reason) != OK) {
		puts(line);
		return;
	}
	(void)rdata_format(converter->text, type, rdata);
	printf("%.*s IN %s %s%s\n", (int)(at - line), line, type_format(mnemonic, type),
	    converter->text, hex);
}

static bool
on_data(void *arg, struct blob bytes)
{
	struct converter *converter = arg;

	for (size_t i = 0; i < bytes.len; i++) {
		if (converter->len == GENERIC_LINE_MAX) {
			fputs("e164ctl: the server's answer is no zone file\n", stderr);
			return false;
		}
		converter->line[converter->len++] = (char)bytes.data[i];
		if (bytes.data[i] != '\n')
			continue;
		converter->line[converter->len - 1] = '\0';
		converter->len = 0;
		print_line(converter);
	}
	return true;
}

int
export_download(const struct tool *tool, struct rest_call *call)
{
	int code = rest_run(tool, call);

	json_decref(call->answer);
	call->answer = NULL;
	/* an open quote is a syntax error in CSV and in a zone file */
	if (code != EXIT_DONE && call->status == 200)
		fputs("\n\"e164ctl: the download was cut off here\n", stdout);
	if (fflush(stdout) != 0 || ferror(stdout) != 0) {
		fputs("e164ctl: the output could not be written\n", stderr);
		code = EXIT_REFUSED;
	}
	if (code != EXIT_DONE && call->status == 200)
		fputs("e164ctl: the export is not complete\n", stderr);
	return code;
}

int
export_records(const struct tool *tool, json_t *query, uint64_t *n_records)
{
	struct converter *converter = xcalloc(1, sizeof *converter);
	struct rest_call call = { .path = "/v1/records",
		.query = query,
		.accept = "text/dns",
		.data = on_data,
		.arg = converter };

	const int code = export_download(tool, &call);
	*n_records = converter->n_records;
	free(converter);
	return code;
}

json_t *
export_query(const struct tool *tool)
{
	const char *ocn = tool_value(tool, "ocn");
	char holder[OCN_TEXT];

	if (!tool_expect(tool, 0, 1, "at most one prefix") ||
	    (ocn != NULL && !tool_ocn(tool, ocn, holder)))
		return NULL;
	json_t *query =
	    json_pack("{ss*,ss*,ss*}", "prefix", tool->n_args > 0 ? tool->args[0] : NULL, "carrier",
		ocn, "q", tool_value(tool, "search"));
	if (query == NULL)
		(void)tool_usage(tool, "--search: expected text in UTF-8");
	return query;
}

int
run_export(const struct tool *tool)
{
	const char *format = tool_value(tool, "format");
	const bool is_csv = format == NULL || strcmp(format, "csv") == 0;
	uint64_t n_records;

	struct rest_call call = { .path = "/v1/numbers",
		.query = export_query(tool),
		.accept = "text/csv",
		.out = stdout };
	if (call.query == NULL)
		return EXIT_USAGE;
	(void)setvbuf(stdout, NULL, _IOFBF, OUTPUT_BYTES);
	if (!is_csv)
		return export_records(tool, call.query, &n_records);
	const int code = export_download(tool, &call);
	if (call.n_skipped > 0)
		fprintf(stderr,
		    "e164ctl: warning: %ld records of numbers have no column in CSV and were "
		    "skipped; --format zone has the public ones\n",
		    call.n_skipped);
	else if (call.n_skipped < 0 && code == EXIT_DONE)
		fputs("e164ctl: warning: records that have no column in CSV are skipped, and a "
		      "proxy has dropped their count\n",
		    stderr);
	return code;
}

int
run_ported(const struct tool *tool)
{
	struct rest_call call = { .path = "/v1/ported", .accept = "text/csv", .out = stdout };
	uint64_t since = 0;

	if (!tool_integer(tool, "since", &since, 0, INT64_MAX) ||
	    (call.query = export_query(tool)) == NULL)
		return EXIT_USAGE;
	if (tool_flag(tool, "allocations"))
		json_object_set_new(call.query, "allocations", json_string("true"));
	if (tool_flag(tool, "since"))
		json_object_set_new(call.query, "since", json_integer((json_int_t)since));
	const int code = export_download(tool, &call);
	if (code == EXIT_DONE)
		fprintf(stderr, "as of slot %" PRIu64 "\n", call.slot);
	return code;
}
