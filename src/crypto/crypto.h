/*
 * Random numbers, and secrets in memory. Any thread may call these functions
 * after sec_init.
 */
#ifndef CRYPTO_CRYPTO_H
#define CRYPTO_CRYPTO_H

#include "base/hash.h"
#include "base/mac.h"
#include "base/status.h"

#include <stdbool.h>
#include <stddef.h>

/* Initialise libsodium. Every program that uses sec/ calls this first.
 * @return OK; ERR_UNSUPPORTED: end the program. */
MUST_CHECK enum status sec_init(void);

/* Fill memory with random bytes, good enough for keys. */
void sec_random(void *out, size_t len);

/* Compare two secrets in constant time. */
bool sec_equal(const void *a, const void *b, size_t len);

/* Overwrite a secret with zeroes, also where a compiler would leave that
 * out. */
void sec_wipe(void *data, size_t len);

/* Wipe and free a block from malloc that may hold a secret. NULL is allowed. */
void sec_free(void *data);

/*
 * BLAKE2b of libsodium for folders that do not depend on it. Any thread may
 * call it.
 */

/* Call sec_init first. */
extern const struct hash_ops hash_ops_sodium;

/* SHA-256, for formats that prescribe it. */
void hash_sha256(struct hash *out, const void *data, size_t len);

/*
 * HMAC of OpenSSL for folders that do not depend on it. Any thread may call it.
 */

/* Functions of OpenSSL. */
extern const struct mac_ops mac_ops_openssl;

#endif
