/*
 * monitor_is_low: when a disk or an image counts as nearly full.
 */
#include "unit/unit.h"

#include "replica/monitor.h"

/* Rule: low begins below what is needed, and ends with an eighth more. */
static void
monitor_is_low__too_little__low_until_an_eighth_more(void **state)
{
	(void)state;
	assert_false(monitor_is_low(false, 800, 800));
	assert_true(monitor_is_low(false, 799, 800));
	assert_true(monitor_is_low(true, 899, 800));
	assert_false(monitor_is_low(true, 900, 800));
}

/* Rule: while changes are refused, less space is needed. That alone does not
 * end the low condition, or it would flap. */
static void
monitor_is_low__around_the_mark__one_change(void **state)
{
	unsigned n_changes = 0;
	bool is_low = false;

	(void)state;
	for (unsigned i = 0; i < 100; i++) {
		bool was_low = is_low;
		is_low = monitor_is_low(was_low, 750 + i % 5, was_low ? 700 : 800);
		n_changes += is_low != was_low;
	}
	assert_int_equal(n_changes, 1);
	assert_true(is_low);
}

/* Rule: the current need for space counts, not that at the start of the shortage. */
static void
monitor_is_low__need_changes__counts(void **state)
{
	(void)state;
	assert_true(monitor_is_low(true, 900, 1000));
	assert_false(monitor_is_low(true, 1125, 1000));
	assert_false(monitor_is_low(true, 680, 410));
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(monitor_is_low__too_little__low_until_an_eighth_more),
		cmocka_unit_test(monitor_is_low__around_the_mark__one_change),
		cmocka_unit_test(monitor_is_low__need_changes__counts),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
