/*
 * replica/history_quota: what each account has written lately, and who is
 * throttled for it.
 */
#include "unit/unit.h"

#include "model/account.h"
#include "replica/history_quota.h"

enum { HOUR_MS = 3600 * 1000, LARGE = HISTORY_QUOTA_WASTE_MIN };

static const struct request carrier = { .actor.role = ROLE_CARRIER };
static const struct request subscriber = { .actor.role = ROLE_NONE };

static int
setup(void **state)
{
	*state = history_quota_create(UINT64_C(0x9e3779b97f4a7c15), 1);
	return 0;
}

static int
teardown(void **state)
{
	history_quota_destroy(*state);
	return 0;
}

#define FIXTURE setup, teardown, struct history_quota *quota

/* Send a request without effect, on a full disk. @return false: throttled. */
static bool
waste(struct history_quota *quota, const struct request *request, uint64_t account, size_t len)
{
	const struct outcome outcome = { .account = account, .transaction.events.len = len };

	if (history_quota_throttles(quota, request, &outcome, 0))
		return false;
	history_quota_charge(quota, request, &outcome);
	history_quota_commit(quota);
	return true;
}

/* Rule: a count is the carrier's own, and fades within days. */
TEST(history_quota_usage__time_passes__less, FIXTURE)
{
	const uint64_t one = account_of_carrier("1510");

	assert_true(waste(quota, &carrier, one, LARGE));
	uint64_t bytes = history_quota_usage(quota, one).history_bytes;
	assert_true(bytes >= LARGE);
	assert_int_equal(history_quota_usage(quota, account_of_carrier("5678")).history_bytes, 0);
	history_quota_advance(quota, 24 * HOUR_MS);
	assert_in_range(history_quota_usage(quota, one).history_bytes, bytes / 3, bytes / 2);
}

/* Rule: a carrier's refusals are limited, and do not stop its changes. */
TEST(history_quota_throttles__many_refusals__only_those, FIXTURE)
{
	const uint64_t one = account_of_carrier("1510");
	const struct outcome change = { .account = one, .transaction.n_changes = 1 };

	assert_true(waste(quota, &carrier, one, LARGE));
	assert_false(waste(quota, &carrier, one, 0));
	assert_false(history_quota_throttles(quota, &carrier, &change, 0));
	history_quota_advance(quota, HOUR_MS);
	assert_true(waste(quota, &carrier, one, 0));
}

/* Rule: more numbers than entries get no more quotas, and cost carriers
 * nothing. */
TEST(history_quota_throttles__many_numbers__bounded, FIXTURE)
{
	enum { ENTRIES = HISTORY_QUOTA_SETS * HISTORY_QUOTA_WAYS };
	const uint64_t first = account_of_subscriber((struct tn){ 0 });
	unsigned n = 0;

	for (unsigned i = 0; i < 4 * ENTRIES; i++)
		n += waste(quota, &subscriber, first ^ i, HISTORY_QUOTA_SUBSCRIBER);
	assert_int_equal(n, ENTRIES);
	assert_int_equal(history_quota_usage(quota, account_of_carrier("1510")).wasted_bytes, 0);
}

/* Rule: a carrier's usage does not reveal the contacts of another's number. */
TEST(history_quota_charge__hidden_recipients__free, FIXTURE)
{
	struct outcome outcome = { .account = account_of_carrier("1510"),
		.transaction.recipients.len = LARGE,
		.has_hidden_recipients = true };

	history_quota_charge(quota, &carrier, &outcome);
	history_quota_commit(quota);
	assert_true(history_quota_usage(quota, outcome.account).wasted_bytes < LARGE);
	outcome.has_hidden_recipients = false;
	history_quota_charge(quota, &carrier, &outcome);
	assert_true(history_quota_usage(quota, outcome.account).wasted_bytes > LARGE);
}

TEST_MAIN(NULL, NULL)
