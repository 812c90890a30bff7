/*
 * Builds keyrings from key records. A key that is revoked, or that this
 * registrar cannot or may not use, is left out, so requests signed with it get
 * BADKEY. Runs on the engine thread.
 */
#include "storage/key_table.h"

#include "base/check.h"
#include "base/sys/log.h"
#include "base/xalloc.h"
#include "crypto/crypto.h"
#include "model/key.h"

#include <stdlib.h>
#include <string.h>

struct old_keyring {
	struct keyring *keyring;
	uint64_t slot; /* the slot that replaced this keyring */
	struct old_keyring *next;
};

static void
log_unusable(const struct dname *name, const char *why)
{
	char text[NAME_TEXT_MAX];

	const struct log_field fields[] = { log_text("key", dname_format(text, sizeof text, name)),
		log_text("reason", why) };
	log_event(LOG_KEY_UNUSABLE, LOG_FIELDS(fields));
}

/* Decrypt the secret of a key. @return the secret's length, or 0 if the key cannot be used. */
static size_t
open_secret(const struct key_table *table, const struct dname *name, const struct key_record *key,
    uint8_t secret[KEY_SEALED_MAX])
{
	if (key->algorithm == MAC_SHA1 && !table->is_sha1_allowed) {
		log_unusable(
		    name, "is an hmac-sha1 key, which the configuration forbids: it is not used");
		return 0;
	}
	if (key->sealed.len <= SEAL_EXTRA ||
	    secret_open(secret, key->sealed.data, key->sealed.len, table->secrets) != OK) {
		log_unusable(name,
		    "was not sealed with this cluster's secrets: it is not used; stop e164d, put "
		    "back the right file 'secrets', and start e164d. Only if no registrar can use "
		    "the key, revoke it and make another");
		return 0;
	}
	return key->sealed.len - SEAL_EXTRA;
}

/* Update the keyring from the records at `owner`. They describe either a key, or the sessions of a
 * key that were ended by signing out (model/sign_outs.h). */
static void
update_key(
    const struct key_table *table, struct keyring *keyring, struct blob owner, struct blob rrsets)
{
	struct keyring_key entry = { .version = 0 };
	struct key_record key;
	uint8_t secret[KEY_SEALED_MAX];

	if (sign_outs_key_name(&entry.tsig.name, owner)) {
		sign_outs_read(&entry.sign_outs, rrsets);
		keyring_set_sign_outs(keyring, &entry.tsig.name, &entry.sign_outs);
		return;
	}
	if (!key_name(&entry.tsig.name, owner))
		return;
	const struct keyring_key *old = keyring_find(keyring, &entry.tsig.name);
	if (old != NULL)
		entry.sign_outs = old->sign_outs;
	keyring_drop(keyring, &entry.tsig.name);
	enum status status = key_read(&key, rrsets);
	if (status != OK && status != ERR_NOT_FOUND)
		log_unusable(&entry.tsig.name, "has a record that cannot be read: it is not used");
	if (status != OK || key.state != KEY_ACTIVE)
		return;
	size_t len = open_secret(table, &entry.tsig.name, &key, secret);
	if (len == 0)
		return;
	entry.version = key.version;
	entry.role = key.role;
	entry.scope = key.scope;
	memcpy(entry.user, key.user.data, key.user.len);
	entry.only_reads = key.role == ROLE_TRANSFER || key.scope == KEY_SCOPE_READ;
	memcpy(entry.ocn, key.ocn, sizeof entry.ocn);
	entry.until_s = key.until_ms / 1000;
	entry.tsig.algorithm = key.algorithm;
	entry.tsig.mac = mac_ops_openssl.prepare(key.algorithm, secret, len);
	sec_wipe(secret, sizeof secret);
	keyring_put(keyring, &entry);
}

static enum status
load_node(void *arg, struct blob owner, const struct node *node)
{
	const struct key_table *table = arg;

	update_key(table, table->keyring, owner, node->rrsets);
	return OK;
}

enum status
key_table_load(struct key_table *table, struct store *store, uint64_t slot, struct reason *reason)
{
	require(table->keyring == NULL);
	store_wait(store, slot);
	table->keyring = keyring_create(&mac_ops_openssl, NULL);
	const enum status status = store_walk(store, key_subtree(), load_node, table, reason);
	if (status != OK)
		return status;
	return store_walk(store, key_sign_outs_subtree, load_node, table, reason);
}

void
key_table_follow(struct key_table *table, const struct transaction *transactions,
    size_t n_transactions, const struct overlay *overlay, uint64_t slot)
{
	struct keyring *keyring = NULL;
	struct node node;

	require(table->keyring != NULL);
	for (size_t i = 0; i < n_transactions; i++) {
		for (size_t k = 0; k < transactions[i].n_changes; k++) {
			struct blob owner = transactions[i].changes[k].owner;
			if (!owner_is_at_or_below(owner, key_subtree()) &&
			    !owner_is_at_or_below(owner, key_sign_outs_subtree))
				continue;
			ensure(overlay_get(overlay, owner, &node));
			if (keyring == NULL)
				keyring = keyring_create(&mac_ops_openssl, table->keyring);
			update_key(table, keyring, owner, node.rrsets);
		}
	}
	if (keyring == NULL)
		return;
	struct old_keyring *old = xcalloc(1, sizeof *old);
	*old = (struct old_keyring){ table->keyring, slot, table->old };
	table->old = old;
	table->keyring = keyring;
}

void
key_table_release(struct key_table *table, uint64_t oldest)
{
	struct old_keyring **at = &table->old;

	while (*at != NULL && (*at)->slot > oldest)
		at = &(*at)->next;
	while (*at != NULL) {
		struct old_keyring *old = *at;
		*at = old->next;
		keyring_destroy(old->keyring);
		free(old);
	}
}

void
key_table_fini(struct key_table *table)
{
	key_table_release(table, UINT64_MAX);
	keyring_destroy(table->keyring);
	table->keyring = NULL;
}
