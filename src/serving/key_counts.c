/*
 * Counts queries by key, in a hash table with chains. Entries are only ever added, each at the head
 * of its chain, so a look-up needs no lock.
 */
#include "serving/key_counts.h"

#include "base/quick_hash.h"
#include "base/xalloc.h"

#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

constexpr size_t CHAINS = 8192;

struct entry {
	struct entry *next;
	struct dname name;
	char ocn[OCN_TEXT];
	_Atomic uint64_t n_queries;
};

struct key_counts {
	uint64_t seed;
	struct entry *_Atomic chains[CHAINS];
	pthread_mutex_t mutex; /* guards n_entries, and all writes to the chains */
	size_t n_entries;
	struct entry others; /* for the keys beyond KEY_COUNTS_MAX; it is in no chain */
};

struct key_counts *
key_counts_create(uint64_t seed)
{
	struct key_counts *counts = xcalloc(1, sizeof *counts);

	counts->seed = seed;
	counts->others.name.len = 1;
	pthread_mutex_init(&counts->mutex, NULL);
	return counts;
}

void
key_counts_destroy(struct key_counts *counts)
{
	for (size_t i = 0; i < CHAINS; i++) {
		for (struct entry *entry = counts->chains[i], *next; entry != NULL; entry = next) {
			next = entry->next;
			free(entry);
		}
	}
	pthread_mutex_destroy(&counts->mutex);
	free(counts);
}

/* Search a chain. The names in a keyring are in lower case, so their bytes can be compared. */
static struct entry *
find(struct entry *entry, const struct keyring_key *key)
{
	const struct dname *name = &key->tsig.name;

	while (entry != NULL &&
	    (entry->name.len != name->len ||
		memcmp(entry->name.bytes, name->bytes, name->len) != 0 ||
		strcmp(entry->ocn, key->ocn) != 0))
		entry = entry->next;
	return entry;
}

/* Add an entry for a key, unless another thread has just done so or the table is full.
 * @return the entry that counts the key. */
static struct entry *
insert(struct key_counts *counts, struct entry *_Atomic *chain, const struct keyring_key *key)
{
	pthread_mutex_lock(&counts->mutex);
	struct entry *entry = find(*chain, key);
	if (entry == NULL && counts->n_entries < KEY_COUNTS_MAX) {
		entry = xcalloc(1, sizeof *entry);
		entry->next = *chain;
		entry->name = key->tsig.name;
		memcpy(entry->ocn, key->ocn, sizeof entry->ocn);
		*chain = entry;
		counts->n_entries++;
	}
	pthread_mutex_unlock(&counts->mutex);
	return entry != NULL ? entry : &counts->others;
}

void
key_counts_add(struct key_counts *counts, const struct keyring_key *key)
{
	const struct blob name = { key->tsig.name.bytes, key->tsig.name.len };
	struct entry *_Atomic *chain = &counts->chains[mix_bytes(counts->seed, name) % CHAINS];
	struct entry *entry = find(*chain, key);

	if (entry == NULL)
		entry = insert(counts, chain, key);
	atomic_fetch_add_explicit(&entry->n_queries, 1, memory_order_relaxed);
}

static struct key_count
count_of(const struct entry *entry)
{
	struct key_count count = { .name = entry->name, .n_queries = entry->n_queries };

	memcpy(count.ocn, entry->ocn, sizeof count.ocn);
	return count;
}

struct key_count *
key_counts_read(struct key_counts *counts, size_t *n)
{
	pthread_mutex_lock(&counts->mutex);
	struct key_count *all = xcalloc(counts->n_entries + 1, sizeof *all);
	*n = 0;
	for (size_t i = 0; i < CHAINS; i++) {
		for (const struct entry *entry = counts->chains[i]; entry != NULL;
		    entry = entry->next)
			all[(*n)++] = count_of(entry);
	}
	pthread_mutex_unlock(&counts->mutex);
	if (counts->others.n_queries > 0)
		all[(*n)++] = count_of(&counts->others);
	return all;
}
