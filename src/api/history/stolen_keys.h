/*
 * Finds the keys whose changes an undo by key reverts (restore.h). The client names the stolen
 * keys, but a thief can use those to make or rotate other keys, and so on. Such a key is a
 * *descendant*.
 *
 * The undo also covers each descendant that has been revoked since. A descendant that still works
 * may be legitimate, so it is only reported. A new key that reuses the name of a revoked stolen key
 * is only reported too.
 *
 * The search takes three passes over the history. The first finds the revocations, the second finds
 * the descendants that still work, and the third tells which requests stolen keys have signed. Only
 * the thread of the undo calls these functions.
 */
#ifndef API_HISTORY_STOLEN_KEYS_H
#define API_HISTORY_STOLEN_KEYS_H

#include "model/history_entry.h"

#include <jansson.h>

/* Each of these JSON objects maps the names of keys (key_format) to positions in the history. */
struct stolen_keys {
	/* The keys that the client reports as stolen. The position is that of the key's last
	 * revocation, or 0 if there is none. */
	json_t *named;
	/* The new keys that reuse the name of a revoked key in `named`. The position is that of a
	 * request that the new key has signed. */
	json_t *replaced;
	/* The descendants that count as stolen at this point of the pass. The position is that of
	 * the key's creation. */
	json_t *covered;
	/* The descendants that still work. This is what `covered` held at the end of the second
	 * pass. */
	json_t *working;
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
