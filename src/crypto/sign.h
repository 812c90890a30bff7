/*
 * DNSSEC keys and signatures: Ed25519 (RFC 8032, RFC 8080), with libsodium. A private key stays
 * encrypted with the cluster's secrets and is decrypted only while signing. Thread-safe.
 */
#ifndef CRYPTO_SIGN_H
#define CRYPTO_SIGN_H

#include "crypto/seal.h"
#include "dns/name.h"
#include "model/signing.h"
#include "zone/signer.h"

#include <stdbool.h>

struct sign_env {
	const struct cluster_secrets *secrets;
	unsigned n_threads; /* the most threads that sign one large batch */
};

/* Generate a random key. It is not derived from the cluster's secrets, because a registrar that has
 * been removed from the cluster still knows those.
 * @param apex the zone's name, which goes into the digest of the DS record. */
void sign_key_generate(
    struct signing_key *out, const struct dname *apex, const struct cluster_secrets *secrets);

/* Whether the private key can be decrypted and matches the public key. */
bool sign_key_is_usable(const struct signing_key *key, const struct cluster_secrets *secrets);

/* libsodium's implementation of sign_ops.
 * @param env must outlive the result. */
struct sign_ops sign_ops_sodium(struct sign_env *env);

#endif
