/*
 * The DNSSEC signing state (keys and signing clock) for each version of the zone that another
 * thread may still be reading. Each slot (position in the cluster's log) makes a new version of the
 * image, the zone in memory. A zone transfer must sign with the state of the version that it sends,
 * even if the keys have changed since. The table is a list with one entry for each change:
 *
 *	newest -> since slot 90 -> since slot 41 -> since the start
 *
 * Only the engine thread changes the list. Any thread may read it without a
 * lock: a reader stops at the entry for its version, and an entry is freed only
 * when it is older than the entry for the oldest version in use.
 */
#ifndef STORAGE_SIGNING_TABLE_H
#define STORAGE_SIGNING_TABLE_H

#include "base/reason.h"
#include "base/status.h"
#include "crypto/seal.h"
#include "model/changeset.h"
#include "model/signing.h"
#include "storage/overlay.h"

#include <stddef.h>
#include <stdint.h>

struct signing_entry;
struct store;

struct signing_table {
	_Atomic(struct signing_entry *) newest; /* NULL until signing_table_load */
	const struct cluster_secrets *secrets;
};

/*
 * Load the state from the store. A key that cannot be used is logged.
 * @param table its `secrets` must be set.
 * @return OK; ERR_IO, ERR_CORRUPT with reason.
 */
enum status signing_table_load(
    struct signing_table *table, struct store *store, struct reason *reason);

/* Update the table for a slot, before that slot's version of the image is
 * published.
 * @param overlay the uncommitted state (storage/overlay.h), from which the
 * signing records are read as they are after the slot. */
void signing_table_follow(struct signing_table *table, const struct transaction *transactions,
    size_t n_transactions, const struct overlay *overlay, uint64_t slot);

/* Get the signing state after a slot. The caller must be a reader of that slot's version of the
 * image, and the result is valid as long as that version is.
 * @return NULL if the zone is not signed. */
const struct signing *signing_table_at(const struct signing_table *table, uint64_t slot);

/* Free the entries that no reader needs any more.
 * @param oldest the slot of the oldest version of the image that is still in use. */
void signing_table_release(struct signing_table *table, uint64_t oldest);

/* Free everything. There must be no readers. */
void signing_table_fini(struct signing_table *table);

#endif
