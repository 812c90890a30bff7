/*
 * The cluster's secrets in memory, which decrypt ("open") the TSIG keys. Each renewal adds a
 * version. Version 0 is in the file <state>/secrets, and later versions are in replicated records
 * (model/secrets.h). To read those, each registrar has a wrapped key there: a key that is encrypted
 * to the registrar's own wrapping key.
 *
 * The table has all versions up to the last applied slot (position in the cluster's log). Only the
 * engine thread changes the table; any thread may read it. These functions must not use the store,
 * because `e164ctl backup verify` calls them, and the client does not link Berkeley DB.
 */
#ifndef STORAGE_SECRETS_TABLE_H
#define STORAGE_SECRETS_TABLE_H

#include "base/reason.h"
#include "base/status.h"
#include "crypto/renewal.h"
#include "model/changeset.h"
#include "storage/overlay.h"
#include "storage/state_dir.h"

struct secrets_table {
	struct cluster_secrets first; /* version 0 */
	struct wrapping_key key;
	struct owner wrapped; /* the name that holds this registrar's wrapped key */
};

/* Read version 0 from the file `secrets`, and derive the wrapping key from tls.pem.
 * @return as secrets_load, state_dir_wrapping_key. */
enum status secrets_table_open(
    struct secrets_table *table, const struct state_dir *dir, struct reason *reason);

/*
 * Open the renewed versions of the secrets, and add them to the table.
 * @param secrets the records at secrets_owner, which hold the encrypted versions.
 * @param own the records at table->wrapped, which hold this registrar's wrapped key.
 * @return false if the versions cannot be opened, which is logged.
 */
bool secrets_table_adopt(
    struct secrets_table *table, const struct node *secrets, const struct node *own);

/* If a slot renews the secrets, add the new version to the table. Call this before using the TSIG
 * keys of that slot.
 * @param overlay provides the new records of the names that the slot has changed. */
void secrets_table_follow(struct secrets_table *table, const struct transaction *transactions,
    size_t n_transactions, const struct overlay *overlay);

#endif
