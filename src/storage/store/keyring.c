/* Encrypts the store's values, and keeps their keys in the file KEYS. */
#include "storage/store/keyring.h"

#include "base/check.h"
#include "base/sys/file.h"

#include <limits.h>
#include <stdio.h>

struct keys_file {
	struct value_key keys[2];
	struct hash sum;
};

_Static_assert(sizeof(struct keys_file) == 98, "the layout in keyring.h");

void
keyring_rotate(struct keyring *keyring)
{
	require(keyring->previous.tag == 0);
	keyring->previous = keyring->current;
	keyring->current.tag = (uint8_t)((keyring->previous.tag + 1) |
	    KEYRING_TAG_MIN);
	sec_random(keyring->current.secret, SEC_KEY_LEN);
	sec_random(&keyring->nonce, sizeof keyring->nonce);
}

static char *
keys_path(char out[PATH_MAX], const char *directory)
{
	snprintf(out, PATH_MAX, "%s/" KEYRING_FILE, directory);
	return out;
}

enum status
keyring_load(struct keyring *out, const char *directory, struct reason *reason)
{
	char path[PATH_MAX];
	struct keys_file file = { .keys[0].tag = 0 };
	struct hash sum;
	size_t len = 0;

	enum status status = file_load(keys_path(path, directory), &file,
	    sizeof file, &len, reason);
	hash_ops_sodium.blake2b(&sum, file.keys, sizeof file.keys);
	if (status == OK && len == sizeof file &&
	    sec_equal(&sum, &file.sum, sizeof sum)) {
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
keyring_save(const struct keyring *keyring, const char *directory,
    struct reason *reason)
{
	char path[PATH_MAX];
	struct keys_file file = {
		.keys = { keyring->current, keyring->previous },
	};

	hash_ops_sodium.blake2b(&file.sum, file.keys, sizeof file.keys);
	enum status status = file_replace(&file_ops_system,
	    keys_path(path, directory), &file, sizeof file, reason);
	sec_wipe(&file, sizeof file);
	return status;
}

void
keyring_encrypt(struct keyring *keyring, uint8_t *value, size_t len)
{
	require(keyring->current.tag != 0 && len > KEYRING_HEADER_LEN);
	value[0] = keyring->current.tag;
	put_u64(value + 1, keyring->nonce++);
	sec_stream_xor(value + KEYRING_HEADER_LEN, len - KEYRING_HEADER_LEN,
	    value + 1, keyring->current.secret);
}

bool
keyring_decrypt(const struct keyring *keyring, uint8_t *value, size_t len,
    struct blob *out)
{
	const struct value_key *key = &keyring->current;

	if (len <= KEYRING_HEADER_LEN || value[0] < KEYRING_TAG_MIN)
		return false;
	if (value[0] != key->tag)
		key = &keyring->previous;
	if (value[0] != key->tag)
		return false;
	uint8_t *data = value + KEYRING_HEADER_LEN;
	*out = (struct blob){ data, len - KEYRING_HEADER_LEN };
	sec_stream_xor(data, out->len, value + 1, key->secret);
	return true;
}
