/*
 * The signed queries that a secondary sends to a primary: for the SOA, and for a transfer in
 * e164d's own format (stored.h). These functions write the queries, and authenticate their answers
 * (RFC 8945 5.3.1, 5.4). The MAC of each message covers the one before it, and that of the first
 * covers the query. So no message can be forged, replayed, dropped or reordered. Only one thread at
 * a time may use a query.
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
	uint16_t id;                /* the message ID, which must be random */
	uint16_t qtype;             /* TYPE_SOA, TYPE_AXFR or TYPE_IXFR */
	uint32_t serial;            /* the secondary's serial, for an IXFR */
	/* private: */
	struct tsig_state tsig;
	bool has_answer;
};

/*
 * Write and sign a query.
 * @param query the caller must have set its public members.
 * @param out has room for PRIMARY_QUERY_MAX bytes.
 * @param now_s seconds since 1970.
 * @return the length of the message, in bytes.
 */
size_t primary_query_write(struct primary_query *query, uint8_t *out, uint64_t now_s);

enum primary_answer {
	PRIMARY_ANSWERED,
	/* Anybody could forge a message with one of the next two results. So over UDP, the real
	 * answer may still come. */
	PRIMARY_UNVERIFIED, /* malformed, unsigned, or not the next message of this answer */
	PRIMARY_WRONG_KEY,  /* the primary does not know the key, or has another secret */
	/* The remaining results come from a message that the primary has signed. */
	PRIMARY_WRONG_CLOCK, /* the two clocks differ by more than TSIG_FUDGE_S */
	PRIMARY_WRONG_ROLE,  /* the key may not transfer the zone */
	PRIMARY_WRONG_ZONE,  /* the primary is not authoritative for the zone */
	PRIMARY_NOT_SERVING, /* SERVFAIL, or another error */
};

/*
 * Check the next message of the answer. Every message must be signed.
 * @param out the parsed message, if the result is PRIMARY_ANSWERED. It points into `bytes`.
 * @return PRIMARY_ANSWERED, or what is wrong. In a transfer, the caller must give up after any
 * error.
 */
enum primary_answer primary_query_check(
    struct primary_query *query, struct message *out, struct blob bytes, uint64_t now_s);

#endif
