/*
 * The identity of a call: the ids of its requests, its action id, and the
 * secrets that the registrar chooses for it. All of them come from one seed.
 *
 * Without an Idempotency-Key (draft-ietf-httpapi-idempotency-key-header), the
 * seed is random. With one, it is a keyed hash of the caller, the key, the
 * request and the second in which the call arrived. Its requests then have this
 * id, and the leader looks for the first field in its reply cache:
 *
 *	0  8  hash of the caller and the key
 *	8  4  fingerprint: hash of these and the request
 *
 * If the call is a repeat, the leader returns the original's result, time and
 * fingerprint. With that time, any registrar computes the original's seed, so
 * no secret is stored. Once the entry has expired, the same key gets another
 * time, and so another action id and other secrets.
 *
 * The hashes are keyed with the cluster's secrets, or a reader of the journal
 * could test guesses of a PIN against them. The first field must survive a
 * renewal, and uses version 0. Fingerprint and seed use the newest version; a
 * repeat finds the original's version by its fingerprint.
 */
#ifndef HTTP_IDEMPOTENCY_H
#define HTTP_IDEMPOTENCY_H

#include "http/call.h"

struct idempotency {
	bool has_key;        /* the next request is sent under the key */
	unsigned n_requests; /* sent under the key so far */
	struct hash key;     /* hash of the caller and the Idempotency-Key */
	struct hash digest;  /* hash of the HTTP request */
	const struct cluster_secrets *secrets;
	uint64_t time_s;
	struct hash seed;
	bool has_seed;
	bool is_adopted; /* the call is a repeat, and has the original's seed */
};

/* Read the Idempotency-Key of a change, once its body has arrived.
 * @return false: the call is refused. */
bool idempotency_begin(struct http_call *call);

/* Add the call's upload to the digest. Only in HTTP_LONG. */
void idempotency_add_upload(struct http_call *call);

/* Prepare for another request of the call. That request may be new even if the previous one was a
 * repeat, so it must not use the original call's time. */
void idempotency_renew(struct http_call *call);

/* If the call has the key, set the id and time of its next request. */
void idempotency_identify(struct http_call *call, struct request *request);

/*
 * Take over the original's seed and action id, if the request was a repeat.
 * Once a request is accepted, the key is spent: later ones of the call are
 * ordinary requests of its action.
 * @return false: the key belongs to another request.
 */
bool idempotency_adopt(struct http_call *call, struct submission *submission);

#endif
