/*
 * The TSIG keys in force, for checking signatures. The engine thread makes a
 * new table for each change and publishes it with the image; then it does not
 * change any more and any thread may read it. The table holds a reference to
 * each key's MAC, but no secrets.
 *
 * 	keyring -> [ key | key | key ... ]   pointers, sorted by name
 */
#ifndef REGISTRY_KEYRING_H
#define REGISTRY_KEYRING_H

#include "base/mac.h"
#include "dns/name.h"
#include "dns/tsig.h"
#include "record/request.h"

#include <stddef.h>
#include <stdint.h>

struct keyring;

struct keyring_key {
	struct tsig_key tsig; /* name in lower case */
	uint32_t version;
	enum role role;
	char ocn[OCN_TEXT]; /* of a carrier; else "" */
	uint64_t until_s;   /* when it ends, since 1970; 0: never */
	bool only_reads;
};

/*
 * Make a table, empty or with the keys of another one.
 * @param mac must live longer than the table. @param from NULL: empty.
 */
struct keyring *keyring_create(const struct mac_ops *mac,
    const struct keyring *from);

/* Free a table. NULL is allowed. */
void keyring_destroy(struct keyring *keyring);

/*
 * Add a key, or replace the one of that name. Not after publication.
 * @param key copied; the table takes over its tsig.mac.
 */
void keyring_put(struct keyring *keyring, const struct keyring_key *key);

/* Remove the key of this name if it exists. Not after publication. */
void keyring_drop(struct keyring *keyring, const struct dname *name);

/*
 * Find a key by name, in any case.
 * @param keyring NULL: no keys.
 * @return NULL: there is none; else it lives as long as the table.
 */
const struct keyring_key *keyring_find(const struct keyring *keyring,
    const struct dname *name);

/* Number of keys; 0 for NULL. */
size_t keyring_count(const struct keyring *keyring);

/* Make the actor of a request that was signed with this key. */
void keyring_actor(struct actor *out, const struct keyring_key *key);

#endif
