/*
 * base/sys/fd_exhaustion: what the log says when no clients can be accepted.
 */
#include "unit/unit.h"

#include "base/sys/fd_exhaustion.h"

/* Rule: one line when exhaustion begins, and one with a count when it ends. */
TEST(fd_exhaustion__many_failures__two_lines)
{
	struct fd_exhaustion exhaustion = { 0 };

	assert_int_equal(fd_exhaustion_end(&exhaustion, 5000), 0);
	assert_true(fd_exhaustion_count(&exhaustion, 5000));
	for (uint64_t ms = 5100; ms <= 9000; ms += 100)
		assert_false(fd_exhaustion_count(&exhaustion, ms));
	assert_int_equal(fd_exhaustion_end(&exhaustion, 10000), 41);
	assert_int_equal(fd_exhaustion_end(&exhaustion, 10000), 0);
	assert_true(fd_exhaustion_count(&exhaustion, 10001));
}

/* Rule: a client that replaces one that left does not end the
 * exhaustion. */
TEST(fd_exhaustion__successes_between_failures__goes_on)
{
	struct fd_exhaustion exhaustion = { 0 };

	assert_true(fd_exhaustion_count(&exhaustion, 100));
	for (uint64_t ms = 200; ms < 9000; ms += 900) {
		assert_int_equal(fd_exhaustion_end(&exhaustion, ms), 0);
		assert_false(fd_exhaustion_count(&exhaustion, ms));
	}
}

TEST_MAIN(NULL, NULL)
