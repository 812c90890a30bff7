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

/* Check the block of a segment, and open its file. */
static enum status
open_checked(const struct journal_config *config, const struct segment *segment,
    struct block *block, int *fd, struct reason *reason)
{
	const uint32_t number = segment->number;
	const bool is_live = segment->packed_len == 0;
	char name[SEGMENT_NAME_CAP];

	enum status status = is_live ?
	    segment_block(block, config, number, reason) :
	    archive_block(block, NULL, config, number, reason);
	if (status != OK)
		return status;
	if (memcmp(&block->checksum, &segment->checksum, HASH_LEN) != 0) {
		reason_set(reason, "segment %s of the journal was replaced",
		    segment_name(name, number));
		return ERR_DAMAGED;
	}
	return is_live ? segment_open(fd, config, number, reason) :
			 archive_open(fd, config, number, "verifying", reason);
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

	enum status status = open_checked(config, segment, &block, &fd, reason);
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
	return status == OK || status == ERR_BUSY || status == ERR_FULL ?
	    status :
	    ERR_DAMAGED;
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
