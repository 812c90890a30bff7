/*
 * The index from a number to the slots (positions in the cluster's log) that changed it or have
 * events for it. It is one B-tree, index.db, whose entries sort by three fields:
 *
 *   8  number  count of digits in the highest 4 bits, the digits in the lowest
 *              ones. The first 60 bits of the id of an action or port order
 *              stand in for a number without digits.
 *   4  tag     ocn_hash of a carrier that the event concerns, or 0; plus 2^27
 *              for a block. 2^28: a change without an event.
 *   8  mark    slot * 4 + enum event_weight
 *
 * The same tree lists the slots of each carrier by topic, such as a kind of event
 * (model/history_entry.h). In those entries, `number` is 2^60 + 2^32 + the carrier's ocn_hash, a
 * value that no telephone number can have, and `tag` is the topic. The hash 0 stands for any
 * carrier.
 *
 * A carrier's lookup skips other carriers' entries, so its timing does not reveal how many there
 * are. The hashes of long carrier codes (OCNs) may collide, so the caller must check whom the
 * events of a slot really concern.
 *
 * A key for each entry would take several times the space, so a row holds up to 64 adjacent
 * entries. Entries are never deleted.
 *
 *   key    its last entry; all bits set in the last row
 *   value  for each entry, three varints (base/bytes.h): its number minus the
 *          previous one, and its tag and mark XOR the previous ones
 *
 * A special row, whose key is a single zero byte, holds the slot that the index has reached (8
 * bytes), and the sum of the hashes of all entries up to that slot (8 bytes). Functions return 0 or
 * a Berkeley DB error. Call them without holding the store's lock `pages`.
 */
#ifndef STORAGE_STORE_HISTORY_INDEX_H
#define STORAGE_STORE_HISTORY_INDEX_H

#include "model/history_entry.h"

#include <db.h>

struct store;

/*
 * Index entries in memory. They form one sorted run for each bit that is set in n, the longest
 * first: 13 entries form runs of 8, 4 and 1. That keeps them searchable while more are added
 * (Bentley and Saxe: "Decomposable searching problems", 1980). Zero-initialize it.
 */
struct index_entries {
	struct index_entry {
		uint64_t number;
		uint32_t tag;
		uint64_t mark;
	} *at;
	size_t n;
	size_t cap;
};

/* Add the index entries by which a history entry can be found: those for its action id and for its
 * events. */
void history_index_note(struct index_entries *list, const struct history_entry *entry);

/* List a slot under TOPIC_REWIND, because the clock has stepped back: its history entries are dated
 * before the previous entry. */
void history_index_note_rewind(struct index_entries *list, uint64_t slot);

/* Add the numbers and blocks that a transaction changes without an event. */
void history_index_note_changes(
    struct index_entries *list, uint64_t slot, const struct transaction *transaction);

/* Free the entries, and leave the list empty. */
void history_index_clear(struct index_entries *list);

/* Insert the entries of a batch that ends at `slot`. The writer calls this. */
int history_index_write(
    struct store *store, DB_TXN *txn, const struct index_entries *list, uint64_t slot);

/* Check that the index has reached exactly the store's position.
 * @return DB_VERIFY_BAD if index.db is older or newer than that position. */
int history_index_check(struct store *store);

/* Check that the hashes of all entries add up to the stored sum. Any thread.
 * @return DB_VERIFY_BAD if they do not, or ECANCELED if should_stop returned true. */
int history_index_verify(struct store *store, bool (*should_stop)(void *arg), void *arg);

/* Find the slots with events that match a query, including slots that are not written yet. Any
 * thread.
 * @param out the caller frees it, also on failure. */
int history_index_find_events(
    struct store *store, struct slots *out, const struct slots_query *query);

/* Like history_index_find_events, but for carriers and topics. This reads a few rows for each pair
 * of carrier and topic. */
int history_index_find_topics(
    struct store *store, struct slots *out, const struct topic_query *query);

/* Like history_index_find_events, but find the slots that changed the query's numbers, for an undo.
 * The query's callback is not called.
 * @return also E2BIG if the search needs more than rows_max rows. */
int history_index_find_changes(
    struct store *store, struct slots *out, const struct history_query *query);

#endif
