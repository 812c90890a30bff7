/*
 * The keys that encrypt the store's values. Their only purpose is to be
 * destroyed (erase.c): they lie beside the databases, so they do not protect
 * live data. Values need no MAC, because pages have checksums.
 *
 *	an encrypted value          the file KEYS
 *	 0  1  tag of its key        0  33  tag and secret of the current key
 *	 1  8  nonce                33  33  the previous key, or zeroes
 *	 9     ChaCha20 of the data 66  32  BLAKE2b of the above
 *
 * The store's cipher changes only under `pages`, while the writer is paused.
 * So decrypt a value before releasing the lock under which it was read.
 */
#ifndef STORAGE_STORE_CIPHER_H
#define STORAGE_STORE_CIPHER_H

#include "base/bytes.h"
#include "base/reason.h"
#include "crypto/crypto.h"

#define CIPHER_FILE "KEYS"

enum {
	/* A value whose first byte is less than this is not encrypted. */
	CIPHER_TAG_MIN = 0x80,
	CIPHER_HEADER_LEN = 1 + SEC_NONCE_LEN, /* bytes before the data */
};

struct value_key {
	uint8_t tag; /* 0: no key */
	uint8_t secret[SEC_KEY_LEN];
};

struct cipher {
	struct value_key current;
	struct value_key previous; /* only during an erasure */
	uint64_t nonce;            /* counts from a random start, so it is never saved */
};

/* Generate a new current key. There must be no previous one. */
void cipher_rotate(struct cipher *cipher);

/* Read KEYS. @return OK; ERR_NOT_FOUND, ERR_CORRUPT, ERR_BUSY, ERR_IO with
 * reason. */
MUST_CHECK enum status cipher_load(
    struct cipher *out, const char *directory, struct reason *reason);

/* Replace KEYS atomically and durably. @return as file_replace. */
MUST_CHECK enum status cipher_save(
    const struct cipher *cipher, const char *directory, struct reason *reason);

/* Encrypt a value in place with the current key. Only the thread that writes to
 * the databases. @param value CIPHER_HEADER_LEN unused bytes, then the data.
 * @param len bytes of both. */
void cipher_encrypt(struct cipher *cipher, uint8_t *value, size_t len);

/* Decrypt a value in place. @param out the data, within the value.
 * @return false: the value has no data, or its key is unknown. */
MUST_CHECK bool cipher_decrypt(
    const struct cipher *cipher, uint8_t *value, size_t len, struct blob *out);

#endif
