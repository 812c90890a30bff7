/*
 * All records of one name in a signed zone, for zone transfers: its RRsets, NSEC and RRSIGs (RFC
 * 4035 2). Signatures are not computed yet, so the caller can compare two versions of a name and
 * sign only what differs. Any thread may call these functions, but only one at a time may use an
 * arena.
 */
#ifndef ZONE_SIGNED_NAME_H
#define ZONE_SIGNED_NAME_H

#include "base/arena.h"
#include "dns/name.h"
#include "model/signing.h"

#include <stdbool.h>
#include <stdint.h>

/* What all names in one version of the zone have in common. */
struct signed_zone {
	const struct dname *apex;
	struct signing signing; /* must have at least one key */
	uint32_t serial;
	uint32_t nsec_ttl;
};

struct signed_name {
	struct blob owner;
	struct blob rrsets; /* in the encoding of model/rrset.h; may be empty */
	bool is_occluded;   /* the name is below a zone cut, and gets no NSEC or RRSIG */
	bool is_cut;        /* see chain_is_cut */
	struct blob next;   /* the next name in the NSEC chain; unused if is_occluded */
};

struct signed_record {
	struct signed_record *next;
	struct blob owner;
	uint16_t type;
	uint32_t ttl;
	/* For an RRSIG, this is the data to be signed (zone/rrsig.h). For any other record it is
	 * the rdata. */
	struct blob data;
	const struct signing_key *key; /* the key that signs an RRSIG; else NULL */
};

/*
 * List the records of a name, with its NSEC and RRSIG records. The zone's SOA is left out, but its
 * RRSIG is listed.
 * @return the list, in arena. It points into *zone and the blobs of *name.
 */
struct signed_record *signed_name_list(
    struct arena *arena, const struct signed_zone *zone, const struct signed_name *name);

/* Return the records of `list` that are not in `other`. Both must be lists of the same name. Both
 * are relinked, so the caller must not use them afterwards. */
struct signed_record *signed_name_subtract(struct signed_record *list, struct signed_record *other);

#endif
