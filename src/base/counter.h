/*
 * Counters and histograms for metrics. Each has a single writer thread and any
 * number of readers, so it needs neither a lock nor an atomic addition.
 */
#ifndef BASE_COUNTER_H
#define BASE_COUNTER_H

#include <stdatomic.h>
#include <stdint.h>

struct counter {
	_Atomic uint64_t value;
};

/* Only the thread that owns the counter may call this. */
static inline void
counter_add(struct counter *counter, uint64_t n)
{
	uint64_t value = atomic_load_explicit(&counter->value, memory_order_relaxed);

	atomic_store_explicit(&counter->value, value + n, memory_order_relaxed);
}

/* Thread-safe. The value may be slightly stale. */
static inline uint64_t
counter_read(const struct counter *counter)
{
	return atomic_load_explicit(&counter->value, memory_order_relaxed);
}

/* Histograms. The upper bounds of the buckets are 1, 2, 5, 10, 20 and so on. */

enum { HISTOGRAM_BUCKETS = 23 }; /* up to 10,000,000, plus overflow */

/* Initialize with zeroes. */
struct histogram {
	struct counter counts[HISTOGRAM_BUCKETS];
	struct counter sum;
};

/* The inclusive upper bound of a bucket; UINT64_MAX for the last one. */
uint64_t histogram_bound(unsigned bucket);

/* Count a value n times. Only the thread that owns the histogram may call this. */
void histogram_add(struct histogram *histogram, uint64_t value, uint64_t n);

/* Add the counts of `from` to `to`. The calling thread must own `to`; any thread may own `from`. */
void histogram_merge(struct histogram *to, const struct histogram *from);

#endif
