/*
 * The secrets of a cluster, and the encryption of TSIG secrets with them. The file of the secrets
 * is text, so that people can copy it by hand:
 *
 *	e164d secrets <SECRETS_FORMAT>
 *	seal-key <base64>
 *	pepper <base64>
 *	check <base64 of BLAKE2b-256 over the lines before>
 */
#include "crypto/seal.h"

#include "base/check.h"
#include "base/sys/file.h"
#include "base/xalloc.h"
#include "crypto/crypto.h"
#include "crypto/key_file.h"
#include "model/secrets.h"

#include <sodium.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
	B64 = sodium_base64_VARIANT_ORIGINAL,
};

_Static_assert(SEAL_KEY_LEN == crypto_secretbox_KEYBYTES, "key");
_Static_assert(SEAL_EXTRA == crypto_secretbox_NONCEBYTES + crypto_secretbox_MACBYTES, "extra");

enum { SECRETS_FORMAT = 1 };

static const char heading[] = "e164d secrets ";

void
secrets_generate(struct cluster_secrets *out)
{
	*out = (struct cluster_secrets){ .version = 0 };
	sec_random(out->seal_key, sizeof out->seal_key);
	sec_random(out->pepper, sizeof out->pepper);
}

const struct cluster_secrets *
secrets_newest(const struct cluster_secrets *secrets)
{
	while (secrets->newer != NULL)
		secrets = secrets->newer;
	return secrets;
}

const struct cluster_secrets *
secrets_find(const struct cluster_secrets *secrets, uint32_t version)
{
	while (secrets != NULL && secrets->version != version)
		secrets = secrets->newer;
	return secrets;
}

size_t
secrets_write(char text[SECRETS_FILE_MAX], const struct cluster_secrets *secrets)
{
	char key[64], pepper[64], check[64];
	uint8_t sum[32];

	sodium_bin2base64(key, sizeof key, secrets->seal_key, SEAL_KEY_LEN, B64);
	sodium_bin2base64(pepper, sizeof pepper, secrets->pepper, PEPPER_LEN, B64);
	int len = snprintf(text, SECRETS_FILE_MAX, "%s%d\nseal-key %s\npepper %s\n", heading,
	    SECRETS_FORMAT, key, pepper);
	crypto_generichash(
	    sum, sizeof sum, (const uint8_t *)text, (unsigned long long)len, NULL, 0);
	sodium_bin2base64(check, sizeof check, sum, sizeof sum, B64);
	len += snprintf(text + len, SECRETS_FILE_MAX - (size_t)len, "check %s\n", check);
	sec_wipe(key, sizeof key);
	sec_wipe(pepper, sizeof pepper);
	return (size_t)len;
}

enum status
secrets_save(const struct cluster_secrets *secrets, const char *path, struct reason *reason)
{
	char text[SECRETS_FILE_MAX];

	size_t len = secrets_write(text, secrets);
	enum status status = file_replace(&file_ops_system, path, text, len, reason);
	sec_wipe(text, sizeof text);
	return status;
}

/* Read the first line, and move *at to the next one.
 * @return the format version, or 0 if this is not a file of secrets. */
static unsigned long
read_heading(const char **at)
{
	char *end = NULL;

	if (!text_begins_with(*at, heading))
		return 0;
	const unsigned long format = strtoul(*at + sizeof heading - 1, &end, 10);
	if (*end != '\n')
		return 0;
	*at = end + 1;
	return format;
}

/* Read a line that consists of `word` and the base64 of 32 bytes, and decode those bytes into
 * `out`. On success, move *at from the start of this line to the next. */
static bool
read_line(const char **at, const char *word, uint8_t out[32])
{
	size_t word_len = strlen(word);
	const char *end = strchr(*at, '\n');
	size_t got = 0;

	if (end == NULL || strncmp(*at, word, word_len) != 0)
		return false;
	const char *value = *at + word_len;
	if (end < value ||
	    sodium_base642bin(out, 32, value, (size_t)(end - value), NULL, &got, NULL, B64) != 0 ||
	    got != 32)
		return false;
	*at = end + 1;
	return true;
}

