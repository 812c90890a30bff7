/*
 * The slots in which something happened to a number, for each carrier that it
 * concerns. A carrier's look-up passes over the entries of others, so its time
 * does not tell how many they are.
 *
 * Numbers come in any order, so one B-tree of them would read and write a page
 * for each event. Instead new entries wait in memory, and go to the end of
 * index.db as one sorted run of PAST_RUN or more (O'Neil et al.: "The
 * log-structured merge-tree", 1996; without the merges). A look-up reads one
 * row of each run. Blocks are few, and each history asks for a dozen: all of
 * them are in run 0, one a row.
 *
 *	key    4  run
 *	       8  number of the row's last entry: count of digits in the highest
 *	          4 bits, the digits in the lowest ones
 *	       4  its carrier: the OCN as a number of base 36, plus 1; 0: none
 *	       8  its mark: slot * 4 + enum event_weight
 *	value     for each entry, in base/varint.h: its number less that
 *	          of the entry before, its carrier XOR that of the entry
 *	          before, and its mark
 *
 * Functions return errors of Berkeley DB. The caller does the locking, and
 * notes the parts behind the last run again after a start.
 */
#ifndef STORE_PAST_INDEX_H
#define STORE_PAST_INDEX_H

#include "record/past_part.h"

#include <db.h>

enum { PAST_RUN = 128 * 1024 }; /* entries */

struct past_entries {
	struct past_entry {
		uint64_t number;
		uint32_t carrier;
		uint64_t mark;
	} * at;
	size_t n;
	size_t cap;
};

/* Begins as zeros. */
struct past_index {
	uint32_t n_runs;
	uint64_t last_slot; /* the runs have all events up to this one */
	struct past_entries numbers; /* that wait for their run */
	struct past_entries blocks;
};

/* At a start: forget the runs if the database is empty, as it is after the loss
 * of its file. @return 0, or an error of Berkeley DB. */
int past_index_check(struct past_index *index, DB *db);

/* Note the events of a part in memory. */
void past_index_note(struct past_index *index, const struct past_part *part);

/* Write the waiting entries as run n_runs + 1. After the commit the caller
 * counts the run, and calls past_index_clear. */
int past_index_write(struct past_index *index, DB *db, DB_TXN *txn);

/* Free the waiting entries. */
void past_index_clear(struct past_index *index);

/*
 * Find the slots of a number or block. Between two changes of the holder only
 * the newest EVENTS_MINOR_MAX of each weight count.
 * @param ocn only events that concern this carrier count; "": all.
 * @param slots out, ascending; the caller frees them, also after an error.
 */
int past_index_find(uint64_t **slots, size_t *n, const struct past_index *index,
    DB *db, struct tn number, bool is_block, const char *ocn);

#endif
