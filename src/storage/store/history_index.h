/*
 * An index from a number and a carrier to the slots with events that concern
 * both. A carrier's lookup skips other carriers' entries, so its timing does
 * not reveal how many there are.
 *
 * Numbers arrive in random order, so a single B-tree would read and write a
 * page per event. Instead, new entries are buffered in memory and appended to
 * index.db as one sorted run of at least HISTORY_RUN entries (O'Neil et al.:
 * "The log-structured merge-tree", 1996; without the merges). A lookup reads
 * one row per run. Blocks are few, and each history query needs a dozen, so all
 * of them are in run 0, one per row.
 *
 * Each history entry is also indexed by its action, and by the port orders of
 * its events: the first 60 bits of the id stand in for a number without digits.
 *
 *   key    4  run
 *          8  number of the row's last entry: count of digits in the highest
 *             4 bits, the digits in the lowest ones
 *          4  its carrier: ocn_hash; 0: none. Long OCNs may collide, so the
 *             caller checks whom the events of a slot concern
 *          8  its mark: slot * 4 + enum event_weight
 *   value     for each entry, three varints (base/bytes.h): its number minus
 *             the previous one, its carrier XOR the previous one, its mark
 *
 * Functions return Berkeley DB errors. The caller does the locking, and after a
 * restart re-adds the history entries that follow the last run.
 */
#ifndef STORAGE_STORE_HISTORY_INDEX_H
#define STORAGE_STORE_HISTORY_INDEX_H

#include "model/history_entry.h"

#include <db.h>
#include <pthread.h>

enum { HISTORY_RUN = 128 * 1024 }; /* entries */

struct history_index_entries {
	struct history_index_entry {
		uint64_t number;
		uint32_t carrier;
		uint64_t mark;
	} * at;
	size_t n;
	size_t cap;
};

/* Zero-initialize it. */
struct history_index {
	uint32_t n_runs;
	uint64_t last_slot; /* the runs have all events up to this one */
	struct history_index_entries numbers; /* pending: not yet in a run */
	struct history_index_entries blocks;
};

/* Check that the database ends with run n_runs. @return DB_VERIFY_BAD: it is
 * older or newer than that. */
int history_index_check(const struct history_index *index, DB *db);

/* Add the events of a history entry as pending index entries. */
void history_index_note(struct history_index *index,
    const struct history_entry *entry);

/* Append the pending entries of another index. */
void history_index_add(struct history_index *index,
    const struct history_index *more);

/*
 * Flush the pending entries to the database. Only the thread that adds entries
 * may call this.
 * @param last_slot the index has all events up to this slot.
 * @param lock guards index and database; held for one row at a time.
 */
int history_index_write(struct history_index *index, uint64_t last_slot, DB *db,
    DB_TXN *txn, pthread_rwlock_t *lock);

/* Free the pending entries. */
void history_index_clear(struct history_index *index);

/* A search for a slots_query. Zero-initialize `found`. */
struct history_search {
	const struct slots_query *query;
	struct history_index_entries found;
};

/* Search the runs of an index, or its pending entries. An entry may be found
 * twice. */
int history_search_runs(struct history_search *search,
    const struct history_index *index, DB *db);
void history_search_pending(struct history_search *search,
    const struct history_index *index);

/* End a search. @return its slots. */
struct slots history_search_end(struct history_search *search);

/* A search for a history_query. It reads one run at a time, the newest first,
 * so its cost depends on the age of what it looks for. */
struct history_scan {
	struct history_range {
		uint64_t low;
		uint64_t high;
	} * ranges; /* of numbers, sorted by `low` */
	size_t n_ranges;
	uint64_t after;    /* as in the query */
	uint64_t unknown;  /* the unread runs have no later slot */
	uint64_t reported; /* the last slot that was returned */
	size_t n_rows;     /* read so far */
	size_t rows_max;
	struct history_index_entries found;
};

/* Begin a scan; free its memory. */
void history_scan_begin(struct history_scan *scan,
    const struct history_query *query);
void history_scan_end(struct history_scan *scan);

/* Search the pending entries of an index. */
void history_scan_pending(struct history_scan *scan,
    const struct history_index *index);

/* Search a run. It stops early if n_rows exceeds rows_max. */
int history_scan_run(struct history_scan *scan, DB *db, uint32_t run);

/* Pass the slots found after `unknown` to the query's callback.
 * @return false: it wants no more. */
bool history_scan_report(struct history_scan *scan,
    const struct history_query *query);

#endif
