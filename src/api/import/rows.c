/*
 * Reads the file of an import as a sequence of rows, whatever its format.
 */
#include "api/import/import.h"

#include <fcntl.h>

/* A longer run of raw records with one owner is divided. No name can hold that
 * much, so it only bounds the memory. */
enum { RAW_ROW_BYTES = REQUEST_BYTES_MAX / 2 };

/* About as many as a carrier can upload without ranges. */
enum { CARRIER_ROWS_MAX = 5000000 };

/* Read ahead to the next raw record, and set the SOA aside. */
static void
read_ahead(struct import *import)
{
	const struct row_record *record = &import->next.record;

	while ((import->next_status = raw_read(&import->next, &import->source,
		    &import->next_reason)) == OK &&
	    record->rr.type == TYPE_SOA && record->rr.owner.len == 0) {
		if (import->soa.n > 0)
			continue;
		import->soa.at = record->at;
		row_add(&import->soa, &import->call->arena, record->rr,
		    record->at);
	}
}

bool
import_rewind(struct import *import)
{
	const bool is_by_carrier = import_is_by_carrier(import);
	struct csv_options options = {
		.holder = is_by_carrier ? import->call->actor.ocn : NULL,
		.rows_max = is_by_carrier ? CARRIER_ROWS_MAX : UINT32_MAX,
	};
	struct row_error error = { .path = NULL };
	char country[TN_DIGITS_MAX + 1];

	if (tn_digits(country, import->options.country) > 0)
		(void)phone_country_of(&options.dial_plan.country, country);
	source_close(&import->source);
	enum status status = source_adopt(&import->source,
	    fcntl(fileno(import->call->upload), F_DUPFD_CLOEXEC, 0), "",
	    &error.reason);
	if (status == OK && import->options.is_raw)
		read_ahead(import);
	else if (status == OK)
		status = csv_read_header(&import->csv, &import->source, options,
		    &error);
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
	*out = (struct row){ .name = arena_copy_blob(arena, next->rr.owner),
		.at = next->at };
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
	return csv_read_row(&import->csv, out, arena, error);
}
