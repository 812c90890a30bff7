/*
 * The interface through which the pure (I/O-free) modules use cryptographic hashes. The program
 * implements it with libsodium (crypto/crypto.h); tests may substitute their own.
 */
#ifndef BASE_HASH_H
#define BASE_HASH_H

#include <stddef.h>
#include <stdint.h>

enum { HASH_LEN = 32 }; /* bytes of a BLAKE2b-256 hash */

struct hash {
	uint8_t bytes[HASH_LEN];
};

struct hash_ops {
	/* Unkeyed BLAKE2b-256 (RFC 7693) of len bytes. Thread-safe. */
	void (*blake2b)(struct hash *out, const void *data, size_t len);
};

#endif
