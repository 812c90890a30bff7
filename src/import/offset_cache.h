/*
 * Maps short keys to offsets in a spool, the temporary file of an import's rows. It finds an
 * earlier copy of a row or record, which then need not be converted or stored again. The cache is
 * direct-mapped: it may forget a key, but never confuses two. It belongs to one thread.
 */
#ifndef IMPORT_OFFSET_CACHE_H
#define IMPORT_OFFSET_CACHE_H

#include "base/bytes.h"

enum { OFFSET_KEY_MAX = 119 }; /* bytes */

/* A zeroed struct is empty. It grows to 4 MiB. */
struct offset_cache {
	struct offset_slots *slots;
};

/* Remember an offset, unless the key is empty or too long. */
void offset_cache_put(struct offset_cache *cache, struct blob key, uint64_t offset);

/* Get the offset of a key. @return false if the cache does not have the key. */
bool offset_cache_get(const struct offset_cache *cache, struct blob key, uint64_t *out);

/* Replace *offset by that of an earlier copy of the key, or return false. Only a key that has come
 * twice is remembered, so unique keys cost little. */
bool offset_cache_share(struct offset_cache *cache, struct blob key, uint64_t *offset);

/* Free the memory. */
void offset_cache_clear(struct offset_cache *cache);

#endif
