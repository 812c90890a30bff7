/* The lock-free signature cache, and batches of signatures on top of it. */
#include "zone/signer.h"

#include <string.h>

/* Relaxed memory ordering is enough, because an entry that was read or written only in part fails
 * its checksum (`check`), and counts as a miss. */

#define LOAD(word) atomic_load_explicit(&(word), memory_order_relaxed)
#define STORE(word, v) atomic_store_explicit(&(word), v, memory_order_relaxed)

/* The hash of the signed data, split into the parts that the cache uses (signer.h). */
struct key {
	uint64_t check[2];
	uint64_t set;
	uint32_t hint;
	uint32_t unused;
};

_Static_assert(sizeof(struct key) == HASH_LEN, "a key is a hash");

static struct key
key_of(const struct hash *hash)
{
	struct key key;

	memcpy(&key, hash->bytes, sizeof key);
	key.hint |= 1;
	return key;
}

/* Look up a signature. @return false on a miss. */
static bool
signature_cache_get(
    const struct signature_cache *cache, const struct hash *hash, uint8_t out[RRSIG_SIGNATURE])
{
	const struct key key = key_of(hash);
	struct signature_set *set = &cache->sets[key.set % cache->n_sets];
	uint64_t words[SIGNATURE_WORDS];

	for (unsigned way = 0; way < SIGNATURE_WAYS; way++) {
		if (LOAD(set->hints[way]) != key.hint)
			continue;
		uint64_t check[2] = { LOAD(set->entries[way].check[0]),
			LOAD(set->entries[way].check[1]) };
		for (unsigned i = 0; i < SIGNATURE_WORDS; i++) {
			words[i] = LOAD(set->entries[way].words[i]);
			check[i % 2] ^= words[i];
		}
		if (check[0] == key.check[0] && check[1] == key.check[1]) {
			memcpy(out, words, sizeof words);
			return true;
		}
	}
	return false;
}

/* Insert a signature, evicting another one if its set is full. */
static void
signature_cache_put(struct signature_cache *cache, const struct hash *hash,
    const uint8_t signature[RRSIG_SIGNATURE])
{
	struct key key = key_of(hash);
	struct signature_set *set = &cache->sets[key.set % cache->n_sets];
	uint64_t words[SIGNATURE_WORDS];
	unsigned way = 0;

	while (
	    way < SIGNATURE_WAYS && LOAD(set->hints[way]) != 0 && LOAD(set->hints[way]) != key.hint)
		way++;
	/* If the set is full, evict a different way each time, so that two frequently used
	 * signatures do not evict each other forever. */
	if (way == SIGNATURE_WAYS)
		way = (unsigned)(atomic_fetch_add(&cache->n_replaced, 1) % SIGNATURE_WAYS);
	memcpy(words, signature, sizeof words);
	for (unsigned i = 0; i < SIGNATURE_WORDS; i++) {
		STORE(set->entries[way].words[i], words[i]);
		key.check[i % 2] ^= words[i];
	}
	STORE(set->entries[way].check[0], key.check[0]);
	STORE(set->entries[way].check[1], key.check[1]);
	if (atomic_exchange(&set->hints[way], key.hint) == 0)
		atomic_fetch_add(&cache->n_entries, 1);
}

void
signer_look_up(struct signer *signer, struct sign_batch *batch)
{
	size_t n_missing = 0;

	for (size_t i = 0; i < batch->n; i++) {
		struct sign_job *job = &batch->jobs[i];
		signer->hash->blake2b(&job->hash, job->data.data, job->data.len);
		if (!signature_cache_get(signer->cache, &job->hash, job->signature))
			batch->jobs[n_missing++] = *job;
	}
	counter_add(&signer->n_cached, batch->n - n_missing);
	batch->n = n_missing;
}

void
signer_begin(struct signer *signer, struct sign_batch *batch)
{
	if (signer->ops.begin != NULL)
		batch->work = signer->ops.begin(signer->ops.arg, batch->jobs, batch->n);
}

bool
signer_end(struct signer *signer, struct sign_batch *batch)
{
	const struct sign_batch pending = *batch;

	*batch = (struct sign_batch){ .n = 0 };
	if (pending.n == 0)
		return true;
	bool is_made;
	if (pending.work != NULL)
		is_made = signer->ops.end(pending.work);
	else
		is_made = signer->ops.sign(signer->ops.arg, pending.jobs, pending.n);
	if (!is_made)
		return false;
	counter_add(&signer->n_made, pending.n);
	for (size_t i = 0; i < pending.n && pending.should_cache; i++)
		signature_cache_put(
		    signer->cache, &pending.jobs[i].hash, pending.jobs[i].signature);
	return true;
}
