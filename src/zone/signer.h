/*
 * Online DNSSEC signing with a signature cache. Each signing thread has its own
 * signer; all share the cache.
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
 * The signature cache is set-associative, and keyed by a hash of the public key and the signed
 * data. So an entry is never stale, and losing one costs only time. All threads read and write
 * concurrently, without a lock.
 *
 *	hash -> set: 8 hints -> 8 entries: check, signature
 *
 * An entry's hint is 32 bits of its hash, by which a look-up finds the entry in its set. Its check
 * is 128 bits of the hash, XORed with the words of the signature. A torn read or write fails the
 * check and counts as a miss (Hyatt and Mann, "A lockless transposition-table implementation",
 * 2002).
 */

enum {
	SIGNATURE_WAYS = 8,
	SIGNATURE_WORDS = RRSIG_SIGNATURE / 8,
	SIGNATURE_SETS = 80 * 1024, /* 655,360 signatures in 55 MB */
};

struct signature_set {
	_Atomic uint32_t hints[SIGNATURE_WAYS]; /* 0 if the entry is empty */
	struct {
		_Atomic uint64_t check[2];
		_Atomic uint64_t words[SIGNATURE_WORDS];
	} entries[SIGNATURE_WAYS];
};

struct signature_cache {
	struct signature_set *sets; /* the caller allocates and zeroes them */
	size_t n_sets;
	_Atomic uint64_t n_entries; /* how many entries are in use */
	_Atomic uint64_t n_replaced;
};

/* A request for one signature. */
struct sign_job {
	const struct signing_key *key;
	struct blob data;   /* as in zone/rrsig.h, beginning with the public key */
	uint8_t *signature; /* out: RRSIG_SIGNATURE bytes */
	struct hash hash;   /* private */
};

/* The functions that make Ed25519 signatures. They are passed in because this code may not link
 * external libraries. The daemon uses libsodium (crypto/sign.h); tests may supply their own. */
struct sign_ops {
	void *arg;
	/* Make the signatures. Any thread may call it.
	 * @return false if a private key cannot be opened. */
	bool (*sign)(void *arg, const struct sign_job *jobs, size_t n);
	/* Start signing on worker threads. This member may be NULL.
	 * @return a handle to pass to `end`, or NULL if nothing was started. The caller then uses
	 * `sign` instead. */
	void *(*begin)(void *arg, const struct sign_job *jobs, size_t n);
	/* Finish the work that `begin` has started, with the calling thread signing too, and free
	 * the handle. @return the same as `sign`. */
	bool (*end)(void *work);
};

struct signer {
	struct sign_ops ops;
	const struct hash_ops *hash;
	struct signature_cache *cache;
	struct counter n_made;
	struct counter n_cached; /* signatures that were found in the cache */
};

/* A batch of requests. Call signer_look_up, optionally signer_begin, then signer_end.
 * signer_look_up overwrites the array of jobs. */
struct sign_batch {
	struct sign_job *jobs; /* the jobs and their data must live until signer_end */
	size_t n;
	bool should_cache; /* put new signatures into the cache */
	void *work;        /* private; initially NULL */
};

/* Serve jobs from the cache. Only the misses stay in the batch. */
void signer_look_up(struct signer *signer, struct sign_batch *batch);

/* Start signing the batch on worker threads. signer_end must follow. */
void signer_begin(struct signer *signer, struct sign_batch *batch);

/* Make the signatures that are still missing, and empty the batch.
 * @return as sign_ops.sign. */
bool signer_end(struct signer *signer, struct sign_batch *batch);

#endif
