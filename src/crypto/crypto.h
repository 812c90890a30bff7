/*
 * Cryptographic primitives: random numbers, handling of secrets in memory,
 * hashes and HMAC. All functions are thread-safe after sec_init.
 */
#ifndef CRYPTO_CRYPTO_H
#define CRYPTO_CRYPTO_H

#include "base/hash.h"
#include "base/mac.h"
#include "base/status.h"

#include <stdbool.h>
#include <stddef.h>

/* Initialize libsodium. Every program that uses crypto/ calls this first.
 * @return OK, or ERR_UNSUPPORTED, after which the program must exit. */
enum status sec_init(void);

/* Fill memory with cryptographically secure random bytes. */
void sec_random(void *out, size_t len);

/* Compare two secrets in constant time. */
bool sec_equal(const void *a, const void *b, size_t len);

/* Zero a secret in a way that the compiler cannot optimize out. */
void sec_wipe(void *data, size_t len);

/* Wipe and free a block from malloc that may hold a secret. NULL is allowed. */
void sec_free(void *data);

enum { SEC_KEY_LEN = 32, SEC_NONCE_LEN = 8 }; /* bytes */

/* Encrypt or decrypt in place with ChaCha20, without authentication.
 * @param nonce never encrypt twice with the same nonce and key. */
void sec_stream_xor(
    uint8_t *data, size_t len, const uint8_t nonce[SEC_NONCE_LEN], const uint8_t key[SEC_KEY_LEN]);

/* libsodium's implementation of base/hash.h. Call sec_init first. */
extern const struct hash_ops hash_ops_sodium;

/* SHA-256, for formats that prescribe it. */
void hash_sha256(struct hash *out, const void *data, size_t len);

/* OpenSSL's implementation of base/mac.h. */
extern const struct mac_ops mac_ops_openssl;

/* Whether a key of mac_ops_openssl was prepared from this secret. Compares in constant time. */
bool mac_has_secret(const struct mac_key *key, struct blob secret);

#endif
