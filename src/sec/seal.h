/*
 * Encryption of the TSIG secrets in the state, with a key that all registrars
 * of the group have (crypto_secretbox of libsodium). Any thread may call these
 * functions.
 */
#ifndef SEC_SEAL_H
#define SEC_SEAL_H

#include "base/reason.h"
#include "base/status.h"

#include <stddef.h>
#include <stdint.h>

enum {
	SEAL_KEY_LEN = 32,
	PEPPER_LEN = 32,
	SEAL_EXTRA = 40, /* bytes that sealing adds: nonce and tag */
};

/* The secrets of a group, in the file <state>/secrets. Wipe them after use. */
struct group_secrets {
	uint8_t seal_key[SEAL_KEY_LEN];
	uint8_t pepper[PEPPER_LEN];
};

/* Make secrets for a new group. */
void secrets_generate(struct group_secrets *out);

/*
 * Write the secrets to a file, or read them.
 * @return OK; ERR_NOT_FOUND; ERR_DAMAGED (form or checksum, or other users can
 * read it); ERR_NEWER (another format); ERR_IO, ERR_FULL, ERR_BUSY; with
 * reason.
 */
MUST_CHECK enum status secrets_save(const struct group_secrets *secrets,
    const char *path, struct reason *reason);
MUST_CHECK enum status secrets_load(struct group_secrets *out, const char *path,
    struct reason *reason);

/*
 * Encrypt a secret. @param out `len` + SEAL_EXTRA bytes. @return how many.
 */
size_t secret_seal(uint8_t *out, const uint8_t *secret, size_t len,
    const struct group_secrets *secrets);

/*
 * Decrypt a sealed secret. @param out sealed_len - SEAL_EXTRA bytes.
 * @return OK; ERR_DAMAGED: it was changed, or sealed by another group.
 */
MUST_CHECK enum status secret_open(uint8_t *out, const uint8_t *sealed,
    size_t sealed_len, const struct group_secrets *secrets);

#endif
