/*
 * FNV-1a (Fowler, Noll, Vo) of 64 bits, for hash tables and checksums. It is
 * not cryptographic: anybody who knows the start value can make data that
 * collide. Where strangers choose the data, start with a secret random value.
 */
#ifndef BASE_QUICK_HASH_H
#define BASE_QUICK_HASH_H

#include "base/bytes.h"

#include <stddef.h>
#include <stdint.h>

#define FNV_START UINT64_C(0xcbf29ce484222325)

/* Add bytes to a hash. @param sum FNV_START, or the hash of the bytes before.
 * @return the new hash. */
static inline uint64_t
fnv_add(uint64_t sum, struct blob bytes)
{
	for (size_t i = 0; i < bytes.len; i++)
		sum = (sum ^ bytes.data[i]) * UINT64_C(0x100000001b3);
	return sum;
}

/*
 * A quick hash for tables in memory and for checksums, eight bytes at a time.
 * It is not cryptographic: an attacker can make collisions. The result depends
 * on the byte order of the machine.
 */

/* Add bytes to a hash. @param sum any number, or the hash of the bytes before.
 * @return the new hash. All its bits depend on all bytes. */
uint64_t mix_bytes(uint64_t sum, struct blob blob);

#endif
