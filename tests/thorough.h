/*
 * How much a test tries. `make check` is for everyday work and takes a sample
 * of what repeats itself: seeds, crashes, damaged inputs. With CHECK_ALL in the
 * environment, as contrib/check --all sets it, tests try much more. The slowest
 * ones try the most only if CHECK_LONG is set too, as by contrib/check --long.
 */
#ifndef TESTS_THOROUGH_H
#define TESTS_THOROUGH_H

#include <stdbool.h>
#include <stdlib.h>

enum { TEST_SKIPPED = 77 }; /* exit code, for automake */

static inline bool
is_thorough(void)
{
	return getenv("CHECK_ALL") != NULL;
}

static inline bool
is_long_check(void)
{
	return is_thorough() && getenv("CHECK_LONG") != NULL;
}

/* Return the size that is meant for this kind of run. */
static inline unsigned
sample_size(unsigned everyday, unsigned thorough, unsigned long_check)
{
	if (is_long_check())
		return long_check;
	return is_thorough() ? thorough : everyday;
}

#endif
