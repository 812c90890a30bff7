/*
 * For each key and each subscriber, the registry lists the sessions (crypto/token.h) that were
 * ended by signing out. Any thread may call these functions.
 *
 * Session ids sort by the time of the sign-in. When the list is full, its oldest id is removed, and
 * a threshold, the "floor", is raised to at least that id. All sessions with ids up to the floor
 * count as ended. So the size of the record is bounded, yet no sign-out is refused or forgotten.
 * The floor rises by at least a second each time, which limits a loop of sign-ins and sign-outs to
 * one write a second.
 *
 * One record, at <key>._out._registry or <digits>._pinout._registry:
 *
 *	 0  8  version of the key, or id of the hash of the subscriber's PIN (pin_id)
 *	 8  8  floor
 *	16 8n  session ids
 */
#ifndef MODEL_SIGN_OUTS_H
#define MODEL_SIGN_OUTS_H

#include "base/bytes.h"
#include "dns/name.h"
#include "model/private_type.h"

#include <stdbool.h>
#include <stdint.h>

enum {
	SIGN_OUTS_MAX = 32,
	SIGN_OUTS_RDATA_MAX = 16 + 8 * SIGN_OUTS_MAX,
	SIGN_OUT_KEPT_S = 24 * 3600, /* how long after the sign-in an id stays listed */
};

/* A zeroed struct is an empty list. */
struct sign_outs {
	uint64_t version;
	uint64_t floor;
	uint64_t sessions[SIGN_OUTS_MAX];
	size_t n;
};

/* The names above the sign-outs of all keys, and above those of all subscribers. */
extern const struct blob key_sign_outs_subtree;
extern const struct blob subscriber_sign_outs_subtree;

/* The id of a session that begins now. */
uint64_t session_id(uint64_t now_ms, uint32_t salt);

/* The owner of a key's sign-outs. @param key the owner of its key record. */
struct owner sign_outs_key_owner(struct blob key);

/* Get the name of the key whose sign-outs are stored at an owner.
 * @return false if the owner is not that of a key's sign-outs. */
bool sign_outs_key_name(struct dname *out, struct blob owner);

/* Whether rdata has a length that is valid for a record of sign-outs. */
bool sign_outs_are_readable(struct blob rdata);

/* Find and decode the record. If there is none, *out is an empty list. */
void sign_outs_read(struct sign_outs *out, struct blob rrsets);

/* Encode. @param out SIGN_OUTS_RDATA_MAX bytes. @return length, bytes. */
size_t sign_outs_encode(uint8_t *out, const struct sign_outs *list);

/* Whether a session of this version of the key or PIN has been ended. */
bool sign_outs_has(const struct sign_outs *list, uint64_t version, uint64_t session);

/* End a session, and drop those that have expired or are of another version.
 * @param version the current version of the key, or the id of the PIN's verifier. */
void sign_outs_add(struct sign_outs *list, uint64_t version, uint64_t session, uint64_t now_ms);

#endif
