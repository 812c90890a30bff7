/*
 * Archives old segments. They are compressed into journal/archive/, oldest
 * first. Readers decompress them into temporary files, and startup restores
 * those that it must replay. A live segment is deleted only once its archived
 * copy is durable, so a crash never leaves a gap (J6 in doc/invariants.md). The
 * file header of an archived file is a copy of the segment's header.
 */
#include "storage/journal/internal.h"

#include "base/xalloc.h"
#include "storage/journal/zstd_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum {
	/* Segments that stay live before the first one that the store needs: a
	 * value may be in the segment before the record that chooses it. */
	GUARD = 1,
};

static char *
archive_path(char out[JOURNAL_PATH_CAP], const struct journal_config *config,
    uint32_t number)
{
	char name[SEGMENT_NAME_CAP];

	snprintf(out, JOURNAL_PATH_CAP, "%s/journal/archive/%s.zst",
	    config->directory, segment_name(name, number));
	return out;
}

enum status
archive_header(struct header *out, uint64_t *archived_len,
    const struct journal_config *config, uint32_t number, struct reason *reason)
{
	char path[JOURNAL_PATH_CAP];
	uint8_t data[HEADER_LEN];
	struct stat info;

	archive_path(path, config, number);
	enum status status = zstd_file_read_header(config->files, path, data,
	    sizeof data, reason);
	if (status != OK)
		return status;
	status = header_decode(out, data, HEADER_SEGMENT, config->registrar,
	    config->hash);
	if (status == ERR_NEWER) {
		header_explain_format(reason, path, data);
		return status;
	}
	if (status != OK || out->segment != number) {
		reason_set(reason, "%s has a corrupt header", path);
		return ERR_CORRUPT;
	}
	if (archived_len != NULL)
		*archived_len = stat(path, &info) == 0 ?
		    (uint64_t)info.st_size :
		    0;
	return OK;
}

/* --- restoring */

/* Decompress `file` into `fd` and close `file`. On failure, also close `fd`.
 * @param to the path of `fd`, for error messages. */
static enum status
decompress_to(const struct journal_config *config,
    struct zstd_file_reader *file, int fd, const char *to,
    struct reason *reason)
{
	uint8_t *data = xmalloc(SLICE_LEN);
	enum status status = OK;
	size_t got = SLICE_LEN;

	for (uint64_t at = 0; status == OK && got == SLICE_LEN; at += got) {
		status = zstd_file_read(file, data, SLICE_LEN, &got, reason);
		if (status == OK && at + got > JOURNAL_SEGMENT_LEN) {
			reason_set(reason, "%s is longer than a segment", to);
			status = ERR_CORRUPT;
		}
		if (status == OK)
			status = file_write_at(config->files, fd, to, data, got,
			    at, reason);
	}
	free(data);
	zstd_file_close(file);
	if (status != OK)
		(void)config->files->close(fd);
	return status;
}

/* Decompress a file into a new one at `to`. @return OK: `fd` is open. */
static enum status
unpack(const struct journal_config *config, const char *from, int *fd,
    const char *to, struct reason *reason)
{
	struct zstd_file_reader *file = NULL;

	enum status status = zstd_file_open(&file, config->files, from, reason);
	if (status != OK)
		return status;
	(void)config->files->unlink(to);
	*fd = config->files->open(to, O_RDWR | O_CREAT | O_EXCL, 0600);
	if (*fd < 0) {
		status = file_error(reason, "create", to);
		zstd_file_close(file);
		return status;
	}
	status = decompress_to(config, file, *fd, to, reason);
	if (status != OK)
		(void)config->files->unlink(to);
	return status;
}

enum status
archive_open(int *fd, const struct journal_config *config, uint32_t number,
    const char *name, struct reason *reason)
{
	char from[JOURNAL_PATH_CAP];
	char to[JOURNAL_PATH_CAP];

	snprintf(to, sizeof to, "%s/journal/archive/%s", config->directory,
	    name);
	enum status status = unpack(config, archive_path(from, config, number),
	    fd, to, reason);
	/* the unlinked file disappears when it is closed */
	if (status == OK)
		(void)config->files->unlink(to);
	return status;
}

