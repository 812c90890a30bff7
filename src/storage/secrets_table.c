/*
 * Decrypts each new version of the cluster's secrets when the changeset that adds it is applied, so
 * that keys that were encrypted with that version can be used. Runs on the engine thread.
 */
#include "storage/secrets_table.h"

#include "base/sys/log.h"

enum status
secrets_table_open(struct secrets_table *table, const struct state_dir *dir, struct reason *reason)
{
	char path[STATE_FILE_MAX];

	secrets_wrapped_owner(&table->wrapped, dir->identity.registrar);
	enum status status =
	    secrets_load(&table->first, state_dir_file(path, dir, "secrets"), reason);
	if (status != OK)
		return status;
	return state_dir_wrapping_key(&table->key, dir, reason);
}

bool
secrets_table_adopt(struct secrets_table *table, const struct node *secrets, const struct node *own)
{
	struct secrets_record record;
	struct blob wrapped;

	if (rrset_only(own->rrsets, TYPE_WRAPPED_KEY, &wrapped) != OK)
		wrapped = (struct blob){ .data = NULL };
	if (secrets_read(&record, secrets->rrsets) &&
	    renewal_adopt(&table->first, &record, wrapped, &table->key))
		return true;
	const struct log_field fields[] = { log_number("version", record.version) };
	log_event(LOG_SECRETS_UNREADABLE, LOG_FIELDS(fields));
	return false;
}

void
secrets_table_follow(struct secrets_table *table, const struct transaction *transactions,
    size_t n_transactions, const struct overlay *overlay)
{
	struct node secrets;
	struct node own = { 0 };

	for (size_t i = 0; i < n_transactions; i++) {
		if (!transaction_changes_below(&transactions[i], secrets_owner))
			continue;
		(void)overlay_get(overlay, owner_blob(&table->wrapped), &own);
		/* The overlay may lack the record of the secrets, because a registrar that joins
		 * changes only its own wrapped key (model/secrets.h). */
		if (overlay_get(overlay, secrets_owner, &secrets))
			secrets_table_adopt(table, &secrets, &own);
		return;
	}
}
