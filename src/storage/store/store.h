/*
 * The store: all records and events, in Berkeley DB 5.3. It follows the journal
 * on a thread of its own, and is not synced: after a crash the journal replays
 * what it lacks. Queries never read it.
 *
 *	records  owner -> RRsets (model/rrset.h)
 *	meta     applied slot, its time, serial, hash, digest; last events
 *	time     time of a slot -> slot
 *	serial   serial -> slot
 *	events   slot -> what its requests did (model/history_entry.h)
 *	index    number, carrier -> slots with events
 *
 * The engine thread calls store_submit; functions that any thread may call say
 * so. If the store's own thread cannot write, it ends the process through the
 * callback `fatal`; but see store_outlive_disk.
 */
#ifndef STORAGE_STORE_STORE_H
#define STORAGE_STORE_STORE_H

#include "base/arena.h"
#include "base/hash.h"
#include "base/reason.h"
#include "base/status.h"
#include "model/changeset.h"
#include "model/history_entry.h"
#include "model/rrset.h"

#include <stdbool.h>
#include <stdint.h>

struct store;
struct store_reader;
struct store_fill;

/* A part with so many changes is a bulk part, as those of an import are. */
enum { PART_BULK = 256 };

struct store_config {
	const char *directory; /* <state>/store; made if it does not exist */
	size_t cache_len;      /* bytes; 0: 48 MiB */
	size_t lag_max;        /* bytes of changes that may wait; 0: 64 MiB */
	/*
	 * Called before databases that cannot be used are removed. @param why
	 * what is wrong with them. @return OK: everything in them exists
	 * elsewhere; otherwise they stay, and store_open returns this status
	 * and reason.
	 */
	enum status (*remove)(void *arg, const char *why,
	    struct reason *reason);
	/* Called when a write has failed. Must not return. */
	void (*fatal)(void *arg, const char *why);
	void *arg; /* of both */
};

/* A point in the history of the state. slot 0: before the first change. */
struct store_position {
	uint64_t slot;
	uint64_t time_ms;
	uint32_t serial;
	struct hash hash;     /* of the slot's changeset */
	struct digest digest; /* of the state after it */
};

/*
 * Open or create a store. One process at a time can do so. A store that is
 * damaged, or whose last process ended with a failed write, is emptied and
 * begins again at slot 0.
 * @return OK; ERR_LOCKED, ERR_NEWER, ERR_FOREIGN (not a store): nothing was
 * changed; ERR_CORRUPT (the file FORMAT), ERR_IO, ERR_FULL; what `remove`
 * returned; with reason.
 */
MUST_CHECK enum status store_open(struct store **out,
    const struct store_config *config, struct reason *reason);

/* Write all changes that wait, and close the store. If the disk is full,
 * only the end of the process closes it; nothing is lost, but the next start
 * takes longer. */
void store_close(struct store *store);

/*
 * From now on an error of the disk ends only the store, not the process. The
 * store then writes nothing more, reads return ERR_IO, and the next store_open
 * empties it. Call this when the registrar can answer queries without the
 * store. Do not call store_fill_begin afterwards.
 */
void store_outlive_disk(struct store *store);

/* Whether the disk has failed in that way, with reason. Any thread. */
bool store_has_failed(const struct store *store, struct reason *reason);

/* Declare the content wrong: the next store_open empties the store. */
void store_reject(struct store *store);

/* The position that the databases have. Any thread. */
struct store_position store_position(struct store *store);

/*
 * Hand over the changes and events of the next slot. A slot without parts may
 * skip others, as that of a restore does. Waits while more than lag_max bytes
 * wait to be written.
 * @param position after the slot. @param parts copied. Each change must fit the
 * records that it changes, or the process ends through `fatal`.
 */
void store_submit(struct store *store, const struct store_position *position,
    const struct transaction *transactions, size_t n_transactions);

/*
 * Read the node of a name after the last submitted slot, including changes that
 * still wait to be written. Any thread.
 * @param out in `arena`; rrsets.len 0: the name has no records.
 * @return OK; ERR_IO, ERR_CORRUPT.
 */
MUST_CHECK enum status store_get(struct store *store, struct blob owner,
    struct arena *arena, struct node *out);

/*
 * Read several nodes, each as store_get does. It is fastest in owner order.
 * Nothing is written between begin and end, so take milliseconds, not seconds.
 * Any thread, but the same one for all calls of a reader.
 * @param out to be given to store_read_end.
 * @return as store_get.
 */
MUST_CHECK enum status store_read_begin(struct store_reader **out,
    struct store *store);
MUST_CHECK enum status store_read(struct store_reader *reader,
    struct blob owner, struct arena *arena, struct node *out);
void store_read_end(struct store_reader *reader);

/* Called for each node. Anything but OK ends the walk with that status. */
typedef enum status store_walk_fn(void *arg, struct blob owner,
    const struct node *node);

/*
 * Read all nodes at or below `top`, in owner order. Writing goes on meanwhile:
 * each node is as the databases have it when the walk comes to it. Any thread.
 * @return OK; what `each` returned; ERR_IO; ERR_CORRUPT: the next store_open
 * empties the store; with reason.
 */
MUST_CHECK enum status store_walk(struct store *store, struct blob top,
    store_walk_fn *each, void *arg, struct reason *reason);

/*
 * List the names at or below `top` that have changes waiting to be written.
 * Call this before store_walk: both together give every name that exists after
 * the last submitted slot. A name can be in both, or have been removed. Any
 * thread.
 * @param out in `arena`. @return how many.
 */
