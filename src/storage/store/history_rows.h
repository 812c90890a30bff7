/*
 * The rows of events.db. Most parts have one event, and differ from an earlier
 * one only in its last digits. So a row has many parts, each written as its
 * difference. The key is the slot (8 bytes) and place (2) of the first part.
 *
 *	1  layout, 1; then for each part, in numbers of base/bytes.h:
 *	   slot and time, each less that of the part before
 *	   place in the slot
 *	   which earlier part it begins like, counted backwards; 0: none
 *	   how many bytes they share, how many follow, and these
 *
 * The bytes are those of model/history_entry.h behind the time. A long part has
 * a row of its own: the layout 0, then the part as model/history_entry.h
 * encodes it.
 *
 * Functions return errors of Berkeley DB. The caller does the locking.
 */
#ifndef STORAGE_STORE_HISTORY_ROWS_H
#define STORAGE_STORE_HISTORY_ROWS_H

#include "model/history_entry.h"

#include <db.h>

enum {
	HISTORY_KEY_LEN = 8 + 2,
	HISTORY_ROW_ENTRIES = 128, /* in a row at most */
};

struct history_row {
	struct history_entry entries[HISTORY_ROW_ENTRIES];
	unsigned n;
};

/* A part as history_entry_encode writes it. */
struct history_encoded {
	uint64_t slot;
	uint16_t at;
	struct blob bytes;
};

/* Append entries, in ascending order. */
int history_rows_append(DB *db, DB_TXN *txn,
    const struct history_encoded *entries, size_t n);

/* Find the slot of the last part. @param slot out; 0: there is none. */
int history_rows_last(DB *db, uint64_t *slot);

/*
 * Read some parts, from a place in a slot on.
 * @param out at least one part; their events are in arena.
 * @return DB_NOTFOUND: there are no more.
 */
int history_rows_read(struct history_row *out, struct arena *arena, DB *db,
    uint64_t slot, uint16_t at);

#endif
