/*
 * Derives the keys of cookies with BLAKE2b (crypto_kdf of libsodium).
 */
#include "sec/cookie_keys.h"

#include "base/check.h"

#include <sodium.h>

_Static_assert(COOKIE_KEY_LEN == crypto_shorthash_siphash24_KEYBYTES &&
	COOKIE_HASH_LEN == crypto_shorthash_siphash24_BYTES &&
	PEPPER_LEN == crypto_kdf_KEYBYTES,
    "lengths of libsodium");

static void
siphash(uint8_t out[COOKIE_HASH_LEN], const void *data, size_t len,
    const uint8_t key[COOKIE_KEY_LEN])
{
	(void)crypto_shorthash_siphash24(out, data, len, key);
}

void
cookie_keys_make(struct cookie_keys *out, const struct group_secrets *secrets,
    uint32_t last_day)
{
	out->siphash = siphash;
	for (uint32_t back = 0; back < 2; back++) {
		uint32_t day = last_day - back;
		ensure(crypto_kdf_derive_from_key(out->of_day[day % 2],
			   COOKIE_KEY_LEN, day, "e164cook",
			   secrets->pepper) == 0);
	}
}
