/*
 * Every unit test includes this: cmocka and the headers it needs first.
 */
#ifndef UNIT_UNIT_H
#define UNIT_UNIT_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

/* cmocka does not tell the compiler that a failed assertion ends the test. So
 * it would warn of results that a function sets only if it returns true. */
#undef assert_true
#define assert_true(condition)                                                                     \
	((condition) ? (void)0 : (_assert_true(0, #condition, __FILE__, __LINE__), abort()))

/* Ends a test that cannot run here. contrib/check reports the reason. */
#define SKIP_TEST(why)                                                                             \
	do {                                                                                       \
		print_message("skipped: %s\n", why);                                               \
		skip();                                                                            \
	} while (0)

/* Begins a test that needs much data or many rounds. contrib/check without
 * --all leaves it out; builds with sanitizers run it. */
#define SLOW_TEST()                                                                                \
	do {                                                                                       \
		if (getenv("CHECK_QUICK") != NULL)                                                 \
			SKIP_TEST("slow, runs in contrib/check --all");                            \
	} while (0)

/* Two structs have the same in a member, which has no padding: the bytes
 * between members are nobody's. */
#define ASSERT_SAME(a, b, member) assert_memory_equal(&(a)->member, &(b)->member, sizeof(a)->member)

#endif
