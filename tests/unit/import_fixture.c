/*
 * Import files for the tests of csv and e164ctl/zonefile.
 */
#include "unit/unit.h"

#include "unit/import_fixture.h"

#include "csv/csv.h"
#include "dns/rdata.h"
#include "e164ctl/zonefile/rdata_text.h"
#include "e164ctl/zonefile/zone_read.h"

#include <inttypes.h>
#include <stdlib.h>

const struct dname test_apex = {
	.len = 14,
	.bytes = "\4e164\7example",
};

static char rdata_line[RDATA_TEXT_MAX];

void
fixture_write(const char *name, const void *text, size_t len)
{
	FILE *file = fopen(name, "wb");

	assert_non_null(file);
	assert_int_equal(fwrite(text, 1, len, file), len);
	assert_int_equal(fclose(file), 0);
}

static void
print_row(FILE *out, const struct row *row)
{
	static const struct dname root = { .len = 1, .bytes = { 0 } };
	char name[NAME_TEXT_MAX];
	char type[TYPE_TEXT_MAX];

	fprintf(out, "%" PRIu64 ":", row->n > 0 ? row->records[0].at.line : row->at.line);
	if (row->is_delete)
		fprintf(out, " delete %s", owner_format(name, sizeof name, row->name, &root));
	if (row_lengths(row).max != 0)
		fprintf(out, " digits %s", digits_range_format(name, row_lengths(row)));
	if (row->from.len > 0)
		fprintf(out, " from %.*s", (int)row->from.len, (const char *)row->from.data);
	for (size_t i = 0; i < row->n; i++) {
		const struct request_rr *rr = &row->records[i].rr;
		char ttl[16] = "delete";
		if (rr->rclass == CLASS_IN)
			snprintf(ttl, sizeof ttl, "%u", (unsigned)rr->ttl);
		if (rr->rclass != CLASS_ANY)
			(void)rdata_format(rdata_line, rr->type, rr->rdata);
		fprintf(out, "%s %s %s %s %s", i > 0 ? " |" : "",
		    owner_format(name, sizeof name, rr->owner, &root), ttl,
		    type_format(type, rr->type), rr->rclass == CLASS_ANY ? "all" : rdata_line);
	}
	fputc('\n', out);
}

static void
print_row_error(FILE *out, const struct row_error *error)
{
	fprintf(out, "%" PRIu64 ":%u! %s", error->at.line, (unsigned)error->at.column,
	    error->reason.text);
	if (error->advice != ADVICE_NONE)
		fprintf(out, " (%s)", advice_parameter(error->advice));
	fputc('\n', out);
}

/* Print a row or an error. @return whether reading may continue. */
static bool
print_result(FILE *out, enum status status, const struct row *row, const struct row_error *error)
{
	if (status == OK)
		print_row(out, row);
	else if (status == ERR_NOT_FOUND)
		fputs("end\n", out);
	else
		print_row_error(out, error);
	return status == OK || status == ERR_MALFORMED;
}

static void
read_csv(FILE *out, const char *name)
{
	static struct csv_reader reader;
	struct row_error error = { .path = name };
	struct source source = { .path = NULL };
	/* the tests write numbers of up to 7 digits for brevity */
	struct csv_options options = { .rows_max = 1000, .dial_plan.lengths = 0xff };
	struct arena arena;
	struct row row;
	struct carrier_codes carriers = carrier_codes_make();

	options.carriers = &carriers;
	arena_init(&arena);
	if (source_open(&source, name, &error.reason) != OK ||
	    csv_read_header(&reader, &source, options, &error) != OK)
		print_row_error(out, &error);
	else
		while (
		    print_result(out, fixture_csv_row(&reader, &row, &arena, &error), &row, &error))
			arena_reset(&arena);
	source_close(&source);
	carrier_codes_fini(&carriers);
	arena_fini(&arena);
}

static void
read_zone(FILE *out, const char *name)
{
	struct row_error error = { .path = name };
	struct zone_reader *reader = NULL;
	struct row_record record;
	const struct row row = { .records = &record, .n = 1 };

	if (zone_reader_open(&reader, name, &test_apex, &error.reason) != OK)
		print_row_error(out, &error);
	else
		while (print_result(out, zone_reader_next(reader, &record, &error), &row, &error))
			continue;
	zone_reader_close(reader);
}

char *
fixture_read(enum import_format format, const char *name)
{
	char *text = NULL;
	size_t len = 0;
	FILE *out = open_memstream(&text, &len);

	assert_non_null(out);
	(format == IMPORT_CSV ? read_csv : read_zone)(out, name);
	fclose(out);
	return text;
}

void
fixture_expect(enum import_format format, const char *text, const char *want)
{
	fixture_write("in", text, strlen(text));
	char *got = fixture_read(format, "in");
	assert_string_equal(got, want);
	free(got);
}

enum status
fixture_csv_row(
    struct csv_reader *reader, struct row *out, struct arena *arena, struct row_error *error)
{
	struct subject subject;

	const enum status status = csv_read_subject(reader, &subject, error);
	if (status != OK)
		return status;
	return csv_make_row(reader, out, subject, arena, error);
}
