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
static void
history_quota_usage__time_passes__less(void **state)
{
	const uint64_t one = account_of_carrier("1510");

	assert_true(waste(*state, &carrier, one, LARGE));
	uint64_t bytes = history_quota_usage(*state, one).history_bytes;
	assert_true(bytes >= LARGE);
	assert_int_equal(history_quota_usage(*state, account_of_carrier("5678")).history_bytes, 0);
	history_quota_advance(*state, 24 * HOUR_MS);
	assert_in_range(history_quota_usage(*state, one).history_bytes, bytes / 3, bytes / 2);
}

/* Rule: a carrier's refusals are limited, and do not stop its changes. */
static void
history_quota_throttles__many_refusals__only_those(void **state)
{
	const uint64_t one = account_of_carrier("1510");
	const struct outcome change = { .account = one, .transaction.n_changes = 1 };

	assert_true(waste(*state, &carrier, one, LARGE));
	assert_false(waste(*state, &carrier, one, 0));
	assert_false(history_quota_throttles(*state, &carrier, &change, 0));
	history_quota_advance(*state, HOUR_MS);
	assert_true(waste(*state, &carrier, one, 0));
}

/* Rule: more numbers than entries get no more quotas, and cost carriers
 * nothing. */
static void
history_quota_throttles__many_numbers__bounded(void **state)
{
	enum { ENTRIES = HISTORY_QUOTA_SETS * HISTORY_QUOTA_WAYS };
	const uint64_t first = account_of_subscriber((struct tn){ 0 });
	unsigned n = 0;

	for (unsigned i = 0; i < 4 * ENTRIES; i++)
		n += waste(*state, &subscriber, first ^ i, HISTORY_QUOTA_SUBSCRIBER);
	assert_int_equal(n, ENTRIES);
	assert_int_equal(history_quota_usage(*state, account_of_carrier("1510")).wasted_bytes, 0);
}

/* Rule: a carrier's usage does not reveal the contacts of another's number. */
static void
history_quota_charge__hidden_recipients__free(void **state)
{
	struct outcome outcome = { .account = account_of_carrier("1510"),
		.transaction.recipients.len = LARGE,
		.has_hidden_recipients = true };

	history_quota_charge(*state, &carrier, &outcome);
	history_quota_commit(*state);
	assert_true(history_quota_usage(*state, outcome.account).wasted_bytes < LARGE);
	outcome.has_hidden_recipients = false;
	history_quota_charge(*state, &carrier, &outcome);
	assert_true(history_quota_usage(*state, outcome.account).wasted_bytes > LARGE);
}

int
main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, teardown)
	const struct CMUnitTest tests[] = {
		TEST(history_quota_usage__time_passes__less),
		TEST(history_quota_throttles__many_refusals__only_those),
		TEST(history_quota_throttles__many_numbers__bounded),
		TEST(history_quota_charge__hidden_recipients__free),
	};
#undef TEST
	return cmocka_run_group_tests(tests, NULL, NULL);
}
