/*
 * Reads the file of an import as a sequence of rows, whatever its format.
 */
#include "api/import/import.h"

#include <fcntl.h>

/* A longer run of raw records with one owner is divided. No name can hold that
 * much, so it only bounds the memory. */
enum { RAW_ROW_BYTES = REQUEST_BYTES_MAX / 2 };

/* Read ahead to the next raw record, and set the SOA aside. */
static void
read_ahead(struct import *import)
{
	const struct row_record *record = &import->next.record;

	while ((import->next_status = raw_read(&import->next, &import->source,
		    &import->next_reason)) == OK &&
	    record->rr.type == TYPE_SOA && record->rr.owner.len == 0) {
		if (import->soa.n == 0)
			row_add(&import->soa, &import->call->arena, record->rr,
			    record->at);
	}
}

bool
import_rewind(struct import *import)
{
	struct row_error error = { .path = NULL };

	source_close(&import->source);
	enum status status = source_adopt(&import->source,
	    fcntl(fileno(import->call->upload), F_DUPFD_CLOEXEC, 0), "",
	    &error.reason);
	if (status == OK && import->options.is_raw)
		read_ahead(import);
	else if (status == OK)
		status = csv_read_header(&import->header,
		    import_is_by_carrier(import) ? import->call->actor.ocn :
						   NULL,
		    &import->fields, &import->source, &error);
	if (status == OK)
		return true;
	import_refuse(import, NULL, error.at, ERROR_CODE_FORMAT,
	    error.reason.text);
	import->is_stopped = true;
	return false;
}

/* Consecutive records with one owner form a row. They must be in one request,
 * because the rules validate a name as a whole. */
static enum status
read_raw_row(struct import *import, struct row *out, struct arena *arena,
    struct row_error *error)
{
	const struct row_record *next = &import->next.record;
	const size_t start = arena->total;

	if (import->next_status != OK) {
		error->at = next->at;
		error->reason = import->next_reason;
		return import->next_status;
	}
	*out = (struct row){ .name = arena_copy_blob(arena, next->rr.owner) };
	do {
		row_add(out, arena, next->rr, next->at);
		read_ahead(import);
	} while (import->next_status == OK &&
	    blob_equal(next->rr.owner, out->name) &&
	    arena->total - start < RAW_ROW_BYTES);
	return OK;
}

enum status
import_read(struct import *import, struct row *out, struct arena *arena,
    struct row_error *error)
{
	if (import->options.is_raw)
		return read_raw_row(import, out, arena, error);
	return csv_read_row(out, arena, &import->header,
	    import->options.country, &import->fields, &import->source, error);
}
