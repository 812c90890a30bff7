/*
 * A ring buffer of the newest changesets, and the transfer source that reads
 * from it before it falls back to the disk.
 */
#include "replica/service/changeset_cache.h"

#include "base/xalloc.h"
#include "replica/engine.h"
#include "storage/journal/journal.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

struct entry {
	uint64_t slot;
	uint32_t serial;
	uint32_t len;
	uint8_t *value;
};

struct changeset_cache {
	pthread_mutex_t mutex;
	struct entry ring[CHANGESET_CACHE_SLOTS];
	size_t first;
	size_t n;
	size_t bytes;
};

struct changeset_cache *
changeset_cache_create(void)
{
	struct changeset_cache *cache = xcalloc(1, sizeof *cache);

	pthread_mutex_init(&cache->mutex, NULL);
	return cache;
}

static struct entry *
entry_at(struct changeset_cache *cache, size_t i)
{
	return &cache->ring[(cache->first + i) % CHANGESET_CACHE_SLOTS];
}

static void
drop_oldest(struct changeset_cache *cache)
{
	struct entry *oldest = entry_at(cache, 0);

	free(oldest->value);
	cache->bytes -= oldest->len;
	cache->first = (cache->first + 1) % CHANGESET_CACHE_SLOTS;
	cache->n--;
}

void
changeset_cache_destroy(struct changeset_cache *cache)
{
	while (cache->n > 0)
		drop_oldest(cache);
	pthread_mutex_destroy(&cache->mutex);
	free(cache);
}

void
changeset_cache_put(struct changeset_cache *cache, uint64_t slot,
    uint32_t serial, struct blob value)
{
	uint8_t *copy = xmalloc(value.len);

	memcpy(copy, value.data, value.len);
	pthread_mutex_lock(&cache->mutex);
	while (cache->n > 0 &&
	    (cache->n == CHANGESET_CACHE_SLOTS ||
		cache->bytes + value.len > CHANGESET_CACHE_BYTES ||
		entry_at(cache, cache->n - 1)->slot + 1 != slot))
		drop_oldest(cache);
	*entry_at(cache, cache->n++) = (struct entry){ .slot = slot,
		.serial = serial,
		.len = (uint32_t)value.len,
		.value = copy };
	cache->bytes += value.len;
	pthread_mutex_unlock(&cache->mutex);
}

bool
changeset_cache_read(struct changeset_cache *cache, uint64_t slot,
    struct arena *arena, struct blob *value)
{
	pthread_mutex_lock(&cache->mutex);
	uint64_t first = cache->n > 0 ? entry_at(cache, 0)->slot : 0;
	bool is_here = slot >= first && slot - first < cache->n;
	if (is_here) {
		const struct entry *entry = entry_at(cache, slot - first);
		value->data = arena_copy(arena, entry->value, entry->len);
		value->len = entry->len;
	}
	pthread_mutex_unlock(&cache->mutex);
	return is_here;
}

bool
changeset_cache_slot_of(struct changeset_cache *cache, uint32_t serial,
    uint64_t *slot)
{
	bool is_here = false;

	pthread_mutex_lock(&cache->mutex);
	for (size_t i = cache->n; i > 0 && !is_here; i--) {
		const struct entry *entry = entry_at(cache, i - 1);
		is_here = entry->serial == serial;
		if (is_here)
			*slot = entry->slot;
	}
	pthread_mutex_unlock(&cache->mutex);
	return is_here;
}

/* --- the source for transfers */

enum { PAUSE_MS = 50 };

static bool
slot_of(void *arg, uint32_t serial, uint64_t *slot)
{
	const struct changeset_source *from = arg;

	return changeset_cache_slot_of(from->cache, serial, slot) ||
	    store_slot_of_serial(engine_store(from->engine), serial, slot);
}

static enum status
changeset(void *arg, uint64_t slot, struct arena *arena, struct blob *value)
{
	const struct timespec pause = { .tv_nsec = PAUSE_MS * 1000000 };
	const struct changeset_source *from = arg;
	struct journal_extent extent;

	/* the cache may still have a changeset that has expired */
	journal_extent(engine_journal(from->engine), 0, &extent);
	if (slot < extent.first_slot)
		return ERR_NOT_FOUND;
	if (changeset_cache_read(from->cache, slot, arena, value))
		return OK;
	enum status status = journal_read(engine_journal(from->engine), slot,
	    arena, value);
	if (status == ERR_BUSY) /* no descriptor is free: the caller will ask
	                         * again, and must not spin */
		nanosleep(&pause, NULL);
	return status;
}

struct xfr_source
changeset_source_for_xfr(struct changeset_source *from)
{
	return (struct xfr_source){
		.arg = from, .slot_of = slot_of, .changeset = changeset
	};
}
