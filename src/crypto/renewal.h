/*
 * The cryptography for rotating the cluster's secrets (model/secrets.h). Each rotation, called a
 * renewal, makes a new version of the secrets: a seal key, which encrypts stored keys, and a
 * pepper, which keys the hashes of PINs. The renewal's record carries a list of versions, encrypted
 * with the new seal key. That key is in turn "wrapped" for each registrar, as a libsodium sealed
 * box.
 *
 * A PIN verifier needs the pepper that it was created with, so the list holds the SECRETS_KEPT
 * newest versions, oldest first. Each entry is:
 *
 *	 0  4  version
 *	 4 32  seal key
 *	36 32  pepper
 *
 * All functions are thread-safe, but calls of renewal_adopt must not overlap.
 */
#ifndef CRYPTO_RENEWAL_H
#define CRYPTO_RENEWAL_H

#include "base/arena.h"
#include "base/hash.h"
#include "crypto/seal.h"
#include "model/registrar.h"
#include "model/secrets.h"

enum { SECRETS_KEPT = 900 }; /* as many as fit into a record */

/* A registrar's own key pair. Wipe it after use. */
struct wrapping_key {
	uint8_t public[WRAPPING_KEY_LEN];
	uint8_t private[WRAPPING_KEY_LEN];
};

/* Derive the key pair from a secret that only this registrar has. */
void wrapping_key_derive(struct wrapping_key *out, const struct hash *seed);

/* Encrypt the seal key of one version to a registrar's wrapping key.
 * @return false if the wrapping key is invalid. */
MUST_CHECK bool renewal_wrap(uint8_t out[WRAPPED_KEY_LEN], const struct cluster_secrets *version,
    const uint8_t to[WRAPPING_KEY_LEN]);

/* Build the list of versions for a renewal, and encrypt it with the new version's seal key. The
 * result is allocated in arena.
 * @param known version 0, from which the later versions are linked.
 * @param fresh the new version. */
struct blob renewal_list(
    struct arena *arena, const struct cluster_secrets *known, const struct cluster_secrets *fresh);

/*
 * Decrypt the list in a renewal's record, and append to `known` the versions that are newer than
 * all known ones. `wrapped` is the new seal key, encrypted to this registrar's `key`. Other threads
 * may read `known` meanwhile.
 * @return whether `known` now reaches the record's version.
 */
MUST_CHECK bool renewal_adopt(struct cluster_secrets *known, const struct secrets_record *record,
    struct blob wrapped, const struct wrapping_key *key);

/* Wipe and free all versions that renewal_adopt has appended to `known`. No other thread may be
 * reading them. */
void renewal_forget(struct cluster_secrets *known);

#endif
