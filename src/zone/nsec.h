/*
 * NSEC records (RFC 4034 4): the type bitmap of a name and the next name in the
 * chain. Any thread may call these functions.
 */
#ifndef ZONE_NSEC_H
#define ZONE_NSEC_H

#include "model/rrset.h"
#include "zone/rrsig.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	NSEC_TYPES_MAX = NODE_TYPES_MAX + 2, /* with NSEC and RRSIG */
	/* The longest rdata in bytes. It results if each type needs a bitmap window of its own (RFC
	 * 4034 4.1.2). */
	NSEC_RDATA_MAX = RRSIG_NAME_MAX + NSEC_TYPES_MAX * 34,
};

/* The types at a name. */
struct nsec_types {
	bool is_delegation;
	size_t n;
	uint16_t types[NSEC_TYPES_MAX]; /* ascending */
};

/* Start a list of types that has only RRSIG and NSEC.
 * @param is_delegation whether the name has NS records and is not the apex. */
void nsec_types_init(struct nsec_types *types, bool is_delegation);

/* Add a type of the name. At a delegation only NS and DS count (RFC 4035
 * 2.3). */
void nsec_types_add(struct nsec_types *types, uint16_t type);

/*
 * Write the rdata of an NSEC record.
 * @param next the owner of the next name in the chain.
 * @return the length of the rdata in bytes.
 */
size_t nsec_write(uint8_t out[NSEC_RDATA_MAX], const struct dname *apex, struct blob next,
    const struct nsec_types *types);

/* Return the TTL of all NSEC records (RFC 9077 3.2). @param soa the SOA's rdata, well formed. */
uint32_t nsec_ttl(uint32_t soa_ttl, struct blob soa);

#endif
