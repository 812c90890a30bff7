/*
 * Counts values in buckets that end at 1, 2, 5, 10, 20 and so on. One thread
 * adds values, and all threads may read, as with base/counter.h.
 */
#ifndef BASE_HISTOGRAM_H
#define BASE_HISTOGRAM_H

#include "base/counter.h"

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
