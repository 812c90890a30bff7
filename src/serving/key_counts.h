/*
 * Counts the queries that each key has signed since the start of the process. A count belongs to a
 * key's name and carrier. So it outlasts a new secret or a revocation, and never passes to another
 * carrier that gets a key of the same name. Any thread may call these functions.
 */
#ifndef SERVING_KEY_COUNTS_H
#define SERVING_KEY_COUNTS_H

#include "model/key.h"

/* The most keys that get a count of their own. All later ones share a count, which has the root as
 * its name, and no carrier. */
enum { KEY_COUNTS_MAX = 50000 };

struct key_counts;

struct key_count {
	struct dname name;
	char ocn[OCN_TEXT]; /* "" unless it is a carrier's key */
	uint64_t n_queries;
};

/* Make an empty table. @param seed a secret random number, because carriers name their own keys.
 * @return never NULL. */
struct key_counts *key_counts_create(uint64_t seed);

/* Free the table, which no other thread may be using. */
void key_counts_destroy(struct key_counts *counts);

/* Count one query. Only the first query of a key takes a lock and allocates memory. */
void key_counts_add(struct key_counts *counts, const struct keyring_key *key);

/* Get the counts of all keys that have signed a query. @param n out: how many there are.
 * @return an array, which the caller frees. */
struct key_count *key_counts_read(struct key_counts *counts, size_t *n);

#endif
