/* Writes and verifies the tokens of cancel links, with libsodium. */
#include "crypto/link_token.h"

#include "base/check.h"
#include "crypto/crypto.h"

#include <sodium.h>
#include <string.h>

enum { B64 = sodium_base64_VARIANT_URLSAFE_NO_PADDING };
enum subkey { SUBKEY_CONTACT, SUBKEY_TAG };

_Static_assert(
    sizeof(struct link_token) * 4 == (LINK_TOKEN_TEXT - 1) * 3, "the struct has no padding");

static struct hash
mac_of(const struct action *order, struct blob data, enum subkey subkey,
    const struct cluster_secrets *version)
{
	uint8_t key[crypto_generichash_KEYBYTES];
	crypto_generichash_state state;
	struct hash mac;

	ensure(
	    crypto_kdf_derive_from_key(key, sizeof key, subkey, "e164link", version->pepper) == 0);
	crypto_generichash_init(&state, key, sizeof key, sizeof mac.bytes);
	crypto_generichash_update(&state, order->bytes, sizeof order->bytes);
	crypto_generichash_update(&state, data.data, data.len);
	crypto_generichash_final(&state, mac.bytes, sizeof mac.bytes);
	sec_wipe(key, sizeof key);
	sec_wipe(&state, sizeof state);
	return mac;
}

static struct hash
tag_of(const struct link_token *token, const struct cluster_secrets *version)
{
	return mac_of(&token->order, (struct blob){ token->contact, sizeof token->contact },
	    SUBKEY_TAG, version);
}

char *
link_token_issue(char out[LINK_TOKEN_TEXT], const struct action *order, struct blob contact,
    const struct cluster_secrets *version)
{
	struct link_token token = { .order = *order };
	struct hash mac = mac_of(order, contact, SUBKEY_CONTACT, version);

	memcpy(token.contact, mac.bytes, sizeof token.contact);
	mac = tag_of(&token, version);
	memcpy(token.tag, mac.bytes, sizeof token.tag);
	return sodium_bin2base64(out, LINK_TOKEN_TEXT, (const uint8_t *)&token, sizeof token, B64);
}

bool
link_token_parse(struct link_token *out, const char *text)
{
	size_t len = 0;

	return sodium_base642bin(
		   (uint8_t *)out, sizeof *out, text, strlen(text), NULL, &len, NULL, B64) == 0 &&
	    len == sizeof *out;
}

bool
link_token_is_genuine(const struct link_token *token, const struct cluster_secrets *version)
{
	const struct hash mac = tag_of(token, version);

	return sec_equal(mac.bytes, token->tag, sizeof token->tag);
}

bool
link_token_is_for(
    const struct link_token *token, struct blob contact, const struct cluster_secrets *version)
{
	const struct hash mac = mac_of(&token->order, contact, SUBKEY_CONTACT, version);

	return sec_equal(mac.bytes, token->contact, sizeof token->contact);
}
