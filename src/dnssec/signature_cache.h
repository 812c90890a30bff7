/*
 * Signatures that were made, by a hash of their key and data. So an entry is
 * never stale, and losing it costs only time. All threads read and write at
 * once, without a lock.
 *
 *	hash -> set: 8 hints -> 8 entries: check, signature
 *
 * The check is the hash, XORed with the words of the signature. It does not fit
 * if a reader meets a writer, or two writers meet, and the entry counts as
 * missing (Hyatt and Mann, "A lockless transposition-table implementation",
 * 2002).
 */
#ifndef DNSSEC_SIGNATURE_CACHE_H
#define DNSSEC_SIGNATURE_CACHE_H

#include "base/hash.h"
#include "dnssec/rrsig.h"

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	SIGNATURE_WAYS = 8,
	SIGNATURE_WORDS = RRSIG_SIGNATURE / 8,
	SIGNATURE_SETS = 80 * 1024, /* 655,360 signatures in 55 MB */
};

struct signature_set {
	_Atomic uint32_t hints[SIGNATURE_WAYS]; /* of the hash; 0: free */
	struct {
		_Atomic uint64_t check[2];
		_Atomic uint64_t words[SIGNATURE_WORDS];
	} entries[SIGNATURE_WAYS];
};

struct signature_cache {
	struct signature_set *sets; /* the owner's; all zeroes at first */
	size_t n_sets;
	_Atomic uint64_t n_entries; /* in use */
	_Atomic uint64_t n_replaced;
};

/* Look a signature up. @return false: it is not there. */
bool signature_cache_get(const struct signature_cache *cache,
    const struct hash *hash, uint8_t out[RRSIG_SIGNATURE]);

/* Keep a signature. In a full set it replaces another one. */
void signature_cache_put(struct signature_cache *cache, const struct hash *hash,
    const uint8_t signature[RRSIG_SIGNATURE]);

#endif
