/* A hash table of memory usage by OCN, allocated in the image's heap
 * (region.h). */
#include "zone/carrier_usage.h"

#include "base/check.h"

#include <string.h>

static size_t
bucket_of(const char *ocn)
{
	return (ocn_hash(ocn) * 2654435761u) >> 24;
}
_Static_assert(USAGE_BUCKETS == 1 << 8, "as bucket_of has it");

uint32_t
usage_table_find(const struct usage_table *usage_table, const uint8_t *base, const char *ocn)
{
	uint32_t ref = usage_table->buckets[bucket_of(ocn)];

	while (ref != 0) {
		const struct carrier_usage *usage = ref_at(base, ref);
		if (strcmp(usage->ocn, ocn) == 0)
			break;
		ref = usage->next;
	}
	return ref;
}

uint32_t
usage_table_get(struct usage_table *usage_table, struct region *region, const char *ocn)
{
	uint32_t *head = &usage_table->buckets[bucket_of(ocn)];
	uint32_t ref = usage_table_find(usage_table, (const uint8_t *)region, ocn);

	if (ref != 0)
		return ref;
	ref = region_alloc_unlogged(region, sizeof(struct carrier_usage));
	if (ref == 0)
		return 0;
	struct carrier_usage *usage = region_at(region, ref);
	*usage = (struct carrier_usage){ .next = *head };
	ocn_copy(usage->ocn, blob_of_text(ocn));
	*head = ref;
	return ref;
}

void
usage_table_add(struct usage_table *usage_table, struct region *region, uint32_t ref, size_t bytes)
{
	struct carrier_usage *usage = region_at(region, ref);

	usage_table->bytes += bytes;
	if (ref != 0)
		usage->bytes += bytes;
}

void
usage_table_subtract(
    struct usage_table *usage_table, struct region *region, uint32_t ref, size_t bytes)
{
	struct carrier_usage *usage = region_at(region, ref);

	ensure(usage_table->bytes >= bytes);
	usage_table->bytes -= bytes;
	if (ref == 0)
		return;
	ensure(usage->bytes >= bytes);
	usage->bytes -= bytes;
}

static uint64_t
all_bytes(const struct carrier_usage *usage)
{
	return usage->bytes + usage->private_bytes;
}

const struct carrier_usage *
usage_table_largest(const struct usage_table *usage_table, const uint8_t *base)
{
	const struct carrier_usage *largest = NULL;

	for (size_t i = 0; i < USAGE_BUCKETS; i++) {
		for (uint32_t ref = usage_table->buckets[i]; ref != 0;) {
			const struct carrier_usage *usage = ref_at(base, ref);
			if (largest == NULL || all_bytes(usage) > all_bytes(largest))
				largest = usage;
			ref = usage->next;
		}
	}
	return largest;
}
