/*
 * The keys whose actions an undo by key reverts. A thief can make keys with a
 * stolen one, and act with those. So the undo also covers the keys that the
 * named key has made or rotated, and theirs, if they have been revoked since. A
 * key that still works may be an honest one, and is only reported. So is a
 * replacement that has got the name of the revoked key.
 *
 * That takes three passes over the history: the first finds the revocation, and
 * the second the keys that still work. Only the thread of the undo uses this.
 */
#ifndef API_HISTORY_UNDO_KEYS_H
#define API_HISTORY_UNDO_KEYS_H

#include "model/history_entry.h"

#include <jansson.h>

/* Zero it, and set `named`. Both objects map the name of a key, as events have
 * it, to the position of the entry that made it. */
struct undo_keys {
	struct dname named;
	json_int_t revoked_at; /* the position of its last revocation; 0: none */
	bool has_replacement;  /* that has acted since */
	json_t *covered;       /* at this point of the pass */
	json_t *working;       /* the result of the second pass */
};

/* In the first pass, take the next entry of the period. */
void undo_keys_find_revocation(struct undo_keys *keys, const struct history_entry *entry);

/* Begin the second or the third pass. */
void undo_keys_begin_pass(struct undo_keys *keys);

/* In these passes, take the next entry of the period.
 * @param is_visible the caller may know which key made it.
 * @return whether it is visible, and a covered key made it. */
bool undo_keys_follow(struct undo_keys *keys, const struct history_entry *entry, bool is_visible);

/* Free what the passes have allocated. */
void undo_keys_fini(struct undo_keys *keys);

#endif
