/*
 * Declarations shared by the files of the journal.
 */
#ifndef STORAGE_JOURNAL_INTERNAL_H
#define STORAGE_JOURNAL_INTERNAL_H

#include "base/sys/parallel_sync.h"
#include "base/sys/work_queue.h"
#include "storage/journal/journal.h"
#include "storage/journal/layout.h"

#include <pthread.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	JOURNAL_PATH_CAP = 1100, /* bytes with NUL */
	SEGMENT_NAME_CAP = 16,   /* "00000001.seg" with NUL */
	MARK_HELD_MAX = 60 *
	    1024, /* bytes of a record that the mark can hold */
	MARK_HALF = BLOCK_LEN + MARK_HELD_MAX,
	MARK_LEN = 2 * MARK_HALF,
	SLICE_LEN = 256 * 1024, /* bytes that are zeroed or copied at a time */
	FIRST_SEGMENT = 1,
	CACHED_INDEXES = 4, /* old segments whose index is kept */
	CACHED_FILES = 2,   /* archived segments that are kept unpacked */
};

/* --- segment.c: files of the journal/ directory */

struct segment {
	uint32_t number;
	uint32_t len;          /* bytes, as its block says */
	uint64_t sequence;     /* of the last record before this segment */
	uint64_t applied_slot; /* when this segment began */
	/* The values of all later slots are in this segment or behind it. */
	uint64_t after_slot;
	struct hash checksum;   /* of its block */
	struct hash previous;   /* checksum of the block before */
	bool is_beginning;      /* the journal begins here; ignore older ones */
	uint64_t zstd_file_len; /* bytes in the archive; 0: not archived */
};

enum segment_place { SEGMENT_LIVE, SEGMENT_ARCHIVED };

/* The segment that a block begins. @param zstd_file_len as in struct
 * segment. */
struct segment segment_of_block(const struct block *block,
    uint64_t zstd_file_len);

/*
 * Read and check the block of a segment.
 * @return OK; ERR_NOT_FOUND: only zeroes; ERR_CORRUPT, ERR_NEWER, ERR_FOREIGN,
 * ERR_IO, ERR_BUSY with reason.
 */
MUST_CHECK enum status segment_block(struct block *out,
    const struct journal_config *config, uint32_t number,
    struct reason *reason);

/* Name of a segment's file. @return out. */
char *segment_name(char out[SEGMENT_NAME_CAP], uint32_t number);

/* Path of a segment's file. @param suffix "" or ".new". @return out. */
char *segment_path(char out[JOURNAL_PATH_CAP],
    const struct journal_config *config, uint32_t number, const char *suffix);

/*
 * Open a segment's file for reading and writing.
 * @return OK; ERR_BUSY, ERR_IO with reason.
 */
MUST_CHECK enum status segment_open(int *fd,
    const struct journal_config *config, uint32_t number,
    struct reason *reason);

/*
 * Make a segment full of zeroes, synced.
 * @param stop called with the bytes written so far; true: give up. NULL: never.
 * @return OK; ERR_CLOSED: `stop` said so; ERR_FULL, ERR_BUSY, ERR_IO with
 * reason.
 */
MUST_CHECK enum status segment_make(const struct journal_config *config,
    uint32_t number, bool (*stop)(void *arg, size_t at), void *arg,
    struct reason *reason);

/*
 * List the numbers of the segments in a directory, ascending.
 * @param out to be freed by the caller. @return OK; ERR_NOT_FOUND (no
 * directory, or an empty one), ERR_BUSY, ERR_IO with reason.
 */
MUST_CHECK enum status segment_list(uint32_t **out, size_t *n,
    const struct journal_config *config, enum segment_place place,
    struct reason *reason);

/* Make a directory of the state, unless it exists.
 * @return OK: durable; ERR_FULL, ERR_BUSY, ERR_IO with reason. */
MUST_CHECK enum status subdirectory_make(const struct journal_config *config,
    const char *name, struct reason *reason);

/* --- archive.c */

/* Read the block of an archived segment. @param archived_len out: bytes of the
 * compressed file; may be NULL. @return OK; ERR_NOT_FOUND, ERR_CORRUPT,
 * ERR_BUSY, ERR_IO with reason. */
MUST_CHECK enum status archive_block(struct block *out, uint64_t *archived_len,
    const struct journal_config *config, uint32_t number,
    struct reason *reason);

