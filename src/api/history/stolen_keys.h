/*
 * The keys whose work a restore reverts. A thief can use a stolen key to make more keys. So a
 * restore also covers the keys that the named keys have made or rotated, and further descendants,
 * if those keys have been revoked since. A descendant that still works may be honest, and is only
 * reported. The same goes for a replacement that reuses the name of a revoked key.
 *
 * The search takes three passes over the history. The first finds the revocations, the second finds
 * the descendants that still work, and the third tells which entries stolen keys have signed. Only
 * the thread of the restore calls these functions.
 */
#ifndef API_HISTORY_STOLEN_KEYS_H
#define API_HISTORY_STOLEN_KEYS_H

#include "model/history_entry.h"

#include <jansson.h>

/* Each of these JSON objects maps the names of keys (key_format) to positions in the history. */
struct stolen_keys {
	json_t *named; /* the keys that the client names, each with its last revocation or 0 */
	/* The new keys that reuse the name of a revoked key in `named`, each with one of its
	 * actions. */
	json_t *replaced;
	json_t *covered; /* the descendants at this point of the pass, each with its creation */
	json_t *working; /* `covered` at the end of the second pass */
};

/* Initialize an empty set of keys, and free the set. */
void stolen_keys_init(struct stolen_keys *out);
void stolen_keys_fini(struct stolen_keys *keys);

/* Add a key that the client reports as stolen. Call this before the first pass. */
void stolen_keys_add(struct stolen_keys *keys, const struct dname *name);

/* Call this in the first pass, for each history entry since the theft. */
void stolen_keys_find_revocation(struct stolen_keys *keys, const struct history_entry *entry);

/* Begin the second or the third pass. */
void stolen_keys_begin_pass(struct stolen_keys *keys);

/* Call this in the second and third pass, for each history entry since the theft.
 * @return whether a stolen key signed the entry. */
bool stolen_keys_follow(struct stolen_keys *keys, const struct history_entry *entry);

#endif
