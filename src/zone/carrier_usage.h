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
	/* Each name is charged this many bytes, as an estimate of its share of the tree's nodes. */
	USAGE_NAME_BYTES = 64,
	/* The carrier that has released a number is charged this many bytes while the number is
	 * aging. The records of an aging number have no ocn=, so they are not charged otherwise. */
	USAGE_AGING_BYTES = 96,
};

struct carrier_usage {
	uint32_t next; /* the next carrier in the same bucket, or 0 */
	char ocn[OCN_TEXT];
	uint64_t bytes;
	/* The size of the carrier's private records, which are on disk but not in the image. */
	uint64_t private_bytes;
	uint64_t n_aging; /* aging names that the carrier released */
};

struct usage_table {
	uint64_t bytes; /* the total for all names, including those without ocn= */
	uint32_t buckets[USAGE_BUCKETS];
};

/* Return the reference to a carrier's struct carrier_usage, or 0 if it has none. */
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
