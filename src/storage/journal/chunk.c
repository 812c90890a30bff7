/*
 * Chunks: slots from before the oldest segment, fetched from other registrars
 * (replica/backfill.h) or kept when the slot number was bumped
 * (replica/setup/slot_bump.h). Each is a compressed file in journal/chunks/,
 * named after its last slot. It may end with slots that were skipped, which
 * have no value.
 *
 *	header    0  8  first slot
 *	          8  8  last slot that has a value
 *	         16  8  as a check, the XOR of these two and the last slot
 *	content   for each value, the last one first:  4 length, then the value
 *
 * Chunks and segments together hold one range of slots without a gap. A chunk
 * that does not join this range is deleted, so a crash needs no repair. A
 * corrupt chunk stays until the scrub knows that a peer has its slots. The
 * store is never rebuilt from chunks.
 */
#include "storage/journal/internal.h"

#include "base/check.h"
#include "base/xalloc.h"
#include "storage/journal/zstd_file.h"

#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

enum { CHUNK_HEADER_LEN = 24, LENGTH_LEN = 4 };

static char *
chunk_path(char out[JOURNAL_PATH_CAP], const struct journal *journal,
    uint64_t last)
{
	snprintf(out, JOURNAL_PATH_CAP, "%s/journal/chunks/%016" PRIx64 ".zst",
	    journal->directory, last);
	return out;
}

uint64_t
chunks_first_slot(const struct journal *journal)
{
	return journal->n_chunks > 0 ?
	    journal->chunks[journal->n_chunks - 1].first :
	    journal->segments[0].after_slot + 1;
}

static void
add(struct journal *journal, struct chunk chunk)
{
	journal->chunks = xrealloc(journal->chunks,
	    (journal->n_chunks + 1) * sizeof chunk);
	journal->chunks[journal->n_chunks++] = chunk;
}

/* The chunk that has a slot; n_chunks if there is none. Under lock. */
static size_t
find(const struct journal *journal, uint64_t slot)
{
	size_t low = 0;
	size_t high = journal->n_chunks;

	while (low < high) {
		size_t middle = low + (high - low) / 2;
		if (journal->chunks[middle].first > slot)
			low = middle + 1;
		else
			high = middle;
	}
	return low < journal->n_chunks && slot <= journal->chunks[low].last ?
	    low :
	    journal->n_chunks;
}

uint64_t
chunk_top(const struct chunk *chunk)
{
	return chunk->first + chunk->n - 1;
}

/* The chunk in which a slot was skipped; zeroed if there is none. */
static struct chunk
find_skipped(struct journal *journal, uint64_t slot)
{
	struct chunk chunk = { .last = 0 };

	pthread_mutex_lock(&journal->lock);
	const size_t i = find(journal, slot);
	if (i < journal->n_chunks && slot > chunk_top(&journal->chunks[i]))
		chunk = journal->chunks[i];
	pthread_mutex_unlock(&journal->lock);
	return chunk;
}

uint64_t
journal_slot_before(struct journal *journal, uint64_t slot)
{
	const struct chunk chunk = find_skipped(journal, slot - 1);

	return chunk.last != 0 ? chunk_top(&chunk) : slot - 1;
}

uint64_t
journal_slot_after(struct journal *journal, uint64_t slot)
{
	const struct chunk chunk = find_skipped(journal, slot + 1);

	return (chunk.last != 0 ? chunk.last : slot) + 1;
}

/* --- opening */

static void
unload(struct loaded_chunk *loaded)
{
	arena_fini(&loaded->arena);
	arena_init(&loaded->arena);
	loaded->last = 0;
}

void
chunks_remove_orphans(struct journal *journal)
{
	char path[JOURNAL_PATH_CAP];
	char *end = NULL;

	unload(&journal->loaded);
	*strrchr(chunk_path(path, journal, 0), '/') = '\0';
	DIR *directory = opendir(path);
	if (directory == NULL)
		return;
	for (struct dirent *e; (e = readdir(directory)) != NULL;) {
		const uint64_t last = strtoull(e->d_name, &end, 16);
		pthread_mutex_lock(&journal->lock);
		const size_t i = find(journal, last);
		const bool is_used = i < journal->n_chunks &&
		    journal->chunks[i].last == last;
		pthread_mutex_unlock(&journal->lock);
		if (end == e->d_name || (is_used && strcmp(end, ".zst") == 0))
			continue;
		snprintf(path, sizeof path, "%s/journal/chunks/%.40s",
		    journal->directory, e->d_name);
		(void)journal->config.files->unlink(path);
	}
	closedir(directory);
}

/*
 * If a chunk's header is corrupt, infer its slots from the name of the
 * preceding chunk. A wrong guess is safe: the content then does not match, and
 * counts as corrupt.
 */
static enum status
infer_slots(const struct journal *journal, struct chunk *chunk,
    struct reason *reason)
{
	char path[JOURNAL_PATH_CAP];
	uint64_t before = 0;

