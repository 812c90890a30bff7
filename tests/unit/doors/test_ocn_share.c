/*
 * doors/ocn_share: carriers that send without end leave room for others.
 */
#include "unit/unit.h"

#include "doors/ocn_share.h"

static struct actor
carrier(unsigned n)
{
	struct actor actor = { .role = ROLE_CARRIER, .ocn = "AAAA" };

	actor.ocn[3] = (char)('A' + n);
	return actor;
}

/* Take as much as possible for one carrier. @return messages taken. */
static unsigned
flood(struct ocn_shares *shares, unsigned n, size_t bytes)
{
	const struct actor actor = carrier(n);
	unsigned taken = 0;

	while (ocn_shares_take(shares, &actor, bytes))
		taken++;
	return taken;
}

/* Rule: however many OCNs take all that they get, another one gets something,
 * and the authority gets all that is left. */
static void
ocn_shares__many_ocns_flood__others_taken(void **state)
{
	static const struct actor authority = { .role = ROLE_AUTHORITY };
	struct ocn_shares *shares = ocn_shares_create(4096, 1 << 26);
	unsigned taken = 0;

	(void)state;
	for (unsigned n = 0; n < 20; n++) {
		unsigned own = flood(shares, n, 100);
		assert_true(own > 0);
		taken += own;
	}
	assert_true(taken < 4096);
	while (ocn_shares_take(shares, &authority, 100))
		taken++;
	assert_int_equal(taken, 4096);
	ocn_shares_destroy(shares);
}

/* Rule: long messages count by their bytes, and room that was given back can be
 * taken again. */
static void
ocn_shares__long_messages__limited_by_bytes(void **state)
{
	struct ocn_shares *shares = ocn_shares_create(4096, 3000);
	const struct actor first = carrier(0);

	(void)state;
	assert_int_equal(flood(shares, 0, 100), 10);
	assert_false(ocn_shares_take(shares, &first, 100));
	ocn_shares_give(shares, &first, 100);
	assert_true(ocn_shares_take(shares, &first, 100));
	ocn_shares_destroy(shares);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(ocn_shares__many_ocns_flood__others_taken),
		cmocka_unit_test(ocn_shares__long_messages__limited_by_bytes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
