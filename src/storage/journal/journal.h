/*
 * The journal is the write-ahead log of Paxos: what this registrar has
 * promised, accepted and learned to be chosen. It is a sequence of records in
 * preallocated segment files, and each record's checksum covers that of the
 * previous one. A small separate file, the mark, is a high-water mark: it names
 * the last record that the journal must contain. doc/disk-format.md has both
 * layouts.
 *
 * The writes of one Paxos step form one record. It goes to the segment and, if
 * it fits, also to the mark; both files are synced in parallel. If the last
 * record is unreadable, the mark tells the two cases apart. Either the mark has
 * a copy, which is restored, or it does not name the record, which was
 * therefore never acknowledged and is truncated. Any other corruption or loss
 * is reported, and the disk is left untouched.
 *
 * Only the engine thread may call these functions, unless noted otherwise.
 */
#ifndef STORAGE_JOURNAL_JOURNAL_H
#define STORAGE_JOURNAL_JOURNAL_H

#include "base/arena.h"
#include "base/hash.h"
#include "base/reason.h"
#include "base/status.h"
#include "base/sys/file.h"
#include "paxos/paxos.h"

#include <stdint.h>

enum {
	JOURNAL_SEGMENT_LEN = 64 * 1024 * 1024, /* bytes of a segment file */
	JOURNAL_RECORD_MAX = 5 * 1024 * 1024,   /* bytes of one record */
	JOURNAL_CHUNK_SLOTS = 16384,            /* of one journal_prepend */
	JOURNAL_CHUNK_LEN = 4 * 1024 * 1024,    /* its bytes, roughly */
};

struct journal;

struct journal_config {
	const char *directory; /* holds journal/ and mark */
	const struct file_ops *files;
	const struct hash_ops *hash;
	uint32_t registrar; /* our own id */
	size_t segment_len; /* bytes; 0: JOURNAL_SEGMENT_LEN */
};

/*
 * Create an empty journal and its mark for a new registrar.
 * @return OK; ERR_EXISTS; ERR_IO, ERR_FULL, ERR_BUSY with reason.
 */
MUST_CHECK enum status journal_create(const struct journal_config *config,
    struct reason *reason);

/*
 * Check the journal before any other state is opened: the headers of all
 * segments, and the records from the mark onward. Read-only.
 * @param from_slot also check the records of all slots after this one;
 * UINT64_MAX: none.
 * @return OK, or what journal_open would return, with reason.
 */
MUST_CHECK enum status journal_check(const struct journal_config *config,
    uint64_t from_slot, struct reason *reason);

/*
 * Restore segments from the archive so that journal_open can replay all slots
 * after `slot`. Call it after a successful journal_check and before
 * journal_open.
 * @return OK; ERR_NOT_FOUND: even the archive starts later; ERR_CORRUPT,
 * ERR_IO, ERR_FULL, ERR_BUSY; with reason.
 */
MUST_CHECK enum status journal_unarchive(const struct journal_config *config,
    uint64_t slot, struct reason *reason);

/*
 * Restart the journal after `slot`, because this registrar has fetched a
 * snapshot at that slot. Preserves the promise and deletes all older records.
 * Does nothing if the journal already has the slot. Call it before
 * journal_open. Invariant: J7.
 * @param hash of the slot's value. If it is that of the journal's last slot,
 * the slots in between were skipped (replica/setup/slot_bump.h). The old slots
 * then stay readable, and an accepted value stays accepted, with its slot and
 * serial raised by the number of skipped slots.
 * @return as journal_open.
 */
MUST_CHECK enum status journal_reset(const struct journal_config *config,
    uint64_t slot, const struct hash *hash, struct reason *reason);

/*
 * Replace a corrupt journal with one that starts after the slot of a fetched
 * snapshot. The old segments are saved in journal/corrupt/, replacing any from
 * an earlier repair. Call it before journal_open. Invariant: J8.
 * @param hash of the slot's value.
 * @param may_vote false if this registrar has durably given up its vote.
 * @return OK; ERR_STALE: the journal has decided a later slot, or another value
 * for this one; ERR_STATE_LOST: a promise or an accepted value may be missing,
 * so give up the vote and retry; ERR_NEWER, ERR_NOT_OURS. These four change
 * nothing. Also ERR_IO, ERR_FULL, ERR_BUSY. All with reason.
 */
MUST_CHECK enum status journal_repair(const struct journal_config *config,
    uint64_t slot, const struct hash *hash, bool may_vote,
    struct reason *reason);