/* Copy a live segment into the archive, durably. @param len out: bytes there.
 * @return OK; ERR_CORRUPT, ERR_FULL, ERR_BUSY, ERR_IO with reason. */
MUST_CHECK enum status archive_put(const struct journal_config *config,
    const struct segment *segment, uint64_t *len, struct reason *reason);

/* Unpack an archived segment into a file without a name. @param name that it
 * has meanwhile. @return OK;
 * ERR_NOT_FOUND, ERR_CORRUPT, ERR_IO, ERR_FULL, ERR_BUSY with reason. */
MUST_CHECK enum status archive_open(int *fd,
    const struct journal_config *config, uint32_t number, const char *name,
    struct reason *reason);

/* Remove the files of segments older than the first of the journal. */
void archive_drop_before(const struct journal_config *config, uint32_t first);

/* --- chunk.c: slots from before the oldest segment */

struct chunk {
	uint64_t first;
	uint64_t last;
	size_t n;     /* slots with a value; those after them were skipped */
	uint64_t len; /* bytes of the file */
};

/* The last slot of a chunk that has a value. */
uint64_t chunk_top(const struct chunk *chunk);

/* A chunk, unpacked. */
struct loaded_chunk {
	uint64_t last;       /* 0: none */
	struct blob *values; /* the last slot first; in the arena */
	struct arena arena;
};

/* Find the chunks that lead up to the oldest segment, and delete all others.
 * @return OK; ERR_BUSY, ERR_IO with reason. */
MUST_CHECK enum status chunks_open(struct journal *journal,
    struct reason *reason);

/* Remove all files but the chunks in use; a later opening removes what cannot
 * be removed now. Under read_lock, or while the journal opens. */
void chunks_remove_orphans(struct journal *journal);

/* Write the file of a chunk, and set chunk->len. @param values descending.
 * @return OK: durable; ERR_IO, ERR_FULL, ERR_BUSY with reason. */
MUST_CHECK enum status chunk_write(const struct journal *journal,
    struct chunk *chunk, const struct blob *values, struct reason *reason);

/* The oldest slot of chunks and segments. Under lock. */
uint64_t chunks_first_slot(const struct journal *journal);

/* Read a slot. A damaged chunk is deleted, and all older ones with it.
 * @return OK; ERR_NOT_FOUND; ERR_CORRUPT, ERR_BUSY, ERR_IO with reason. */
MUST_CHECK enum status chunks_read(struct journal *journal, uint64_t slot,
    struct arena *arena, struct blob *value, struct reason *reason);

/* --- skip.c */

/*
 * Begin the journal anew after `slot`. If `hash` is that of its last slot, the
 * old slots are copied into chunks, and an accepted value is renumbered. A slot
 * that cannot be read is left out, and all older ones with it.
 * @return OK: durable; as journal_open.
 */
MUST_CHECK enum status skip_to_slot(struct journal *journal, uint64_t slot,
    const struct hash *hash, struct reason *reason);

/* --- mark.c */

/*
 * Read both halves of the mark and choose the newer valid one.
 * @param held out: the record that the mark holds, out->held_len bytes, to be
 * freed by the caller; NULL: none.
 * @return OK; ERR_STATE_LOST (no file, or no valid half), ERR_NEWER,
 * ERR_FOREIGN, ERR_BUSY, ERR_IO with reason.
 */
MUST_CHECK enum status mark_load(struct block *out, uint8_t **held,
    const struct journal_config *config, struct reason *reason);

/* Make a mark file. @return OK; ERR_IO, ERR_FULL, ERR_BUSY with reason. */
MUST_CHECK enum status mark_create(const struct journal_config *config,
    const struct block *block, struct reason *reason);

/* Open the mark for writing. @return OK; ERR_BUSY, ERR_IO with reason. */
MUST_CHECK enum status mark_open(int *fd, const struct journal_config *config,
    struct reason *reason);

/*
 * Write one half of the mark, without a sync. The other half, which names the
 * record before, stays.
 * @param record that the mark is to hold, block->held_len bytes.
 * @param space MARK_HALF bytes to work in.
 * @return OK; ERR_IO, ERR_FULL with reason.
 */
MUST_CHECK enum status mark_put(int fd, const struct journal_config *config,
    const struct block *block, const uint8_t *record, uint8_t *space,
    struct reason *reason);

