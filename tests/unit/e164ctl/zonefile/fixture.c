/*
 * Import files for the tests of zonefile.
 */
#include "unit/unit.h"

#include "unit/e164ctl/zonefile/fixture.h"

#include "api/csv/csv.h"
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

	fprintf(out, "%" PRIu64 ":", row->records[0].at.line);
	for (size_t i = 0; i < row->n; i++) {
		const struct request_rr *rr = &row->records[i].rr;
		assert_int_equal(rr->rclass, 1);
		(void)rdata_format(rdata_line, rr->type, rr->rdata);
		fprintf(out, "%s %s %u %s %s", i > 0 ? " |" : "",
		    owner_format(name, sizeof name, rr->owner, &root),
		    (unsigned)rr->ttl, type_format(type, rr->type), rdata_line);
	}
	fputc('\n', out);
}

static void
print_row_error(FILE *out, const struct row_error *error)
{
	fprintf(out, "%" PRIu64 ":%u! %s\n", error->at.line,
	    (unsigned)error->at.column, error->reason.text);
}

/* Print a row or an error. @return whether reading may continue. */
static bool
print_result(FILE *out, enum status status, const struct row *row,
    const struct row_error *error)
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
	static struct fields_record fields;
	struct row_error error = { .path = name };
	struct source source = { .path = NULL };
	struct csv_header header;
	struct arena arena;
	struct row row;

	arena_init(&arena);
	if (source_open(&source, name, &error.reason) != OK ||
	    csv_read_header(&header, NULL, &fields, &source, &error) != OK)
		print_row_error(out, &error);
	else
		while (print_result(out,
		    csv_read_row(&row, &arena, &header, (struct tn){ 0 },
			&fields, &source, &error),
		    &row, &error))
			arena_reset(&arena);
	source_close(&source);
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
		while (print_result(out,
		    zone_reader_next(reader, &record, &error), &row, &error))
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
