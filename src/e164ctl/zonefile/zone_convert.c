/*
 * Parses a zone file into a temporary file of raw records. Derived records can
 * be recognized only at the end, so they are removed by copying that file.
 */
#include "e164ctl/zonefile/zone_convert.h"

#include "api/csv/raw.h"
#include "base/xalloc.h"
#include "e164ctl/zonefile/derived.h"
#include "model/ttl.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* The line of a raw record has the index of its file above this bit. */
enum { PATH_SHIFT = 40 };

const char *
zone_convert_path(const struct zone_conversion *zone, uint64_t *line)
{
	const uint64_t index = *line >> PATH_SHIFT;

	*line -= index << PATH_SHIFT;
	return index <= ZONE_INCLUDES_MAX ? zone->paths[index] : NULL;
}

static void
write_record(FILE *out, struct zone_conversion *zone, struct derived *derived,
    struct row_record record, struct row_error *where)
{
	struct arena arena;
	uint64_t index = 0;

	arena_init(&arena);
	const char *limit = ttl_lower(&arena, &record.rr);
	if (limit != NULL) {
		reason_set(&where->reason, "lowered: %s", limit);
		zone->report(zone->arg, where, true);
	}
	while (zone->paths[index] != NULL && zone->paths[index] != where->path)
		index++;
	zone->paths[index] = where->path;
	record.at.line |= index << PATH_SHIFT;
	derived_add(derived, &record.rr);
	raw_write(out, &record);
	arena_fini(&arena);
}

static enum status
write_records(FILE *out, struct zone_conversion *zone, struct derived *derived,
    struct reason *reason)
{
	struct owner name = { .len = 0 }; /* of the last records */
	off_t name_start = 0;
	bool is_faulty = false;
	struct row_record record;
	struct row_error error;
	enum status status;

	while ((status = zone_reader_next(zone->reader, &record, &error)) ==
		OK ||
	    status == ERR_MALFORMED) {
		if (status != OK)
			zone->report(zone->arg, &error, false);
		if (status != OK && error.owner.len == 0)
			continue;
		if (!blob_equal(owner_blob(&error.owner), owner_blob(&name))) {
			name = error.owner;
			name_start = ftello(out);
			is_faulty = false;
		}
		is_faulty = is_faulty || status != OK;
		if (is_faulty)
			(void)fseeko(out, name_start, SEEK_SET);
		else
			write_record(out, zone, derived, record, &error);
	}
	if (status == ERR_NOT_FOUND)
		return OK;
	reason_set(reason, "%.150s:%" PRIu64 ":1: %.300s", error.path,
	    error.at.line, error.reason.text);
	return status;
}

/* End a temporary file at its position. @param file may be NULL. */
static enum status
finish(FILE *file, struct reason *reason)
{
	if (file != NULL && fflush(file) == 0 && !ferror(file) &&
	    ftruncate(fileno(file), ftello(file)) == 0)
		return OK;
	reason_set(reason, "cannot write a temporary file: %s",
	    strerror(errno));
	return ERR_IO;
}

/* Replace a file of raw records with a copy that lacks the derived ones. */
static enum status
drop_derived(FILE **file, struct zone_conversion *zone,
    const struct derived *derived, struct reason *reason)
{
	struct raw_record *raw = xmalloc(sizeof *raw);
	struct source source = { .path = NULL };
	FILE *copy = tmpfile();

	enum status status = copy == NULL ?
	    finish(copy, reason) :
	    source_adopt(&source, dup(fileno(*file)), "", reason);
	while (status == OK &&
	    (status = raw_read(raw, &source, reason)) == OK) {
		if (derived_has(derived, &raw->record.rr))
			zone->n_derived++;
		else
			raw_write(copy, &raw->record);
	}
	source_close(&source);
	free(raw);
	fclose(*file);
	*file = copy;
	return status == ERR_NOT_FOUND ? finish(copy, reason) : status;
}

enum status
zone_convert(FILE **out, struct zone_conversion *zone, const char *path,
    const struct dname *apex, struct reason *reason)
{
	struct derived derived = { .records.n = 0 };

	enum status status = zone_reader_open(&zone->reader, path, apex,
	    reason);
	if (status != OK)
		return status;
	*out = tmpfile();
	if (*out != NULL)
		status = write_records(*out, zone, &derived, reason);
	if (status == OK)
		status = finish(*out, reason);
	zone->n_signatures = zone_reader_signatures(zone->reader);
	zone->n_derived = zone_reader_derived(zone->reader);
	/* an export marks its derived records */
	if (status == OK && !zone_reader_is_export(zone->reader)) {
		derived_find(&derived);
		if (derived.records.n > 0)
			status = drop_derived(out, zone, &derived, reason);
	}
	derived_clear(&derived);
	return status;
}