/* Restore an archived segment to the journal/ directory. */
static enum status
restore_segment(const struct journal_config *config, uint32_t number,
    struct reason *reason)
{
	char from[JOURNAL_PATH_CAP];
	char temporary[JOURNAL_PATH_CAP];
	char path[JOURNAL_PATH_CAP];
	int fd = -1;

	segment_path(temporary, config, number, ".new");
	enum status status = unpack(config, archive_path(from, config, number),
	    &fd, temporary, reason);
	return status != OK ?
	    status :
	    file_install(config->files, fd, temporary,
		segment_path(path, config, number, ""), reason);
}

/* Find the newest live segment from which all slots after `slot` can be read,
 * or else the oldest one. */
static enum status
find_live(struct header *out, const struct journal_config *config,
    uint64_t slot, struct reason *reason)
{
	uint32_t *numbers = NULL;
	size_t n = 0;

	enum status status = segment_list(&numbers, &n, config, SEGMENT_LIVE,
	    reason);
	for (size_t i = n; i > 0 && status == OK; i--) {
		struct header header;
		status = segment_header(&header, config, numbers[i - 1],
		    reason);
		if ((status == ERR_NOT_FOUND || status == ERR_CORRUPT) &&
		    i == n && n > 1) {
			status = OK; /* the spare, not yet in use */
			continue;
		}
		if (status != OK)
			break;
		*out = header;
		if (header.is_journal_start ||
		    slot >= segment_of_header(&header, 0).after_slot)
			break;
	}
	free(numbers);
	return status;
}

enum status
journal_unarchive(const struct journal_config *config, uint64_t slot,
    struct reason *reason)
{
	struct header first = { .is_journal_start = false };

	enum status status = find_live(&first, config, slot, reason);
	while (status == OK && slot < segment_of_header(&first, 0).after_slot) {
		const uint64_t begins_after = first.state.applied_slot;
		const uint32_t number = first.segment - 1;
		status = first.is_journal_start || number < FIRST_SEGMENT ?
		    ERR_NOT_FOUND :
		    archive_header(&first, NULL, config, number, reason);
		if (status == OK)
			status = restore_segment(config, number, reason);
		else if (status == ERR_NOT_FOUND || status == ERR_CORRUPT) {
			reason_set(reason, "the journal begins after slot %llu",
			    (unsigned long long)begins_after);
			status = ERR_NOT_FOUND;
		}
	}
	return status;
}

/* --- archiving */

/* Get the oldest live segment. @return whether it may be archived. */
static bool
choose(struct journal *journal, uint64_t stored_slot, uint64_t live_min_len,
    struct segment *out)
{
	size_t i = 0;
	uint64_t len = 0;

	pthread_mutex_lock(&journal->lock);
	const struct segment *rows = journal->segments;
	while (rows[i].zstd_file_len != 0)
		i++;
	for (size_t k = i + 1; k < journal->n_segments; k++)
		len += rows[k].len;
	bool is_eligible = i + GUARD + 1 < journal->n_segments &&
	    rows[i + GUARD + 1].applied_slot <= stored_slot &&
	    len >= live_min_len &&
	    (!journal->state.is_accepted ||
		journal->state.accepted_at.segment > rows[i].number);
	*out = rows[i];
	pthread_mutex_unlock(&journal->lock);
	return is_eligible;
}

/* Compress an open segment. @param header out: its first HEADER_LEN bytes. */
static enum status
pack(struct zstd_file_writer *file, const struct journal_config *config, int fd,
    const struct segment *segment, uint8_t *header, struct reason *reason)
{
	uint8_t *data = xmalloc(SLICE_LEN);
	char path[JOURNAL_PATH_CAP];
	enum status status = OK;

	segment_path(path, config, segment->number, "");
	for (uint64_t at = 0; at < segment->len && status == OK;
	     at += SLICE_LEN) {
		size_t len = segment->len - at < SLICE_LEN ?
		    (size_t)(segment->len - at) :
		    SLICE_LEN;
		size_t got = 0;
		status = file_read_at(config->files, fd, path, data, len, at,
		    &got, reason);
		if (status == OK && got != len) {
			reason_set(reason, "%s is too short", path);
			status = ERR_CORRUPT;
		}
		if (status == OK && at == 0)
			memcpy(header, data, HEADER_LEN);
		if (status == OK)
			status = zstd_file_write(file, data, len, reason);
	}
	free(data);
	return status;
}

