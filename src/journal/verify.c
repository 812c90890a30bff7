/*
 * Reads a whole segment of an open journal and checks every record, so that
 * damage is found while other registrars still have the slots. Any thread.
 */
#include "journal/internal.h"

#include <fcntl.h>
#include <string.h>

/* Find the newest segment before `number`.
 * @param sequence out: of its last record so far. */
static bool
find_before(struct journal *journal, uint32_t number, struct segment *out,
    uint64_t *sequence)
{
	pthread_mutex_lock(&journal->lock);
	size_t n = journal->n_segments;
	*sequence = journal->state.sequence;
	while (n > 0 && journal->segments[n - 1].number >= number)
		*sequence = journal->segments[--n].sequence;
	if (n > 0)
		*out = journal->segments[n - 1];
	pthread_mutex_unlock(&journal->lock);
	return n > 0;
}

static enum status
check_block(const struct journal_config *config, const struct segment *segment,
    struct block *block, struct reason *reason)
{
	char name[SEGMENT_NAME_CAP];

	enum status status = segment->packed_len == 0 ?
	    segment_block(block, config, segment->number, reason) :
	    archive_block(block, NULL, config, segment->number, reason);
	if (status != OK ||
	    memcmp(&block->checksum, &segment->checksum, HASH_LEN) == 0)
		return status;
	reason_set(reason, "segment %s of the journal was replaced",
	    segment_name(name, segment->number));
	return ERR_DAMAGED;
}

static enum status
verify_segment(const struct journal_config *config,
    const struct segment *segment, uint64_t sequence, struct reason *reason)
{
	struct slot_index index = { 0 };
	char name[SEGMENT_NAME_CAP];
	struct block block;
	struct scan scan;
	int fd = -1;

	enum status status = check_block(config, segment, &block, reason);
	if (status == OK)
		status = segment->packed_len == 0 ?
		    segment_open(&fd, config, segment->number, reason) :
		    archive_open(&fd, config, segment->number, "verifying",
			reason);
	if (status != OK)
		return status;
	scan_init(&scan, config, &block.state, &index);
	scan_file(&scan, segment, fd);
	status = scan_records(&scan, reason);
	if (status == OK && scan.state.sequence < sequence) {
		reason_set(reason,
		    "the journal is damaged in segment %s at offset %llu",
		    segment_name(name, segment->number),
		    (unsigned long long)scan.offset);
		status = ERR_DAMAGED;
	}
	/* The next scrub is to read the disk, not the page cache. */
	(void)posix_fadvise(fd, 0, (off_t)scan.offset, POSIX_FADV_DONTNEED);
	scan_fini(&scan);
	slot_index_fini(&index);
	return status;
}

/* A live segment may have a copy in the archive, whose block an opening needs.
 * Write a damaged one again. @param reason set also after a repair. */
static enum status
mend_copy(const struct journal_config *config, const struct segment *segment,
    struct reason *reason)
{
	struct reason why = { "" };
	struct block block;
	uint64_t len;

	enum status status = archive_block(&block, NULL, config,
	    segment->number, &why);
	if (status != ERR_DAMAGED && status != ERR_NEWER)
		return OK;
	*reason = why;
	return archive_put(config, segment, &len, reason);
}

enum status
journal_verify(struct journal *journal, uint32_t *number, struct reason *reason)
{
	struct segment segment;
	uint64_t sequence;

	if (!find_before(journal, *number, &segment, &sequence))
		return ERR_NOT_FOUND;
	*number = segment.number;
	enum status status = verify_segment(&journal->config, &segment,
	    sequence, reason);
	if (status == OK)
		reason->text[0] = '\0';
	if (status == OK && segment.packed_len == 0)
		status = mend_copy(&journal->config, &segment, reason);
	return status == OK || status == ERR_BUSY || status == ERR_FULL ?
	    status :
	    ERR_DAMAGED;
}

bool
journal_blocks_are_intact(struct journal *journal)
{
	struct segment segment = { .number = UINT32_MAX };
	struct reason unused;
	struct block block;
	uint64_t sequence;

	while (segment.packed_len == 0 &&
	    find_before(journal, segment.number, &segment, &sequence)) {
		if (check_block(&journal->config, &segment, &block, &unused) !=
		    OK)
			return false;
	}
	return true;
}

bool
journal_segment_end(struct journal *journal, uint32_t number, uint64_t *slot)
{
	struct segment next;
	uint64_t unused;

	if (!find_before(journal, number + 2, &next, &unused) ||
	    next.number != number + 1)
		return false;
	*slot = next.after_slot;
	return true;
}
