/*
 * Reads the values of chosen slots. Appends maintain the index of the current
 * segment; the index of an older one is built by scanning it, and cached.
 */
#include "storage/journal/internal.h"

#include <fcntl.h>
#include <string.h>

static enum status
value_read_from(int fd, const struct journal_config *config, struct location at,
    const struct hash *want, struct arena *arena, struct blob *value,
    struct hash *hash, struct reason *reason)
{
	char path[JOURNAL_PATH_CAP];
	size_t got = 0;
	size_t len = HASH_LEN + (size_t)at.len;

	if (at.offset < HEADER_LEN + RECORD_HEAD_LEN + HASH_LEN ||
	    at.len > JOURNAL_RECORD_MAX) {
		reason_set(reason,
		    "the journal names an invalid location for a value");
		return ERR_CORRUPT;
	}
	uint8_t *data = arena_alloc(arena, len);
	segment_path(path, config, at.segment, "");
	enum status status = file_read_at(config->files, fd, path, data, len,
	    at.offset - HASH_LEN, &got, reason);
	if (status != OK)
		return status;
	config->hash->blake2b(hash, data + HASH_LEN, at.len);
	if (got != len || memcmp(hash->bytes, data, HASH_LEN) != 0 ||
	    (want != NULL && memcmp(hash, want, sizeof *hash) != 0)) {
		reason_set(reason, "%s is corrupt at offset %lu", path,
		    (unsigned long)at.offset);
		return ERR_CORRUPT;
	}
	*value = (struct blob){ data + HASH_LEN, at.len };
	return OK;
}

enum status
value_read(const struct journal_config *config, struct location at,
    const struct hash *want, struct arena *arena, struct blob *value,
    struct hash *hash, struct reason *reason)
{
	int fd = -1;

	enum status status = segment_open(&fd, config, at.segment, reason);
	if (status != OK)
		return status;
	status = value_read_from(fd, config, at, want, arena, value, hash,
	    reason);
	(void)config->files->close(fd);
	return status;
}

/* Get the decompressed copy of an archived segment from the LRU cache. The
 * cache owns `fd`. */
static enum status
cached_open(struct journal *journal, uint32_t number, int *fd,
    struct reason *reason)
{
	struct cached_file *cached = &journal->files[0];

	for (size_t i = 0; i < CACHED_FILES; i++) {
		struct cached_file *other = &journal->files[i];
		if (other->segment == number) {
			cached = other;
			break;
		}
		if (other->used < cached->used)
			cached = other;
	}
	if (cached->segment != number) {
		if (cached->segment != 0)
			(void)journal->config.files->close(cached->fd);
		cached->segment = 0;
		enum status status = archive_open(&cached->fd, &journal->config,
		    number, "reading", reason);
		if (status != OK)
			return status;
		cached->segment = number;
	}
	cached->used = ++journal->clock;
	*fd = cached->fd;
	return OK;
}

/*
 * Open an old segment, live or archived. Under read_lock.
 * @param fd out: to be closed by the caller. @return OK; ERR_NOT_FOUND: removed
 * meanwhile; ERR_CORRUPT, ERR_IO, ERR_FULL, ERR_BUSY; with reason.
 */
static enum status
open_old(struct journal *journal, uint32_t number, int *fd,
    struct reason *reason)
{
	char path[JOURNAL_PATH_CAP];
	int unpacked = -1;

	segment_path(path, &journal->config, number, "");
	*fd = journal->config.files->open(path, O_RDONLY, 0);
	if (*fd >= 0)
		return OK;
	/* Try the archive only if the file is missing. Other errors may be
	 * transient. */
	enum status status = file_open_error(reason, path);
	if (status != ERR_NOT_FOUND)
		return status;
	status = cached_open(journal, number, &unpacked, reason);
	if (status != OK)
		return status;
	*fd = fcntl(unpacked, F_DUPFD_CLOEXEC, 0);
	return *fd >= 0 ? OK : file_error(reason, "open", "an old segment");
}

/* Build the index of an old segment by scanning it. Under read_lock. */
static enum status
load_index(struct journal *journal, const struct segment *segment,
    struct slot_index *index, struct reason *reason)
{
	const struct journal_config *config = &journal->config;
	char path[JOURNAL_PATH_CAP];
	uint8_t data[HEADER_LEN];
	struct header header;
	struct scan scan;
	size_t got = 0;
	int fd = -1;

	enum status status = open_old(journal, segment->number, &fd, reason);
	if (status != OK)
		return status;
	segment_path(path, config, segment->number, "");
	status = file_read_at(config->files, fd, path, data, sizeof data, 0,
	    &got, reason);
	if (status == OK &&
	    (got != sizeof data ||
		header_decode(&header, data, HEADER_SEGMENT, config->registrar,
		    config->hash) != OK)) {
		reason_set(reason, "%s has a corrupt header", path);
		status = ERR_CORRUPT;
	}
	if (status != OK) {
		(void)config->files->close(fd);
		return status;
	}
	slot_index_reset(index, header.state.applied_slot + 1);
	scan_init(&scan, config, &header.state, index);
	scan_file(&scan, segment, fd);
	status = scan_records(&scan, reason);
	scan_fini(&scan);
	return status;
}

