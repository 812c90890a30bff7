/*
 * How much memory the records of each carrier take. A name's records are those
 * of the carrier in their ocn=, which is also part of their template: so each
 * template belongs to one carrier, and refers to its count.
 *
 *	struct image -> bucket -> struct holding -> struct holding -> 0
 *	template -------------------^
 *
 * The counts are exact, and follow each use of a name's data as the counts of a
 * template's users do (node_data.c). A count is never removed: there are few
 * carriers. The engine thread calls this.
 */
#ifndef ZONE_HOLDINGS_H
#define ZONE_HOLDINGS_H

#include "model/scope.h"
#include "zone/region.h"

#include <stddef.h>
#include <stdint.h>

enum {
	HOLDING_BUCKETS = 256,
	/* Added for each name: an estimate of its share of the tree's nodes. */
	HOLDING_NAME_BYTES = 64,
	/* Charged to the last holder of a aging number, whose records have no
	 * ocn=. */
	HOLDING_AGING_BYTES = 96,
};

struct holding {
	uint32_t next; /* in the same bucket */
	char ocn[OCN_LEN];
	uint64_t bytes;
	uint64_t private_bytes; /* of records that are in the store alone */
	uint64_t n_aging;       /* names that the carrier held last */
};

struct holdings {
	uint64_t bytes; /* of all names, also those without ocn= */
	uint32_t buckets[HOLDING_BUCKETS];
};

/* The bits that stand for a carrier in a node's Bloom filter: up to four of 64.
 * Any thread. */
uint64_t holdings_bits(const char *ocn);

/* The count of a carrier; 0: there is none. */
uint32_t holdings_find(const struct holdings *holdings, const uint8_t *base,
    const char *ocn);

/* The same, and make it if there is none. @return 0 if the region is full. */
uint32_t holdings_get(struct holdings *holdings, struct region *region,
    const char *ocn);

/* Add to a count, or take away.
 * @param holding 0: nobody's. */
void holdings_add(struct holdings *holdings, struct region *region,
    uint32_t holding, size_t bytes);
void holdings_subtract(struct holdings *holdings, struct region *region,
    uint32_t holding, size_t bytes);

/* The carrier with most bytes, or NULL. */
const struct holding *holdings_largest(const struct holdings *holdings,
    const uint8_t *base);

#endif