enum status
secrets_parse(
    struct cluster_secrets *out, const char *text, const char *path, struct reason *reason)
{
	struct cluster_secrets read = { .version = 0 };
	uint8_t stored_sum[32], computed_sum[32];

	const char *at = text;
	bool is_intact = read_heading(&at) == SECRETS_FORMAT &&
	    read_line(&at, "seal-key ", read.seal_key) && read_line(&at, "pepper ", read.pepper);
	if (is_intact) {
		crypto_generichash(computed_sum, sizeof computed_sum, (const uint8_t *)text,
		    (size_t)(at - text), NULL, 0);
		is_intact = read_line(&at, "check ", stored_sum) && *at == '\0' &&
		    sodium_memcmp(stored_sum, computed_sum, sizeof stored_sum) == 0;
	}
	if (is_intact)
		*out = read;
	else
		reason_set(reason, "%s is corrupt; " VITAL_FILE_ADVICE, path);
	sec_wipe(&read, sizeof read);
	return is_intact ? OK : ERR_CORRUPT;
}

enum status
secrets_load(struct cluster_secrets *out, const char *path, struct reason *reason)
{
	char text[SECRETS_FILE_MAX];

	enum status status = private_file_load(text, sizeof text, path, VITAL_FILE_ADVICE, reason);
	if (status == OK)
		status = secrets_parse(out, text, path, reason);
	sec_wipe(text, sizeof text);
	return status;
}

size_t
secret_seal(uint8_t *out, const uint8_t *secret, size_t len, const struct cluster_secrets *secrets)
{
	secrets = secrets_newest(secrets);
	sec_random(out, crypto_secretbox_NONCEBYTES);
	put_u32(out, secrets->version);
	crypto_secretbox_easy(
	    out + crypto_secretbox_NONCEBYTES, secret, len, out, secrets->seal_key);
	return len + SEAL_EXTRA;
}

enum status
secret_open(
    uint8_t *out, const uint8_t *sealed, size_t sealed_len, const struct cluster_secrets *secrets)
{
	secrets = secrets_find(secrets, secrets_version_of((struct blob){ sealed, sealed_len }));
	if (secrets == NULL || sealed_len < SEAL_EXTRA)
		return ERR_CORRUPT;
	if (crypto_secretbox_open_easy(out, sealed + crypto_secretbox_NONCEBYTES,
		sealed_len - crypto_secretbox_NONCEBYTES, sealed, secrets->seal_key) != 0)
		return ERR_CORRUPT;
	return OK;
}

bool
secret_reseal(uint8_t *out, struct blob sealed, const struct cluster_secrets *secrets)
{
	if (sealed.len <= SEAL_EXTRA ||
	    secrets_version_of(sealed) == secrets_newest(secrets)->version)
		return false;
	uint8_t *secret = xmalloc(sealed.len);
	bool is_open = secret_open(secret, sealed.data, sealed.len, secrets) == OK;
	if (is_open)
		(void)secret_seal(out, secret, sealed.len - SEAL_EXTRA, secrets);
	sec_free(secret);
	return is_open;
}

/* --- cookie keys, derived with libsodium's crypto_kdf (BLAKE2b) */

_Static_assert(COOKIE_KEY_LEN == crypto_shorthash_siphash24_KEYBYTES &&
	COOKIE_HASH_LEN == crypto_shorthash_siphash24_BYTES && PEPPER_LEN == crypto_kdf_KEYBYTES,
    "lengths of libsodium");

static void
siphash(
    uint8_t out[COOKIE_HASH_LEN], const void *data, size_t len, const uint8_t key[COOKIE_KEY_LEN])
{
	(void)crypto_shorthash_siphash24(out, data, len, key);
}

void
cookie_keys_make(struct cookie_keys *out, const struct cluster_secrets *secrets, uint32_t last_day)
{
	out->siphash = siphash;
	for (uint32_t back = 0; back < 2; back++) {
		uint32_t day = last_day - back;
		ensure(crypto_kdf_derive_from_key(out->of_day[day % 2], COOKIE_KEY_LEN, day,
			   "e164cook", secrets->pepper) == 0);
	}
}
