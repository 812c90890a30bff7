/*
 * All versions of the cluster's secrets up to the applied state: version 0 from
 * its file, and the others from the records of model/secrets.h. Only the engine
 * thread changes the table; any thread may read it.
 */
#ifndef STORAGE_SECRETS_TABLE_H
#define STORAGE_SECRETS_TABLE_H

#include "base/reason.h"
#include "base/status.h"
#include "crypto/renewal.h"
#include "model/changeset.h"
#include "storage/overlay.h"
#include "storage/state_dir.h"
#include "storage/store/store.h"

struct secrets_table {
	struct cluster_secrets first; /* version 0 */
	struct wrapping_key key;
	struct owner wrapped; /* the name that holds this registrar's wrapped key */
};

/* Read version 0 from the file `secrets`, and derive the wrapping key from tls.pem.
 * @return as secrets_load, state_dir_wrapping_key. */
MUST_CHECK enum status secrets_table_open(
    struct secrets_table *table, const struct state_dir *dir, struct reason *reason);

/*
 * Open the renewed versions of the secrets, and add them to the table.
 * @param secrets the node at secrets_owner.
 * @param own the node at table->wrapped.
 * @return false if the versions cannot be opened, which is logged.
 */
bool secrets_table_adopt(
    struct secrets_table *table, const struct node *secrets, const struct node *own);

/* Adopt the versions that the store has. If they cannot be opened, that is
 * logged. @return OK; ERR_IO, ERR_CORRUPT with reason. */
MUST_CHECK enum status secrets_table_load(
    struct secrets_table *table, struct store *store, struct reason *reason);

/* Adopt the versions that a slot adds. Call this before the slot's keys are used.
 * @param overlay has the private names after the slot. */
void secrets_table_follow(struct secrets_table *table, const struct transaction *transactions,
    size_t n_transactions, const struct overlay *overlay);

#endif
