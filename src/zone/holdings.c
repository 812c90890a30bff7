/* A hash table of memory usage by OCN, allocated in the region. */
#include "zone/holdings.h"

#include "base/check.h"
#include "base/quick_hash.h"

#include <string.h>

static size_t
bucket_of(const char *ocn)
{
	uint32_t word;

	memcpy(&word, ocn, sizeof word);
	return (word * 2654435761u) >> 24;
}
_Static_assert(HOLDING_BUCKETS == 1 << 8, "as bucket_of has it");
_Static_assert(OCN_LEN == sizeof(uint32_t), "an OCN is one word");

uint64_t
holdings_bits(const char *ocn)
{
	uint64_t hash = mix_bytes(0,
	    (struct blob){ (const uint8_t *)ocn, OCN_LEN });
	uint64_t bits = 0;

	for (int i = 0; i < 4; i++, hash /= 64)
		bits |= (uint64_t)1 << hash % 64;
	return bits;
}

uint32_t
holdings_find(const struct holdings *holdings, const uint8_t *base,
    const char *ocn)
{
	uint32_t ref = holdings->buckets[bucket_of(ocn)];

	while (ref != 0) {
		const struct holding *holding = ref_at(base, ref);
		if (memcmp(holding->ocn, ocn, OCN_LEN) == 0)
			break;
		ref = holding->next;
	}
	return ref;
}

uint32_t
holdings_get(struct holdings *holdings, struct region *region, const char *ocn)
{
	uint32_t *head = &holdings->buckets[bucket_of(ocn)];
	uint32_t ref = holdings_find(holdings, (const uint8_t *)region, ocn);

	if (ref != 0)
		return ref;
	ref = region_alloc_unlogged(region, sizeof(struct holding));
	if (ref == 0)
		return 0;
	struct holding *holding = region_at(region, ref);
	*holding = (struct holding){ .next = *head };
	memcpy(holding->ocn, ocn, OCN_LEN);
	*head = ref;
	return ref;
}

void
holdings_add(struct holdings *holdings, struct region *region, uint32_t ref,
    size_t bytes)
{
	struct holding *holding = region_at(region, ref);

	holdings->bytes += bytes;
	if (ref != 0)
		holding->bytes += bytes;
}

void
holdings_subtract(struct holdings *holdings, struct region *region,
    uint32_t ref, size_t bytes)
{
	struct holding *holding = region_at(region, ref);

	ensure(holdings->bytes >= bytes);
	holdings->bytes -= bytes;
	if (ref == 0)
		return;
	ensure(holding->bytes >= bytes);
	holding->bytes -= bytes;
}

static uint64_t
all_bytes(const struct holding *holding)
{
	return holding->bytes + holding->private_bytes;
}

const struct holding *
holdings_largest(const struct holdings *holdings, const uint8_t *base)
{
	const struct holding *largest = NULL;

	for (size_t i = 0; i < HOLDING_BUCKETS; i++) {
		for (uint32_t ref = holdings->buckets[i]; ref != 0;) {
			const struct holding *holding = ref_at(base, ref);
			if (largest == NULL ||
			    all_bytes(holding) > all_bytes(largest))
				largest = holding;
			ref = holding->next;
		}
	}
	return largest;
}
