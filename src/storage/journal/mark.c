/*
 * The mark is a small file that holds the high-water mark: it names the last
 * record that the journal must contain, so that recovery can tell lost records
 * from a torn write. Its two halves are written alternately, by the parity of
 * the record's sequence number: if a write is torn, the other half still names
 * the previous record. A half may hold a copy of its record, and may then reach
 * the disk before the journal does (J2 in doc/internals/invariants.md).
 */
#include "storage/journal/internal.h"

#include "base/check.h"
#include "base/xalloc.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static char *
mark_path(char out[JOURNAL_PATH_CAP], const struct journal_config *config)
{
	snprintf(out, JOURNAL_PATH_CAP, "%s/journal-end", config->directory);
	return out;
}

/* Read both halves. Bytes missing from a short file read as zero. */
static enum status
read_halves(uint8_t *halves, const struct journal_config *config, struct reason *reason)
{
	char path[JOURNAL_PATH_CAP];
	size_t got = 0;
	int fd = config->files->open(mark_path(path, config), O_RDONLY, 0);

	memset(halves, 0, MARK_LEN);
	if (fd < 0 && errno == ENOENT) {
		reason_set(reason,
		    "%s is missing: the end of the journal is unknown, so this registrar's state "
		    "counts as lost",
		    path);
		return ERR_STATE_LOST;
	}
	if (fd < 0)
		return file_error(reason, "open", path);
	enum status status =
	    file_read_at(config->files, fd, path, halves, MARK_LEN, 0, &got, reason);
	(void)config->files->close(fd);
	return status == ERR_CORRUPT ? ERR_STATE_LOST : status;
}

/* Explain why neither half is usable. @param found the result of decoding each
 * half. */
static enum status
explain_unusable(const struct journal_config *config, const enum status found[2],
    const uint8_t *halves, struct reason *reason)
{
	char path[JOURNAL_PATH_CAP];

	mark_path(path, config);
	if (found[0] == ERR_NEWER || found[1] == ERR_NEWER) {
		header_explain_format(
		    reason, path, found[0] == ERR_NEWER ? halves : halves + MARK_HALF);
		return ERR_NEWER;
	}
	if (found[0] == ERR_NOT_OURS || found[1] == ERR_NOT_OURS) {
		reason_set(reason, "%s belongs to another registrar", path);
		return ERR_NOT_OURS;
	}
	reason_set(reason,
	    "both halves of %s are corrupt: the end of the journal is unknown, so this registrar's "
	    "state counts as lost",
	    path);
	return ERR_STATE_LOST;
}

/* Whether the copy of a record in one half of the mark is intact, rather than torn. A half without
 * a copy counts as intact. */
static bool
is_copy_intact(const struct header *header, uint8_t *record, const struct hash_ops *hash)
{
	struct hash chain;

	if (header->copy_len == 0)
		return true;
	if (header->copy_len > MARK_COPY_MAX ||
	    record_peek(record, header->state.sequence) != header->copy_len)
		return false;
	return record_check(record, header->copy_len, &header->before, &chain, hash) &&
	    memcmp(&chain, &header->state.chain, sizeof chain) == 0;
}

/* Choose the newer half. */
static enum status
choose_newer_half(struct header *out, uint8_t **record_copy, uint8_t *halves,
    const struct journal_config *config, struct reason *reason)
{
	struct header headers[2];
	enum status found[2];
	int newest = -1;

	for (int i = 0; i < 2; i++) {
		uint8_t *half = halves + i * MARK_HALF;
		found[i] =
		    header_decode(&headers[i], half, HEADER_MARK, config->registrar, config->hash);
		if (found[i] == OK && !is_copy_intact(&headers[i], half + HEADER_LEN, config->hash))
			found[i] = ERR_CORRUPT;
		if (found[i] == OK &&
		    (newest < 0 || headers[i].state.sequence > headers[newest].state.sequence))
			newest = i;
	}
	if (newest < 0 || found[0] == ERR_NEWER || found[1] == ERR_NEWER)
		return explain_unusable(config, found, halves, reason);
	*out = headers[newest];
	out->is_other_valid = found[1 - newest] == OK;
	if (out->copy_len == 0)
		return OK;
	*record_copy = xmalloc(out->copy_len);
	memcpy(*record_copy, halves + newest * MARK_HALF + HEADER_LEN, out->copy_len);
	return OK;
}

enum status
mark_load(struct header *out, uint8_t **record_copy, const struct journal_config *config,
    struct reason *reason)
{
	uint8_t *halves = xmalloc(MARK_LEN);

	*record_copy = NULL;
	enum status status = read_halves(halves, config, reason);
	if (status == OK)
		status = choose_newer_half(out, record_copy, halves, config, reason);
	free(halves);
	return status;
}

enum status
mark_create(const struct journal_config *config, const struct header *header, struct reason *reason)
{
	char path[JOURNAL_PATH_CAP];
	struct header copy = *header;
	uint8_t *halves = xmalloc(MARK_LEN);

	memset(halves, 0, MARK_LEN);
	header_encode(halves, &copy, config->hash);
	memcpy(halves + MARK_HALF, halves, HEADER_LEN);
	enum status status =
	    file_replace(config->files, mark_path(path, config), halves, MARK_LEN, reason);
	free(halves);
	return status;
}

enum status
mark_open(int *fd, const struct journal_config *config, struct reason *reason)
{
	char path[JOURNAL_PATH_CAP];

	*fd = config->files->open(mark_path(path, config), O_RDWR, 0);
	if (*fd < 0)
		return file_error(reason, "open", path);
	/* Drop the file from the page cache. Linux may have cached it as one large unit (a folio),
	 * and each small write would then cause the whole unit to be written to disk. */
	(void)posix_fadvise(*fd, 0, 0, POSIX_FADV_DONTNEED);
	return OK;
}

enum status
mark_put(int fd, const struct journal_config *config, const struct header *header,
    const uint8_t *record, uint8_t *buffer, struct reason *reason)
{
	char path[JOURNAL_PATH_CAP];
	struct header copy = *header;
	uint64_t half = header->state.sequence & 1;

	require(header->copy_len <= MARK_COPY_MAX);
	header_encode(buffer, &copy, config->hash);
	if (header->copy_len > 0)
		memcpy(buffer + HEADER_LEN, record, header->copy_len);
	return file_write_at(config->files, fd, mark_path(path, config), buffer,
	    HEADER_LEN + header->copy_len, half * MARK_HALF, reason);
}

enum status
mark_wipe(int fd, const struct journal_config *config, uint64_t sequence, uint8_t *buffer,
    struct reason *reason)
{
	char path[JOURNAL_PATH_CAP];

	memset(buffer, 0, MARK_COPY_MAX);
	return file_write_at(config->files, fd, mark_path(path, config), buffer, MARK_COPY_MAX,
	    (sequence & 1) * MARK_HALF + HEADER_LEN, reason);
}

enum status
mark_write(int fd, const struct journal_config *config, const struct header *header,
    const uint8_t *record, uint8_t *buffer, struct reason *reason)
{
	char path[JOURNAL_PATH_CAP];

	enum status status = mark_put(fd, config, header, record, buffer, reason);
	if (status != OK)
		return status;
	return file_sync(config->files, fd, mark_path(path, config), reason) == OK ? OK : ERR_IO;
}
