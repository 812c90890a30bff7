/*
 * The DNSSEC records in an answer (RFC 4035 3.1): an RRSIG after each RRset,
 * and NSEC records for authenticated denial of existence. The NSEC records
 * belong in the authority section, so they are collected during the look-up and
 * written afterwards. Query threads call this. It allocates nothing.
 *
 * A function that runs out of space truncates the reply; later calls then do
 * nothing.
 */
#ifndef NAMESERVER_DNSSEC_PROOF_H
#define NAMESERVER_DNSSEC_PROOF_H

#include "dns/reply.h"
#include "nameserver/query.h"
#include "zone/image.h"
#include "zone/rrsig.h"
#include "zone/signer.h"

#include <stdbool.h>
#include <stdint.h>

/* An answer may need one NSEC for each CNAME that it follows, and two for the last name. */
enum { PROOF_NSECS_MAX = 20 };

/* The work space for the DNSSEC records of an answer. Each query thread has its own. */
struct proof {
	struct signer signer;
	/* The members below describe the current answer. proof_begin starts a new one. */
	const struct dname *apex;
	const struct image_version *version;
	const struct signing *signing;
	struct reply *reply;
	bool has_failed; /* a signature could not be made, so the answer must be SERVFAIL */
	/* The client that is charged for new signatures, or NULL. */
	const struct query_client *account;
	bool is_proven; /* TCP or a cookie has proved the client's address */
	/* The proof has failed because the client has used up its budget of signatures. */
	bool is_over_budget;
	unsigned n_nsecs;
	struct owner nsecs[PROOF_NSECS_MAX];
	/* space for an RRset, and for the data that its signature covers */
	uint8_t records[MESSAGE_MAX];
	uint8_t data[MESSAGE_MAX + (RRSIG_SET_MAX + 1) * RRSIG_NAME_MAX];
};

/* Begin an answer.
 * @param signing the DNSSEC state of `version`. It must have keys. */
void proof_begin(struct proof *proof, const struct dname *apex, const struct image_version *version,
    const struct signing *signing, struct reply *reply);

/*
 * Add the RRSIGs of an RRset. In the additional section they are omitted if
 * they do not fit.
 * @param owner the name that has the records; for a wildcard answer, the
 * wildcard.
 * @param offset where the records' owner name is in the reply.
 */
void proof_sign(struct proof *proof, enum message_section section, struct blob owner,
    const struct image_rrset *rrset, uint16_t offset);

/* Add the RRSIG of the SOA in a negative answer, with the SOA's lowered TTL. */
void proof_sign_negative(struct proof *proof);

/* Queue the NSEC of a name that has records. */
void proof_note(struct proof *proof, struct blob owner);

/* Queue the NSEC that covers a name without records. */
void proof_note_absent(struct proof *proof, struct blob owner);

/* Add the queued NSEC records and their RRSIGs to the authority section. */
void proof_flush(struct proof *proof);

/* Answer with the NSEC of a name, and with its RRSIG if the query has DO.
 * @param owner, offset as for proof_sign. */
void proof_answer_nsec(struct proof *proof, struct blob owner, uint16_t offset);

#endif
