/*
 * Every unit test includes this: cmocka, the headers it needs first, and the macros that define
 * tests.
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

/*
 * Define a test and add it to its program. The body follows, as that of a function does. Tests run
 * in the order in which they stand in the file.
 *
 *	TEST(name)
 *	TEST(name, set_up, tear_down)
 *	TEST(name, set_up, tear_down, struct fixture *fixture)
 *
 * The two functions run before and after the test, and either may be NULL. In the last form, the
 * body gets as its parameter what set_up has stored in *state. A file names the arguments that its
 * tests share once, in a macro: TEST(name, FIXTURE).
 */
#define TEST(...) UNIT_FIFTH(__VA_ARGS__, UNIT_TEST, UNIT_NO_PARAMETER, , UNIT_PLAIN, )(__VA_ARGS__)

/* Define main, at the end of the file. The two functions run once, before the first test and after
 * the last, and either may be NULL. */
#define TEST_MAIN(set_up, tear_down)                                                               \
	int main(void)                                                                             \
	{                                                                                          \
		const struct unit_list *list = unit_list();                                        \
		return _cmocka_run_group_tests("tests", list->tests, list->n, set_up, tear_down);  \
	}

#define UNIT_FIFTH(a, b, c, d, fifth, ...) fifth
#define UNIT_PLAIN(name) UNIT_NO_PARAMETER(name, NULL, NULL)
#define UNIT_NO_PARAMETER(name, set_up, tear_down)                                                 \
	UNIT_TEST(name, set_up, tear_down, void *unit_unused)

/* Only a priority defines the order of constructors. Priorities up to 100 are reserved. */
#define UNIT_TEST(name, set_up, tear_down, parameter)                                              \
	static void name(parameter);                                                               \
	static void name##_run(void **state)                                                       \
	{                                                                                          \
		name(*state);                                                                      \
	}                                                                                          \
	__attribute__((constructor(100 + __LINE__))) static void name##_add(void)                  \
	{                                                                                          \
		unit_add((struct CMUnitTest){ #name, name##_run, set_up, tear_down, NULL });       \
	}                                                                                          \
	static void name(__attribute__((unused)) parameter)

enum { UNIT_TESTS_MAX = 256 };

struct unit_list {
	struct CMUnitTest tests[UNIT_TESTS_MAX];
	size_t n;
};

/* Return the tests that this file has defined. */
static inline struct unit_list *
unit_list(void)
{
	static struct unit_list list;

	return &list;
}

/* Append a test to that list. */
static inline void
unit_add(struct CMUnitTest test)
{
	struct unit_list *list = unit_list();

	if (list->n == UNIT_TESTS_MAX) {
		fprintf(stderr, "%s: a file has at most %d tests; split it\n", test.name,
		    UNIT_TESTS_MAX);
		abort();
	}
	list->tests[list->n++] = test;
}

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

/* Begins a test that needs much data or many rounds. contrib/check leaves it
 * out without --all, and in the build with sanitizers without --long. */
#define SLOW_TEST()                                                                                \
	do {                                                                                       \
		if (getenv("CHECK_QUICK") != NULL)                                                 \
			SKIP_TEST("slow, runs in the part unit of contrib/check --all");           \
	} while (0)

/* Two structs have the same in a member, which has no padding: the bytes
 * between members are nobody's. */
#define ASSERT_SAME(a, b, member) assert_memory_equal(&(a)->member, &(b)->member, sizeof(a)->member)

#endif
