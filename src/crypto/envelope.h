/*
 * Public-key encryption of a message stream, for backups. The messages are encrypted with a random
 * stream key by libsodium's crypto_secretstream, so the recipient detects modified, dropped or
 * reordered messages. The stream key is encrypted to the recipient's public key by crypto_box_seal.
 * One such stream is called an envelope. Its header is:
 *
 *	 0  80  the sealed stream key
 *	80  24  the header of the stream
 *
 * Anyone who has the public key can create an envelope. The public key cannot be learned from an
 * envelope or from envelope_key_id. Each envelope belongs to one thread.
 */
#ifndef CRYPTO_ENVELOPE_H
#define CRYPTO_ENVELOPE_H

#include "base/bytes.h"
#include "base/reason.h"
#include "base/status.h"

#include <stdbool.h>
#include <stdint.h>

enum {
	ENVELOPE_KEY_LEN = 32,
	ENVELOPE_HEAD_LEN = 104,
	ENVELOPE_EXTRA = 17, /* bytes that encryption adds to a message */
};

/* An X25519 key pair. Wipe it after use. */
struct envelope_key {
	uint8_t public_key[ENVELOPE_KEY_LEN];
	uint8_t private_key[ENVELOPE_KEY_LEN];
};

struct envelope;

/* The fingerprint of a public key, which identifies the pair to operators. */
uint64_t envelope_key_id(const uint8_t public_key[ENVELOPE_KEY_LEN]);

/*
 * Generate a key pair, and write the private key to a new file, mode 0600.
 * @return OK once the file is safely on disk; ERR_EXISTS, or an error of file_replace, with reason.
 */
enum status envelope_key_create(
    uint8_t public_key[ENVELOPE_KEY_LEN], const char *path, struct reason *reason);

/*
 * Read a file that envelope_key_create has written.
 * @param path a file, or "-" for standard input.
 * @return OK; ERR_CORRUPT, or an error of file_open_error, with reason.
 */
enum status envelope_key_load(struct envelope_key *out, const char *path, struct reason *reason);

/* Start encrypting.
 * @param head out: the header, which the recipient passes to envelope_open.
 * @return the envelope, which the caller frees with sec_free; NULL if the key is invalid. */
struct envelope *envelope_create(
    uint8_t head[ENVELOPE_HEAD_LEN], const uint8_t public_key[ENVELOPE_KEY_LEN]);

/* Encrypt the next message. @param out receives message.len + ENVELOPE_EXTRA bytes. */
void envelope_encrypt(struct envelope *envelope, uint8_t *out, struct blob message, bool is_last);

/* Start decrypting.
 * @return the envelope, which the caller frees with sec_free; NULL if the header cannot be
 * opened with this key. */
struct envelope *envelope_open(struct blob head, const struct envelope_key *key);

/* Decrypt the next message. @param out receives sealed.len - ENVELOPE_EXTRA bytes.
 * @return false if `sealed` was modified, or is not the next message of this envelope. */
MUST_CHECK bool envelope_decrypt(
    struct envelope *envelope, uint8_t *out, bool *is_last, struct blob sealed);

#endif
