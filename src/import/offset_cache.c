/* A collision only evicts a key, so the hash needs no secret seed. */
#include "import/offset_cache.h"

#include "base/quick_hash.h"
#include "base/xalloc.h"

#include <stdlib.h>

enum { SLOTS = 1 << 15 };

struct offset_slot {
	uint64_t offset;
	uint8_t len;
	uint8_t key[OFFSET_KEY_MAX];
};

/* Return the slot to which a key maps, or NULL if the cache is unused or the key is empty or too
 * long. */
static struct offset_slot *
slot_of(const struct offset_cache *cache, struct blob key)
{
	if (cache->slots == NULL || key.len == 0 || key.len > OFFSET_KEY_MAX)
		return NULL;
	return &cache->slots[mix_bytes(0, key) % SLOTS];
}

void
offset_cache_put(struct offset_cache *cache, struct blob key, uint64_t offset)
{
	if (cache->slots == NULL)
		cache->slots = xcalloc(SLOTS, sizeof *cache->slots);
	struct offset_slot *slot = slot_of(cache, key);
	if (slot == NULL)
		return;
	slot->offset = offset;
	slot->len = (uint8_t)key.len;
	memcpy(slot->key, key.data, key.len);
}

bool
offset_cache_get(const struct offset_cache *cache, struct blob key, uint64_t *out)
{
	const struct offset_slot *slot = slot_of(cache, key);

	if (slot == NULL || !blob_equal(key, (struct blob){ slot->key, slot->len }))
		return false;
	*out = slot->offset;
	return true;
}

void
offset_cache_clear(struct offset_cache *cache)
{
	free(cache->slots);
	cache->slots = NULL;
}