/*
 * Called for each chosen slot, in order. `value` is valid during the call.
 * @return OK; anything else aborts the walk with that status.
 */
typedef enum status journal_replay_fn(void *arg, uint64_t slot,
    struct hash hash, struct blob value);

/*
 * Read the values of chosen slots before journal_open. Changes nothing.
 * @param from_slot the slot before the first one.
 * @param last it may be one more than the journal knows to be chosen: `each`
 * then gets the accepted value, and the caller compares its hash.
 * @return OK; ERR_NOT_FOUND: one of them is in the archive, or missing; as
 * journal_check; what `each` returned; with reason.
 */
MUST_CHECK enum status journal_preview(const struct journal_config *config,
    uint64_t from_slot, uint64_t last, journal_replay_fn *each, void *arg,
    struct reason *reason);

/*
 * Open the journal: verify the checksum chain against the mark, repair a torn
 * last record, and append a record with a new incarnation.
 * @param durable out: for PAXOS_START; accepted.value is in `arena`.
 * @param from_slot the store's last slot; later ones are replayed. It may be
 * one more than the journal knows to be chosen, if that slot was accepted; it
 * then counts as chosen. The caller compares durable->applied_hash with the
 * store's. UINT64_MAX: replay nothing.
 * @param replay NULL: replay nothing.
 * @return OK; ERR_NOT_FOUND: no journal; ERR_STATE_LOST, ERR_CORRUPT: this
 * registrar must not vote, and nothing was changed; ERR_NEWER; ERR_NOT_OURS:
 * the journal of another registrar; ERR_IO; ERR_FULL, ERR_BUSY: retry when disk
 * space or a file descriptor is available; what `replay` returned. With reason.
 */
MUST_CHECK enum status journal_open(struct journal **out,
    const struct journal_config *config, struct arena *arena,
    uint64_t from_slot, journal_replay_fn *replay, void *arg,
    struct paxos_durable *durable, struct reason *reason);

/*
 * Append the writes of one step as one record, and sync it. Invariants: J1-J4.
 * @return OK: the record is durable.
 * - ERR_FULL (disk full), ERR_BUSY (out of file descriptors or memory): the
 *   journal is unchanged. Hold back the messages that depend on these writes,
 *   and retry the same writes later: Paxos relies on them.
 * - ERR_TOO_LONG: they do not fit in a segment; the journal is unchanged.
 * - ERR_IO: permanent, because the disk's content is unknown after a failed
 *   sync. Every later append returns ERR_IO; reads still work.
 */
MUST_CHECK enum status journal_append(struct journal *journal,
    const struct paxos_write *writes, unsigned n_writes, struct reason *reason);

/*
 * Switch to the next segment before this one is full. The first record there is
 * a new incarnation, as if a start had failed before its first message. Does
 * nothing if `segment` is no longer the current one.
 * @return as journal_append; ERR_BUSY also while the next segment is being
 * preallocated.
 */
MUST_CHECK enum status journal_end_segment(struct journal *journal,
    uint32_t segment, struct reason *reason);

/*
 * Read the value of a chosen slot and verify its hash. Any thread.
 * @return OK; ERR_NOT_FOUND: pruned, skipped, or not yet known to be chosen;
 * ERR_CORRUPT; ERR_IO; ERR_BUSY, ERR_FULL (archived segments are decompressed
 * to disk): retry later.
 */
MUST_CHECK enum status journal_read(struct journal *journal, uint64_t slot,
    struct arena *arena, struct blob *value);

/* slot - 1, or the nearest slot below it that was not skipped. Any thread. */
uint64_t journal_slot_before(struct journal *journal, uint64_t slot);

/* slot + 1, or the nearest slot above it that was not skipped. Any thread. */
uint64_t journal_slot_after(struct journal *journal, uint64_t slot);

/*
 * Read the values of slots `first` to `last`, faster than one by one. Leaves
 * out slots that were removed. Any thread.
 * @return as journal_read, but not ERR_NOT_FOUND, with reason; what `each`
 * returned.
 */
MUST_CHECK enum status journal_walk(struct journal *journal, uint64_t first,
    uint64_t last, journal_replay_fn *each, void *arg, struct reason *reason);

/*
 * Add chosen slots before the journal's first one. They count toward the
 * archive. May be called off the engine thread, by one thread at a time.
 * @param values of the n slots from `first` on, in descending order. The caller
 * has verified them.
 * @param last the slots after those n were skipped, up to this one.
 * @return OK: durable; ERR_STALE: the journal no longer starts after `last`;
 * ERR_IO, ERR_FULL, ERR_BUSY. With reason.
 */
