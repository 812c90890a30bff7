/*
 * Gets signatures: from the cache, or by having them made. Each thread that
 * signs has a signer of its own; all share the cache.
 */
#ifndef ZONE_SIGNER_H
#define ZONE_SIGNER_H

#include "base/counter.h"
#include "base/hash.h"
#include "model/signing.h"
#include "zone/rrsig.h"

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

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

/* One signature that is wanted. */
struct sign_job {
	const struct signing_key *key;
	struct blob data;   /* of zone/rrsig.h, with the public key */
	uint8_t *signature; /* out: RRSIG_SIGNATURE bytes */
	struct hash hash;   /* the signer's */
};

/* Ed25519 for the pure folders. The program fills it from libsodium
 * (crypto/sign.h); tests may use their own. */
struct sign_ops {
	void *arg;
	/* Make the signatures. Any thread may call it.
	 * @return false: a private key cannot be opened. */
	bool (*sign)(void *arg, const struct sign_job *jobs, size_t n);
	/* Let other threads begin to make them. May be NULL.
	 * @return the work, for `end`; NULL: none has begun, use `sign`. */
	void *(*begin)(void *arg, const struct sign_job *jobs, size_t n);
	/* Help with the rest of the work, and free it. @return as `sign`. */
	bool (*end)(void *work);
};

struct signer {
	struct sign_ops ops;
	const struct hash_ops *hash;
	struct signature_cache *cache;
	struct counter n_made;
	struct counter n_cached; /* found in the cache */
};

/* Signatures that are wanted: signer_look_up, perhaps signer_begin, then
 * signer_end. The jobs are overwritten. */
struct sign_batch {
	struct sign_job *jobs; /* they and their data live until signer_end */
	size_t n;
	bool keeps; /* put new signatures into the cache */
	void *work; /* the signer's; NULL at first */
};

/* Take signatures from the cache. Only the other jobs stay in the batch. */
void signer_look_up(struct signer *signer, struct sign_batch *batch);

/* Let other threads begin with the batch. signer_end must follow. */
void signer_begin(struct signer *signer, struct sign_batch *batch);

/* Make the signatures that are still missing, and empty the batch.
 * @return as sign_ops.sign. */
bool signer_end(struct signer *signer, struct sign_batch *batch);

#endif
