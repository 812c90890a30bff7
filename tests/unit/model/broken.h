/*
 * Lets a test see an assertion fail, by replacing check_fail.
 */
#ifndef UNIT_MODEL_BROKEN_H
#define UNIT_MODEL_BROKEN_H

#include "unit/unit.h"

#include "base/check.h"

static jmp_buf broken_jump;
static bool is_broken_expected;

_Noreturn void
check_fail(const char *kind, const char *what, const char *file, int line)
{
	if (is_broken_expected)
		longjmp(broken_jump, 1);
	fprintf(stderr, "%s:%d: %s: %s\n", file, line, kind, what);
	abort();
}

/* The call must fail an assertion. */
#define ASSERT_BROKEN(call)                                                                        \
	do {                                                                                       \
		is_broken_expected = true;                                                         \
		if (setjmp(broken_jump) == 0) {                                                    \
			call;                                                                      \
			fail_msg("no assertion failed");                                           \
		}                                                                                  \
		is_broken_expected = false;                                                        \
	} while (0)

#endif
