/*
 * The secrets that all registrars of a cluster share, and their uses: encrypting ("sealing") the
 * TSIG secrets in the replicated state with libsodium's crypto_secretbox, and deriving DNS cookie
 * keys. Thread-safe.
 */
#ifndef CRYPTO_SEAL_H
#define CRYPTO_SEAL_H

#include "base/bytes.h"
#include "base/reason.h"
#include "base/status.h"
#include "dns/cookie.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	SEAL_KEY_LEN = 32,
	PEPPER_LEN = 32,
	SECRETS_FILE_MAX = 512, /* bytes, with NUL */
	SEAL_EXTRA = 40,        /* bytes that sealing adds: nonce and tag */
};

/*
 * One version of the secrets of a cluster. Version 0 is in <state>/secrets, and
 * renewals append the others (crypto/renewal.h). A version never changes and is
 * not freed while the registrar runs, so readers need no lock. Wipe after use.
 */
struct cluster_secrets {
	uint8_t seal_key[SEAL_KEY_LEN];
	uint8_t pepper[PEPPER_LEN];
	uint32_t version;
	/* The next version, or NULL if this is the newest. */
	_Atomic(struct cluster_secrets *) newer;
};

/* Make random secrets, as version 0. */
void secrets_generate(struct cluster_secrets *out);

/* secrets_newest returns the newest version. secrets_find returns the given version, or NULL if
 * it is unknown. Both search from `secrets` toward newer versions. */
const struct cluster_secrets *secrets_newest(const struct cluster_secrets *secrets);
const struct cluster_secrets *secrets_find(const struct cluster_secrets *secrets, uint32_t version);

/*
 * Write the secrets to a file, or read them.
 * @return OK; ERR_NOT_FOUND; ERR_CORRUPT (the file has a wrong format or checksum, or other users
 * can read it); ERR_IO, ERR_FULL, ERR_BUSY; with reason.
 */
enum status secrets_save(
    const struct cluster_secrets *secrets, const char *path, struct reason *reason);
enum status secrets_load(struct cluster_secrets *out, const char *path, struct reason *reason);

/* Format the content of the secrets file.
 * @return its length. */
size_t secrets_write(char text[SECRETS_FILE_MAX], const struct cluster_secrets *secrets);

/* Parse the content of the secrets file.
 * @param path is used only in the error message.
 * @return OK; ERR_CORRUPT with reason. */
enum status secrets_parse(
    struct cluster_secrets *out, const char *text, const char *path, struct reason *reason);

/*
 * Encrypt a secret with the newest version. The nonce starts with the version
 * number.
 * @param out receives len + SEAL_EXTRA bytes.
 * @return that length.
 */
size_t secret_seal(
    uint8_t *out, const uint8_t *secret, size_t len, const struct cluster_secrets *secrets);

/*
 * Decrypt a sealed secret. @param out receives sealed_len - SEAL_EXTRA bytes.
 * @return OK; ERR_CORRUPT if the data was tampered with, or sealed with secrets that this registrar
 * does not have.
 */
enum status secret_open(
    uint8_t *out, const uint8_t *sealed, size_t sealed_len, const struct cluster_secrets *secrets);

/*
 * Re-encrypt a secret with the newest version. @param out receives sealed.len bytes.
 * @return false if the secret is already sealed with that version, or cannot be decrypted.
 */
MUST_CHECK bool secret_reseal(
    uint8_t *out, struct blob sealed, const struct cluster_secrets *secrets);

/*
 * DNS cookie keys are derived from the cluster's newest secrets and the date.
 * All registrars therefore accept each other's cookies, and rotate keys
 * together without coordination. Derivation neither locks nor allocates.
 */

/* Derive the cookie keys of last_day and of the day before. Wipe them after use.
 * @param last_day the result of cookie_last_day (dns/cookie.h). */
void cookie_keys_make(
    struct cookie_keys *out, const struct cluster_secrets *secrets, uint32_t last_day);

#endif
