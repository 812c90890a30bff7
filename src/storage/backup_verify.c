/*
 * Checks that each key in a backup decrypts ("opens") the next one. The cluster's secrets, which
 * encrypt the TSIG keys, have versions. Version 0 is in the file `secrets`, and must open the TSIG
 * keys that were sealed with it. Later ("renewed") versions are in the registry's records. For
 * those, a key derived from tls.pem opens this registrar's wrapped key, which in turn opens the
 * renewed secrets (model/secrets.h). Any thread may call this.
 */
#include "storage/backup_verify.h"

#include "crypto/crypto.h"
#include "model/key.h"
#include "storage/secrets_table.h"
#include "storage/vital_files.h"

#include <string.h>

struct chain {
	struct secrets_table table;
	bool has_secrets;
	bool has_key;
	bool has_wrong_secrets;
	/* The records at or below secrets_owner changed while the backup was being made. `renewed`
	 * and `wrapped` may then be from different moments, and need not match. */
	bool is_torn;
	struct node renewed;
	struct node wrapped;
	struct arena arena;
};

static enum status
on_file(void *arg, const char *name, struct blob content)
{
	struct chain *chain = arg;
	char text[VITAL_FILE_MAX] = "";
	struct identity identity;
	struct reason unused;
	struct hash own;

	if (content.len >= sizeof text)
		return OK; /* a file that is too long counts as missing */
	memcpy(text, content.data, content.len);
	if (strcmp(name, "identity") == 0) {
		if (identity_read(&identity, text, content.len, name, &unused) == OK)
			secrets_wrapped_owner(&chain->table.wrapped, identity.registrar);
	} else if (strcmp(name, "secrets") == 0) {
		chain->has_secrets = secrets_parse(&chain->table.first, text, name, &unused) == OK;
	} else if (tls_file_secret(&own, text)) {
		state_dir_derive_wrapping_key(&chain->table.key, &own);
		chain->has_key = true;
	}
	sec_wipe(&own, sizeof own);
	sec_wipe(text, sizeof text);
	return OK;
}

/* Whether the node is an active key that was sealed with this version of the secrets, but that
 * `secrets` cannot open. */
static bool
fails_to_open(const struct cluster_secrets *secrets, struct blob owner, const struct node *node)
{
	uint8_t secret[KEY_SEALED_MAX];
	struct key_record key;
	struct dname name;

	if (!key_name(&name, owner) || key_read(&key, node->rrsets) != OK ||
	    key.state != KEY_ACTIVE || secrets_version_of(key.sealed) != secrets->version)
		return false;
	const enum status status = secret_open(secret, key.sealed.data, key.sealed.len, secrets);
	sec_wipe(secret, sizeof secret);
	return status != OK;
}

static enum status
on_node(void *arg, struct blob owner, const struct node *node)
{
	struct chain *chain = arg;
	struct node *kept = NULL;

	chain->has_wrong_secrets |= fails_to_open(&chain->table.first, owner, node);
	if (blob_equal(owner, secrets_owner))
		kept = &chain->renewed;
	else if (blob_equal(owner, owner_blob(&chain->table.wrapped)))
		kept = &chain->wrapped;
	if (kept != NULL)
		kept->rrsets =
		    (struct blob){ arena_copy(&chain->arena, node->rrsets.data, node->rrsets.len),
			    node->rrsets.len };
	return OK;
}

static enum status
on_slot(void *arg, const struct changeset_header *header, const struct snapshot_slot *slot)
{
	struct chain *chain = arg;

	(void)header;
	for (size_t i = 0; i < slot->n_transactions; i++)
		chain->is_torn |= transaction_changes_below(&slot->missing[i], secrets_owner);
	return OK;
}

static bool
opens_all_secrets(struct chain *chain)
{
	if (!chain->has_secrets || !chain->has_key || chain->has_wrong_secrets)
		return false;
	return chain->renewed.rrsets.len == 0 || chain->is_torn ||
	    secrets_table_adopt(&chain->table, &chain->renewed, &chain->wrapped);
}

enum status
backup_verify(const char *path, const struct envelope_key *key, struct reason *reason)
{
	struct chain chain = { .has_key = false };
	const struct snapshot_stream_sink state = {
		.arg = &chain, .node = on_node, .slot = on_slot
	};
	struct snapshot_sink sink = { .state = &state, .file = on_file, .arg = &chain };

	if (key == NULL)
		return backup_file_read(path, NULL, NULL, reason);
	arena_init(&chain.arena);
	enum status status = backup_file_read(path, key, &sink, reason);
	if (status == OK && !opens_all_secrets(&chain)) {
		reason_set(reason,
		    "the files secrets and tls.pem in %.300s do not open the registry's keys: use "
		    "an older backup, or one of another registrar",
		    path);
		status = ERR_CORRUPT;
	}
	renewal_forget(&chain.table.first);
	arena_fini(&chain.arena);
	sec_wipe(&chain, sizeof chain);
	return status;
}
