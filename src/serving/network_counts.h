/*
 * Holds the setting allow-query for the query threads, and counts the queries that each of its
 * networks admits. A network keeps its count for as long as it is listed, however a reload changes
 * the rest of the list. Any thread may call these functions.
 */
#ifndef SERVING_NETWORK_COUNTS_H
#define SERVING_NETWORK_COUNTS_H

#include "base/counter.h"
#include "net/network.h"

struct network_counts;

/* One query thread's copy of allow-query. */
struct counted_acl {
	/* Each network appears once, and before all that contain it. So the first match of an
	 * address is the narrowest. */
	struct network_acl acl;
	/* The thread's counter for each network of `acl`. Only that thread may add to it. */
	struct counter *counters[NETWORK_ACL_MAX];
};

struct network_count {
	struct network network;
	uint64_t n_queries;
};

/* Make the counters for a number of query threads. allow-query is not set at first.
 * @return never NULL. */
struct network_counts *network_counts_create(unsigned n_threads);

/* Free the counters. No thread may use its copy afterwards. */
void network_counts_destroy(struct network_counts *counts);

/* Replace the list. A network that was not in the previous list starts at 0. */
void network_counts_configure(struct network_counts *counts, const struct network_acl *allow_query);

/* Copy the current list for one query thread. @param thread less than n_threads. */
void network_counts_copy(struct counted_acl *out, struct network_counts *counts, unsigned thread);

/* Sum the counters of all threads. @param n out: the number of networks.
 * @return an array with an element for each network, which the caller frees. */
struct network_count *network_counts_read(struct network_counts *counts, size_t *n);

#endif
