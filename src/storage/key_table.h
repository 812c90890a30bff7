/*
 * The registry's TSIG keys in memory, as of the last applied slot (position in the cluster's log).
 * The keyring is loaded from the store, the on-disk database, at startup, and updated with each
 * slot.
 *
 * Other threads may still be reading the zone as of an earlier slot, with the keyring of that time.
 * So a slot that changes keys creates a new keyring, and the old one is freed only when those
 * readers have finished. Runs on the engine thread.
 */
#ifndef STORAGE_KEY_TABLE_H
#define STORAGE_KEY_TABLE_H

#include "base/reason.h"
#include "base/status.h"
#include "crypto/seal.h"
#include "model/changeset.h"
#include "model/key.h"
#include "storage/overlay.h"
#include "storage/store/store.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct old_keyring;

struct key_table {
	struct keyring *keyring; /* NULL until key_table_load */
	struct old_keyring *old; /* replaced keyrings, newest first */
	const struct cluster_secrets *secrets;
	bool is_sha1_allowed;
};

/*
 * Wait until the store has written `slot`, then load the keyring from it. A key that cannot be used
 * is logged and left out.
 * @param table must be zeroed, except for `secrets` and `is_sha1_allowed`.
 * @return OK; ERR_IO, ERR_CORRUPT with reason.
 */
enum status key_table_load(
    struct key_table *table, struct store *store, uint64_t slot, struct reason *reason);

/* Apply a slot's changes to the table.
 * @param overlay provides the new records of the key names that the slot has changed. */
void key_table_follow(struct key_table *table, const struct transaction *transactions,
    size_t n_transactions, const struct overlay *overlay, uint64_t slot);

/* Free the replaced keyrings that no reader needs any more.
 * @param oldest the oldest slot at which any thread may still be reading. */
void key_table_release(struct key_table *table, uint64_t oldest);

/* Free everything. There must be no readers. */
void key_table_fini(struct key_table *table);

#endif
