/*
 * The interface through which the pure (I/O-free) modules use HMAC (RFC 2104). The program
 * implements it with OpenSSL (crypto/crypto.h). All functions are thread-safe.
 */
#ifndef BASE_MAC_H
#define BASE_MAC_H

#include "base/bytes.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum mac_algorithm {
#define MAC(code, number, len, name) MAC_##code = (number),
#include "base/mac.def"
#undef MAC
};

enum { MAC_MAX = 64 }; /* bytes of the longest MAC */

/* A reference-counted secret with precomputed HMAC state. It is immutable, so
 * threads may share it. */
struct mac_key;

struct mac_ops {
	/*
	 * Create a key. The secret is not referenced afterwards.
	 * @param secret len bytes, 1..1024.
	 * @return one reference, which the caller releases.
	 */
	struct mac_key *(*prepare)(enum mac_algorithm algorithm, const uint8_t *secret, size_t len);
	/* Add a reference. @return key. */
	struct mac_key *(*hold)(struct mac_key *key);
	/* Drop a reference. The last one wipes and frees the key. NULL is
	 * allowed. */
	void (*release)(struct mac_key *key);
	/* Compute the MAC over the concatenation of n pieces.
	 * @return length of the full MAC in bytes. */
	size_t (*compute)(
	    const struct mac_key *key, uint8_t out[MAC_MAX], const struct blob *pieces, size_t n);
	/* Compare len bytes in constant time. */
	bool (*equal)(const uint8_t *a, const uint8_t *b, size_t len);
};

/* Length of the full MAC in bytes, or 0 for an unknown algorithm. */
size_t mac_len(enum mac_algorithm algorithm);

/* Name as in "hmac-sha256", or NULL for an unknown algorithm. */
const char *mac_name(enum mac_algorithm algorithm);

/* Look up an algorithm by name, ignoring case. The name has no trailing dot.
 * @return false if it is unknown. */
bool mac_find(enum mac_algorithm *out, const char *name, size_t len);

#endif
