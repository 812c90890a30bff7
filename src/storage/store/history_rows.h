/*
 * Packs history entries into the rows of events.db. Most entries have one event
 * and differ from an earlier entry only in the last digits, so a row holds many
 * entries with prefix compression. The key is the slot (8 bytes) of the first
 * entry and its index in the slot (2).
 *
 *   1  layout, 1; then for each entry, as varints (base/bytes.h):
 *      slot and time, each minus that of the previous entry
 *      index in the slot
 *      the earlier entry whose prefix it shares, counted backward; 0: none
 *      length of the prefix, length of the suffix; then the suffix
 *
 * Prefix and suffix are the encoding of model/history_entry.h after the time. A
 * long entry gets a row of its own: layout 0, then its full encoding.
 *
 * Functions return Berkeley DB errors. The caller does the locking.
 */
#ifndef STORAGE_STORE_HISTORY_ROWS_H
#define STORAGE_STORE_HISTORY_ROWS_H

#include "model/history_entry.h"

#include <db.h>

enum {
	HISTORY_KEY_LEN = 8 + 2,
	HISTORY_ROW_ENTRIES = 128, /* the most entries that a row can have */
};

struct history_row {
	struct history_entry entries[HISTORY_ROW_ENTRIES];
	unsigned n;
};

/* The output of history_entry_encode, with the entry's position. */
struct history_encoded {
	uint64_t slot;
	uint16_t at;
	struct blob bytes;
};

/* Append entries, in ascending order. */
int history_rows_append(DB *db, DB_TXN *txn, const struct history_encoded *entries, size_t n);

/* Find the slot of the last entry. @param slot out; 0: there is none. */
int history_rows_last(DB *db, uint64_t *slot);

/*
 * Read some entries, starting at index `at` of a slot.
 * @param out at least one entry; their events are in `arena`.
 * @return DB_NOTFOUND: there are no more.
 */
int history_rows_read(
    struct history_row *out, struct arena *arena, DB *db, uint64_t slot, uint16_t at);

#endif
