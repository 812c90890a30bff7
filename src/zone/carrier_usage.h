/*
 * Memory accounting by carrier, for quotas. A name's records are charged to the
 * carrier in their ocn=. That attribute is part of the name's template
 * (template.h), so each template belongs to one carrier and refers to its
 * totals.
 *
 *	struct image -> bucket -> struct carrier_usage -> ... -> 0
 *	template -------------------^
 *
 * The totals are exact: node_data.c updates them together with the reference
 * counts of templates. A carrier's totals are never removed, because there are
 * few carriers. Engine thread only.
 */
#ifndef ZONE_CARRIER_USAGE_H
#define ZONE_CARRIER_USAGE_H

#include "model/scope.h"
#include "zone/region.h"

#include <stddef.h>
#include <stdint.h>

enum {
	USAGE_BUCKETS = 256,
	/* Charged for each name: an estimate of its cost in tree nodes. */
	USAGE_NAME_BYTES = 64,
	/* Charged to the last holder of an aging number, whose records have no
	 * ocn=. */
	USAGE_AGING_BYTES = 96,
};

struct carrier_usage {
	uint32_t next; /* in the same bucket */
	char ocn[OCN_TEXT];
	uint64_t bytes;
	uint64_t private_bytes; /* of records that are only in the store */
	uint64_t n_aging;       /* aging names that the carrier released */
};

struct usage_table {
	uint64_t bytes; /* of all names, also those without ocn= */
	uint32_t buckets[USAGE_BUCKETS];
};

/* Find the usage entry of a carrier; 0: there is none. */
uint32_t usage_table_find(
    const struct usage_table *usage_table, const uint8_t *base, const char *ocn);

/* Find the usage entry of a carrier, and create it if there is none.
 * @return its reference, or 0 if the region is full. */
uint32_t usage_table_get(struct usage_table *usage_table, struct region *region, const char *ocn);

/* Add bytes to, or subtract them from, both a carrier's total and that of all names.
 * @param usage the reference to the carrier's usage entry, or 0 to charge no carrier. */
void usage_table_add(
    struct usage_table *usage_table, struct region *region, uint32_t usage, size_t bytes);
void usage_table_subtract(
    struct usage_table *usage_table, struct region *region, uint32_t usage, size_t bytes);

/* Return the carrier with the greatest sum of bytes and private_bytes, or NULL if there is none. */
const struct carrier_usage *usage_table_largest(
    const struct usage_table *usage_table, const uint8_t *base);

#endif
