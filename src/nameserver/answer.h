/*
 * Builds the answer to a query (RFC 1034 4.3.2) from the image, the in-memory
 * zone (zone/image.h). Query threads call this.
 */
#ifndef NAMESERVER_ANSWER_H
#define NAMESERVER_ANSWER_H

#include "dns/rdata.h"
#include "dns/reply.h"
#include "nameserver/dnssec_proof.h"
#include "nameserver/qname.h"
#include "zone/image.h"

#include <stdint.h>

enum {
	ANSWER_CHAIN_MAX = 16,      /* CNAMEs followed */
	ANSWER_ADDITIONAL_MAX = 13, /* names whose addresses are added; glue
	                             * that a referral needs does not count */
};

/* The query that is being answered. */
struct answer {
	const struct dname *apex;
	const struct image_version *version;
	struct reply *reply;
	struct proof *proof;     /* NULL: the answer gets no signatures */
	struct proof *on_demand; /* for QTYPE NSEC and RRSIG; NULL: neither */
	uint16_t qtype;
	uint16_t rcode; /* out */
	uint16_t owner; /* offset in the reply of the current name */
	/* The name that is being looked up: QNAME, or the target of a CNAME. */
	struct query_name name;
	uint16_t n_chain;
	uint16_t chain[ANSWER_CHAIN_MAX]; /* offsets of earlier names */
};

/*
 * Decide which DNSSEC records the answer gets. Set apex, version and reply
 * first. @param signing NULL: the zone is not signed.
 * @return whether the proof was begun.
 */
static inline bool
answer_prepare(struct answer *answer, const struct signing *signing, struct proof *proof)
{
	const struct message *m = answer->reply->query;

	answer->proof = NULL;
	answer->on_demand = NULL;
	if (signing == NULL)
		return false;
	if (m->edns.is_present && (m->edns.flags & EDNS_FLAG_DO) != 0 && m->qtype != TYPE_IXFR)
		answer->proof = proof;
	/* RFC 4035 3: a client that asks for NSEC or RRSIG gets them even without DO. */
	if (m->qtype == TYPE_NSEC || m->qtype == TYPE_RRSIG)
		answer->on_demand = proof;
	if (answer->proof == NULL && answer->on_demand == NULL)
		return false;
	proof_begin(proof, answer->apex, answer->version, signing, answer->reply);
	return true;
}

/*
 * Write the answer for answer->name: records, a chain of CNAMEs, NODATA,
 * NXDOMAIN or a referral. Sets TC if it does not fit. The name must be in the
 * zone, and not below w.<apex>, where the whois data are.
 */
void answer_name(struct answer *answer);

/*
 * Write the answer for w.<apex> itself: its SOA and NS, NODATA for other types.
 * For DS the parent zone answers.
 */
void answer_whois_apex(struct answer *answer);

#endif
