/*
 * sys/priority: when a thread may interrupt all others.
 */
#include "unit/unit.h"

#include "sys/thread.h"

/* Rule: a flood makes the thread ordinary at the first look. It stays so until
 * it has had a low load for a whole pause. */
static void
urgency_decide__flood__ordinary_until_calm(void **state)
{
	struct urgency urgency = { .is_allowed = true, .n_sharing = 1 };
	uint64_t now_ms = 5000;
	uint64_t cpu_ms = 0;

	(void)state;
	assert_true(urgency_decide(&urgency, now_ms, cpu_ms));
	assert_true(urgency_decide(&urgency, now_ms += 100, cpu_ms += 66));
	for (unsigned i = 0; i < 30; i++)
		assert_false(urgency_decide(&urgency, now_ms += 100,
		    cpu_ms += 67));
	assert_false(urgency_decide(&urgency, now_ms + URGENCY_PAUSE_MS - 1,
	    cpu_ms));
	assert_true(urgency_decide(&urgency, now_ms + URGENCY_PAUSE_MS, cpu_ms));
}

/* Rule: threads that share a processor leave a third of it free together. */
static void
urgency_decide__many_on_one_core__each_has_a_quota(void **state)
{
	struct urgency urgency = { .is_allowed = true, .n_sharing = 16 };

	(void)state;
	assert_true(urgency_decide(&urgency, 100, 4));
	assert_false(urgency_decide(&urgency, 200, 4 + 5));
	assert_false(urgency_decide(&urgency, 199 + 16 * URGENCY_PAUSE_MS, 9));
	assert_true(urgency_decide(&urgency, 200 + 16 * URGENCY_PAUSE_MS, 9));
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(urgency_decide__flood__ordinary_until_calm),
		cmocka_unit_test(
		    urgency_decide__many_on_one_core__each_has_a_quota),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
