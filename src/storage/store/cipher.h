/*
 * The keys that encrypt the store's values. Their only purpose is to be destroyed (erase.c): they
 * lie beside the databases, so they do not protect live data. Values need no MAC, because pages
 * have checksums.
 *
 *	an encrypted value          the file KEYS
 *	 0  1  tag of its key        0  33  tag and secret of the current key
 *	 1  8  nonce                33  33  the previous key, or zeroes
 *	 9     ChaCha20 of the data 66  32  BLAKE2b of the above
 *
 * The store's keys change only while its lock `pages` is held and its writer is paused. So after
 * reading a value under that lock, decrypt it before releasing the lock.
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
	uint8_t tag; /* identifies the key, or is 0 if there is no key */
	uint8_t secret[SEC_KEY_LEN];
};

struct cipher {
	struct value_key current;
	struct value_key previous; /* the key that an erasure is about to destroy, if any */
	/* The next nonce. It counts up from a random value after each load, so it need not be
	 * saved. */
	uint64_t nonce;
};

/* Generate a new current key, and keep the old one as `previous`. `previous` must be empty before
 * the call. */
void cipher_rotate(struct cipher *cipher);

/* Read KEYS. @return OK; ERR_NOT_FOUND, ERR_CORRUPT, ERR_BUSY, ERR_IO with
 * reason. */
enum status cipher_load(struct cipher *out, const char *directory, struct reason *reason);

/* Replace KEYS atomically and durably. @return as file_replace. */
enum status cipher_save(const struct cipher *cipher, const char *directory, struct reason *reason);

/*
 * Encrypt a value in place with the current key. Only the thread that is writing to the databases
 * may call this.
 * @param value has CIPHER_HEADER_LEN bytes of space for the header, followed by the data.
 * @param len the length of header and data together.
 */
void cipher_encrypt(struct cipher *cipher, uint8_t *value, size_t len);

/* Decrypt a value in place. @param out the data, within the value.
 * @return false if the value has no data, is not encrypted, or has an unknown key. */
MUST_CHECK bool cipher_decrypt(
    const struct cipher *cipher, uint8_t *value, size_t len, struct blob *out);

#endif
