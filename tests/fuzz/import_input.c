/*
 * Reads an import file and checks the result. The folder is made once for many
 * inputs.
 */
#include "fuzz/import_input.h"

#include "fuzz/fuzz.h"

#include "csv/csv.h"
#include "csv/list.h"
#include "csv/raw.h"
#include "csv/workbook.h"
#include "dns/rdata.h"
#include "e164ctl/zonefile/rdata_text.h"
#include "e164ctl/zonefile/zone_read.h"

#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

enum {
	FORMATTED_MAX = 4, /* records of a row that are also written */
};

static const struct dname apex = { .len = 14, .bytes = "\4e164\7example" };
static char dir[] = "/tmp/e164d-fuzz-XXXXXX";
static char path[sizeof dir + 3];

static void
leave(void)
{
	(void)unlink(path);
	(void)rmdir(dir);
}

/*
 * The input as file "in" of a directory of its own, so that an $INCLUDE finds
 * nothing else. It stays open: a file that is cut to nothing, written and
 * closed is sent to the disk at once by some file systems.
 */
static void
write_input(const uint8_t *data, size_t len)
{
	static int fd = -1;

	if (fd < 0) {
		FUZZ_CHECK(mkdtemp(dir) != NULL && atexit(leave) == 0);
		snprintf(path, sizeof path, "%s/in", dir);
		fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	}
	FUZZ_CHECK(
	    fd >= 0 && pwrite(fd, data, len, 0) == (ssize_t)len && ftruncate(fd, (off_t)len) == 0);
}

/* Whether the text of a record gives the same bytes again. */
static bool
reads_back(const struct request_rr *rr)
{
	static char text[RDATA_TEXT_MAX];
	static uint8_t again[RDATA_MAX];
	size_t len = 0;

	return rdata_format(text, rr->type, rr->rdata) > 0 &&
	    rdata_parse(again, &len, rr->type, text, &apex, NULL) == OK &&
	    blob_equal((struct blob){ again, len }, rr->rdata);
}

/* Only the row of a routing table's entry may say nothing. */
static void
check_row(const struct row *row)
{
	FUZZ_CHECK(row->is_delete ?
		row->n <= 1 :
		row->n > 0 || row->digits.max > 0 || name_classify(row->name).kind == NAME_ENTRY);
	FUZZ_CHECK(row->n == 0 || row->records[0].at.line > 0);
	FUZZ_CHECK(row->digits.min <= row->digits.max && row->digits.max <= TN_DIGITS_MAX);
	for (size_t i = 0; i < row->n; i++) {
		const struct request_rr *rr = &row->records[i].rr;
		FUZZ_CHECK(owner_is_valid(rr->owner));
		/* a removal of all records has no data */
		FUZZ_CHECK(rr->rclass == CLASS_ANY ? rr->rdata.len == 0 :
						     rdata_check(rr->type, rr->rdata, NULL) == OK);
		FUZZ_CHECK(i >= FORMATTED_MAX || rr->rdata.len == 0 || reads_back(rr));
	}
}

/* @return whether reading may continue. */
static bool
check_result(enum status status, const struct row *row, const struct row_error *error)
{
	if (status == OK)
		check_row(row);
	else if (status != ERR_NOT_FOUND)
		FUZZ_CHECK(error->reason.text[0] != '\0' && error->path != NULL);
	return status == OK || status == ERR_MALFORMED;
}

static void
read_csv(struct source *source, struct row_error *error)
{
	static struct csv_reader reader;
	static const char *const encodings[] = { NULL, NULL, NULL, "windows-1252", "shift_jis" };
	struct carrier_codes carriers = carrier_codes_make();
	const struct source start = source_preview(source);
	const struct csv_options options = { .table.encoding = encodings[start.len % 5],
		.column_map = start.len % 7 == 0 ? "Phone=number,2=note" : NULL,
		.carriers = &carriers,
		.assigns = start.len % 2 == 0,
		.rows_max = 1000 };
	struct arena arena;
	struct row row;

	carrier_codes_add(&carriers, "0822", blob_of_text("Northern Cable"));
	arena_init(&arena);
	enum status status = csv_read_header(&reader, source, options, error);
	for (bool goes_on = status == OK; goes_on; goes_on = check_result(status, &row, error)) {
		struct subject subject;
		arena_reset(&arena);
		status = csv_read_subject(&reader, &subject, error);
		if (status == OK)
			status = csv_make_row(&reader, &row, subject, &arena, error);
	}
	arena_fini(&arena);
	carrier_codes_fini(&carriers);
}

static void
read_list(struct row_error *error)
{
	static struct list_reader reader;
	struct list_line line;

	enum status status = list_open(&reader, path, NULL, (struct table_options){ 0 }, error);
	while (status == OK || status == ERR_MALFORMED) {
		status = list_read(&line, &reader, error);
		FUZZ_CHECK(status != OK || line.line > 0);
	}
	FUZZ_CHECK(status == ERR_NOT_FOUND || error->reason.text[0] != '\0');
	source_close(&reader.source);
}

static void
read_zone(struct row_error *error)
{
	struct zone_reader *reader = NULL;
	struct row_record record;
	const struct row row = { .records = &record, .n = 1 };

	if (zone_reader_open(&reader, path, &apex, &error->reason) != OK)
		return;
	while (check_result(zone_reader_next(reader, &record, error), &row, error))
		continue;
	zone_reader_close(reader);
}

void
import_input_run(enum import_format format, const uint8_t *data, size_t len)
{
	static struct raw_record raw;
	struct row_error error = { .path = NULL };
	struct source source;

	write_input(data, len);
	if (format == IMPORT_ZONE) {
		read_zone(&error);
		return;
	}
	if (source_open(&source, path, &error.reason) != OK)
		return;
	/* A workbook is not read in this process. */
	if (format == IMPORT_CSV && !workbook_begins_with((struct blob){ data, len })) {
		read_csv(&source, &error);
		read_list(&error);
	}
	while (format == IMPORT_RAW && raw_read(&raw, &source, &error.reason) == OK)
		request_check_invariants(&(struct request){ .channel = CHANNEL_CONTROL,
		    .actor.role = ROLE_AUTHORITY,
		    .changes = &raw.record.rr,
		    .n_changes = 1 });
	source_close(&source);
}
