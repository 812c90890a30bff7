/*
 * replica/intake/ocn_quota: carriers that send without end leave space for
 * others.
 */
#include "unit/unit.h"

#include "replica/intake/ocn_quota.h"

static struct actor
carrier(unsigned n)
{
	struct actor actor = { .role = ROLE_CARRIER, .ocn = "AAAA" };

	actor.ocn[3] = (char)('A' + n);
	return actor;
}

/* Acquire as much as possible for one carrier. @return messages acquired. */
static unsigned
flood(struct ocn_quotas *quotas, unsigned n, size_t bytes)
{
	const struct actor actor = carrier(n);
	unsigned acquired = 0;

	while (ocn_quotas_acquire(quotas, &actor, bytes))
		acquired++;
	return acquired;
}

/* Rule: however many OCNs exhaust their quotas, another one gets something, and
 * the authority gets all that is left. */
static void
ocn_quotas__many_ocns_flood__others_admitted(void **state)
{
	static const struct actor authority = { .role = ROLE_AUTHORITY };
	struct ocn_quotas *quotas = ocn_quotas_create(4096, 1 << 26);
	unsigned acquired = 0;

	(void)state;
	for (unsigned n = 0; n < 20; n++) {
		unsigned own = flood(quotas, n, 100);
		assert_true(own > 0);
		acquired += own;
	}
	assert_true(acquired < 4096);
	while (ocn_quotas_acquire(quotas, &authority, 100))
		acquired++;
	assert_int_equal(acquired, 4096);
	ocn_quotas_destroy(quotas);
}

/* Rule: long messages count by their bytes, and released space can be acquired
 * again. */
static void
ocn_quotas__long_messages__limited_by_bytes(void **state)
{
	struct ocn_quotas *quotas = ocn_quotas_create(4096, 3000);
	const struct actor first = carrier(0);

	(void)state;
	assert_int_equal(flood(quotas, 0, 100), 10);
	assert_false(ocn_quotas_acquire(quotas, &first, 100));
	ocn_quotas_release(quotas, &first, 100);
	assert_true(ocn_quotas_acquire(quotas, &first, 100));
	ocn_quotas_destroy(quotas);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(ocn_quotas__many_ocns_flood__others_admitted),
		cmocka_unit_test(ocn_quotas__long_messages__limited_by_bytes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
