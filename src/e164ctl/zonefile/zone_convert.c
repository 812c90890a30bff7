/*
 * Parses a zone file into a temporary file of raw records, in one pass.
 */
#include "e164ctl/zonefile/zone_convert.h"

#include "csv/raw.h"
#include "model/ttl.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

/* A raw record has a line number but no path, and $INCLUDE brings in other files. So the bits of
 * the line number from bit PATH_SHIFT upward are an index into zone->paths. */
enum { PATH_SHIFT = 40 };

enum {
	FAULTY_MAX = 1000000, /* faulty records after which the reading ends */
	ADVANCE_RECORDS = 4096,
};

/* Combine a path and a line into one number. zone_convert_path is the inverse. */
static uint64_t
pack_line(struct zone_conversion *zone, const char *path, uint64_t line)
{
	uint64_t index = 0;

	while (zone->paths[index] != NULL && zone->paths[index] != path)
		index++;
	zone->paths[index] = path;
	return line | index << PATH_SHIFT;
}

const char *
zone_convert_path(const struct zone_conversion *zone, uint64_t *line)
{
	const uint64_t index = *line >> PATH_SHIFT;

	*line -= index << PATH_SHIFT;
	return index <= ZONE_INCLUDES_MAX ? zone->paths[index] : NULL;
}

/* Write a record. @param where its position, for a warning. */
static void
write_record(
    FILE *out, struct zone_conversion *zone, struct row_record record, struct row_error *where)
{
	struct arena arena;

	arena_init(&arena);
	/* Leave the SOA record's TTL alone, because the registry does not store that record. */
	const char *limit = record.rr.type == TYPE_SOA ? NULL : ttl_lower(&arena, &record.rr);
	if (limit != NULL) {
		reason_set(&where->reason, "lowered: %s", limit);
		zone->report(zone->arg, where, true);
	}
	record.at.line = pack_line(zone, where->path, record.at.line);
	if (!zone_reader_is_export(zone->reader))
		zone_gains_add(&zone->gains, &record);
	raw_write(out, &record);
	arena_fini(&arena);
}

/* Write all records. If a record is faulty, drop the adjacent records with the same owner name too:
 * seek back to the first of them, so that the next name overwrites them. */
static enum status
write_records(FILE *out, struct zone_conversion *zone, struct reason *reason)
{
	struct owner name = { .len = 0 }; /* the owner of the most recent records */
	off_t name_start = 0;             /* where that owner's records begin in `out` */
	bool is_faulty = false;           /* one of that owner's records is faulty */
	struct row_record record;
	struct row_error where; /* set for good records too */
	uint64_t n_records = 0;
	uint64_t n_faulty = 0;
	enum status status;

	while ((status = zone_reader_next(zone->reader, &record, &where)) == OK ||
	    status == ERR_MALFORMED) {
		if (++n_records % ADVANCE_RECORDS == 0 && zone->advance != NULL)
			zone->advance(zone->arg, n_records);
		if (status != OK && ++n_faulty > FAULTY_MAX) {
			reason_set(
			    &where.reason, "more than %d errors: is this a zone file?", FAULTY_MAX);
			status = ERR_TOO_LONG;
			break;
		}
		if (status != OK)
			zone->report(zone->arg, &where, false);
		if (status != OK && where.owner.len == 0)
			continue;
		if (!blob_equal(owner_blob(&where.owner), owner_blob(&name))) {
			name = where.owner;
			name_start = ftello(out);
			is_faulty = false;
		}
		is_faulty = is_faulty || status != OK;
		if (is_faulty)
			(void)fseeko(out, name_start, SEEK_SET);
		else
			write_record(out, zone, record, &where);
	}
	if (status == ERR_NOT_FOUND)
		return OK;
	reason_set(
	    reason, "%.150s:%" PRIu64 ":1: %.300s", where.path, where.at.line, where.reason.text);
	return status;
}

static enum status
write_error(struct reason *reason)
{
	reason_set(reason, "cannot write a temporary file: %s", strerror(errno));
	return ERR_IO;
}

/* Flush the file, and cut off the records of a faulty name that nothing has overwritten. */
static enum status
finish(FILE *file, struct reason *reason)
{
	if (fflush(file) != 0 || ferror(file) || ftruncate(fileno(file), ftello(file)) != 0)
		return write_error(reason);
	return OK;
}

enum status
zone_convert(FILE **out, struct zone_conversion *zone, const char *path, const struct dname *apex,
    struct reason *reason)
{
	enum status status = zone_reader_open(&zone->reader, path, apex, reason);
	if (status != OK)
		return status;
	*out = tmpfile();
	if (*out == NULL)
		return write_error(reason);
	status = write_records(*out, zone, reason);
	if (status == OK)
		status = finish(*out, reason);
	zone->n_signatures = zone_reader_signatures(zone->reader);
	zone->n_derived = zone_reader_derived(zone->reader);
	if (status != OK || zone_reader_is_export(zone->reader))
		zone_gains_clear(&zone->gains);
	return status;
}
