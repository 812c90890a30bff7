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
	ANSWER_CHAIN_MAX = 16, /* the most CNAMEs that one answer follows */
	/* The most name servers whose addresses are added to an answer. Glue that a referral needs
	 * is added even beyond this limit. */
	ANSWER_ADDITIONAL_MAX = 13,
};

/* The query that is being answered. */
struct answer {
	const struct dname *apex;
	const struct image_version *version;
	struct reply *reply;
	/* Writes the answer's RRSIG and NSEC records. It is NULL if the answer gets none. */
	struct proof *proof;
	/* Writes the records that a query for the type NSEC or RRSIG asks for. It is NULL for other
	 * types, and in an unsigned zone. */
	struct proof *on_demand;
	uint16_t qtype;
	uint16_t rcode; /* set by the look-up */
	uint16_t owner; /* where `name` is in the reply, as an offset */
	/* The name that is being looked up: QNAME, or the target of a CNAME. */
	struct query_name name;
	uint16_t n_chain;
	/* The offsets in the reply of the names whose CNAMEs have been followed. */
	uint16_t chain[ANSWER_CHAIN_MAX];
};

/*
 * Decide which DNSSEC records the answer gets. Set answer->apex, version and reply first.
 * @param signing the zone's DNSSEC state, or NULL if the zone is not signed.
 * @return true if the answer needs DNSSEC records, in which case proof_begin has been called.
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
 * Write the answer for w.<apex>, the apex of the subzone with the whois data. It has an SOA and NS
 * records, and other types get NODATA. A query for DS is answered from the parent zone.
 */
void answer_whois_apex(struct answer *answer);

#endif
