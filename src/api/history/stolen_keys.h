/*
 * The keys whose work a restore reverts. A thief can use a stolen key to make more keys. So a
 * restore also covers the keys that the named keys have made or rotated, and further descendants,
 * if those keys have been revoked since. A key that still works may be honest, and is only
 * reported. The same goes for a replacement that reuses the name of a revoked key.
 *
 * The search takes three passes over the history: the first finds the revocations, and the second
 * the keys that still work. Only the thread of the restore calls these functions.
 */
#ifndef API_HISTORY_STOLEN_KEYS_H
#define API_HISTORY_STOLEN_KEYS_H

#include "model/history_entry.h"

#include <jansson.h>

/* The objects map the names of keys (key_format) to positions in the history. */
struct stolen_keys {
	json_t *named;    /* the key's last revocation, or 0 */
	json_t *replaced; /* an action of a new key that reuses a revoked key's name */
	json_t *covered;  /* the creation of a descendant that exists at this point of the pass */
	json_t *working;  /* `covered` at the end of the second pass */
};

/* Initialize an empty set of keys, and free the set. */
void stolen_keys_init(struct stolen_keys *out);
void stolen_keys_fini(struct stolen_keys *keys);

/* Name a key, before the first pass. */
void stolen_keys_add(struct stolen_keys *keys, const struct dname *name);

/* In the first pass, take the next entry of the period. */
void stolen_keys_find_revocation(struct stolen_keys *keys, const struct history_entry *entry);

/* Begin the second or the third pass. */
void stolen_keys_begin_pass(struct stolen_keys *keys);

/* In these passes, take the next entry of the period.
 * @return whether a stolen key signed the entry. */
bool stolen_keys_follow(struct stolen_keys *keys, const struct history_entry *entry);

#endif
