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

/* The tags fit into the CPU's cache, and the slots do not. Most routes and subscribers occur only
 * once, and their look-ups end at the tag. */
struct offset_slots {
	uint16_t tags[SLOTS];
	struct offset_slot at[SLOTS];
};

static bool
is_key(struct blob key)
{
	return key.len > 0 && key.len <= OFFSET_KEY_MAX;
}

void
offset_cache_put(struct offset_cache *cache, struct blob key, uint64_t offset)
{
	if (!is_key(key))
		return;
	if (cache->slots == NULL)
		cache->slots = xcalloc(1, sizeof *cache->slots);
	const uint64_t hash = mix_bytes(0, key);
	struct offset_slot *slot = &cache->slots->at[hash % SLOTS];
	cache->slots->tags[hash % SLOTS] = (uint16_t)(hash / SLOTS);
	slot->offset = offset;
	slot->len = (uint8_t)key.len;
	memcpy(slot->key, key.data, key.len);
}

bool
offset_cache_get(const struct offset_cache *cache, struct blob key, uint64_t *out)
{
	if (cache->slots == NULL || !is_key(key))
		return false;
	const uint64_t hash = mix_bytes(0, key);
	const struct offset_slot *slot = &cache->slots->at[hash % SLOTS];
	if (cache->slots->tags[hash % SLOTS] != (uint16_t)(hash / SLOTS) ||
	    !blob_equal(key, (struct blob){ slot->key, slot->len }))
		return false;
	*out = slot->offset;
	return true;
}

bool
offset_cache_share(struct offset_cache *cache, struct blob key, uint64_t *offset)
{
	if (!is_key(key))
		return false;
	if (cache->slots == NULL)
		cache->slots = xcalloc(1, sizeof *cache->slots);
	const uint64_t hash = mix_bytes(0, key);
	const struct offset_slot *slot = &cache->slots->at[hash % SLOTS];
	uint16_t *tag = &cache->slots->tags[hash % SLOTS];
	if (*tag != (uint16_t)(hash / SLOTS)) {
		*tag = (uint16_t)(hash / SLOTS);
	} else if (blob_equal(key, (struct blob){ slot->key, slot->len })) {
		*offset = slot->offset;
		return true;
	} else {
		offset_cache_put(cache, key, *offset);
	}
	return false;
}

void
offset_cache_clear(struct offset_cache *cache)
{
	free(cache->slots);
	cache->slots = NULL;
}
