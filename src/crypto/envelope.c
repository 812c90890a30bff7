/*
 * Encrypts and decrypts backups (envelope.h), and writes and reads the file of their private key.
 * The file is text, so that it can be printed or kept in a password manager. The key's id in it
 * also serves as a checksum:
 *
 *	e164d backup key 1
 *	id <16 hexadecimal digits>
 *	private <base64>
 */
#include "crypto/envelope.h"

#include "base/check.h"
#include "base/sys/file.h"
#include "base/xalloc.h"
#include "crypto/crypto.h"

#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#define STREAM(name) crypto_secretstream_xchacha20poly1305_##name

enum {
	FILE_CAP = 256, /* the maximum size of a key file, in bytes */
	B64 = sodium_base64_VARIANT_ORIGINAL,
	SEALED_KEY_LEN = crypto_box_SEALBYTES + STREAM(KEYBYTES),
};

_Static_assert(ENVELOPE_KEY_LEN == crypto_box_PUBLICKEYBYTES, "public key");
_Static_assert(ENVELOPE_KEY_LEN == crypto_box_SECRETKEYBYTES, "private key");
_Static_assert(ENVELOPE_HEAD_LEN == SEALED_KEY_LEN + STREAM(HEADERBYTES), "head");
_Static_assert(ENVELOPE_EXTRA == STREAM(ABYTES), "extra");

struct envelope {
	STREAM(state) stream;
};

/* --- keys */

uint64_t
envelope_key_id(const uint8_t public_key[ENVELOPE_KEY_LEN])
{
	uint8_t hash[crypto_generichash_BYTES];

	crypto_generichash(hash, sizeof hash, public_key, ENVELOPE_KEY_LEN, NULL, 0);
	return get_u64(hash);
}

enum status
envelope_key_create(uint8_t public_key[ENVELOPE_KEY_LEN], const char *path, struct reason *reason)
{
	uint8_t private_key[ENVELOPE_KEY_LEN];
	char base64[64];
	char text[FILE_CAP];

	if (!file_is_missing(path)) {
		reason_set(reason,
		    "%.300s exists or cannot be reached: name a new file, and keep an old key as "
		    "long as its backups",
		    path);
		return ERR_EXISTS;
	}
	crypto_box_keypair(public_key, private_key);
	sodium_bin2base64(base64, sizeof base64, private_key, sizeof private_key, B64);
	const int len =
	    snprintf(text, sizeof text, "e164d backup key 1\nid %016" PRIx64 "\nprivate %s\n",
		envelope_key_id(public_key), base64);
	enum status status = file_replace(&file_ops_system, path, text, (size_t)len, reason);
	sec_wipe(private_key, sizeof private_key);
	sec_wipe(base64, sizeof base64);
	sec_wipe(text, sizeof text);
	return status;
}

static bool
parse_key(struct envelope_key *out, const char *text)
{
	char base64[64];
	uint64_t id = 0;
	size_t len = 0;

	const bool is_valid =
	    sscanf(text, " e164d backup key 1 id %16" SCNx64 " private %63s", &id, base64) == 2 &&
	    sodium_base642bin(out->private_key, ENVELOPE_KEY_LEN, base64, strlen(base64), NULL,
		&len, NULL, B64) == 0 &&
	    len == ENVELOPE_KEY_LEN &&
	    crypto_scalarmult_base(out->public_key, out->private_key) == 0 &&
	    id == envelope_key_id(out->public_key);
	sec_wipe(base64, sizeof base64);
	return is_valid;
}

/* The file's permissions are not checked, because it may be on a USB stick whose file system has
 * none. */
enum status
envelope_key_load(struct envelope_key *out, const char *path, struct reason *reason)
{
	FILE *file = strcmp(path, "-") == 0 ? stdin : fopen(path, "re");
	char text[FILE_CAP];

	if (file == NULL)
		return file_open_error(reason, path);
	setbuf(file, NULL); /* leave no copy in a buffer */
	text[fread(text, 1, sizeof text - 1, file)] = '\0';
	if (file != stdin)
		fclose(file);
	const bool is_valid = parse_key(out, text);
	sec_wipe(text, sizeof text);
	if (is_valid)
		return OK;
	sec_wipe(out, sizeof *out);
	reason_set(reason,
	    "%.300s is corrupt, or not a private key for backups: use the file that 'e164ctl init' "
	    "or 'e164ctl backup rekey' wrote",
	    path);
	return ERR_CORRUPT;
}

/* --- messages */

struct envelope *
envelope_create(uint8_t head[ENVELOPE_HEAD_LEN], const uint8_t public_key[ENVELOPE_KEY_LEN])
{
	struct envelope *envelope = NULL;
	uint8_t key[STREAM(KEYBYTES)];

	sec_random(key, sizeof key);
	if (crypto_box_seal(head, key, sizeof key, public_key) == 0) {
		envelope = xmalloc(sizeof *envelope);
		STREAM(init_push)
		(&envelope->stream, head + SEALED_KEY_LEN, key);
	}
	sec_wipe(key, sizeof key);
	return envelope;
}

void
envelope_encrypt(struct envelope *envelope, uint8_t *out, struct blob message, bool is_last)
{
	const int failed = STREAM(push)(&envelope->stream, out, NULL, message.data, message.len,
	    NULL, 0, is_last ? STREAM(TAG_FINAL) : STREAM(TAG_MESSAGE));

	ensure(failed == 0);
}

struct envelope *
envelope_open(struct blob head, const struct envelope_key *key)
{
	uint8_t stream_key[STREAM(KEYBYTES)];

	if (head.len != ENVELOPE_HEAD_LEN ||
	    crypto_box_seal_open(
		stream_key, head.data, SEALED_KEY_LEN, key->public_key, key->private_key) != 0)
		return NULL;
	struct envelope *envelope = xmalloc(sizeof *envelope);
	const int failed =
	    STREAM(init_pull)(&envelope->stream, head.data + SEALED_KEY_LEN, stream_key);
	ensure(failed == 0);
	sec_wipe(stream_key, sizeof stream_key);
	return envelope;
}

bool
envelope_decrypt(struct envelope *envelope, uint8_t *out, bool *is_last, struct blob sealed)
{
	unsigned char tag = 0;

	const int failed =
	    STREAM(pull)(&envelope->stream, out, NULL, &tag, sealed.data, sealed.len, NULL, 0);
	*is_last = tag == STREAM(TAG_FINAL);
	return failed == 0;
}
