/*
 * Import files for the tests of zonefile.
 */
#include "unit/unit.h"

#include "unit/e164ctl/zonefile/fixture.h"

#include "e164ctl/zonefile/rdata_text.h"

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

	fprintf(out, "%" PRIu64 ":", row->line);
	for (size_t i = 0; i < row->n; i++) {
		const struct request_rr *rr = &row->rrs[i];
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
	fprintf(out, "%" PRIu64 ":%u! %s\n", error->line,
	    (unsigned)error->column, error->reason.text);
}

char *
fixture_read(enum import_format format, const char *name,
    struct carriers *carriers)
{
	struct import_file *file = NULL;
	struct row_error error;
	struct row row;
	struct arena arena;
	char *text = NULL;
	size_t len = 0;
	FILE *out = open_memstream(&text, &len);
	const struct import_source source = { .path = name,
		.format = format,
		.apex = &test_apex,
		.carriers = carriers };

	assert_non_null(out);
	arena_init(&arena);
	enum status status = import_file_open(&file, &source, &error);
	if (status != OK)
		print_row_error(out, &error);
	while (status == OK || status == ERR_MALFORMED) {
		if (file == NULL)
			break;
		status = import_file_next(file, &row, &arena, &error);
		if (status == OK)
			print_row(out, &row);
		else if (status != ERR_NOT_FOUND)
			print_row_error(out, &error);
		arena_reset(&arena);
	}
	if (status == ERR_NOT_FOUND && file != NULL)
		fputs("end\n", out);
	import_file_close(file);
	arena_fini(&arena);
	fclose(out);
	return text;
}

void
fixture_expect(enum import_format format, const char *text, const char *want)
{
	struct carriers *carriers = carriers_create();

	fixture_write("in", text, strlen(text));
	char *got = fixture_read(format, "in", carriers);
	assert_string_equal(got, want);
	free(got);
	carriers_destroy(carriers);
}
