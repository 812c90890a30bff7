/* Encrypts the store's values, and keeps their keys in the file KEYS. */
#include "storage/store/cipher.h"

#include "base/check.h"
#include "base/sys/file.h"

#include <limits.h>
#include <stdio.h>

struct keys_file {
	struct value_key keys[2];
	struct hash sum;
};

_Static_assert(sizeof(struct keys_file) == 98, "the layout in cipher.h");

void
cipher_rotate(struct cipher *cipher)
{
	require(cipher->previous.tag == 0);
	cipher->previous = cipher->current;
	cipher->current.tag = (uint8_t)((cipher->previous.tag + 1) | CIPHER_TAG_MIN);
	sec_random(cipher->current.secret, SEC_KEY_LEN);
	sec_random(&cipher->nonce, sizeof cipher->nonce);
}

static char *
keys_path(char out[PATH_MAX], const char *directory)
{
	snprintf(out, PATH_MAX, "%s/" CIPHER_FILE, directory);
	return out;
}

enum status
cipher_load(struct cipher *out, const char *directory, struct reason *reason)
{
	char path[PATH_MAX];
	struct keys_file file = { .keys[0].tag = 0 };
	struct hash sum;
	size_t len = 0;

	enum status status =
	    file_load(keys_path(path, directory), &file, sizeof file, &len, reason);
	hash_ops_sodium.blake2b(&sum, file.keys, sizeof file.keys);
	if (status == OK && len == sizeof file && sec_equal(&sum, &file.sum, sizeof sum)) {
		out->current = file.keys[0];
		out->previous = file.keys[1];
		sec_random(&out->nonce, sizeof out->nonce);
	} else if (status == OK || status == ERR_TOO_LONG) {
		reason_set(reason, "%.300s is corrupt", path);
		status = ERR_CORRUPT;
	}
	sec_wipe(&file, sizeof file);
	return status;
}

enum status
cipher_save(const struct cipher *cipher, const char *directory, struct reason *reason)
{
	char path[PATH_MAX];
	struct keys_file file = {
		.keys = { cipher->current, cipher->previous },
	};

	hash_ops_sodium.blake2b(&file.sum, file.keys, sizeof file.keys);
	enum status status =
	    file_replace(&file_ops_system, keys_path(path, directory), &file, sizeof file, reason);
	sec_wipe(&file, sizeof file);
	return status;
}

void
cipher_encrypt(struct cipher *cipher, uint8_t *value, size_t len)
{
	require(cipher->current.tag != 0 && len > CIPHER_HEADER_LEN);
	value[0] = cipher->current.tag;
	put_u64(value + 1, cipher->nonce++);
	sec_stream_xor(
	    value + CIPHER_HEADER_LEN, len - CIPHER_HEADER_LEN, value + 1, cipher->current.secret);
}

bool
cipher_decrypt(const struct cipher *cipher, uint8_t *value, size_t len, struct blob *out)
{
	const struct value_key *key = &cipher->current;

	if (len <= CIPHER_HEADER_LEN || value[0] < CIPHER_TAG_MIN)
		return false;
	if (value[0] != key->tag)
		key = &cipher->previous;
	if (value[0] != key->tag)
		return false;
	uint8_t *data = value + CIPHER_HEADER_LEN;
	*out = (struct blob){ data, len - CIPHER_HEADER_LEN };
	sec_stream_xor(data, out->len, value + 1, key->secret);
	return true;
}
