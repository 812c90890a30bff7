/*
 * Fast non-cryptographic hashes, for hash tables and checksums. Anyone who
 * knows the seed can construct collisions, so use a secret random seed for
 * untrusted input.
 */
#ifndef BASE_QUICK_HASH_H
#define BASE_QUICK_HASH_H

#include "base/bytes.h"

#include <stddef.h>
#include <stdint.h>

#define FNV_START UINT64_C(0xcbf29ce484222325)

/* Add bytes to a 64-bit FNV-1a hash (Fowler, Noll, Vo).
 * @param sum FNV_START, or the hash of the preceding bytes.
 * @return the new hash. */
static inline uint64_t
fnv_add(uint64_t sum, struct blob bytes)
{
	for (size_t i = 0; i < bytes.len; i++)
		sum = (sum ^ bytes.data[i]) * UINT64_C(0x100000001b3);
	return sum;
}

/*
 * Add bytes to a multiplicative hash, eight at a time. The result is the same on every host.
 * @param sum any seed, or the hash of the preceding bytes.
 * @return the new hash. Every output bit depends on every input byte.
 */
uint64_t mix_bytes(uint64_t sum, struct blob blob);

#endif
