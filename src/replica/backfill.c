/*
 * Verifies old changesets and collects them into chunks. A chunk is deleted as
 * a whole, so like a segment it spans a quarter of the retention period at
 * most.
 */
#include "replica/backfill.h"

#include "crypto/crypto.h"
#include "model/changeset.h"
#include "storage/journal/journal.h"

#include <string.h>

static enum status
save(struct backfill *backfill, struct reason *reason)
{
	struct journal_extent extent;

	journal_extent(backfill->journal, 0, &extent);
	const uint64_t len = extent.archived_len + backfill->len;
	if (len > backfill->archive_bytes) {
		reason_set(reason, "the archive is full");
		backfill->is_at_limit = true;
		return OK;
	}
	/* New changes have priority: leave as much free as the old ones use. */
	if (backfill->space_bytes < len + backfill->len) {
		reason_set(reason, "the disk has too little free space");
		return ERR_FULL;
	}
	backfill->space_bytes -= backfill->len;
	return journal_prepend(backfill->journal, backfill->slot + 1,
	    backfill->last, backfill->values, backfill->n, reason);
}

enum status
backfill_end(struct backfill *backfill, struct reason *reason)
{
	if (backfill->n == 0)
		return OK;
	enum status status = save(backfill, reason);
	arena_fini(&backfill->arena);
	backfill->n = 0;
	backfill->len = 0;
	return status;
}

enum status
backfill_add(struct backfill *backfill, struct blob value,
    struct reason *reason)
{
	struct changeset_header header;
	struct hash hash;

	hash_ops_sodium.blake2b(&hash, value.data, value.len);
	if (memcmp(&hash, &backfill->hash, sizeof hash) != 0 ||
	    changeset_peek(&header, value) != OK || header.slot == 0 ||
	    header.slot > backfill->slot) {
		reason_set(reason,
		    "it has sent a wrong changeset for slot %llu",
		    (unsigned long long)backfill->slot);
		return ERR_DIVERGED;
	}
	if (header.time_ms < backfill->expired_ms) {
		reason_set(reason, "older changes have expired");
		backfill->is_at_limit = true;
		return OK;
	}
	/* Only the end of a chunk can have skipped slots. */
	if (header.slot < backfill->slot ||
	    backfill->n == JOURNAL_CHUNK_SLOTS ||
	    backfill->len + value.len > JOURNAL_CHUNK_LEN ||
	    header.time_ms + backfill->retention_ms / 4 < backfill->newest_ms) {
		enum status status = backfill_end(backfill, reason);
		if (status != OK || backfill->is_at_limit)
			return status;
	}
	if (backfill->n == 0) {
		arena_init(&backfill->arena);
		backfill->values = arena_alloc(&backfill->arena,
		    JOURNAL_CHUNK_SLOTS * sizeof *backfill->values);
		backfill->newest_ms = header.time_ms;
		backfill->last = backfill->slot;
	}
	backfill->values[backfill->n++] = arena_copy_blob(&backfill->arena,
	    value);
	backfill->len += value.len;
	backfill->hash = header.previous;
	backfill->slot = header.slot - 1;
	return OK;
}
