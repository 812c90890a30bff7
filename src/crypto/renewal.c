/*
 * Encrypts new versions of the cluster's secrets for its registrars, and decrypts them on receipt.
 */
#include "crypto/renewal.h"

#include "base/check.h"
#include "base/xalloc.h"
#include "crypto/crypto.h"
#include "model/rrset.h"

#include <sodium.h>

enum { ENTRY_LEN = 4 + SEAL_KEY_LEN + PEPPER_LEN };

_Static_assert(WRAPPED_KEY_LEN == crypto_box_SEALBYTES + SEAL_KEY_LEN &&
	WRAPPING_KEY_LEN == crypto_box_PUBLICKEYBYTES && HASH_LEN == crypto_box_SEEDBYTES,
    "lengths of libsodium");
_Static_assert((SECRETS_KEPT + 1) * ENTRY_LEN < RDATA_SENT_MAX, "space");

void
wrapping_key_derive(struct wrapping_key *out, const struct hash *seed)
{
	ensure(crypto_box_seed_keypair(out->public, out->private, seed->bytes) == 0);
}

bool
renewal_wrap(uint8_t out[WRAPPED_KEY_LEN], const struct cluster_secrets *version,
    const uint8_t to[WRAPPING_KEY_LEN])
{
	return crypto_box_seal(out, version->seal_key, SEAL_KEY_LEN, to) == 0;
}

static void
entry_write(struct writer *w, const struct cluster_secrets *secrets)
{
	write_u32(w, secrets->version);
	write_bytes(w, secrets->seal_key, SEAL_KEY_LEN);
	write_bytes(w, secrets->pepper, PEPPER_LEN);
}

struct blob
renewal_list(
    struct arena *arena, const struct cluster_secrets *known, const struct cluster_secrets *fresh)
{
	const size_t cap = (size_t)SECRETS_KEPT * ENTRY_LEN;
	uint8_t *plain = xmalloc(cap);
	struct writer w = writer_make(plain, cap);

	for (const struct cluster_secrets *secrets = known->newer;
	    secrets != NULL && secrets->version < fresh->version; secrets = secrets->newer) {
		if (fresh->version - secrets->version < SECRETS_KEPT)
			entry_write(&w, secrets);
	}
	entry_write(&w, fresh);
	ensure(!w.bad);
	uint8_t *sealed = arena_alloc(arena, writer_len(&w) + SEAL_EXTRA);
	const size_t len = secret_seal(sealed, plain, writer_len(&w), fresh);
	sec_free(plain);
	return (struct blob){ sealed, len };
}

/* Append the versions in a decrypted list to `last`, and return the new last one. Ignore versions
 * above `newest`, the version of the record. An attacker could plant such a version, which would
 * then hide the real one that the next renewal creates. */
static struct cluster_secrets *
append_entries(struct cluster_secrets *last, struct blob plain, uint32_t newest)
{
	struct reader r = reader_make(plain.data, plain.len);

	while (reader_left(&r) >= ENTRY_LEN) {
		struct cluster_secrets *secrets = xcalloc(1, sizeof *secrets);
		secrets->version = read_u32(&r);
		read_bytes(&r, secrets->seal_key, SEAL_KEY_LEN);
		read_bytes(&r, secrets->pepper, PEPPER_LEN);
		if (secrets->version <= last->version || secrets->version > newest) {
			sec_free(secrets);
			continue;
		}
		last->newer = secrets;
		last = secrets;
	}
	return last;
}

bool
renewal_adopt(struct cluster_secrets *known, const struct secrets_record *record,
    struct blob wrapped, const struct wrapping_key *key)
{
	struct cluster_secrets opener = { .version = record->version };
	const struct blob list = record->list;
	struct cluster_secrets *last = known;

	while (last->newer != NULL)
		last = last->newer;
	if (last->version >= record->version)
		return true;
	if (wrapped.len != WRAPPED_KEY_LEN || list.len <= SEAL_EXTRA ||
	    crypto_box_seal_open(
		opener.seal_key, wrapped.data, wrapped.len, key->public, key->private) != 0)
		return false;
	uint8_t *plain = xmalloc(list.len);
	if (secret_open(plain, list.data, list.len, &opener) == OK)
		last = append_entries(
		    last, (struct blob){ plain, list.len - SEAL_EXTRA }, record->version);
	sec_free(plain);
	sec_wipe(&opener, sizeof opener);
	return last->version == record->version;
}

void
renewal_forget(struct cluster_secrets *known)
{
	while (known->newer != NULL) {
		struct cluster_secrets *secrets = known->newer;
		known->newer = secrets->newer;
		sec_free(secrets);
	}
}
