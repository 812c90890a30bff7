/*
 * The look-up of a query in an image (RFC 1034 4.3.2). Query threads call it.
 */
#ifndef QUERY_ANSWER_H
#define QUERY_ANSWER_H

#include "dns/reply.h"
#include "image/image.h"
#include "query/qname.h"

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
	uint16_t qtype;
	uint16_t rcode; /* out */
	uint16_t owner; /* offset in the reply of the current name */
	/* the current name: QNAME, or a CNAME's target */
	struct query_name name;
	uint16_t n_chain;
	uint16_t chain[ANSWER_CHAIN_MAX]; /* offsets of earlier names */
};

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