MUST_CHECK enum status journal_prepend(struct journal *journal, uint64_t first,
    uint64_t last, const struct blob *values, size_t n, struct reason *reason);

/*
 * Compress the oldest segment into the archive, if the store has all its slots.
 * One other thread may call this while the engine thread appends. Invariant:
 * J6.
 * @param stored_slot the last slot that the store has. @param live_min_len
 * bytes of newer segments that stay uncompressed.
 * @return OK: call again, there may be more; ERR_NOT_FOUND: nothing to do;
 * ERR_IO, ERR_FULL, ERR_BUSY, ERR_CORRUPT with reason: nothing was removed.
 */
MUST_CHECK enum status journal_archive(struct journal *journal,
    uint64_t stored_slot, uint64_t live_min_len, struct reason *reason);

/*
 * Delete the oldest segment or chunk if the archive is too large. Call it on
 * the same thread as journal_archive.
 * @param snapshot_slot the slot of a durable snapshot.
 * @param archive_len size limit of the archive, in bytes.
 * @return as journal_archive.
 */
MUST_CHECK enum status journal_prune(struct journal *journal,
    uint64_t snapshot_slot, uint64_t archive_len, struct reason *reason);

/*
 * Read one segment and verify all its records. Call it on the same thread as
 * journal_archive.
 * @param number in: read the newest segment before this one; UINT32_MAX: the
 * current one. out: the one that was read.
 * @return OK: `reason` is empty, or names a corrupt archive copy that was
 * rewritten; ERR_NOT_FOUND: no such segment; ERR_CORRUPT, also for a read
 * error; ERR_BUSY, ERR_FULL: retry later; with reason.
 */
MUST_CHECK enum status journal_verify(struct journal *journal, uint32_t *number,
    struct reason *reason);

/*
 * The same for slots that journal_prepend has added.
 * @param slot in: read the newest chunk up to this slot. out: the slot before
 * that chunk; its last slot if it is corrupt.
 */
MUST_CHECK enum status journal_verify_chunk(struct journal *journal,
    uint64_t *slot, struct reason *reason);

/*
 * Delete the chunks that end at or before a slot. There must have been one. On
 * the same thread as journal_archive.
 * @return OK; ERR_BUSY, ERR_IO with reason.
 */
MUST_CHECK enum status journal_discard_chunks(struct journal *journal,
    uint64_t slot, struct reason *reason);

/* Verify the headers that journal_open needs: those of the live segments and of
 * the newest archived one. Call it on the same thread as journal_archive. */
bool journal_headers_are_intact(struct journal *journal);

/* Find the last slot whose value may be in a segment. Any thread.
 * @return false: no segment follows it. */
bool journal_segment_end(struct journal *journal, uint32_t number,
    uint64_t *slot);

/*
 * Delete a corrupt segment and all older ones. A durable snapshot must cover
 * their slots (J6 in doc/invariants.md). Call it on the same thread as
 * journal_archive.
 * @return OK; ERR_NOT_FOUND: retry once the next segment has ended and the
 * slots are known to be chosen; as journal_archive.
 */
MUST_CHECK enum status journal_discard(struct journal *journal, uint32_t number,
    struct reason *reason);

/* Delete the files that journal_repair saved before this Unix time. Any
 * thread. */
void journal_remove_corrupt(struct journal *journal, uint64_t before_ms);

/* The extent of the journal, including its archive. */
struct journal_extent {
	uint64_t first_slot;
	/* The last slot that journal_prune has deleted since journal_open. */
	uint64_t pruned_slot;
	uint64_t live_len;     /* bytes of the segments that are not archived */
	uint64_t archived_len; /* bytes of the archive on the disk */
	uint64_t
	    since_snapshot_len; /* bytes, uncompressed, of archived segments
	                        * with slots after snapshot_slot */
	/* The last slot in the segment or chunk that has first_slot; 0 if that
	 * is the current segment. */
	uint64_t oldest_end;
	uint32_t segment;       /* number of the current one */
	uint64_t segment_first; /* its first slot, also if it has none yet */
	/* No segment can be archived until another one starts. */
	bool needs_new_segment;
};

/* Any thread. */
void journal_extent(struct journal *journal, uint64_t snapshot_slot,
    struct journal_extent *out);

/* Disk space, in bytes, that preallocating the next segment still needs. */
uint64_t journal_bytes_needed(struct journal *journal);

/* Close the journal. Everything appended is already durable. */
void journal_close(struct journal *journal);

#endif
