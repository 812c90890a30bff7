/*
 * Counters that one thread increments and all threads may read, without locks
 * and atomic additions.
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
	uint64_t value = atomic_load_explicit(&counter->value,
	    memory_order_relaxed);

	atomic_store_explicit(&counter->value, value + n, memory_order_relaxed);
}

/* Any thread may call this. The value may be slightly old. */
static inline uint64_t
counter_read(const struct counter *counter)
{
	return atomic_load_explicit(&counter->value, memory_order_relaxed);
}

/*
 * Counts values in buckets that end at 1, 2, 5, 10, 20 and so on. One thread
 * adds values, and all threads may read, as with base/counter.h.
 */

enum { HISTOGRAM_BUCKETS = 23 }; /* up to 10,000,000, and one for the rest */

/* Zero when it begins. */
struct histogram {
	struct counter counts[HISTOGRAM_BUCKETS];
	struct counter sum;
};

/* The greatest value of a bucket; UINT64_MAX for the last one. */
uint64_t histogram_bound(unsigned bucket);

/* Count a value n times. Only the thread that owns it may call this. */
void histogram_add(struct histogram *histogram, uint64_t value, uint64_t n);

/* Add the histogram of any thread to one of the caller's. */
void histogram_merge(struct histogram *to, const struct histogram *from);

#endif
