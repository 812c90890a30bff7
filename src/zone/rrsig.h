/*
 * The data that a signature covers (RFC 4034 3.1.8.1), in canonical form and order (6.2, 6.3). We
 * prepend the public key, so that equal bytes imply an equal signature. Zone transfers and the
 * signature cache can then compare signatures without computing them. The layout, with offsets and
 * lengths in bytes, is:
 *
 *	0   32  public key
 *	32  18  RRSIG rdata: type, algorithm, labels, TTL, expiration,
 *	        inception, key tag
 *	50      name of the zone; in the RRSIG record the signature follows
 *	        for each record: owner, type, class, TTL, length, rdata
 *
 * Any thread may call these functions.
 */
#ifndef ZONE_RRSIG_H
#define ZONE_RRSIG_H

#include "dns/name.h"
#include "model/rrset.h"
#include "model/signing.h"

#include <stddef.h>
#include <stdint.h>

enum {
	RRSIG_FIXED = 18,       /* bytes of rdata before the zone's name */
	RRSIG_SIGNATURE = 64,   /* bytes of an Ed25519 signature */
	RRSIG_RECORD_HEAD = 10, /* bytes between owner and rdata */
	RRSIG_SET_MAX = RRSET_RECORDS_MAX,
	/* Enough bytes for a full name: the longest owner followed by the longest apex. */
	RRSIG_NAME_MAX = OWNER_MAX + DNAME_MAX,
};

/* An RRset to be signed. */
struct rrsig_set {
	struct blob owner; /* for a wildcard answer, the wildcard */
	uint16_t type;
	uint32_t ttl;
	struct blob *rdatas; /* see rrsig_sort */
	size_t n;
};

/* The keys that sign an RRset, and the validity of their signatures. */
struct rrsig_plan {
	const struct signing_key *keys;
	unsigned n_keys;
	uint32_t inception_s;
	uint32_t expiration_s;
};

/* Choose the keys and validity period for an RRset. @param signing must have a key. */
struct rrsig_plan rrsig_plan(const struct signing *signing, const struct rrsig_set *set);

/* Write the full name of an owner, with the apex, in wire format and lower case.
 * @return its length in bytes. */
size_t rrsig_name(uint8_t out[RRSIG_NAME_MAX], const struct dname *apex, struct blob owner);

/* Convert the names in well-formed rdata to lower case. */
void rrsig_lower(uint16_t type, uint8_t *rdata, size_t len);

/* Sort the records into canonical order. Call rrsig_lower on each of them first. */
void rrsig_sort(struct rrsig_set *set);

/* Return the number of bytes that rrsig_data_write will write for an RRset. */
size_t rrsig_data_len(const struct dname *apex, const struct rrsig_set *set);

/*
 * Write the data that a signature of a sorted RRset covers, with the public key before it.
 * @param out must have rrsig_data_len bytes.
 * @param which the index of the signing key in plan->keys.
 * @return the bytes that were written.
 */
struct blob rrsig_data_write(uint8_t *out, const struct dname *apex, const struct rrsig_set *set,
    const struct rrsig_plan *plan, unsigned which);

/* The part of the data that is the RRSIG's rdata without the signature. */
static inline struct blob
rrsig_front(struct blob data, const struct dname *apex)
{
	return (struct blob){ data.data + SIGNING_PUBLIC_LEN, (size_t)RRSIG_FIXED + apex->len };
}

#endif
