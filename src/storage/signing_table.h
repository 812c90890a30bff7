/*
 * The keys and the signing clock of each version of the image that may still be
 * read. A transfer needs exactly those of its version, not newer ones.
 *
 *	newest -> since slot 90 -> since slot 41 -> since the start
 *
 * The engine thread changes the list. Any thread may look into it, without a
 * lock: a reader stops at the entry of its version, and entries are freed only
 * behind that of the oldest version in use.
 */
#ifndef STORAGE_SIGNING_TABLE_H
#define STORAGE_SIGNING_TABLE_H

#include "base/reason.h"
#include "base/status.h"
#include "crypto/seal.h"
#include "model/changeset.h"
#include "model/signing.h"
#include "storage/overlay.h"
#include "storage/store/store.h"

#include <stddef.h>
#include <stdint.h>

struct signing_entry;

struct signing_table {
	_Atomic(struct signing_entry *) newest; /* NULL: not loaded yet */
	const struct cluster_secrets *secrets;
};

/*
 * Load the state from the store. A key that cannot be used is logged.
 * @param table has secrets.
 * @return OK; ERR_IO, ERR_CORRUPT with reason.
 */
MUST_CHECK enum status signing_table_load(struct signing_table *table,
    struct store *store, struct reason *reason);

/* Apply a slot's changes to the table, before its version is published.
 * @param overlay has the private names after the slot. */
void signing_table_follow(struct signing_table *table,
    const struct transaction *transactions, size_t n_transactions,
    const struct overlay *overlay, uint64_t slot);

/* The state after a slot whose version the caller may read. It lives as long as
 * that version. NULL: the zone is not signed. */
const struct signing *signing_table_at(const struct signing_table *table,
    uint64_t slot);

/* Free old entries. @param oldest slot of the oldest version still in use. */
void signing_table_release(struct signing_table *table, uint64_t oldest);

/* Free everything. There must be no readers. */
void signing_table_fini(struct signing_table *table);

#endif