enum status
archive_put(const struct journal_config *config, const struct segment *segment,
    uint64_t *len, struct reason *reason)
{
	struct zstd_file_writer *file = NULL;
	char path[JOURNAL_PATH_CAP];
	uint8_t header[HEADER_LEN];
	int fd = -1;

	enum status status = subdirectory_make(config, "journal/archive",
	    reason);
	if (status == OK)
		status = segment_open(&fd, config, segment->number, reason);
	if (status != OK)
		return status;
	status = zstd_file_create(&file, config->files,
	    archive_path(path, config, segment->number), HEADER_LEN, reason);
	if (status == OK) {
		status = pack(file, config, fd, segment, header, reason);
		if (status == OK)
			status = zstd_file_finish(file, header, len, reason);
		else
			zstd_file_discard(file);
	}
	(void)config->files->close(fd);
	return status;
}

/* Unlink durably. @param path is truncated to its directory. */
static enum status
remove_file(const struct journal_config *config, char *path,
    struct reason *reason)
{
	if (config->files->unlink(path) != 0 && errno != ENOENT)
		return file_error(reason, "remove", path);
	*strrchr(path, '/') = '\0';
	return file_sync_directory(config->files, path, reason);
}

enum status
journal_archive(struct journal *journal, uint64_t stored_slot,
    uint64_t live_min_len, struct reason *reason)
{
	const struct journal_config *config = &journal->config;
	struct segment oldest;
	char path[JOURNAL_PATH_CAP];
	uint64_t len = 0;

	if (!choose(journal, stored_slot, live_min_len, &oldest))
		return ERR_NOT_FOUND;
	enum status status = archive_put(config, &oldest, &len, reason);
	if (status != OK)
		return status;
	pthread_mutex_lock(&journal->lock);
	for (size_t i = 0; i < journal->n_segments; i++) {
		if (journal->segments[i].number == oldest.number)
			journal->segments[i].zstd_file_len = len;
	}
	pthread_mutex_unlock(&journal->lock);
	return remove_file(config,
	    segment_path(path, config, oldest.number, ""), reason);
}

/* Drop the decompressed copy of a segment, and any that a crash left behind. */
static void
drop_unpacked(struct journal *journal, uint32_t number)
{
	const struct journal_config *config = &journal->config;
	char path[JOURNAL_PATH_CAP];

	pthread_mutex_lock(&journal->read_lock);
	for (size_t i = 0; i < CACHED_FILES; i++) {
		if (journal->files[i].segment != number)
			continue;
		(void)config->files->close(journal->files[i].fd);
		journal->files[i].segment = 0;
	}
	snprintf(path, sizeof path, "%s/journal/archive/reading",
	    config->directory);
	(void)config->files->unlink(path);
	pthread_mutex_unlock(&journal->read_lock);
}

enum status
journal_prune(struct journal *journal, uint64_t snapshot_slot,
    uint64_t archive_len, struct reason *reason)
{
	char path[JOURNAL_PATH_CAP];
	uint64_t len = 0;

	pthread_mutex_lock(&journal->lock);
	struct segment *rows = journal->segments;
	for (size_t i = 0; i < journal->n_segments; i++)
		len += rows[i].zstd_file_len;
	for (size_t i = 0; i < journal->n_chunks; i++)
		len += journal->chunks[i].len;
	if (journal->n_chunks > 0) {
		const struct chunk
		    *oldest = &journal->chunks[journal->n_chunks - 1];
		const uint64_t last = oldest->last;
		const bool is_due = len > archive_len &&
		    chunk_top(oldest) <= snapshot_slot;
		if (is_due)
			journal->pruned_slot = last;
		pthread_mutex_unlock(&journal->lock);
		return is_due ? journal_discard_chunks(journal, last, reason) :
				ERR_NOT_FOUND;
	}
	/* Keep the newest archived segment: it proves to recovery that no
	 * segment is missing before the first live one. */
	bool is_eligible = journal->n_segments > 2 && len > archive_len &&
	    rows[0].zstd_file_len != 0 && rows[1].zstd_file_len != 0 &&
	    rows[1].after_slot <= snapshot_slot;
	uint32_t number = rows[0].number;
	if (is_eligible) {
		memmove(rows, rows + 1, --journal->n_segments * sizeof *rows);
		journal->pruned_slot = rows[0].after_slot;
	}
	pthread_mutex_unlock(&journal->lock);
	if (!is_eligible)
		return ERR_NOT_FOUND;
	drop_unpacked(journal, number);
	return remove_file(&journal->config,
	    archive_path(path, &journal->config, number), reason);
}

