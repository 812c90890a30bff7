/*
 * Writes and verifies sign-in tokens, with libsodium.
 */
#include "crypto/token.h"

#include "base/check.h"
#include "crypto/crypto.h"

#include <sodium.h>
#include <string.h>

enum {
	HEAD_LEN = 40,
	TAG_LEN = 16,
	BYTES_MAX = HEAD_LEN + DNAME_MAX + TAG_LEN,
	B64 = sodium_base64_VARIANT_URLSAFE_NO_PADDING,
};
_Static_assert(TOKEN_TEXT > (BYTES_MAX + 2) / 3 * 4, "space");

static void
make_tag(
    uint8_t out[TAG_LEN], const uint8_t *bytes, size_t len, const struct cluster_secrets *secrets)
{
	uint8_t key[crypto_generichash_KEYBYTES];

	ensure(crypto_kdf_derive_from_key(
		   key, sizeof key, 0, "e164sign", secrets_newest(secrets)->pepper) == 0);
	crypto_generichash(out, TAG_LEN, bytes, len, key, sizeof key);
	sec_wipe(key, sizeof key);
}

char *
token_issue(char out[TOKEN_TEXT], struct token *token, const struct cluster_secrets *secrets,
    uint64_t now_s)
{
	uint8_t bytes[BYTES_MAX];
	const size_t len = HEAD_LEN + token->key.len;

	if (token->began_s == 0)
		token->began_s = now_s;
	token->ends_s = now_s + TOKEN_LIFE_S;
	if (token->ends_s > token->began_s + TOKEN_RENEWABLE_S)
		token->ends_s = token->began_s + TOKEN_RENEWABLE_S;
	put_u64(bytes, token->began_s);
	put_u64(bytes + 8, token->ends_s);
	put_u64(bytes + 16, token->version);
	put_u64(bytes + 24, token->number.packed);
	put_u64(bytes + 32, token->session);
	memcpy(bytes + HEAD_LEN, token->key.bytes, token->key.len);
	make_tag(bytes + len, bytes, len, secrets);
	return sodium_bin2base64(out, TOKEN_TEXT, bytes, len + TAG_LEN, B64);
}

bool
token_verify(
    struct token *out, struct blob text, const struct cluster_secrets *secrets, uint64_t now_s)
{
	uint8_t bytes[BYTES_MAX];
	uint8_t tag[TAG_LEN];
	size_t len = 0;

	if (sodium_base642bin(bytes, sizeof bytes, (const char *)text.data, text.len, NULL, &len,
		NULL, B64) != 0 ||
	    len < HEAD_LEN + TAG_LEN)
		return false;
	len -= TAG_LEN;
	make_tag(tag, bytes, len, secrets);
	if (!sec_equal(tag, bytes + len, TAG_LEN))
		return false;
	struct reader r = reader_make(bytes, len);
	*out = (struct token){ .key.len = (uint8_t)(len - HEAD_LEN) };
	out->began_s = read_u64(&r);
	out->ends_s = read_u64(&r);
	out->version = read_u64(&r);
	out->number.packed = read_u64(&r);
	out->session = read_u64(&r);
	read_bytes(&r, out->key.bytes, out->key.len);
	return now_s < out->ends_s;
}
