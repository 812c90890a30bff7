/*
 * replica/intake/account_quota: carriers that send without end leave space for
 * others.
 */
#include "unit/unit.h"

#include "replica/intake/account_quota.h"

static uint64_t
carrier(unsigned n)
{
	char ocn[] = "AAAA";

	ocn[3] = (char)('A' + n);
	return account_of_carrier(ocn);
}

/* Acquire as much as possible for one carrier. @return messages acquired. */
static unsigned
flood(struct account_quotas *quotas, unsigned n, size_t bytes)
{
	const uint64_t account = carrier(n);
	unsigned acquired = 0;

	while (account_quotas_acquire(quotas, account, bytes))
		acquired++;
	return acquired;
}

/* Rule: all the networks of an IPv6 /48 leave space for others. */
TEST(account_quotas_keep_half__many_networks__others_admitted)
{
	struct account_quotas *quotas = account_quotas_create(2000, 0);
	uint8_t host[16] = { 0 };

	account_quotas_keep_half(quotas);
	do {
		const uint64_t account = account_of_network((struct blob){ host, sizeof host });
		while (account_quotas_acquire(quotas, account, 0))
			continue;
	} while (++host[6] != 0);
	assert_int_equal(flood(quotas, 0, 0), ACCOUNT_QUOTA_FEW);
	account_quotas_destroy(quotas);
}

/* Rule: if twenty OCNs exhaust their quotas, another one gets something, and
 * the authority gets all that is left. */
TEST(account_quotas__many_ocns_flood__others_admitted)
{
	struct account_quotas *quotas = account_quotas_create(4096, 1 << 26);
	unsigned acquired = 0;

	for (unsigned n = 0; n < 20; n++) {
		unsigned own = flood(quotas, n, 100);
		assert_true(own > 0);
		acquired += own;
	}
	assert_true(acquired < 4096);
	while (account_quotas_acquire(quotas, ACCOUNT_AUTHORITY, 100))
		acquired++;
	assert_int_equal(acquired, 4096);
	account_quotas_destroy(quotas);
}

/* Rule: long messages count by their bytes, and released space can be acquired
 * again. */
TEST(account_quotas__long_messages__limited_by_bytes)
{
	struct account_quotas *quotas = account_quotas_create(4096, 3000);
	const uint64_t first = carrier(0);

	assert_int_equal(flood(quotas, 0, 100), 10);
	assert_false(account_quotas_acquire(quotas, first, 100));
	account_quotas_release(quotas, first, 100);
	assert_true(account_quotas_acquire(quotas, first, 100));
	account_quotas_destroy(quotas);
}

TEST_MAIN(NULL, NULL)
