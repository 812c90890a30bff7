/*
 * Parses a zone file into a temporary file of raw records.
 */
#include "e164ctl/zonefile/zone_convert.h"

#include "api/csv/subject_index.h"
#include "api/csv/raw.h"
#include "base/quick_hash.h"
#include "model/ttl.h"

#include <errno.h>
#include <inttypes.h>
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
write_record(FILE *out, struct zone_conversion *zone, struct subject_index *blocks,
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
	const uint64_t key = subject_key_of_owner(record.rr.owner);
	if (key != 0 && subject_key_is_block(key))
		subject_index_add(blocks,
		    (struct subject_entry){ key, mix_bytes(record.rr.type, record.rr.rdata) });
	raw_write(out, &record);
	arena_fini(&arena);
}

static enum status
write_records(
    FILE *out, struct zone_conversion *zone, struct subject_index *blocks, struct reason *reason)
{
	struct owner name = { .len = 0 }; /* of the last records */
	off_t name_start = 0;
	bool is_faulty = false;
	struct row_record record;
	struct row_error error;
	enum status status;

	while ((status = zone_reader_next(zone->reader, &record, &error)) == OK ||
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
			write_record(out, zone, blocks, record, &error);
	}
	if (status == ERR_NOT_FOUND)
		return OK;
	reason_set(
	    reason, "%.150s:%" PRIu64 ":1: %.300s", error.path, error.at.line, error.reason.text);
	return status;
}

/* End a temporary file at its position. @param file may be NULL. */
static enum status
finish(FILE *file, struct reason *reason)
{
	if (file != NULL && fflush(file) == 0 && !ferror(file) &&
	    ftruncate(fileno(file), ftello(file)) == 0)
		return OK;
	reason_set(reason, "cannot write a temporary file: %s", strerror(errno));
	return ERR_IO;
}

/* Count the wildcards that only repeat the wildcard one digit above them.
 * @param blocks an entry for each record of a wildcard, with its hash. */
static uint64_t
count_copies(struct subject_index *blocks)
{
	uint64_t n = 0;

	subject_index_sort(blocks);
	for (size_t i = 0; i < blocks->n;) {
		const uint64_t key = blocks->entries[i].key;
		struct subject above = subject_of_key(key);
		bool is_copy = tn_count(above.tn) > 1;

		if (is_copy)
			above.tn = tn_prefix(above.tn, tn_count(above.tn) - 1);
		for (; i < blocks->n && blocks->entries[i].key == key; i++)
			is_copy &= subject_index_has_entry(blocks,
			    (struct subject_entry){ subject_key(above), blocks->entries[i].value });
		n += is_copy;
	}
	return n;
}

enum status
zone_convert(FILE **out, struct zone_conversion *zone, const char *path, const struct dname *apex,
    struct reason *reason)
{
	struct subject_index blocks = { .n = 0 };

	enum status status = zone_reader_open(&zone->reader, path, apex, reason);
	if (status != OK)
		return status;
	*out = tmpfile();
	if (*out != NULL)
		status = write_records(*out, zone, &blocks, reason);
	if (status == OK)
		status = finish(*out, reason);
	zone->n_signatures = zone_reader_signatures(zone->reader);
	zone->n_derived = zone_reader_derived(zone->reader);
	/* an export marks its derived records */
	if (status == OK && !zone_reader_is_export(zone->reader))
		zone->n_copies = count_copies(&blocks);
	subject_index_clear(&blocks);
	return status;
}
