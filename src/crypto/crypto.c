/*
 * Thin wrappers around libsodium and OpenSSL, so that other modules need not
 * depend on either.
 */
#include "crypto/crypto.h"

#include "base/check.h"
#include "base/xalloc.h"

#include <malloc.h> /* glibc: malloc_usable_size */
#include <openssl/core_names.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/params.h>
#include <sodium.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

enum status
sec_init(void)
{
	return sodium_init() < 0 ? ERR_UNSUPPORTED : OK;
}

void
sec_random(void *out, size_t len)
{
	randombytes_buf(out, len);
}

void
sec_wipe(void *data, size_t len)
{
	sodium_memzero(data, len);
}

void
sec_free(void *data)
{
	if (data != NULL)
		sec_wipe(data, malloc_usable_size(data));
	free(data);
}

bool
sec_equal(const void *a, const void *b, size_t len)
{
	return sodium_memcmp(a, b, len) == 0;
}

void
sec_stream_xor(
    uint8_t *data, size_t len, const uint8_t nonce[SEC_NONCE_LEN], const uint8_t key[SEC_KEY_LEN])
{
	/* libsodium computes four blocks at once in less time than two single ones, but only if it
	 * is asked for all four. The bytes of the stream are the same. */
	enum { BLOCK = 64, WIDE = 4 * BLOCK };
	const size_t rest = len % WIDE > BLOCK ? len % WIDE : 0;
	const size_t whole = len - rest;

	if (whole > 0)
		ensure(crypto_stream_chacha20_xor(data, data, whole, nonce, key) == 0);
	if (rest == 0)
		return;
	uint8_t padded[WIDE] = { 0 };
	memcpy(padded, data + whole, rest);
	ensure(crypto_stream_chacha20_xor_ic(padded, padded, WIDE, nonce, whole / BLOCK, key) == 0);
	memcpy(data + whole, padded, rest);
	sec_wipe(padded, sizeof padded);
}

/* --- hashes: BLAKE2b-256 (RFC 7693) and SHA-256 */

static void
hash_blake2b(struct hash *out, const void *data, size_t len)
{
	ensure(crypto_generichash(out->bytes, HASH_LEN, data, len, NULL, 0) == 0);
}

const struct hash_ops hash_ops_sodium = { .blake2b = hash_blake2b };

void
hash_sha256(struct hash *out, const void *data, size_t len)
{
	ensure(crypto_hash_sha256(out->bytes, data, len) == 0);
}

/*
 * HMAC (RFC 2104). A key's state is computed once and cloned for every MAC, so
 * threads can share the key.
 *
 * Keys are reference-counted because a thread that signs a response may still
 * need one after its key table has been replaced.
 */

struct mac_key {
	EVP_MAC_CTX *ready;      /* has the secret set; each MAC is computed on a clone */
	struct hash fingerprint; /* SHA-256 of the secret, for mac_has_secret */
	atomic_uint n_refs;
};

static void
ensure_openssl(int rc, const char *what, int line)
{
	if (rc != 1) /* the arguments are valid, so memory must have run out */
		check_fail("memory", what, __FILE__, line);
}

#define MUST(call) ensure_openssl((call), #call, __LINE__)

static const char *
hash_of(enum mac_algorithm algorithm)
{
	switch (algorithm) {
	case MAC_SHA1:
		return "SHA1";
	case MAC_SHA224:
		return "SHA2-224";
	case MAC_SHA256:
		return "SHA2-256";
	case MAC_SHA384:
		return "SHA2-384";
	case MAC_SHA512:
		return "SHA2-512";
	}
	never("an algorithm of base/mac.def");
}

static struct mac_key *
mac_prepare(enum mac_algorithm algorithm, const uint8_t *secret, size_t len)
{
	OSSL_PARAM params[] = {
		/* OpenSSL does not modify the name, although its type is not const. */
		OSSL_PARAM_construct_utf8_string(
		    OSSL_MAC_PARAM_DIGEST, (char *)(uintptr_t)hash_of(algorithm), 0),
		OSSL_PARAM_construct_end(),
	};
	struct mac_key *key = xcalloc(1, sizeof *key);
	EVP_MAC *hmac = EVP_MAC_fetch(NULL, "HMAC", NULL);

	MUST(hmac != NULL);
	key->ready = EVP_MAC_CTX_new(hmac);
	MUST(key->ready != NULL);
	MUST(EVP_MAC_init(key->ready, secret, len, params));
	EVP_MAC_free(hmac); /* key->ready has its own reference */
	hash_sha256(&key->fingerprint, secret, len);
	atomic_init(&key->n_refs, 1);
	return key;
}

static struct mac_key *
mac_hold(struct mac_key *key)
{
	atomic_fetch_add_explicit(&key->n_refs, 1, memory_order_relaxed);
	return key;
}

static void
mac_release(struct mac_key *key)
{
	if (key == NULL || atomic_fetch_sub_explicit(&key->n_refs, 1, memory_order_acq_rel) > 1)
		return;
	EVP_MAC_CTX_free(key->ready); /* wipes the secret */
	sec_free(key);
}

static size_t
mac_compute(const struct mac_key *key, uint8_t out[MAC_MAX], const struct blob *pieces, size_t n)
{
	EVP_MAC_CTX *state = EVP_MAC_CTX_dup(key->ready);
	size_t len = 0;

	MUST(state != NULL);
	for (size_t i = 0; i < n; i++)
		MUST(EVP_MAC_update(state, pieces[i].data, pieces[i].len));
	MUST(EVP_MAC_final(state, out, &len, MAC_MAX));
	EVP_MAC_CTX_free(state);
	return len;
}

static bool
mac_equal(const uint8_t *a, const uint8_t *b, size_t len)
{
	return CRYPTO_memcmp(a, b, len) == 0;
}

bool
mac_has_secret(const struct mac_key *key, struct blob secret)
{
	struct hash shown;

	hash_sha256(&shown, secret.data, secret.len);
	return mac_equal(shown.bytes, key->fingerprint.bytes, sizeof shown.bytes);
}

const struct mac_ops mac_ops_openssl = {
	.prepare = mac_prepare,
	.hold = mac_hold,
	.release = mac_release,
	.compute = mac_compute,
	.equal = mac_equal,
};
