/*
 * A hash for tests that need no cryptography.
 */
#ifndef UNIT_PAXOS_TOY_HASH_H
#define UNIT_PAXOS_TOY_HASH_H

#include "base/quick_hash.h"
#include "base/hash.h"

#include <string.h>

static inline void
toy_hash(struct hash *out, const void *data, size_t len)
{
	uint64_t sum = fnv_add(FNV_START, (struct blob){ data, len });

	for (size_t i = 0; i < sizeof out->bytes; i += sizeof sum)
		memcpy(out->bytes + i, &sum, sizeof sum);
}

static const struct hash_ops toy_hash_ops = { toy_hash };

#endif
