/*
 * The servers of a cluster ("registrars") share two secrets: the seal key, which encrypts stored
 * keys, and the pepper of PIN hashes. A renewal makes a new version of both. This file defines the
 * records that store these versions.
 *
 * Version 0 is in the file <state>/secrets, which never changes. All later versions are in these
 * records, so they reach every registrar and backup like any other change. Each registrar has a key
 * pair of its own, its "wrapping key". Only a member's private key can decrypt the records. The old
 * secrets and a copy of the state are not enough. crypto/seal.h does the cryptography.
 *
 * At _secrets._registry, after the first renewal:
 *
 *	 0  1  layout, 1
 *	 1  4  newest version, 1..
 *	 5  8  log position (slot) of the last membership change before that renewal
 *	13  n  list of the versions, encrypted with the newest seal key
 *
 * At <registrar>._secrets._registry, for each member, its wrapped key:
 *
 *	 0 80  the newest seal key, encrypted to the registrar's wrapping key
 *
 * A renewal writes the wrapped keys of all members. When a registrar joins, only its own is
 * written. Any thread may call these functions.
 */
#ifndef MODEL_SECRETS_H
#define MODEL_SECRETS_H

#include "base/arena.h"
#include "base/bytes.h"
#include "model/private_type.h"
#include "model/request.h"

#include <stdbool.h>
#include <stdint.h>

enum {
	WRAPPED_KEY_LEN = 80,
};

struct secrets_record {
	uint32_t version; /* 0 if the secrets were never renewed */
	uint64_t members_slot;
	struct blob list; /* points into the rdata it was read from */
};

/* The name _secrets._registry. */
extern const struct blob secrets_owner;

/* Decode the records at secrets_owner. If there are none, the version is 0.
 * @return false if they are malformed. */
MUST_CHECK bool secrets_read(struct secrets_record *out, struct blob rrsets);

/* Return the version of the secrets with which a key was encrypted. It is in the first four bytes
 * of the encrypted key. */
uint32_t secrets_version_of(struct blob sealed);

/* Get the owner of a registrar's wrapped key. @param name a valid name of a registrar. */
void secrets_wrapped_owner(struct owner *out, const char *name);

/* Add changes to a request, to replace the record at secrets_owner (secrets_put_record), or a
 * registrar's wrapped key (secrets_put_wrapped_key). The data is copied into arena. */
void secrets_put_record(
    struct arena *arena, struct request *request, const struct secrets_record *record);
void secrets_put_wrapped_key(struct arena *arena, struct request *request, const char *name,
    const uint8_t wrapped[WRAPPED_KEY_LEN]);

/*
 * Add the prerequisite that the secrets are not renewed between now and the time at which the
 * request is decided.
 * @param rrsets records at secrets_owner now; they must outlive the request.
 */
void secrets_require(struct arena *arena, struct request *request, struct blob rrsets);

#endif
