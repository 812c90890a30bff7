/*
 * The TSIG keys of administrators: their records in the state, and the keyring
 * that query threads use to verify signatures.
 *
 * A key is a private record (model/scope.h) below _key._registry, named after the key relative to
 * the root. Each new secret gets a new version. A revoked key remains as a record without a secret,
 * so that its version is never reused. The secret is sealed with the cluster's key (crypto/seal.h);
 * the code in src/model never sees it in clear text. Any thread may call these functions. The
 * record's layout is:
 *
 *	 0  1  layout, 1
 *	 1  4  version, 1..
 *	 5  1  state, enum key_state
 *	 6  1  role, enum role
 *	 7  1  algorithm, enum mac_algorithm
 *	 8 16  OCN of a carrier's key, padded with zeroes
 *	24  8  creation time, ms since 1970
 *	32  2  length of the sealed secret, 0 if revoked
 *	34  n  sealed secret
 *	    1  enum key_scope
 *	    8  expiry time, ms since 1970; 0: never
 *	    1  length of the user, 0..63
 *	    u  user: the name of the key's person in single sign-on
 *	    m  owner of the record of the key that created this one, or empty
 */
#ifndef MODEL_KEY_H
#define MODEL_KEY_H

#include "base/arena.h"
#include "base/bytes.h"
#include "base/mac.h"
#include "base/status.h"
#include "dns/name.h"
#include "dns/tsig.h"
#include "model/private_type.h"
#include "model/request.h"
#include "model/rrset.h"
#include "model/sign_outs.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	KEY_SEALED_MAX = 128, /* bytes */
	KEY_USER_MAX = LABEL_MAX,
	KEY_RDATA_MAX = 34 + KEY_SEALED_MAX + 10 + KEY_USER_MAX + OWNER_MAX,
};

enum key_state {
	KEY_ACTIVE = 1,
	KEY_REVOKED = 2,
};

/* A key may have fewer permissions than its role. Higher values allow less. */
enum key_scope {
	KEY_SCOPE_ALL = 0,
	/* The key may not release or unlock numbers, create or revoke keys, or change the carrier's
	 * own record. */
	KEY_SCOPE_PORT = 1,
	/* The key has the limits of KEY_SCOPE_PORT, and also may not port numbers or issue port
	 * codes. It may set a PIN only when it allocates the number. */
	KEY_SCOPE_CHANGE = 2,
	KEY_SCOPE_READ = 3,
};

/* The name of a permission level: "all", "port", "change" or "read". */
const char *key_scope_name(enum key_scope scope);

struct key_record {
	uint32_t version;
	enum key_state state;
	enum role role;
	enum mac_algorithm algorithm;
	char ocn[OCN_TEXT]; /* "" unless this is a carrier's key */
	uint64_t made_ms;
	enum key_scope scope;
	uint64_t until_ms; /* the expiry time, or 0 if the key never expires */
	/* After key_decode, the following three fields point into the decoded rdata. */
	struct blob sealed;
	struct blob user;    /* the name in single sign-on, or empty */
	struct blob creator; /* the owner name of the creating key's record, or empty */
};

/* The name of a key's role: "authority", "carrier", "transfer", or "reader" for
 * an authority that may only read. */
const char *key_role_name(enum role role, enum key_scope scope);

/* Set key->role and key->scope from a name that key_role_name returns.
 * @return false if there is no such role. */
bool key_set_role(struct key_record *key, struct blob name);

#define KEY_SETTINGS_TEXT                                                                          \
	"only a carrier's key has a scope: read, change, port or all; an "                         \
	"expiry is a time in the future; a user has at most 63 bytes"

/* Whether the rdata of a TXT record begins with "scope=", "until=" or "user=". */
bool key_is_setting(struct blob txt);

/*
 * Set a key's rights, expiry or user from the rdata of a TXT record, such as
 * "scope=change", "until=2027-03-31", "until=2027-03-31T09:15:00Z" or
 * "user=jo@example.org".
 * @return false if the setting is malformed.
 */
bool key_apply_setting(struct key_record *key, struct blob txt);

/* Whether a key has no more rights and no later expiry than another. */
bool key_is_within(const struct key_record *key, const struct key_record *other);

/*
 * Get the owner of a key's record. @param name key name, in any case.
 * @return OK; ERR_TOO_LONG if the name has more than about 240 bytes; ERR_BAD_VALUE if the name is
 * the root.
 */
enum status key_owner(struct owner *out, const struct dname *name);

/*
 * Get the key name from the owner of a key's record.
 * @return false if the owner is not below _key._registry.
 */
bool key_name(struct dname *out, struct blob owner);

/* Write the name of a key as it appears in the history's events: in lower case, without the last
 * dot, and cut off at 255 characters. @return out. */
char *key_format(char out[NAME_TEXT_MAX], const struct dname *name);

/* The owner _key._registry, below which all key records are. */
struct blob key_subtree(void);

/*
 * Get the owner <ocn>._keys._registry, which lists the keys that an OCN's administrators have
 * created. Each key is a record of type TYPE_KEY_NAME_RECORD: the layout (1 byte, 1), then the
 * owner of the key's record. The list has at most RRSET_RECORDS_MAX keys; a revoked key is removed
 * only when its place is needed, and only if the key is at least a day old.
 * @param ocn a carrier, or "" for the list of the authority's keys, which is at _keys._registry.
 */