/* Clear the record in the half that is written next, without a sync.
 * @param sequence of the record that it will name. @return as mark_put. */
MUST_CHECK enum status mark_wipe(int fd, const struct journal_config *config,
    uint64_t sequence, uint8_t *space, struct reason *reason);

/* The same as mark_put, with a sync. @return as mark_put. */
MUST_CHECK enum status mark_write(int fd, const struct journal_config *config,
    const struct block *block, const uint8_t *record, uint8_t *space,
    struct reason *reason);

/* --- index.c: where the value of each slot is */

struct slot_index {
	uint64_t first_slot;
	struct location *at;
	size_t n;
	size_t cap;
};

/* Make it empty. The next slot that is added is first_slot. */
void slot_index_reset(struct slot_index *index, uint64_t first_slot);

/* Add the next slot. */
void slot_index_add(struct slot_index *index, struct location at);

/* @return NULL if the slot is not in it. */
const struct location *slot_index_find(const struct slot_index *index,
    uint64_t slot);

/* Remove all slots before first_slot. */
void slot_index_drop(struct slot_index *index, uint64_t first_slot);

/* Free its memory. */
void slot_index_fini(struct slot_index *index);

/* --- scan.c: reads the records of segments in order */

struct scan {
	const struct journal_config *config;
	struct journal_state state; /* after the records read so far */
	struct slot_index *index;
	uint32_t segment; /* number of the open one */
	uint32_t len;     /* of the open one, bytes */
	int fd;           /* -1: none */
	uint64_t offset;  /* of the next record */
	uint64_t last_at; /* of the last one; 0: none in this segment */
	uint8_t *space;   /* a window of the file */
	size_t space_cap;
	uint64_t space_at; /* offset of the window */
	size_t space_len;
	/* the record that the mark holds, in case the file does not have it */
	uint8_t *held; /* NULL: none */
	size_t held_len;
	uint64_t held_sequence;
	uint32_t held_segment; /* where it belongs */
	uint64_t missing_at;   /* out: offset where it is missing; 0: nowhere */
	/* out: the chain of one record, when it was read */
	uint64_t watch_sequence; /* of that record */
	struct hash watch_chain;
	bool is_watch_seen;
};

/* Begin a scan. @param state before the first record. */
void scan_init(struct scan *scan, const struct journal_config *config,
    const struct journal_state *state, struct slot_index *index);

/* Go to the first record of a segment. @param fd its file, closed by the
 * scan. */
void scan_file(struct scan *scan, const struct segment *segment, int fd);

/* The same for a segment in the journal/ directory. @return as segment_open. */
MUST_CHECK enum status scan_segment(struct scan *scan,
    const struct segment *segment, struct reason *reason);

/*
 * Read the records of the open segment, up to the first place where no valid
 * next record is (scan->offset).
 * @return OK; ERR_CORRUPT: a record has the right checksum, but contradicts the
 * ones before it; ERR_IO.
 */
MUST_CHECK enum status scan_records(struct scan *scan, struct reason *reason);

/*
 * Look at what follows the last record of the open segment.
 * @return OK: only zeroes; ERR_MALFORMED: the beginning of a record that was
 * being written; ERR_CORRUPT: more than one record can leave, or later records;
 * ERR_IO.
 */
MUST_CHECK enum status scan_tail(struct scan *scan, struct reason *reason);

/* Close the file and free the memory, but not the index. */
void scan_fini(struct scan *scan);

/* --- segment.c: makes the next segment ahead of time, on a worker */

struct spare {
	const struct journal_config *config;
	struct work_queue *queue;
	struct work_item job;
	pthread_mutex_t lock; /* for the next three */
	uint32_t wanted;      /* segment to make; 0: none */
	uint32_t ready;       /* segment that is made; 0: none */
	size_t made_len;      /* bytes of the one that is being made */
	enum status status;   /* of the last attempt; the job's while it runs */
	struct reason reason;
};

/* Initialise `spare`. @param config must outlive it. */
void spare_start(struct spare *spare, const struct journal_config *config);

/* Have this segment made. */
void spare_want(struct spare *spare, uint32_t number);

/* This segment exists already. */
void spare_have(struct spare *spare, uint32_t number);

/* Bytes that this segment does not have yet. */
size_t spare_lacks(struct spare *spare, uint32_t number);

