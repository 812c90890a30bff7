/*
 * The signed queries that a secondary sends to a primary: for the SOA, and for a transfer of stored
 * records (stored.h). This writes them, and authenticates their answers (RFC 8945 5.3.1, 5.4). The
 * MAC of each message covers the one before it, and that of the first covers the query. So no
 * message can be forged, replayed, dropped or reordered. One thread at a time for each query.
 */
#ifndef NAMESERVER_XFR_PRIMARY_QUERY_H
#define NAMESERVER_XFR_PRIMARY_QUERY_H

#include "dns/message.h"
#include "dns/tsig.h"

enum { PRIMARY_QUERY_MAX = 512 + TSIG_LEN_MAX }; /* bytes */

struct primary_query {
	const struct dname *apex;
	const struct tsig_env *env;
	const struct tsig_key *key; /* must live until the last answer is checked */
	uint16_t id;                /* random */
	uint16_t qtype;             /* TYPE_SOA, TYPE_AXFR or TYPE_IXFR */
	uint32_t serial;            /* for IXFR: the secondary's */
	/* private: */
	struct tsig_state tsig;
	bool has_answer;
};

/*
 * Write and sign a query.
 * @param query its public members are set. @param out PRIMARY_QUERY_MAX bytes.
 * @param now_s seconds since 1970. @return its length in bytes.
 */
size_t primary_query_write(struct primary_query *query, uint8_t *out, uint64_t now_s);

enum primary_answer {
	PRIMARY_ANSWERED,
	/* Anybody can send these two, so over UDP the real answer may still come: */
	PRIMARY_UNVERIFIED, /* malformed, unsigned, or not the next message of this answer */
	PRIMARY_WRONG_KEY,  /* the primary does not know the key, or has another secret */
	/* These are authentic: */
	PRIMARY_WRONG_CLOCK, /* its clock differs from ours by more than TSIG_FUDGE_S */
	PRIMARY_WRONG_ROLE,  /* the key may not transfer the zone */
	PRIMARY_WRONG_ZONE,  /* it is not authoritative for that zone */
	PRIMARY_NOT_SERVING, /* SERVFAIL, or another error */
};

/*
 * Check the next message of the answer. Every message must be signed.
 * @param out the parsed message, with PRIMARY_ANSWERED. It points into `bytes`.
 * @return what it is. After an error, the caller ends a transfer.
 */
enum primary_answer primary_query_check(
    struct primary_query *query, struct message *out, struct blob bytes, uint64_t now_s);

#endif
