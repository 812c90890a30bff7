/*
 * replica/history_quota: how much history each carrier has caused lately.
 */
#include "unit/unit.h"

#include "replica/history_quota.h"

#include <stdio.h>

enum { HOUR_MS = 3600 * 1000, LARGE = 1000000 };

static void
charge(struct history_quota *quota, unsigned ocn, size_t len)
{
	struct transaction transaction = { .actor = { .role = ROLE_CARRIER },
		.events = { .len = len } };

	snprintf(transaction.actor.ocn, sizeof transaction.actor.ocn, "%04u",
	    ocn % 10000);
	history_quota_charge(quota, &transaction, 0);
}

/* Rule: a count is the carrier's own, and fades within days. */
static void
history_quota_usage__time_passes__less(void **state)
{
	struct history_quota quota = { .hour = 0 };

	(void)state;
	charge(&quota, 1510, LARGE);
	uint64_t bytes = history_quota_usage(&quota, "1510", 0).history_bytes;
	assert_true(bytes >= LARGE);
	assert_int_equal(history_quota_usage(&quota, "5678", 0).history_bytes,
	    0);
	assert_in_range(history_quota_usage(&quota, "1510", 24 * HOUR_MS)
			    .history_bytes,
	    bytes / 3, bytes / 2);
}

/* Rule: many small carriers do not make the leader forget a large one. */
static void
history_quota_charge__many__largest_kept(void **state)
{
	struct history_quota quota = { .hour = 0 };

	(void)state;
	charge(&quota, 1510, LARGE);
	for (unsigned ocn = 0; ocn < 1000; ocn++)
		charge(&quota, ocn, 10);
	assert_true(history_quota_usage(&quota, "1510", 0).history_bytes >=
	    LARGE);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(history_quota_usage__time_passes__less),
		cmocka_unit_test(history_quota_charge__many__largest_kept),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
