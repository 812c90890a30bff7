/*
 * serving/network_counts: reloads that a query thread has not seen yet.
 */
#include "unit/unit.h"

#include "serving/network_counts.h"

#include <stdlib.h>

/* List as many hosts as are allowed, all in 10.`second`.0.0/16. */
static void
configure(struct network_counts *counts, uint8_t second)
{
	static struct network_acl acl = { .is_set = true, .n = NETWORK_ACL_MAX };

	for (unsigned i = 0; i < NETWORK_ACL_MAX; i++)
		acl.networks[i] =
		    (struct network){ { 10, second, (uint8_t)(i >> 8), (uint8_t)i }, 4, 32 };
	network_counts_configure(counts, &acl);
}

static void
count_each(const struct counted_acl *copy)
{
	for (unsigned i = 0; i < copy->acl.n; i++)
		counter_add(copy->counters[i], 1);
}

static void
assert_each(struct network_counts *counts, uint64_t n_queries)
{
	size_t n = 0;
	struct network_count *all = network_counts_read(counts, &n);

	assert_int_equal(n, NETWORK_ACL_MAX);
	for (size_t i = 0; i < n; i++)
		assert_int_equal(all[i].n_queries, n_queries);
	free(all);
}

/* Rule: a network never gets another's queries, even if a reload replaces a full list while a
 * thread is still using it. */
TEST(network_counts_configure__full_list_replaced__starts_at_zero)
{
	struct network_counts *counts = network_counts_create(2);
	static struct counted_acl copies[2];

	for (uint8_t round = 0; round < 4; round++) {
		configure(counts, round);
		count_each(&copies[0]);
		assert_each(counts, 0);
		for (unsigned thread = 0; thread < 2; thread++) {
			network_counts_copy(&copies[thread], counts, thread);
			count_each(&copies[thread]);
		}
		assert_each(counts, 2);
		configure(counts, round);
		count_each(&copies[1]);
		assert_each(counts, 3);
	}
	network_counts_destroy(counts);
}

TEST_MAIN(NULL, NULL)
