/*
 * base/sys/thread: when a thread may interrupt all others.
 */
#include "unit/unit.h"

#include "base/sys/thread.h"

/* Rule: a flood makes the thread ordinary at the first look. It stays so until
 * it has had a low load for a whole pause. */
static void
realtime_decide__flood__ordinary_until_calm(void **state)
{
	struct realtime realtime = { .is_allowed = true, .n_sharing = 1 };
	uint64_t now_ms = 5000;
	uint64_t cpu_ms = 0;

	(void)state;
	assert_true(realtime_decide(&realtime, now_ms, cpu_ms));
	assert_true(realtime_decide(&realtime, now_ms += 100, cpu_ms += 66));
	for (unsigned i = 0; i < 30; i++)
		assert_false(realtime_decide(&realtime, now_ms += 100, cpu_ms += 67));
	assert_false(realtime_decide(&realtime, now_ms + REALTIME_PAUSE_MS - 1, cpu_ms));
	assert_true(realtime_decide(&realtime, now_ms + REALTIME_PAUSE_MS, cpu_ms));
}

/* Rule: threads that share a processor leave a third of it free together. */
static void
realtime_decide__many_on_one_core__each_has_a_quota(void **state)
{
	struct realtime realtime = { .is_allowed = true, .n_sharing = 16 };

	(void)state;
	assert_true(realtime_decide(&realtime, 100, 4));
	assert_false(realtime_decide(&realtime, 200, 4 + 5));
	assert_false(realtime_decide(&realtime, 199 + 16 * REALTIME_PAUSE_MS, 9));
	assert_true(realtime_decide(&realtime, 200 + 16 * REALTIME_PAUSE_MS, 9));
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(realtime_decide__flood__ordinary_until_calm),
		cmocka_unit_test(realtime_decide__many_on_one_core__each_has_a_quota),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