enum status
journal_discard(struct journal *journal, uint32_t number, struct reason *reason)
{
	struct segment next = { .number = 0 };
	uint64_t len = 0;
	size_t n = 0;

	pthread_mutex_lock(&journal->lock);
	const uint32_t oldest = journal->segments[0].number;
	while (n < journal->n_segments && journal->segments[n].number <= number)
		n++;
	if (n + 1 < journal->n_segments &&
	    (!journal->state.is_accepted ||
		journal->state.accepted_at.segment > number))
		next = journal->segments[n];
	pthread_mutex_unlock(&journal->lock);
	if (n == 0)
		return OK;
	if (next.number == 0)
		return ERR_NOT_FOUND;
	/* An archived copy proves to recovery that nothing is missing before
	 * this segment. The segment also stays live, as if it had been
	 * restored. */
	if (next.zstd_file_len == 0) {
		enum status status = archive_put(&journal->config, &next, &len,
		    reason);
		if (status != OK)
			return status;
	}
	pthread_mutex_lock(&journal->read_lock);
	pthread_mutex_lock(&journal->lock);
	journal->n_chunks = 0;
	journal->n_segments -= n;
	memmove(journal->segments, journal->segments + n,
	    journal->n_segments * sizeof *journal->segments);
	pthread_mutex_unlock(&journal->lock);
	chunks_remove_orphans(journal);
	pthread_mutex_unlock(&journal->read_lock);
	for (uint32_t i = oldest; i <= number; i++)
		drop_unpacked(journal, i);
	archive_drop_before(&journal->config, next.number);
	return OK;
}

void
journal_extent(struct journal *journal, uint64_t snapshot_slot,
    struct journal_extent *out)
{
	pthread_mutex_lock(&journal->lock);
	const size_t n = journal->n_segments;
	*out = (struct journal_extent){
		.first_slot = chunks_first_slot(journal),
		.pruned_slot = journal->pruned_slot,
		.live_len = journal->segments[n - 1].len,
		.segment = journal->segments[n - 1].number,
		.segment_first = journal->segments[n - 1].after_slot + 1,
		.needs_new_segment = n < GUARD + 2 ||
		    journal->segments[n - GUARD - 2].zstd_file_len != 0,
	};
	for (size_t i = 0; i < journal->n_chunks; i++) {
		out->oldest_end = chunk_top(&journal->chunks[i]);
		out->archived_len += journal->chunks[i].len;
	}
	for (size_t i = 0; i + 1 < journal->n_segments; i++) {
		const struct segment *segment = &journal->segments[i];
		if (out->oldest_end == 0 &&
		    segment[1].after_slot >= out->first_slot)
			out->oldest_end = segment[1].after_slot;
		out->archived_len += segment->zstd_file_len;
		if (segment->zstd_file_len == 0)
			out->live_len += segment->len;
		if (segment->zstd_file_len != 0 &&
		    segment[1].applied_slot > snapshot_slot)
			out->since_snapshot_len += segment->len;
	}
	pthread_mutex_unlock(&journal->lock);
}

/* --- obsolete segments */

void
archive_drop_before(const struct journal_config *config, uint32_t first)
{
	static const enum segment_area areas[] = { SEGMENT_LIVE,
		SEGMENT_ARCHIVED };
	char path[JOURNAL_PATH_CAP];
	struct reason unused;

	/* the next open retries any failure */
	for (size_t area = 0; area < 2; area++) {
		uint32_t *numbers = NULL;
		size_t n = 0;
		if (segment_list(&numbers, &n, config, areas[area], &unused) !=
		    OK)
			continue;
		for (size_t i = 0; i < n && numbers[i] < first; i++)
			(void)config->files->unlink(areas[area] ==
				    SEGMENT_LIVE ?
				segment_path(path, config, numbers[i], "") :
				archive_path(path, config, numbers[i]));
		free(numbers);
	}
}
