/*
 * The overlay is a table of names that is consulted before the store, the on-disk database. It
 * holds uncommitted changes, and caches reads from the store. It covers only whois data and private
 * names, because the in-memory zone has all other names.
 *
 * The overlay belongs to the candidate: the state that results if the next changeset is committed
 * (storage/state_machine.h). It lives in an arena and is freed with that arena. Runs on the engine
 * thread.
 */
#ifndef STORAGE_OVERLAY_H
#define STORAGE_OVERLAY_H

#include "base/arena.h"
#include "base/bytes.h"
#include "base/status.h"
#include "model/rrset.h"

#include <stdbool.h>
#include <stddef.h>

struct overlay_entry;

/* A zeroed struct is an empty overlay. */
struct overlay {
	struct overlay_entry **slots; /* open addressing, in the arena */
	size_t n_slots;               /* a power of two, or 0 */
	size_t n;
};

/* Get the records at `owner`. @return false if the overlay lacks the name; then ask the store. */
bool overlay_get(const struct overlay *overlay, struct blob owner, struct node *out);

/*
 * Call `each` for every changed name at or below `subtree`, in any order. `each` may call
 * overlay_cache, but not overlay_put.
 * @return OK, or what `each` returned, which ends the walk.
 */
enum status overlay_walk(const struct overlay *overlay, struct blob subtree,
    enum status (*each)(void *arg, struct blob owner), void *arg);

/* Cache a node that was read from the store. Name and node are copied into the
 * arena. */
void overlay_cache(
    struct overlay *overlay, struct arena *arena, struct blob owner, const struct node *node);

/* Like overlay_cache, but for a node that the candidate has changed. */
void overlay_put(
    struct overlay *overlay, struct arena *arena, struct blob owner, const struct node *node);

#endif
