/*
 * Memory accounting by carrier, for quotas. A name's records are charged to the
 * carrier in their ocn=. That attribute is part of the template, so each
 * template belongs to one carrier and refers to its totals.
 *
 *	struct image -> bucket -> struct holding -> struct holding -> 0
 *	template -------------------^
 *
 * The totals are exact: node_data.c updates them together with the reference
 * counts of templates. A holding is never removed, because there are few
 * carriers. Engine thread only.
 */
#ifndef ZONE_HOLDINGS_H
#define ZONE_HOLDINGS_H

#include "model/scope.h"
#include "zone/region.h"

#include <stddef.h>
#include <stdint.h>

enum {
	HOLDING_BUCKETS = 256,
	/* Charged for each name: an estimate of its cost in tree nodes. */
	HOLDING_NAME_BYTES = 64,
	/* Charged to the last holder of an aging number, whose records have no
	 * ocn=. */
	HOLDING_AGING_BYTES = 96,
};

struct holding {
	uint32_t next; /* in the same bucket */
	char ocn[OCN_LEN];
	uint64_t bytes;
	uint64_t private_bytes; /* of records that are only in the store */
	uint64_t n_aging;       /* aging names that the carrier released */
};

struct holdings {
	uint64_t bytes; /* of all names, also those without ocn= */
	uint32_t buckets[HOLDING_BUCKETS];
};

/* A carrier's bits in a node's Bloom filter: up to four of 64. Any thread. */
uint64_t holdings_bits(const char *ocn);

/* Find the holding of a carrier; 0: there is none. */
uint32_t holdings_find(const struct holdings *holdings, const uint8_t *base,
    const char *ocn);

/* The same, but create it if needed. @return 0 if the region is full. */
uint32_t holdings_get(struct holdings *holdings, struct region *region,
    const char *ocn);

/* Add to or subtract from the totals.
 * @param holding 0: no carrier. */
void holdings_add(struct holdings *holdings, struct region *region,
    uint32_t holding, size_t bytes);
void holdings_subtract(struct holdings *holdings, struct region *region,
    uint32_t holding, size_t bytes);

/* The carrier with most bytes, or NULL. */
const struct holding *holdings_largest(const struct holdings *holdings,
    const uint8_t *base);

#endif