size_t store_waiting_below(struct store *store, struct blob top,
    struct arena *arena, struct blob **out);

/* Called before the nodes of a piece, with its position. Anything but OK ends
 * the copy with that status. */
typedef enum status store_piece_fn(void *arg, const struct store_position *at);

struct store_copy {
	const struct owner *after; /* begin behind this name; NULL: with all */
	store_piece_fn *piece;
	store_walk_fn *each;
	void *arg; /* of both */
};

/*
 * Copy all nodes, in owner order, while changes go on. The copy comes in
 * pieces. All nodes of a piece are of one position, which is not older than
 * that of the piece before. A piece covers the names behind the last node of
 * the piece before up to its own last node. The last piece has no nodes and
 * covers the rest. Any thread.
 * @return as store_walk; what the callbacks returned.
 */
MUST_CHECK enum status store_copy(struct store *store,
    const struct store_copy *copy, struct reason *reason);

/*
 * Fill an empty store from a snapshot: store_fill_begin; store_fill for each
 * node in owner order; store_fill_events for each entry with events, oldest
 * first; store_fill_end with the position of the first piece; store_submit with
 * the changes since then; store_fill_finish. If the process ends before that,
 * the next store_open empties the store. Errors end the process through
 * `fatal`. One thread makes all these calls.
 */
struct store_fill *store_fill_begin(struct store *store);
void store_fill(struct store_fill *fill, struct blob owner,
    const struct node *node);
void store_fill_events(struct store_fill *fill,
    const struct history_entry *entry);
void store_fill_end(struct store_fill *fill,
    const struct store_position *position);
void store_fill_finish(struct store *store);

/*
 * Read all nodes as store_walk does, and check that together they are the state
 * at the store's position. Any thread, one at a time.
 * @return as store_walk; ERR_CORRUPT: end the process, the next store_open
 * empties the store.
 */
MUST_CHECK enum status store_load(struct store *store, store_walk_fn *each,
    void *arg, struct reason *reason);

/*
 * Whether the store is known to be complete: store_load has found that out, in
 * this process or in an earlier one, and nobody else has touched a file since.
 * The earlier process has closed the store, or it ended between two writes of
 * pages and the system has been running ever since. Same thread as store_load.
 */
bool store_is_complete(const struct store *store);

/*
 * Read the files of the databases, and check the checksum of every page.
 * Changes go on meanwhile. Any thread.
 * @param should_stop may be NULL.
 * @return OK; ERR_CLOSED: should_stop returned true; ERR_CORRUPT,
 * ERR_NOT_FOUND, ERR_BUSY, ERR_IO with reason.
 */
MUST_CHECK enum status store_verify(const struct store *store,
    bool (*should_stop)(void *arg), void *arg, struct reason *reason);

/*
 * Remove from the files all remains of records that were deleted or replaced up
 * to the present store_position. It reads the whole store; changes go on
 * meanwhile. Any thread, one at a time.
 * @return OK; ERR_CLOSED: should_stop returned true; ERR_IO with reason.
 */
MUST_CHECK enum status store_erase_remains(struct store *store,
    bool (*should_stop)(void *arg), void *arg, struct reason *reason);

/* The last slot that was submitted. Any thread. */
uint64_t store_last_slot(struct store *store);

/*
 * Read the parts with events after a slot, in order, up to store_last_slot.
 * Includes those that wait to be written. Any thread.
 * @param take called without a lock; may be slow.
 * @return OK; ERR_IO; ERR_CORRUPT: the next store_open empties the store.
 */
MUST_CHECK enum status store_events_after(struct store *store, uint64_t slot,
    history_visit_fn *take, void *arg);

/*
 * Read the parts that have events of a number or block, the oldest first. They
 * may have events of other numbers, too. Old events that no history shows
 * (EVENTS_MINOR_MAX) may be left out. Any thread.
 * @param ocn read only slots with such events that concern this carrier, so
 * that the time tells it nothing of others; "": read all.
 * @return OK, also if there are none; as store_events_after.
 */
MUST_CHECK enum status store_events_of_number(struct store *store,
    struct tn number, bool is_block, const char *ocn, history_visit_fn *take,
    void *arg);

/*
 * Find the slots of a query in the index. Its `take` is called without a lock.
 * Any thread.
 * @return OK; ERR_TOO_LONG: rows_max was not enough; as store_events_after.
 */
MUST_CHECK enum status store_find_slots(struct store *store,
    const struct history_query *query);

/* Bytes of changes that wait to be written. Any thread. */
size_t store_waiting(struct store *store);

/* Whether so much waits that the caller should make no further changes now.
 * store_submit would soon wait. Any thread. */
bool store_is_behind(struct store *store);

/* Whether a full batch of bulk changes waits for the writer. An import should
 * pause then: a start after a crash stays quick, and other changes have space
 * before the store is behind. Any thread. */
bool store_has_bulk_waiting(struct store *store);

/* Wait until this slot is written, also if that takes until the disk has space.
 * A store that has failed ends the wait. Any thread. */
void store_wait(struct store *store, uint64_t slot);

/* The same for somebody who cannot wait that long. @return OK; ERR_FULL: the
 * disk has no space for it now; ERR_IO: the store has failed. */
MUST_CHECK enum status store_wait_briefly(struct store *store, uint64_t slot);

/* Find the first slot at or after a time. @return false: there is none. Any
 * thread. */
bool store_slot_at(struct store *store, uint64_t time_ms, uint64_t *slot);

/* Find the slot that led to a serial. @return false: unknown. Any thread. */
bool store_slot_of_serial(struct store *store, uint32_t serial, uint64_t *slot);

#endif