void key_list_owner(struct owner *out, const char *ocn);

/* Make the name at which a request changes a key: KEY._key.OCN._ocn, or KEY._key._ROLE._ocn for a
 * key without an OCN (rules/access/key_rule.h).
 * @param key the owner of the key's record. */
struct owner key_change_owner(struct blob key, const struct key_record *record);

/* Get the owner <user>._user._registry. It has one record of type TYPE_KEY_NAME_RECORD, which names
 * the active key with this user. The case of `user` is ignored. */
void key_user_owner(struct owner *out, struct blob user);

/*
 * Encode a record of type TYPE_KEY_NAME_RECORD.
 * @param key owner of the key's record.
 * @param out OWNER_MAX + 1 bytes.
 * @return the length in bytes.
 */
size_t key_list_encode(uint8_t *out, struct blob key);

/* Return the owner in a record of type TYPE_KEY_NAME_RECORD; empty if the record is malformed. */
struct blob key_list_decode(struct blob rdata);

/*
 * Encode a record, which must be one that key_decode accepts.
 * @param out KEY_RDATA_MAX bytes. @return length, bytes.
 */
size_t key_encode(uint8_t *out, const struct key_record *key);

/*
 * Decode and check rdata from a disk or a peer.
 * @return OK; ERR_MALFORMED; or ERR_NEWER if the layout is that of a newer release.
 */
enum status key_decode(struct key_record *out, struct blob rdata);

/*
 * Find and decode the key record. @param rrsets records at the key's owner.
 * @return the same as key_decode, or ERR_NOT_FOUND if there is no key record.
 */
enum status key_read(struct key_record *out, struct blob rrsets);

/*
 * Build a request that replaces the records in `before` with key. It has two
 * changes, and a prerequisite that fails if the records have changed meanwhile.
 * @return as key_owner.
 */
enum status key_replace_request(struct arena *arena, struct request *out, const struct dname *name,
    const struct key_record *key, struct blob before);

/* Whether `now` differs from the active key `old` only in that its secret is sealed with a newer
 * version of the cluster's secrets. */
bool key_is_resealed(const struct key_record *old, const struct key_record *now);

/*
 * Build the prerequisites and changes of a request that adds a key. If two such
 * requests race, one fails its prerequisite.
 * @param out its prereqs, n_prereqs, changes and n_changes are set, in arena.
 * @param key the caller sets all fields except version and state.
 * @param before the current records at the key's owner.
 * @return OK; ERR_EXISTS: the key is already active; ERR_BAD_VALUE: a role that
 * has no keys, a missing or malformed OCN, no secret; ERR_MALFORMED; errors of
 * key_owner.
 */
enum status key_add_request(struct arena *arena, struct request *out, const struct dname *name,
    struct key_record *key, struct blob before);

/*
 * The keyring holds the active TSIG keys, for verifying signatures. The engine thread builds a new
 * one for each change and publishes it together with the in-memory zone (the image). A published
 * keyring is immutable, and any thread may read it. It holds a reference to each key's MAC, but no
 * secrets.
 *
 *	keyring -> [ key | key | key ... ]   pointers, sorted by name
 */

struct keyring;

struct keyring_key {
	struct tsig_key tsig; /* name in lower case */
	uint32_t version;
	enum role role;
	char ocn[OCN_TEXT]; /* "" unless this is a carrier's key */
	uint64_t until_s;   /* the expiry time since 1970, or 0 for never */
	enum key_scope scope;
	bool only_reads;
	char user[KEY_USER_MAX + 1]; /* the name in single sign-on, or "" */
	struct sign_outs sign_outs;
};

/*
 * Create a keyring, either empty or as a copy of another.
 * @param mac must outlive the keyring.
 * @param from the keyring to copy, or NULL for an empty one.
 */
struct keyring *keyring_create(const struct mac_ops *mac, const struct keyring *from);

/* Free a keyring. NULL is allowed. */
void keyring_destroy(struct keyring *keyring);

/*
 * Add a key, or replace the key of that name. Call this only before the keyring is published.
 * @param key copied; the keyring takes ownership of its tsig.mac.
 */
void keyring_put(struct keyring *keyring, const struct keyring_key *key);

/* Replace a key's list of signed-out sessions (model/sign_outs.h). This does nothing if there is no
 * key of this name. Call it only before the keyring is published. */
void keyring_set_sign_outs(
    struct keyring *keyring, const struct dname *name, const struct sign_outs *list);

/* Remove the key of this name, if any. Call this only before the keyring is published. */
void keyring_drop(struct keyring *keyring, const struct dname *name);

/*
 * Find a key by name, ignoring case.
 * @param keyring may be NULL, which counts as an empty keyring.
 * @return the key, which lives as long as the keyring, or NULL.
 */
const struct keyring_key *keyring_find(const struct keyring *keyring, const struct dname *name);

/* Find a key by its user, which must match exactly. @return the key, or NULL. */
const struct keyring_key *keyring_find_user(const struct keyring *keyring, const char *user);

/* Number of keys; 0 for NULL. */
size_t keyring_count(const struct keyring *keyring);

/* Make the actor of a request that was signed with this key. */
void keyring_actor(struct actor *out, const struct keyring_key *key);

#endif
