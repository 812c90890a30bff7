/*
 * Packs history entries into the rows of events.db. An entry records the events of one request, and
 * is identified by its slot (position in the cluster's log) and its index in that slot. Most
 * entries have one event and differ from an earlier entry only in the last digits, so a row holds
 * many entries with prefix compression. The key is the slot (8 bytes) of the first entry and its
 * index in the slot (2).
 *
 * A row begins with one byte for its layout. In layout 1, each entry follows as these varints
 * (base/bytes.h):
 *
 *      slot and time, each minus that of the previous entry
 *      index in the slot
 *      the earlier entry whose prefix it shares, counted backward, or 0 if there is none
 *      length of the prefix, length of the suffix; then the suffix
 *
 * Together, the prefix and the suffix form the entry's encoding (model/history_entry.h), without
 * the time at its start. A long entry gets a row of its own: layout 0, then its full encoding.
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

/* An entry as history_entry_encode returns it, with its slot and its index `at` in that slot. */
struct history_encoded {
	uint64_t slot;
	uint16_t at;
	struct blob bytes;
};

/* Append entries, in ascending order. */
int history_rows_append(DB *db, DB_TXN *txn, const struct history_encoded *entries, size_t n);

/* Set *slot to the slot of the last entry, or to 0 if there are no entries. */
int history_rows_last(DB *db, uint64_t *slot);

/*
 * Read some entries, starting at index `at` of a slot.
 * @param out at least one entry; their events are in `arena`.
 * @return DB_NOTFOUND if there are no more entries.
 */
int history_rows_read(
    struct history_row *out, struct arena *arena, DB *db, uint64_t slot, uint16_t at);

#endif
