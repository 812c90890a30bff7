/*
 * Values of slots. Each is kept once until the end of a run; messages and disks
 * point to it.
 */
#ifndef SIM_VALUE_H
#define SIM_VALUE_H

#include "base/arena.h"
#include "base/hash.h"
#include "model/changeset.h"

enum { VALUE_BUCKETS = 1024, VALUE_TRANSACTIONS_MAX = 8, VALUE_MAX = 16384 };

struct value {
	struct value *next;
	struct hash hash;
	struct blob bytes;
	struct changeset_header header;
	const struct transaction *transactions;
	size_t n_transactions;
	bool lacks_events; /* its leader has omitted some */
	/* the operation of each transaction, for the checker */
	unsigned ops[VALUE_TRANSACTIONS_MAX];
};

struct values {
	struct arena *arena;
	struct value *buckets[VALUE_BUCKETS];
};

/* A fast hash that is good enough here. */
extern const struct hash_ops sim_hash_ops;

/* Find a value by its hash, or NULL. */
struct value *value_find(const struct values *values, const struct hash *hash);

/* Add a value. @param ops the operation of each transaction. */
struct value *value_add(struct values *values, struct blob bytes, const unsigned *ops);

#endif
