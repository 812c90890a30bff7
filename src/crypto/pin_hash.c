/*
 * Computes PIN verifiers and port code ids with libsodium.
 */
#include "crypto/pin_hash.h"

#include "base/check.h"
#include "crypto/crypto.h"

#include <sodium.h>
#include <string.h>

_Static_assert(PIN_SALT_LEN == crypto_pwhash_SALTBYTES, "as libsodium's");
_Static_assert((int)PIN_HASH_LEN >= (int)crypto_pwhash_BYTES_MIN, "space");

static enum status
hash(uint8_t out[PIN_HASH_LEN], const struct pin_record *verifier, struct blob pin,
    const struct cluster_secrets *secrets, struct hasher *hasher)
{
	struct hasher_request request = { .memory_kib = verifier->memory_kib,
		.passes = verifier->passes };

	secrets = secrets_find(secrets, verifier->pepper_version);
	if (secrets == NULL)
		return ERR_CORRUPT;
	ensure(crypto_generichash(request.input, sizeof request.input, pin.data, pin.len,
		   secrets->pepper, sizeof secrets->pepper) == 0);
	memcpy(request.salt, verifier->salt, sizeof request.salt);
	enum status status = hasher_run(out, hasher, &request);
	sec_wipe(&request, sizeof request);
	return status;
}

enum status
pin_verifier_make(struct pin_record *out, struct blob pin, const struct cluster_secrets *secrets,
    struct hasher *hasher)
{
	struct pin_record verifier = { .memory_kib = PIN_MEMORY_KIB,
		.passes = PIN_PASSES,
		.pepper_version = secrets_newest(secrets)->version };

	do
		sec_random(verifier.salt, sizeof verifier.salt);
	while (pin_id(&verifier) == 0 || pin_is_long(&verifier));
	if (pin.len >= PIN_SUBSCRIBER_MIN)
		pin_mark_long(&verifier);
	enum status status = hash(verifier.hash, &verifier, pin, secrets, hasher);
	if (status == OK)
		*out = verifier;
	return status;
}

enum status
pin_verifier_check(bool *is_right, const struct pin_record *verifier, struct blob pin,
    const struct cluster_secrets *secrets, struct hasher *hasher)
{
	static const struct pin_record without_pin = { .memory_kib = PIN_MEMORY_KIB,
		.passes = PIN_PASSES };
	const struct pin_record *against = verifier != NULL ? verifier : &without_pin;
	uint8_t got[PIN_HASH_LEN];

	if (against->memory_kib > PIN_MEMORY_KIB_MAX || against->passes > PIN_PASSES_MAX)
		return ERR_CORRUPT;
	enum status status = hash(got, against, pin, secrets, hasher);
	if (status != OK)
		return status;
	bool is_same = sodium_memcmp(got, against->hash, sizeof got) == 0;
	sec_wipe(got, sizeof got);
	*is_right = is_same && verifier != NULL;
	return OK;
}

uint64_t
code_id(const char *ocn, struct blob code, const struct cluster_secrets *secrets)
{
	uint8_t bytes[crypto_generichash_BYTES_MIN];
	crypto_generichash_state state;

	ensure(crypto_generichash_init(
		   &state, secrets->pepper, sizeof secrets->pepper, sizeof bytes) == 0);
	/* the NUL separates the OCN from the code unambiguously */
	crypto_generichash_update(&state, (const uint8_t *)ocn, strlen(ocn) + 1);
	crypto_generichash_update(&state, code.data, code.len);
	crypto_generichash_final(&state, bytes, sizeof bytes);
	return get_u64(bytes);
}