/* Find a slot in an old segment, through the LRU cache of indexes. Under
 * read_lock. */
static enum status
cached_find(struct journal *journal, const struct segment *segment,
    uint64_t slot, struct location *at, struct reason *reason)
{
	struct cached_index *cached = &journal->cached[0];

	for (size_t i = 0; i < CACHED_INDEXES; i++) {
		struct cached_index *other = &journal->cached[i];
		if (other->segment == segment->number) {
			cached = other;
			break;
		}
		if (other->used < cached->used)
			cached = other;
	}
	if (cached->segment != segment->number) {
		cached->segment = 0;
		enum status status = load_index(journal, segment,
		    &cached->index, reason);
		if (status != OK)
			return status;
		cached->segment = segment->number;
	}
	cached->used = ++journal->clock;
	const struct location *found = slot_index_find(&cached->index, slot);
	if (found == NULL) {
		reason_set(reason,
		    "segment %08x of the journal is corrupt before slot %llu",
		    (unsigned)segment->number, (unsigned long long)slot);
		return ERR_CORRUPT;
	}
	*at = *found;
	return OK;
}

/* The segment with the record that chooses a slot: the last one that begins
 * with an earlier applied slot. Under lock. */
static const struct segment *
segment_of(const struct journal *journal, uint64_t slot)
{
	size_t low = 0;
	size_t high = journal->n_segments;

	while (high - low > 1) {
		size_t middle = low + (high - low) / 2;
		if (journal->segments[middle].applied_slot < slot)
			low = middle;
		else
			high = middle;
	}
	return &journal->segments[low];
}

/* Find out where the value of a slot is. */
static enum status
locate(struct journal *journal, uint64_t slot, struct location *at,
    struct reason *reason)
{
	pthread_mutex_lock(&journal->lock);
	bool is_retained = slot > journal->segments[0].after_slot &&
	    slot <= journal->applied_slot;
	const struct location *found = slot_index_find(&journal->index, slot);
	if (found != NULL)
		*at = *found;
	struct segment segment = *segment_of(journal, slot);
	pthread_mutex_unlock(&journal->lock);
	if (!is_retained)
		return ERR_NOT_FOUND;
	if (found != NULL)
		return OK;
	pthread_mutex_lock(&journal->read_lock);
	enum status status = cached_find(journal, &segment, slot, at, reason);
	pthread_mutex_unlock(&journal->read_lock);
	return status;
}

/* The file of one segment, kept open from one slot to the next. */
struct walk_file {
	uint32_t segment;
	int fd; /* -1: none */
};

static void
close_file(const struct journal *journal, struct walk_file *file)
{
	if (file->fd >= 0)
		(void)journal->config.files->close(file->fd);
	file->fd = -1;
}

static enum status
read_slot(struct journal *journal, uint64_t slot, struct walk_file *file,
    struct arena *arena, struct blob *value, struct hash *hash,
    struct reason *reason)
{
	struct location at = { 0 };

	pthread_mutex_lock(&journal->lock);
	const bool is_in_chunk = slot <= journal->segments[0].after_slot;
	pthread_mutex_unlock(&journal->lock);
	enum status status = is_in_chunk ?
	    chunks_read(journal, slot, arena, value, reason) :
	    locate(journal, slot, &at, reason);
	if (status == OK && is_in_chunk)
		journal->config.hash->blake2b(hash, value->data, value->len);
	if (status != OK || is_in_chunk)
		return status;
	if (file->fd < 0 || file->segment != at.segment) {
		close_file(journal, file);
		pthread_mutex_lock(&journal->read_lock);
		status = open_old(journal, at.segment, &file->fd, reason);
		pthread_mutex_unlock(&journal->read_lock);
		file->segment = at.segment;
	}
	if (status != OK)
		return status;
	return value_read_from(file->fd, &journal->config, at, NULL, arena,
	    value, hash, reason);
}

enum status
journal_read(struct journal *journal, uint64_t slot, struct arena *arena,
    struct blob *value)
{
	struct walk_file file = { .fd = -1 };
	struct reason unused;
	struct hash hash;

	enum status status = read_slot(journal, slot, &file, arena, value,
	    &hash, &unused);
	close_file(journal, &file);
	return status;
}

enum status
journal_walk(struct journal *journal, uint64_t first, uint64_t last,
    journal_replay_fn *each, void *arg, struct reason *reason)
{
	struct walk_file file = { .fd = -1 };
	struct arena arena;
	struct journal_extent extent;
	enum status status = OK;

	/* a restore leaves a gap of millions of slots before the first one */
	journal_extent(journal, 0, &extent);
	if (first < extent.first_slot)
		first = extent.first_slot;
	arena_init(&arena);
	for (uint64_t slot = first; slot <= last && status == OK;
	     slot = journal_slot_after(journal, slot)) {
		struct blob value;
		struct hash hash;
		status = read_slot(journal, slot, &file, &arena, &value, &hash,
		    reason);
		if (status == OK)
			status = each(arg, slot, hash, value);
		else if (status == ERR_NOT_FOUND)
			status = OK;
		arena_reset(&arena);
	}
	close_file(journal, &file);
	arena_fini(&arena);
	return status;
}
