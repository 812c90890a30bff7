/*
 * Dispatches to the CSV, PSV or zone file reader, so that the importer sees
 * only rows.
 */
#include "e164ctl/zonefile/import_file.h"

#include "base/xalloc.h"
#include "api/csv/csv.h"
#include "e164ctl/zonefile/psv.h"
#include "e164ctl/zonefile/zone_read.h"
#include "model/ttl.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>

struct import_file {
	struct import_source from;
	uint64_t size;
	uint64_t n_latin1;
	struct zone_reader *zone;    /* zone */
	struct source text;          /* CSV, PSV */
	struct csv_header header;    /* CSV */
	struct fields_record record; /* CSV, PSV */
};

static const char *const format_names[] = {
	[IMPORT_CSV] = "csv",
	[IMPORT_PSV] = "psv",
	[IMPORT_ZONE] = "zone",
};

enum status
import_format_parse(enum import_format *out, const char *name)
{
	for (unsigned i = 0; i < sizeof format_names / sizeof format_names[0];
	     i++) {
		if (strcmp(name, format_names[i]) == 0) {
			*out = (enum import_format)i;
			return OK;
		}
	}
	return ERR_NOT_FOUND;
}

enum import_format
import_format_guess(const char *path)
{
	const char *dot = strrchr(path, '.');

	if (dot != NULL && strcasecmp(dot, ".csv") == 0)
		return IMPORT_CSV;
	if (dot != NULL && strcasecmp(dot, ".psv") == 0)
		return IMPORT_PSV;
	return IMPORT_ZONE;
}

enum status
import_file_open(struct import_file **out, const struct import_source *source,
    struct row_error *error)
{
	struct import_file *file = xcalloc(1, sizeof *file);
	struct stat info;
	enum status status;

	*error = (struct row_error){ .path = source->path };
	file->from = *source;
	file->text.fd = -1;
	if (stat(source->path, &info) == 0 && S_ISREG(info.st_mode))
		file->size = (uint64_t)info.st_size;
	if (source->format == IMPORT_ZONE)
		status = zone_reader_open(&file->zone, source->path,
		    source->apex, &error->reason);
	else
		status = source_open(&file->text, source->path, &error->reason);
	if (status == OK && source->format == IMPORT_CSV) {
		status = csv_read_header(&file->header, &file->record,
		    &file->text, error);
		error->path = source->path;
	}
	if (status == OK)
		*out = file;
	else
		import_file_close(file);
	return status;
}

void
import_file_close(struct import_file *file)
{
	if (file == NULL)
		return;
	zone_reader_close(file->zone);
	source_close(&file->text);
	free(file);
}

enum status
import_file_next(struct import_file *file, struct row *out, struct arena *arena,
    struct row_error *error)
{
	enum status status = OK;

	out->from[0] = '\0';
	out->lowered = NULL;
	switch (file->from.format) {
	case IMPORT_CSV:
		status = csv_read_row(out, arena, &file->header,
		    file->from.country, &file->record, &file->text, error);
		break;
	case IMPORT_PSV:
		status = psv_read_row(out, arena, file->from.carriers,
		    file->from.country, &file->record, &file->text, error);
		break;
	case IMPORT_ZONE:
		status = zone_reader_next(file->zone, out, arena, error);
		if (status == OK)
			out->lowered = ttl_lower(arena, &out->rrs[0]);
		return status;
	}
	file->n_latin1 += status == OK && file->record.is_latin1;
	return status;
}

struct import_file_progress
import_file_progress(const struct import_file *file)
{
	struct import_file_progress progress = { .size = file->size,
		.latin1 = file->n_latin1,
		.unknown_columns = file->header.unknown.text };

	if (file->zone == NULL) {
		progress.bytes = source_offset(&file->text);
		return progress;
	}
	progress.bytes = zone_reader_offset(file->zone);
	progress.signatures = zone_reader_signatures(file->zone);
	progress.derived = zone_reader_derived(file->zone);
	return progress;
}
