/*
 * Histograms with buckets in a 1-2-5 series, for latency and size metrics.
 */
#include "base/counter.h"

uint64_t
histogram_bound(unsigned bucket)
{
	static const uint8_t steps[] = { 1, 2, 5 };
	uint64_t bound = steps[bucket % 3];

	if (bucket >= HISTOGRAM_BUCKETS - 1)
		return UINT64_MAX;
	for (unsigned i = 0; i < bucket / 3; i++)
		bound *= 10;
	return bound;
}

void
histogram_add(struct histogram *histogram, uint64_t value, uint64_t n)
{
	unsigned bucket = 0;

	while (value > histogram_bound(bucket))
		bucket++;
	counter_add(&histogram->counts[bucket], n);
	counter_add(&histogram->sum, value * n);
}

void
histogram_merge(struct histogram *to, const struct histogram *from)
{
	for (unsigned i = 0; i < HISTOGRAM_BUCKETS; i++)
		counter_add(&to->counts[i], counter_read(&from->counts[i]));
	counter_add(&to->sum, counter_read(&from->sum));
}
