/*
 * Caches the changesets of the newest slots. Secondaries request these most
 * often, and the newest one cannot be read from the journal until the journal
 * has recorded that its slot is chosen. The cache also maps a serial to its
 * slot before the store can. Any thread may use it.
 */
#ifndef REPLICA_SERVICE_CHANGESET_CACHE_H
#define REPLICA_SERVICE_CHANGESET_CACHE_H

#include "base/arena.h"
#include "base/bytes.h"
#include "nameserver/xfr/xfr.h"

#include <stdbool.h>
#include <stdint.h>

enum {
	CHANGESET_CACHE_SLOTS = 16384,
	/* of changesets; the newest is kept even if it is longer */
	CHANGESET_CACHE_BYTES = 16 * 1024 * 1024,
};

struct changeset_cache;

/* Make an empty cache. Never NULL. */
struct changeset_cache *changeset_cache_create(void);
void changeset_cache_destroy(struct changeset_cache *cache);

/* Add the changeset of a slot that has been applied. It is copied. If slot does
 * not follow the newest one in the cache, all older ones are dropped. */
void changeset_cache_put(struct changeset_cache *cache, uint64_t slot,
    uint32_t serial, struct blob value);

/* Read the changeset of a slot. @param value out, in arena. @return false if
 * the cache does not have it. */
bool changeset_cache_read(struct changeset_cache *cache, uint64_t slot,
    struct arena *arena, struct blob *value);

/* Find the last slot that had this serial. @return false if the cache does not
 * have it. */
bool changeset_cache_slot_of(struct changeset_cache *cache, uint32_t serial,
    uint64_t *slot);

/*
 * Changesets for zone transfers: from the cache, or else the journal. The slot
 * of a serial comes from the cache, or else the store's index. Any thread may
 * use the source.
 */

struct engine;

struct changeset_source {
	struct changeset_cache *cache;
	struct engine *engine;
};

/* Make a source that reads `from`, which must outlive it. */
struct xfr_source changeset_source_for_xfr(struct changeset_source *from);

#endif
