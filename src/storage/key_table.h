/*
 * The TSIG keyring of the applied state, loaded from the store at startup and
 * updated with each slot. A slot that changes keys creates a new keyring; the
 * old one is freed when no reader holds an image version from before that slot.
 * Runs on the engine thread.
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
	struct keyring *keyring; /* NULL: not loaded yet */
	struct old_keyring *old; /* replaced ones, newest first */
	const struct cluster_secrets *secrets;
	bool is_sha1_allowed;
};

/*
 * Load the keyring from the store, waiting until it has `slot`. A key that
 * cannot be used is logged and left out.
 * @param table secrets and is_sha1_allowed are set, the rest is zero.
 * @return OK; ERR_IO, ERR_CORRUPT with reason.
 */
MUST_CHECK enum status key_table_load(
    struct key_table *table, struct store *store, uint64_t slot, struct reason *reason);

/* Apply a slot's changes to the table. @param overlay has the private names
 * after the slot. */
void key_table_follow(struct key_table *table, const struct transaction *transactions,
    size_t n_transactions, const struct overlay *overlay, uint64_t slot);

/* Free old keyrings. @param oldest slot of the oldest version still in use. */
void key_table_release(struct key_table *table, uint64_t oldest);

/* Free everything. There must be no readers. */
void key_table_fini(struct key_table *table);

#endif