	*strrchr(chunk_path(path, journal, 0), '/') = '\0';
	DIR *directory = opendir(path);
	if (directory == NULL)
		return file_error(reason, "open", path);
	for (struct dirent *e; (e = readdir(directory)) != NULL;) {
		const uint64_t last = strtoull(e->d_name, NULL, 16);
		if (last > before && last < chunk->last)
			before = last;
	}
	closedir(directory);
	chunk->first = before > 0 ? before + 1 : chunk->last;
	chunk->n = chunk->last - chunk->first < JOURNAL_CHUNK_SLOTS ?
	    (size_t)(chunk->last - chunk->first) + 1 :
	    JOURNAL_CHUNK_SLOTS;
	return OK;
}

/* @param chunk `last` is set. @return OK; ERR_NOT_FOUND; others with reason. */
static enum status
read_chunk_header(const struct journal *journal, struct chunk *chunk,
    struct reason *reason)
{
	char path[JOURNAL_PATH_CAP];
	uint8_t header[CHUNK_HEADER_LEN] = { 0 };
	struct stat info;

	enum status status = zstd_file_read_header(journal->config.files,
	    chunk_path(path, journal, chunk->last), header, sizeof header,
	    reason);
	if (status != OK && status != ERR_CORRUPT)
		return status;
	chunk->len = stat(path, &info) == 0 ? (uint64_t)info.st_size : 0;
	struct reader r = reader_make(header, sizeof header);
	const uint64_t first = read_u64(&r);
	const uint64_t top = read_u64(&r);
	if (read_u64(&r) != (first ^ top ^ chunk->last) || first == 0 ||
	    first > top || top > chunk->last ||
	    top - first >= JOURNAL_CHUNK_SLOTS)
		return infer_slots(journal, chunk, reason);
	chunk->first = first;
	chunk->n = (size_t)(top - first) + 1;
	return OK;
}

enum status
chunks_open(struct journal *journal, struct reason *reason)
{
	for (uint64_t last; (last = chunks_first_slot(journal) - 1) > 0;) {
		struct chunk chunk = { .last = last };
		enum status status = read_chunk_header(journal, &chunk, reason);
		if (status == ERR_NOT_FOUND)
			break;
		if (status != OK)
			return status;
		add(journal, chunk);
	}
	chunks_remove_orphans(journal);
	return OK;
}

/* --- adding and removing */

enum status
chunk_write(const struct journal *journal, struct chunk *chunk,
    const struct blob *values, struct reason *reason)
{
	struct zstd_file_writer *file = NULL;
	char path[JOURNAL_PATH_CAP];
	uint8_t head[CHUNK_HEADER_LEN];
	struct writer w;

	enum status status = subdirectory_make(&journal->config,
	    "journal/chunks", reason);
	if (status == OK)
		status = zstd_file_create(&file, journal->config.files,
		    chunk_path(path, journal, chunk->last), CHUNK_HEADER_LEN,
		    reason);
	if (status != OK)
		return status;
	for (size_t i = 0; i < chunk->n && status == OK; i++) {
		w = writer_make(head, LENGTH_LEN);
		write_u32(&w, (uint32_t)values[i].len);
		status = zstd_file_write(file, head, LENGTH_LEN, reason);
		if (status == OK)
			status = zstd_file_write(file, values[i].data,
			    values[i].len, reason);
	}
	if (status != OK) {
		zstd_file_discard(file);
		return status;
	}
	w = writer_make(head, sizeof head);
	write_u64(&w, chunk->first);
	write_u64(&w, chunk_top(chunk));
	write_u64(&w, chunk->first ^ chunk_top(chunk) ^ chunk->last);
	return zstd_file_finish(file, head, &chunk->len, reason);
}

enum status
journal_prepend(struct journal *journal, uint64_t first, uint64_t last,
    const struct blob *values, size_t n, struct reason *reason)
{
	struct chunk chunk = { .first = first, .last = last, .n = n };
	char path[JOURNAL_PATH_CAP];

	require(first > 0 && n > 0 && n <= JOURNAL_CHUNK_SLOTS &&
	    chunk_top(&chunk) <= last);
	enum status status = chunk_write(journal, &chunk, values, reason);
	if (status != OK)
		return status;
	pthread_mutex_lock(&journal->lock);
	const bool is_next = last + 1 == chunks_first_slot(journal) &&
	    chunk.first > journal->pruned_slot;
	if (is_next)
		add(journal, chunk);
	pthread_mutex_unlock(&journal->lock);
	if (is_next)
		return OK;
	(void)journal->config.files->unlink(chunk_path(path, journal, last));
	reason_set(reason, "the journal's oldest slots were removed meanwhile");
	return ERR_STALE;
}

/* Unlink each file before dropping it from the list. Otherwise we could delete
 * a chunk that was fetched again in the meantime. */
enum status
journal_discard_chunks(struct journal *journal, uint64_t slot,
    struct reason *reason)
{
	char path[JOURNAL_PATH_CAP];
	enum status status = OK;

