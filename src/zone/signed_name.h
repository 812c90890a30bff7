/*
 * All records of one name in a signed zone, for transfers: its RRsets, NSEC and
 * RRSIGs (RFC 4035 2). Signatures are not computed yet, so the caller can
 * compare two versions of a name and sign only what differs. One thread at a
 * time for each arena.
 */
#ifndef ZONE_SIGNED_NAME_H
#define ZONE_SIGNED_NAME_H

#include "base/arena.h"
#include "dns/name.h"
#include "model/signing.h"

#include <stdbool.h>
#include <stdint.h>

/* Parameters common to all names of a version. */
struct signed_zone {
	const struct dname *apex;
	struct signing signing; /* has keys */
	uint32_t serial;
	uint32_t nsec_ttl;
};

struct signed_name {
	struct blob owner;
	struct blob rrsets; /* as stored (model/rrset.h); may be empty */
	bool is_occluded;   /* below a cut: it has neither NSEC nor RRSIG */
	bool is_cut;        /* see chain_is_cut */
	struct blob next;   /* in the chain, unless it is occluded */
};

struct signed_record {
	struct signed_record *next;
	struct blob owner;
	uint16_t type;
	uint32_t ttl;
	/* For an RRSIG, data is that of zone/rrsig.h; else it is rdata. */
	struct blob data;
	const struct signing_key *key; /* of an RRSIG; else NULL */
};

/* List the records, except the zone's SOA itself.
 * @return the list, in arena. It points into *zone and the blobs of *name. */
struct signed_record *signed_name_list(
    struct arena *arena, const struct signed_zone *zone, const struct signed_name *name);

/* The records in `list` that are not in `other`, a list of the same name.
 * Consumes both. */
struct signed_record *signed_name_subtract(struct signed_record *list, struct signed_record *other);

#endif
