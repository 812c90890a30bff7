/*
 * The journal: what this registrar has promised, accepted and learnt to be
 * chosen. It is a sequence of records in segment files that are made ahead of
 * time. Each record has a checksum that covers the one before it. Beside the
 * segments there is a small file, the mark, which says how far the journal must
 * reach. doc/disk-format.md draws both.
 *
 * The writes of one step are one record. It goes to the journal and, if it is
 * not too long, into the mark; both are synced at the same time. When the last
 * record of the journal is damaged, the mark tells which of two things
 * happened: the mark has the record, which is then put back; or it does not
 * name it, so it was never acknowledged and is cut off. Any other damage or
 * loss is reported; nothing on the disk is changed then.
 *
 * The engine thread calls these functions, others only those that say so.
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
	const char *directory; /* of the state; journal/ and mark are in it */
	const struct file_ops *files;
	const struct hash_ops *hash;
	uint32_t registrar; /* id of this one */
	size_t segment_len; /* bytes; 0: JOURNAL_SEGMENT_LEN */
};

/*
 * Make an empty journal and its mark, for a new registrar.
 * @return OK; ERR_EXISTS (there is one); ERR_IO, ERR_FULL, ERR_BUSY with
 * reason.
 */
MUST_CHECK enum status journal_create(const struct journal_config *config,
    struct reason *reason);

/*
 * Check the journal before anything else of the state is opened: the first
 * blocks of all segments, and all records behind the mark. Changes nothing.
 * @param from_slot also check the records of all slots after this one;
 * UINT64_MAX: none.
 * @return OK, or what journal_open would return, with reason.
 */
MUST_CHECK enum status journal_check(const struct journal_config *config,
    uint64_t from_slot, struct reason *reason);

/*
 * Bring segments back from the archive, so that journal_open can replay all
 * slots after this one. Call it before journal_open, when journal_check has
 * returned OK.
 * @return OK; ERR_NOT_FOUND: the journal and its archive begin later;
 * ERR_CORRUPT, ERR_IO, ERR_FULL, ERR_BUSY; with reason.
 */
MUST_CHECK enum status journal_reach(const struct journal_config *config,
    uint64_t slot, struct reason *reason);

/*
 * Begin anew behind a slot, because this registrar has fetched the whole state
 * after it instead of learning slot by slot. Keeps what was promised, removes
 * all older records. Does nothing if the journal has the slot already. Call it
 * before journal_open. Invariant: J7.
 * @param hash of the slot's value. If it is that of the journal's last slot,
 * the numbers in between were skipped (replica/setup/advance.h). The old slots
 * then stay readable, and an accepted value stays accepted, with its slot and
 * serial raised by the number of skipped slots.
 * @return as journal_open.
 */
MUST_CHECK enum status journal_reset(const struct journal_config *config,
    uint64_t slot, const struct hash *hash, struct reason *reason);

/*
 * Replace a damaged journal by one that begins after a slot whose state was
 * fetched from a peer. The old segments stay in journal/corrupt/, in place of
 * earlier ones. Call it before journal_open. Invariant: J8.
 * @param hash of the slot's value.
 * @param may_vote false if it is durable that this registrar never votes again.
 * @return OK; ERR_STALE: the journal has decided a later slot, or this one
 * differently; ERR_STATE_LOST: a promise or an accepted value may be missing,
 * so call it again without the vote; ERR_NEWER, ERR_FOREIGN: nothing was
 * changed by these; ERR_IO, ERR_FULL, ERR_BUSY; with reason.
 */
MUST_CHECK enum status journal_renew(const struct journal_config *config,
    uint64_t slot, const struct hash *hash, bool may_vote,
    struct reason *reason);

/*
 * Called for each chosen slot, in order. `value` lives until it returns.
 * @return OK; anything else ends the walk with that status.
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
 * Open the journal: read its records, check their chain against the mark,
 * repair a record that was being written, and write a record with a new
 * incarnation.
 * @param durable out: for PAXOS_START; accepted.value is in `arena`.
 * @param from_slot the last slot that the store has: later ones are replayed.
 * It may be one more than the journal knows to be chosen, if that slot was
 * accepted; it then counts as chosen. The caller compares durable->applied_hash
 * with the store's. UINT64_MAX: replay nothing.
 * @param replay NULL: replay nothing.
 * @return OK; ERR_NOT_FOUND: no journal; ERR_STATE_LOST, ERR_CORRUPT: this
 * registrar must not vote, and nothing was changed; ERR_NEWER; ERR_FOREIGN: the
 * journal of another registrar; ERR_IO; ERR_FULL, ERR_BUSY: try again when
 * there is space or a file descriptor; what `replay` returned. With reason.
 */
MUST_CHECK enum status journal_open(struct journal **out,
    const struct journal_config *config, struct arena *arena,
    uint64_t from_slot, journal_replay_fn *replay, void *arg,
    struct paxos_durable *durable, struct reason *reason);

/*
 * Append the writes of one step as one record, and sync it. Invariants: J1-J4.
 * @return OK: all is durable.
 * ERR_FULL (no space on the disk), ERR_BUSY (no file descriptor or memory):
 * nothing is acknowledged and the journal is as it was. Send none of the step's
 * messages that wait for its writes. Append the same writes again later: paxos
 * counts on them.
 * ERR_TOO_LONG: they do not fit into a segment; the journal is as it was.
 * ERR_IO: writing has ended for good, because nobody knows what a disk kept
 * after a failed sync. Every later append returns ERR_IO; reading goes on.
 */
