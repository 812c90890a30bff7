/*
 * A quick hash for tables in memory and for checksums, eight bytes at a time.
 * It is not cryptographic: an attacker can make collisions. The result depends
 * on the byte order of the machine.
 */
#ifndef BASE_MIX_H
#define BASE_MIX_H

#include "base/bytes.h"

#include <stdint.h>

/* Add bytes to a hash. @param sum any number, or the hash of the bytes before.
 * @return the new hash. All its bits depend on all bytes. */
uint64_t mix_bytes(uint64_t sum, struct blob blob);

#endif
