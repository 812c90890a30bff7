/*
 * Message authentication codes (HMAC, RFC 2104) for the pure folders: a struct
 * of functions, which the program fills from OpenSSL (crypto/crypto.h). Any
 * thread may call them.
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

/* A secret, prepared for fast use and reference counted. It never changes, so
 * several threads may use it at the same time. */
struct mac_key;

struct mac_ops {
	/*
	 * Prepare a secret. Does not keep the bytes of it.
	 * @param secret len bytes, 1..1024.
	 * @return one reference, which the caller releases.
	 */
	struct mac_key *(*prepare)(enum mac_algorithm algorithm,
	    const uint8_t *secret, size_t len);
	/* Add a reference. @return key. */
	struct mac_key *(*hold)(struct mac_key *key);
	/* Drop a reference. The last one wipes and frees the key. NULL is
	 * allowed. */
	void (*release)(struct mac_key *key);
	/* Compute the MAC over n pieces of data, one after the other.
	 * @return length of the full MAC in bytes. */
	size_t (*compute)(const struct mac_key *key, uint8_t out[MAC_MAX],
	    const struct blob *pieces, size_t n);
	/* Are len bytes equal? Takes the same time whatever they are. */
	bool (*equal)(const uint8_t *a, const uint8_t *b, size_t len);
};

/* Length of the full MAC in bytes, or 0 for an unknown algorithm. */
size_t mac_len(enum mac_algorithm algorithm);

/* Name as in "hmac-sha256", or NULL for an unknown algorithm. */
const char *mac_name(enum mac_algorithm algorithm);

/* Find an algorithm by its name, in upper or lower case and without the final
 * dot. @return false if it is unknown. */
bool mac_find(enum mac_algorithm *out, const char *name, size_t len);

#endif
