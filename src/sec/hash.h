/*
 * BLAKE2b of libsodium for folders that do not depend on it. Any thread may
 * call it.
 */
#ifndef SEC_HASH_H
#define SEC_HASH_H

#include "base/hash.h"

/* Call sec_init first. */
extern const struct hash_ops hash_ops_sodium;

/* SHA-256, for formats that prescribe it. */
void hash_sha256(struct hash *out, const void *data, size_t len);

#endif
