/*
 * Joining a cluster. `e164ctl member invite` prints an invitation, which an operator carries to the
 * new registrar. It says which registrar to connect to, and allows the new one to join once. The
 * columns give each field's offset and length.
 *
 *	invitation, as base64url (RFC 4648 5) without padding:
 *	           0  1  the cluster version (model/version.h)
 *	           1 16  id of the cluster
 *	          17  4  id of the new registrar
 *	          21 32  secret of this invitation
 *	          53 32  hash of the inviting registrar's key
 *	          85  n  the inviting registrar's address (base/endpoint.h)
 *	              1  bytes of the new registrar's name, then the name
 *	                 the apex of the zone, in wire form
 *	                 then the digits with which all numbers of the
 *	                 zone begin, as text
 *
 *	its secret:
 *	           0  4  the bytes e1 64 d1 3f
 *	           4  1  the terms: 1 for a learner, plus 2 if the registry is closed
 *	           5 27  random bytes
 *
 *	JOIN       0 32  secret of the invitation
 *	          32  1  bytes of the new registrar's name,  33  the name
 *	                 then its record (model/registrar.h), in state
 *	                 joining or syncing, with the key of this connection
 *
 *	WELCOME    0 64  version 0 of the cluster's secrets (crypto/seal.h)
 *	          64  8  slot (position in the cluster's log) of the join
 *
 * The answer to JOIN is WELCOME, or END (cluster/wire/pull.h) with a reason.
 * After WELCOME the new registrar may send PULL over the same stream.
 */
#ifndef CLUSTER_WIRE_JOIN_H
#define CLUSTER_WIRE_JOIN_H

#include "base/bytes.h"
#include "base/hash.h"
#include "base/reason.h"
#include "base/status.h"
#include "cluster/wire/frame.h"
#include "dns/name.h"
#include "model/registrar.h"

#include <stdint.h>

enum {
	INVITATION_SECRET_LEN = 32, /* bytes */
	INVITATION_TEXT = 920,      /* maximum bytes, with NUL */
	CLUSTER_SECRETS_LEN = 64,
	JOIN_MAX = INVITATION_SECRET_LEN + 1 + REGISTRAR_NAME_MAX +
	    REGISTRAR_RDATA_MAX, /* maximum bytes of a JOIN */
	WELCOME_LEN = CLUSTER_SECRETS_LEN + 8,
};

struct invitation {
	uint8_t version;
	uint8_t cluster[PEER_CLUSTER_LEN];
	uint32_t id;
	uint8_t secret[INVITATION_SECRET_LEN];
	struct hash key;
	struct endpoint address;
	char name[REGISTRAR_NAME_MAX + 1];
	struct dname zone;
};

/* What an invitation demands of the new registrar. The terms are a part of the secret, so an
 * invitation whose terms were changed is invalid. */
struct invitation_terms {
	bool is_learner; /* it never votes */
	bool is_closed;  /* the inviting registrar keeps the public out, with allow-query */
};

/* Write the terms into an invitation's secret, which the caller has filled with random bytes. */
void invitation_set_terms(struct invitation *invitation, struct invitation_terms terms);

/* Return the terms of an invitation. */
struct invitation_terms invitation_terms(const struct invitation *invitation);

/* Format an invitation as text. The text contains the secret, so the caller must wipe it after use.
 * @return out. */
char *invitation_format(char out[INVITATION_TEXT], const struct invitation *invitation);

/* Parse the text of an invitation, with or without white space around it.
 * @return OK; ERR_MALFORMED or ERR_NEWER, with reason. */
enum status invitation_parse(struct invitation *out, const char *text, struct reason *reason);

struct join {
	uint8_t secret[INVITATION_SECRET_LEN];
	char name[REGISTRAR_NAME_MAX + 1];
	struct registrar_record record;
};

struct welcome {
	uint8_t secrets[CLUSTER_SECRETS_LEN];
	uint64_t slot;
};

/* Append the body of a JOIN or a WELCOME. */
void join_write(struct writer *w, const struct join *join);
void welcome_write(struct writer *w, const struct welcome *welcome);

/* Decode a JOIN or a WELCOME.
 * @return OK; ERR_MALFORMED; ERR_NEWER if the record in a JOIN is from a newer release. */
enum status join_read(struct join *out, struct blob body);
enum status welcome_read(struct welcome *out, struct blob body);

#endif
