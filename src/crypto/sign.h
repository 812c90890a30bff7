/*
 * The keys and signatures of DNSSEC: Ed25519 (RFC 8032, RFC 8080) of libsodium.
 * A private key stays sealed with the cluster's secrets, and is open only while
 * it signs. Any thread may call these functions.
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
	unsigned n_threads; /* that share a long list of jobs */
};

/* Make a key from random numbers. It does not follow from the secrets, which a
 * removed registrar still has. @param apex the zone, for the DS record. */
void sign_key_generate(struct signing_key *out, const struct dname *apex,
    const struct cluster_secrets *secrets);

/* Whether the private key can be opened, and belongs to the public one. */
bool sign_key_is_usable(const struct signing_key *key,
    const struct cluster_secrets *secrets);

/* Functions that sign. @param env must live as long as they are used. */
struct sign_ops sign_ops_sodium(struct sign_env *env);

#endif