/* Wait until this segment is made. @return OK; as segment_make: call it again
 * later. */
MUST_CHECK enum status spare_claim(struct spare *spare, uint32_t number,
    struct reason *reason);

/* Give up the segment that is being made. A zeroed `spare` is allowed. */
void spare_stop(struct spare *spare);

/* --- the journal itself */

/* An archived segment, unpacked. */
struct cached_file {
	uint32_t segment; /* 0: none */
	int fd;
	uint64_t used; /* when last, by journal->clock */
};

/* The index of an old segment. */
struct cached_index {
	uint32_t segment; /* 0: none */
	uint64_t used;    /* when last, by journal->clock */
	struct slot_index index;
};

struct journal {
	struct journal_config config;
	char *directory; /* copy of config.directory */
	/* the engine thread's */
	int fd; /* of the current segment */
	int mark_fd;
	struct segment current;
	uint64_t offset; /* of the next record */
	uint8_t *space;  /* for one block and one record */
	size_t space_cap;
	uint8_t *mark_space; /* MARK_HALF bytes */
	struct parallel_sync *parallel_sync;
	bool is_failed; /* writing has ended for good */
	/* The next segment may have a block already, written by an append that
	 * failed later, or the current one is to end: the next record must go
	 * there. */
	bool is_segment_begun;
	struct spare spare;
	/* Changed by the engine thread, or while segments are archived, under
	 * lock. The engine thread reads its own values without it. */
	pthread_mutex_t lock;
	struct journal_state state;
	struct segment *segments; /* ascending; archived ones come first, the
	                           * last is `current` */
	size_t n_segments;
	struct chunk *chunks; /* descending; any thread changes them */
	size_t n_chunks;
	uint64_t forgotten_slot; /* as in struct journal_span */
	struct slot_index index; /* slots of the current segment */
	uint64_t applied_slot;
	/* readers', under read_lock */
	pthread_mutex_t read_lock;
	struct cached_index cached[CACHED_INDEXES];
	struct cached_file files[CACHED_FILES];
	struct loaded_chunk loaded;
	uint64_t clock; /* counts uses of the caches */
};

/* append.c: append entries as one record. @return as journal_append. */
MUST_CHECK enum status journal_write(struct journal *journal,
    const struct entry *entries, unsigned n, struct reason *reason);

/* append.c: begin anew behind a slot with a new incarnation. Older segments
 * stay on the disk; archive_drop_before removes them. @return as
 * journal_append.
 * @param accepted for the next slot; NULL: none. */
MUST_CHECK enum status journal_begin_at(struct journal *journal, uint64_t slot,
    const struct hash *hash, const struct entry *accepted,
    struct reason *reason);

/* append.c: the entry for a write of paxos. */
struct entry entry_of_write(const struct paxos_write *write);

/* slot_read.c: read the value at a location and check its hash.
 * @param want the hash that it must have; NULL: the one stored with it.
 * @return OK; ERR_CORRUPT; as segment_open; with reason. */
MUST_CHECK enum status value_read(const struct journal_config *config,
    struct location at, const struct hash *want, struct arena *arena,
    struct blob *value, struct hash *hash, struct reason *reason);

/*
 * The state of an opening, shared by recovery.c, which reads, and open.c, which
 * then writes.
 */

struct recovery {
	const struct journal_config *config;
	uint64_t from_slot; /* as in journal_open */
	struct block mark;
	uint8_t *held; /* the record that the mark holds; NULL: none */
	struct segment *segments;     /* those in use, ascending */
	struct journal_state *states; /* before the first record of each */
	size_t n;
	uint32_t last_number;  /* of the files in the directory */
	struct block archived; /* of the newest archived segment */
	/* The segment that was made ahead of time: it has no valid block. */
	uint32_t spare;      /* number; 0: none */
	bool is_spare_dirty; /* it has to be made again */
	bool is_tail_torn;   /* a record was being written */
	bool is_mark_wrong;  /* it is old, or of another journal */
	struct scan scan;
	struct slot_index index;
};

/*
 * Read the journal from the mark to the last record, and check it.
 * @param o config and from_slot are set, the rest is zero. Call recovery_fini
 * afterwards in any case.
 * @return as journal_open.
 */
MUST_CHECK enum status recovery_scan(struct recovery *o, struct reason *reason);
void recovery_fini(struct recovery *o);

#endif
