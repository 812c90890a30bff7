/*
 * Backfill extends the journal backwards with changesets from another
 * registrar, so that undo and `changes` reach equally far on all of them. A
 * journal lacks old slots after a join, a snapshot fetch, or the removal of
 * corrupt files.
 *
 * Changesets arrive newest first. Each contains the hash of its predecessor, so
 * it is verified against data that this registrar already has. They are saved
 * in chunks, and an interrupted backfill resumes after the last saved chunk.
 *
 * Backfill stops at the limits that replica/trim.h enforces: the retention
 * period and the archive size. It runs on one thread, alongside the engine
 * thread.
 */
#ifndef REPLICA_BACKFILL_H
#define REPLICA_BACKFILL_H

#include "base/arena.h"
#include "base/bytes.h"
#include "base/hash.h"
#include "base/reason.h"
#include "base/status.h"

#include <stdbool.h>
#include <stdint.h>

struct journal;

struct backfill {
	/* Set by the caller, who zeroes the rest: */
	struct journal *journal;
	uint64_t space_bytes;   /* free on the disk */
	uint64_t archive_bytes; /* archive size limit */
	uint64_t retention_ms;  /* the retention period */
	uint64_t expired_ms;    /* changes before this time have expired */
	uint64_t slot;          /* the next slot to fetch */
	struct hash hash;       /* of its changeset */
	bool is_at_limit;       /* out: a limit was reached */
	/* The chunk that is being collected: */
	struct arena arena;
	struct blob *values;
	size_t n;
	size_t len;         /* bytes */
	uint64_t last;      /* its last slot */
	uint64_t newest_ms; /* time of values[0] */
};

/*
 * Verify the changeset of backfill->slot and add it. If the hash names an
 * earlier slot, those in between were skipped (replica/setup/slot_bump.h).
 * @param value not kept.
 * @return OK: add the next one, unless is_at_limit; ERR_DIVERGED: it is not
 * that changeset; as backfill_end. With reason.
 */
MUST_CHECK enum status backfill_add(struct backfill *backfill,
    struct blob value, struct reason *reason);

/*
 * Save the changesets that were added, and free the memory. Always call it.
 * @return as journal_prepend.
 */
MUST_CHECK enum status backfill_end(struct backfill *backfill,
    struct reason *reason);

#endif
