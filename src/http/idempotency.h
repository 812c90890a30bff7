/*
 * Lets a client repeat an HTTP call safely. A call submits requests to the cluster's leader, has an
 * action id that groups them, and may generate secrets such as a port code. The action id and the
 * secrets are derived from one seed, so a repeat that finds the same seed gives the same answer.
 *
 * Without an Idempotency-Key (draft-ietf-httpapi-idempotency-key-header), the seed is random. With
 * one, it is a keyed hash of the caller, the Idempotency-Key, the HTTP request and the second in
 * which the call arrived. The id of each request then begins with these two fields, and the leader
 * looks up the first in its cache of recent results:
 *
 *	0  8  hash of the caller and the key
 *	8  4  fingerprint: hash of these and the request
 *
 * If the call is a repeat, the leader returns the original's result, time and fingerprint. With
 * that time, any registrar computes the original's seed, so no secret is stored. Once the cached
 * result has expired, the same key gets another time, and so another action id and other secrets.
 *
 * The hashes are keyed with the cluster's secrets. Otherwise a reader of the journal could test
 * guesses of a PIN against them. The first field must stay the same when those secrets are renewed,
 * so it uses their version 0. The fingerprint and the seed use the newest version. A repeat finds
 * the original's version by trying each until the fingerprint matches.
 *
 * Several calls can share an action, by sending the same token in the header field E164-Action. The
 * action id is then a keyed hash of the token and the caller's key, so no other key can join the
 * action. The secrets of each call still come from its own seed. A port order takes the id of its
 * action, so only routes that place no orders honor the token.
 */
#ifndef HTTP_IDEMPOTENCY_H
#define HTTP_IDEMPOTENCY_H

#include "http/call.h"

struct idempotency {
	/* The call has an Idempotency-Key, and none of its requests has been accepted yet. The id
	 * of the next request is then derived from the key. */
	bool has_key;
	unsigned n_requests; /* how many request ids have been derived from the key */
	struct hash key;     /* hash of the caller and the Idempotency-Key */
	struct hash digest;  /* hash of the HTTP request */
	const struct cluster_secrets *secrets;
	uint64_t time_s;
	struct hash seed;
	bool has_seed;
	bool is_adopted; /* the call is a repeat, and has the original's seed */
	bool has_action; /* the action id is `action`, and is not derived from the seed */
	struct action action;
};

/* Read the Idempotency-Key and E164-Action of a call that is not a GET, once its body has arrived.
 * @return false if the call is refused. */
bool idempotency_begin(struct http_call *call);

/* Return the time for the call's requests, in seconds. The operator must be able to work while this
 * machine's clock is wrong, and so gets the cluster's time instead of the system clock's. */
uint64_t idempotency_time(struct http_call *call);

/* Add the call's upload to the digest. Only in HTTP_LONG. */
void idempotency_add_upload(struct http_call *call);

/* Prepare for another request of the call. That request may be new even if the previous one was a
 * repeat, so it must not use the original call's time. */
void idempotency_renew(struct http_call *call);

/* Derive the id and time of the call's next request from its Idempotency-Key. This does nothing
 * unless has_key is set. */
void idempotency_identify(struct http_call *call, struct request *request);

/*
 * Call this when a request has been decided. If it was a repeat, the call takes over the original's
 * seed and action id. Once a request is accepted, the Idempotency-Key is spent, and the call's
 * later requests get random ids within the same action.
 * @return false if the client has already used this Idempotency-Key for a different request.
 */
bool idempotency_adopt(struct http_call *call, struct submission *submission);

#endif
