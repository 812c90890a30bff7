/*
 * Counts queries by network. Each listed network has a *column*, and each query thread has a
 * counter in every column, so counting needs no lock. Only its thread may write a counter, so a
 * column that passes to a new network is not cleared. Its sum at that time is subtracted instead.
 */
#include "serving/network_counts.h"

#include "base/check.h"
#include "base/xalloc.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

/* A thread finishes its batch with the list from before a reload. So a new network gets no column
 * of that list, and there are enough columns for both. */
constexpr unsigned COLUMNS = 2 * NETWORK_ACL_MAX;

struct network_list {
	struct network_acl acl; /* in the order of struct counted_acl */
	unsigned columns[NETWORK_ACL_MAX];
};

struct network_counts {
	unsigned n_threads;
	struct counter (*rows)[COLUMNS]; /* one row for each thread */
	pthread_mutex_t mutex;           /* guards the members below */
	struct network_list *list;
	uint64_t earlier[COLUMNS]; /* what a column had counted before it got its network */
};

struct network_counts *
network_counts_create(unsigned n_threads)
{
	struct network_counts *counts = xcalloc(1, sizeof *counts);

	counts->n_threads = n_threads;
	counts->rows = xcalloc(n_threads, sizeof *counts->rows);
	counts->list = xcalloc(1, sizeof *counts->list);
	pthread_mutex_init(&counts->mutex, NULL);
	return counts;
}

void
network_counts_destroy(struct network_counts *counts)
{
	pthread_mutex_destroy(&counts->mutex);
	free(counts->list);
	free(counts->rows);
	free(counts);
}

static uint64_t
sum_column(const struct network_counts *counts, unsigned column)
{
	uint64_t sum = 0;

	for (unsigned thread = 0; thread < counts->n_threads; thread++)
		sum += counter_read(&counts->rows[thread][column]);
	return sum;
}

/* Return the index of the first network that contains `network`, or acl->n if none does. If the
 * list is in the order of struct counted_acl and has the network itself, that is the one. */
static unsigned
find_container(const struct network_acl *acl, const struct network *network)
{
	unsigned i = 0;

	while (i < acl->n && !network_contains(&acl->networks[i], network))
		i++;
	return i;
}

/* Whether the result of find_container is the network itself. */
static bool
is_itself(const struct network_acl *acl, unsigned at, const struct network *network)
{
	return at < acl->n && acl->networks[at].bits == network->bits;
}

/* Put the networks into the order of struct counted_acl. Apart from that, they keep their order,
 * because the operator may have put the busiest first. @param out is empty. */
static void
arrange(struct network_acl *out, const struct network_acl *allow_query)
{
	out->is_set = allow_query->is_set;
	for (unsigned i = 0; i < allow_query->n; i++) {
		const struct network *network = &allow_query->networks[i];
		const unsigned at = find_container(out, network);
		if (is_itself(out, at, network))
			continue;
		memmove(
		    &out->networks[at + 1], &out->networks[at], (out->n - at) * sizeof *network);
		out->networks[at] = *network;
		out->n++;
	}
}

void
network_counts_configure(struct network_counts *counts, const struct network_acl *allow_query)
{
	struct network_list *next = xcalloc(1, sizeof *next);
	bool is_taken[COLUMNS] = {};
	unsigned spare = 0;

	arrange(&next->acl, allow_query);
	pthread_mutex_lock(&counts->mutex);
	struct network_list *old = counts->list;
	for (unsigned i = 0; i < old->acl.n; i++)
		is_taken[old->columns[i]] = true;
	for (unsigned i = 0; i < next->acl.n; i++) {
		const struct network *network = &next->acl.networks[i];
		const unsigned at = find_container(&old->acl, network);
		if (is_itself(&old->acl, at, network)) {
			next->columns[i] = old->columns[at];
			continue;
		}
		while (is_taken[spare])
			spare++;
		counts->earlier[spare] = sum_column(counts, spare);
		next->columns[i] = spare++;
	}
	counts->list = next;
	pthread_mutex_unlock(&counts->mutex);
	free(old);
}

void
network_counts_copy(struct counted_acl *out, struct network_counts *counts, unsigned thread)
{
	require(thread < counts->n_threads);
	pthread_mutex_lock(&counts->mutex);
	out->acl = counts->list->acl;
	for (unsigned i = 0; i < out->acl.n; i++)
		out->counters[i] = &counts->rows[thread][counts->list->columns[i]];
	pthread_mutex_unlock(&counts->mutex);
}

struct network_count *
network_counts_read(struct network_counts *counts, size_t *n)
{
	struct network_count *all = xcalloc(NETWORK_ACL_MAX, sizeof *all);

	pthread_mutex_lock(&counts->mutex);
	*n = counts->list->acl.n;
	for (size_t i = 0; i < *n; i++) {
		const unsigned column = counts->list->columns[i];
		all[i].network = counts->list->acl.networks[i];
		all[i].n_queries = sum_column(counts, column) - counts->earlier[column];
	}
	pthread_mutex_unlock(&counts->mutex);
	return all;
}
