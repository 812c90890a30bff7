/*
 * A request is the common form of every change, whichever channel it arrives on. It has a sender
 * (the "actor"), prerequisites and changes (RFC 2136 2.4, 2.5). The registrar, or server, that
 * receives a request forwards its encoding (doc/internals/disk-format.md) to the cluster's leader.
 * Carriers are identified by a code, their OCN. Any thread may call these functions, each with its
 * own arena.
 */
#ifndef MODEL_REQUEST_H
#define MODEL_REQUEST_H

#include "base/arena.h"
#include "base/bytes.h"
#include "base/hash.h"
#include "base/status.h"
#include "dns/name.h"
#include "model/scope.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct reason;

enum role {
	ROLE_NONE = 0,
	ROLE_AUTHORITY = 1, /* may do everything */
	ROLE_CARRIER = 2,   /* acts for one carrier */
	ROLE_TRANSFER = 3,  /* may transfer the zone */
	ROLE_REGISTRAR = 4, /* the registry itself: bootstrap, membership */
};

/* How a request arrived. */
enum channel {
	CHANNEL_BOOTSTRAP = 0, /* e164ctl init, recover, backup restore */
	CHANNEL_CONTROL = 1,   /* the control socket, or a registrar itself */
	CHANNEL_UPDATE = 2,    /* DNS UPDATE, or the API over the network */
	CHANNEL_LINK = 3,      /* a link that cancels a port order, verified by the API */
	CHANNEL_SIGN_OUT = 4,  /* the end of a session of the API */
	CHANNEL_LAST = CHANNEL_SIGN_OUT,
};

enum {
	/* The most prerequisites that a request may have, and also the most changes. */
	REQUEST_RRS_MAX = 65535,
	REQUEST_BYTES_MAX = 2 * 1024 * 1024, /* of one encoded request */
	REGISTRAR_NAME_MAX = 63,             /* bytes */
	/* The most PINs and port codes that one message may present. */
	REQUEST_PIN_RESULTS_MAX = 1000,
};

/* Where a request entered the cluster. */
struct actor_origin {
	char registrar[REGISTRAR_NAME_MAX + 1];
	/* The user of the control socket, as "alice (uid 0)" or "uid 0". This is "" if the request
	 * came in another way. */
	char user[REGISTRAR_NAME_MAX + sizeof " (uid 4294967295)"];
};

/* The sender: a TSIG key, or a local user of the control socket. The leader
 * fills in the registrar that admitted the request. */
struct actor {
	enum role role;
	char ocn[OCN_TEXT];                     /* the carrier's OCN, or "" for other roles */
	struct dname key;                       /* the key's name, or empty if there is no key */
	uint32_t key_version;                   /* 0 if there is no key */
	char registrar[REGISTRAR_NAME_MAX + 1]; /* "r1", or "alice@r1" */
	uint32_t uid;
};

/*
 * Record a local user as "person@registrar". Registrar names never contain '@'.
 * @param person "" if unknown. It is truncated to fit, and characters that the
 * field does not allow become '?'.
 */
void actor_set_local_user(struct actor *actor, const char *person, const char *registrar);

/* Replace the name of the registrar, and keep that of a local user. */
void actor_set_registrar(struct actor *actor, const char *registrar);

/* Describe where an actor's request entered the cluster. */
struct actor_origin actor_origin(const struct actor *actor);

/* One record of a prerequisite or update section. Its class (IN, ANY or NONE)
 * determines its meaning (RFC 2136 2.4, 2.5). */
struct request_rr {
	struct blob owner;
	uint16_t type;
	uint16_t rclass;
	uint32_t ttl;
	struct blob rdata;
};

enum pin_outcome {
	PIN_IS_WRONG = 0,
	PIN_IS_RIGHT = 1,
	PIN_NOT_CHECKED = 2, /* the sender must wait, after too many wrong PINs */
	PIN_IS_CODE = 3,     /* not a PIN but a port code, which src/rules checks later */
	/* The PIN was not checked, because the same PIN has just failed at the preceding number, or
	 * the message has used up its allowance of hash computations. */
	PIN_SKIPPED = 4,
};

/* Result of checking a PIN that came as a prerequisite. */
struct pin_result {
	struct blob number; /* the number's name, in owner form (dns/name.h) */
	/* The id of the stored hash (the "verifier") against which the PIN was checked, or 0 if the
	 * number has none (model/pin.h). For a port code, this is the id of the code. */
	uint64_t verifier;
	enum pin_outcome outcome;
};