	pthread_mutex_lock(&journal->read_lock);
	unload(&journal->loaded);
	pthread_mutex_lock(&journal->lock);
	while (status == OK && journal->n_chunks > 0 &&
	    journal->chunks[journal->n_chunks - 1].last <= slot) {
		const size_t n = journal->n_chunks;
		chunk_path(path, journal, journal->chunks[n - 1].last);
		pthread_mutex_unlock(&journal->lock);
		if (journal->config.files->unlink(path) != 0 && errno != ENOENT)
			status = file_error(reason, "remove", path);
		pthread_mutex_lock(&journal->lock);
		if (status == OK && journal->n_chunks == n)
			journal->n_chunks--;
	}
	pthread_mutex_unlock(&journal->lock);
	pthread_mutex_unlock(&journal->read_lock);
	*strrchr(chunk_path(path, journal, 0), '/') = '\0';
	return status != OK ?
	    status :
	    file_sync_directory(journal->config.files, path, reason);
}

/* --- reading */

static enum status
read_value(struct zstd_file_reader *file, struct arena *arena,
    struct blob *value, struct reason *reason)
{
	uint8_t head[LENGTH_LEN];
	size_t got = 0;

	enum status status = zstd_file_read(file, head, sizeof head, &got,
	    reason);
	if (status != OK)
		return status;
	struct reader r = reader_make(head, got);
	const size_t len = read_u32(&r);
	if (r.bad || len > JOURNAL_RECORD_MAX)
		return ERR_CORRUPT;
	uint8_t *data = arena_alloc(arena, len);
	*value = (struct blob){ data, len };
	status = zstd_file_read(file, data, len, &got, reason);
	return status == OK && got != len ? ERR_CORRUPT : status;
}

/* Decompress a chunk into memory. Under read_lock. */
static enum status
load(struct journal *journal, const struct chunk *chunk, struct reason *reason)
{
	struct loaded_chunk *loaded = &journal->loaded;
	const size_t n = chunk->n;
	struct zstd_file_reader *file = NULL;
	char path[JOURNAL_PATH_CAP];
	uint8_t behind;
	size_t got = 0;

	unload(loaded);
	enum status status = zstd_file_open(&file, journal->config.files,
	    chunk_path(path, journal, chunk->last), reason);
	if (status != OK)
		return status == ERR_NOT_FOUND ? ERR_CORRUPT : status;
	loaded->values = arena_alloc(&loaded->arena, n * sizeof(struct blob));
	for (size_t i = 0; i < n && status == OK; i++)
		status = read_value(file, &loaded->arena, &loaded->values[i],
		    reason);
	/* zstd verifies its checksum at the end */
	if (status == OK)
		status = zstd_file_read(file, &behind, 1, &got, reason);
	zstd_file_close(file);
	if (status == OK && got == 0)
		loaded->last = chunk->last;
	return got != 0 ? ERR_CORRUPT : status;
}

static void
explain(const struct journal *journal, const struct chunk *chunk,
    struct reason *reason)
{
	char path[JOURNAL_PATH_CAP];

	reason_set(reason, "%.300s is corrupt",
	    chunk_path(path, journal, chunk->last));
}

enum status
chunks_read(struct journal *journal, uint64_t slot, struct arena *arena,
    struct blob *value, struct reason *reason)
{
	struct chunk chunk = { .last = 0 };

	pthread_mutex_lock(&journal->read_lock);
	pthread_mutex_lock(&journal->lock);
	const size_t i = find(journal, slot);
	if (i < journal->n_chunks && slot <= chunk_top(&journal->chunks[i]))
		chunk = journal->chunks[i];
	pthread_mutex_unlock(&journal->lock);
	enum status status = chunk.last != 0 ? OK : ERR_NOT_FOUND;
	if (status == OK && chunk.last != journal->loaded.last)
		status = load(journal, &chunk, reason);
	if (status == ERR_CORRUPT)
		explain(journal, &chunk, reason);
	if (status == OK)
		*value = arena_copy_blob(arena,
		    journal->loaded.values[chunk_top(&chunk) - slot]);
	pthread_mutex_unlock(&journal->read_lock);
	return status;
}

enum status
journal_verify_chunk(struct journal *journal, uint64_t *slot,
    struct reason *reason)
{
	struct chunk chunk = { .last = 0 };

	pthread_mutex_lock(&journal->read_lock);
	pthread_mutex_lock(&journal->lock);
	if (*slot > journal->segments[0].after_slot)
		*slot = journal->segments[0].after_slot;
	const size_t i = find(journal, *slot);
	if (i < journal->n_chunks)
		chunk = journal->chunks[i];
	pthread_mutex_unlock(&journal->lock);
	*slot = chunk.first - 1;
	enum status status = chunk.last == 0 ? ERR_NOT_FOUND :
					       load(journal, &chunk, reason);
	if (chunk.last != 0 && status != OK && status != ERR_BUSY) {
		explain(journal, &chunk, reason);
		*slot = chunk.last;
		status = ERR_CORRUPT;
	}
	unload(&journal->loaded);
	pthread_mutex_unlock(&journal->read_lock);
	return status;
}
