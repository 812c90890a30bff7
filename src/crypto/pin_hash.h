/*
 * Hashing of PINs and port codes. The registry's replicated state holds no PIN, only a verifier for
 * each: Argon2id (RFC 9106, 19 MiB, 2 passes) over the PIN, keyed with the cluster's secret pepper.
 * An attacker who steals the state without the pepper cannot guess PINs offline. One check costs
 * about 20 ms, so it must not run on a query thread or the engine thread.
 *
 * A port code is a secret that lets one carrier port a number once. Port codes are long and random,
 * so a peppered hash is sufficient for them. All functions are thread-safe, but a hasher serves one
 * thread at a time.
 */
#ifndef CRYPTO_PIN_HASH_H
#define CRYPTO_PIN_HASH_H

#include "base/bytes.h"
#include "base/status.h"
#include "crypto/hasher.h"
#include "crypto/seal.h"
#include "model/pin.h"

enum {
	PIN_MEMORY_KIB = 19 * 1024,
	PIN_PASSES = 2,
	/* A verifier that is read from the state is refused if it exceeds these costs. */
	PIN_MEMORY_KIB_MAX = 256 * 1024,
	PIN_PASSES_MAX = 16,
};

/*
 * Make a verifier for a new PIN, with a new salt and the newest pepper.
 * @param hasher the child process that computes the hash, or NULL to compute it in this process.
 * @return OK; ERR_FULL if memory has run out.
 */
enum status pin_verifier_make(struct pin_record *out, struct blob pin,
    const struct cluster_secrets *secrets, struct hasher *hasher);

/*
 * Check a PIN, in constant time.
 * @param verifier is NULL if the number has no PIN. Every PIN is then wrong, but the check lasts
 * just as long.
 * @return OK; ERR_FULL if memory has run out; ERR_CORRUPT if the verifier exceeds
 * PIN_MEMORY_KIB_MAX or PIN_PASSES_MAX, or was made with an unknown version of the secrets.
 */
enum status pin_verifier_check(bool *is_right, const struct pin_record *verifier, struct blob pin,
    const struct cluster_secrets *secrets, struct hasher *hasher);

/*
 * Compute the id under which a port code is stored: 64 bits of BLAKE2b keyed with the pepper. 64
 * bits are enough, because without the pepper codes can only be guessed online, where attempts are
 * counted.
 * @param ocn the carrier that may port the number with this code.
 * @param secrets the version whose pepper is used.
 */
uint64_t code_id(const char *ocn, struct blob code, const struct cluster_secrets *secrets);

#endif