struct request {
	enum channel channel;
	struct actor actor;
	struct hash id;         /* see model/action.h */
	uint64_t time_signed_s; /* 0 if unsigned, as on the control socket */
	uint16_t fudge_s;       /* the fudge of the TSIG signature */
	/* The request has an Idempotency-Key. A repeat of it has a different time_signed_s, and so
	 * is recognized by its id alone (storage/reply_cache.h). */
	bool is_idempotent;
	const struct request_rr *prereqs;
	size_t n_prereqs;
	const struct request_rr *changes;
	size_t n_changes;
	/*
	 * A PIN or port code that the client presents as a prerequisite is left out of `prereqs`,
	 * and only the result of its check is kept here. In contrast, a new PIN for the number N is
	 * a change of type TYPE_PIN_RECORD at _pin.N, and a new port code is a change of type
	 * TYPE_CODE_RECORD at _code.N. No part of a request holds a PIN in clear text.
	 */
	const struct pin_result *pin_results;
	size_t n_pin_results;
};

/* Write or read the field "time signed". It has 8 bytes, and its top bit holds is_idempotent. */
void time_signed_write(struct writer *w, uint64_t time_s, bool is_idempotent);
uint64_t time_signed_read(struct reader *r, bool *is_idempotent);

/* The two sections of a request. A class has a different meaning in each. */
enum request_section { SECTION_PREREQ, SECTION_UPDATE };

/* Whether a record must have rdata, given its class and section. It must if it stands for one
 * particular record that is to be added, to be deleted, or required to exist. */
bool request_rr_has_data(const struct request_rr *rr, enum request_section section);

/*
 * Check that class, type, TTL and rdata length are consistent (RFC 2136 3.2,
 * 3.4.1.2).
 * @return NULL if they are; otherwise a text that completes the sentence "The record has ...".
 */
const char *request_rr_error(const struct request_rr *rr, enum request_section section);

/*
 * Assert the invariants of a request that was parsed from untrusted input:
 *
 * 1. Its channel and actor are valid.
 * 2. Each section has at most REQUEST_RRS_MAX records.
 * 3. Each record has a valid owner, and passes request_rr_error.
 * 4. Rdata, where the class allows it, is well formed for its type.
 * 5. It has at most REQUEST_PIN_RESULTS_MAX PIN results. Each is for a number;
 *    that of a port code may also be for a block.
 */
void request_check_invariants(const struct request *request);

/* Length of the encoding, bytes. It may be more than REQUEST_BYTES_MAX. */
size_t request_len(const struct request *request);

/*
 * Encode a request. @param out in arena.
 * @return OK; ERR_TOO_LONG: more than REQUEST_BYTES_MAX; split the request.
 */
enum status request_encode(struct arena *arena, struct blob *out, const struct request *request);

/*
 * Decode and check bytes from another process. Blobs point into data, arrays
 * are in arena.
 * @return OK; ERR_MALFORMED, ERR_TOO_LONG: with reason.
 */
enum status request_decode(
    struct arena *arena, struct request *out, struct blob data, struct reason *reason);

/*
 * Encoding of an actor, the same in requests and changesets. Only this folder
 * uses it.
 *
 * 	0  1  role, enum role
 * 	1  1  length of the OCN: 1 to 16 for a carrier, else 0
 * 	   n  OCN
 * 	   1  length of the key name, 0 or 1..255
 * 	   n  key name, uncompressed wire form
 * 	   4  key version
 * 	   1  length of the registrar's name, 0..63
 * 	   n  registrar's name, printable ASCII without spaces;
 * 	      PERSON@ may stand before it
 * 	   4  uid
 */

enum {
	ACTOR_LEN_MIN = 1 + 1 + 1 + 4 + 1 + 4, /* bytes, all names empty */
};

/* Length of the encoding, bytes. */
size_t actor_len(const struct actor *actor);

/* Whether the role is known, the OCN fits it, and the names are well formed. */
bool actor_is_valid(const struct actor *actor);

/* Whether a registrar name is short enough, and printable without spaces. */
bool actor_registrar_is_valid(const char *name, size_t len);

/* Append an actor. It must be one that actor_read accepts. */
void actor_write(struct writer *w, const struct actor *actor);

/*
 * Read and check an actor.
 * @param out valid only if true is returned.
 * @return false if the actor is malformed.
 */
bool actor_read(struct reader *r, struct actor *out);

/*
 * Write or read a registrar's name alone: a length byte, then the name.
 * @param out points into the bytes that r reads.
 * @return false if the name is malformed.
 */
void actor_write_registrar(struct writer *w, struct blob name);
bool actor_read_registrar(struct reader *r, struct blob *out);

#endif
