/*
 * How much a test tries. `make check` is for everyday work and takes a sample
 * of what repeats itself: seeds, crashes, damaged inputs. With CHECK_ALL in the
 * environment, as contrib/check --all sets it, tests try everything.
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

#endif