MUST_CHECK enum status journal_append(struct journal *journal,
    const struct paxos_write *writes, unsigned n_writes, struct reason *reason);

/*
 * Begin the next segment, although this one has space. Its first record is a
 * new incarnation, as if a start had failed before its first message. Does
 * nothing if the journal has left that segment already.
 * @return as journal_append; ERR_BUSY also while the next file is being made.
 */
MUST_CHECK enum status journal_end_segment(struct journal *journal,
    uint32_t segment, struct reason *reason);

/*
 * Read the value of a chosen slot and check its hash. Any thread.
 * @return OK; ERR_NOT_FOUND: removed, skipped, or not yet known to be chosen;
 * ERR_CORRUPT; ERR_IO; ERR_BUSY, ERR_FULL (an archived segment is unpacked to
 * the disk): try again later.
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
 * Add chosen slots before the journal's first one. They count as part of the
 * archive. One other thread at a time may call this.
 * @param values of the n slots from `first` on, in descending order. The caller
 * has verified them.
 * @param last the slots after those n were skipped, up to this one.
 * @return OK: durable; ERR_STALE: the journal no longer begins after `last`;
 * ERR_IO, ERR_FULL, ERR_BUSY. With reason.
 */
MUST_CHECK enum status journal_prepend(struct journal *journal, uint64_t first,
    uint64_t last, const struct blob *values, size_t n, struct reason *reason);

/*
 * Compress the oldest segment into the archive, if the store has all its slots.
 * One other thread may call this while the engine thread appends. Invariant:
 * J6.
 * @param stored_slot the last slot that the store has. @param keep_len bytes of
 * newer segments that stay uncompressed.
 * @return OK: call again, there may be more; ERR_NOT_FOUND: nothing to do;
 * ERR_IO, ERR_FULL, ERR_BUSY, ERR_CORRUPT with reason: nothing was removed.
 */
MUST_CHECK enum status journal_archive(struct journal *journal,
    uint64_t stored_slot, uint64_t keep_len, struct reason *reason);

/*
 * Remove the oldest segment or chunk from the archive, if that is too large.
 * On the same thread as journal_archive.
 * @param copied_slot there is a durable copy of the whole state at this slot.
 * @param archive_len bytes that the archive may take.
 * @return as journal_archive.
 */
MUST_CHECK enum status journal_forget(struct journal *journal,
    uint64_t copied_slot, uint64_t archive_len, struct reason *reason);

/*
 * Read one segment and check all its records. On the same thread as
 * journal_archive.
 * @param number in: read the newest segment before this one; UINT32_MAX: the
 * current one. out: the one that was read.
 * @return OK: `reason` is empty, or names a damaged copy in the archive that
 * was written again; ERR_NOT_FOUND: there is none; ERR_CORRUPT, also if the
 * disk cannot read it; ERR_BUSY, ERR_FULL: try again later; with reason.
 */
MUST_CHECK enum status journal_verify(struct journal *journal, uint32_t *number,
    struct reason *reason);

/*
 * The same for slots that journal_prepend has added.
 * @param slot in: read the newest chunk up to this slot. out: the slot before
 * that chunk; its last slot if it is damaged.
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

/* Check the blocks that every opening needs: those of the live segments and of
 * the newest archived one. On the same thread as journal_archive. */
bool journal_blocks_are_intact(struct journal *journal);

/* Find the last slot whose value may be in a segment. Any thread.
 * @return false: no segment follows it. */
bool journal_segment_end(struct journal *journal, uint32_t number,
    uint64_t *slot);

/*
 * Remove a damaged segment and all older ones. A durable snapshot must include
 * its slots (J6). On the same thread as journal_archive.
 * @return OK; ERR_NOT_FOUND: call it again when the next segment has ended, and
 * the slots are known to be chosen; as journal_archive.
 */
MUST_CHECK enum status journal_discard(struct journal *journal, uint32_t number,
    struct reason *reason);

/* Remove what journal_renew has set aside before this time (since 1970). Any
 * thread. */
void journal_remove_corrupt(struct journal *journal, uint64_t before_ms);

/* How far back the journal reaches, its archive included. */
struct journal_span {
	uint64_t first_slot;
	/* The last slot that journal_forget has removed since the opening. */
	uint64_t forgotten_slot;
	uint64_t live_len;     /* bytes of the segments that are not archived */
	uint64_t archived_len; /* bytes of the archive on the disk */
	uint64_t uncopied_len; /* bytes, uncompressed, of archived segments
	                        * with slots after copied_slot */
	/* The last slot in the segment or chunk that has first_slot; 0 if that
	 * is the current segment. */
	uint64_t oldest_end;
	uint32_t segment;       /* number of the current one */
	uint64_t segment_first; /* its first slot, also if it has none yet */
	/* No segment can go into the archive before another one begins. */
	bool is_short;
};

/* Any thread. */
void journal_span(struct journal *journal, uint64_t copied_slot,
    struct journal_span *out);

/* Bytes that the next segment will still take from the free space. */
uint64_t journal_wants(struct journal *journal);

/* Close the journal. All that was appended is durable already. */
void journal_close(struct journal *journal);

#endif
