/*
 * An import prints three warnings of each kind.
 */
#include "unit/unit.h"

#include "e164ctl/warning_limit.h"

/* The kind is the text after the last colon. */
static void
warning_limit_allows__same_kind__three(void **state)
{
	struct warning_limit limit = { .n_kinds = 0 };

	(void)state;
	for (int i = 0; i < 10; i++) {
		char text[64];
		snprintf(text, sizeof text, "%d.e164.example.: cnam: long", i);
		assert_int_equal(warning_limit_allows(&limit, text), i < 3);
	}
	assert_true(warning_limit_allows(&limit,
	    "1.e164.example.: lrn: digits"));
	assert_true(warning_limit_allows(&limit, "no kind"));
}

/* Warnings of more kinds than there is space for are not printed. */
static void
warning_limit_allows__many_kinds__bounded(void **state)
{
	struct warning_limit limit = { .n_kinds = 0 };
	char text[200];

	(void)state;
	for (int i = 0; i < WARNING_KINDS_MAX; i++) {
		snprintf(text, sizeof text, "x: kind %d", i);
		assert_true(warning_limit_allows(&limit, text));
	}
	assert_false(warning_limit_allows(&limit, "x: one more"));
	assert_true(warning_limit_allows(&limit, "x: kind 0"));
	memset(text, 'y', sizeof text);
	text[sizeof text - 1] = '\0';
	limit = (struct warning_limit){ .n_kinds = 0 };
	for (int i = 0; i < 4; i++)
		assert_int_equal(warning_limit_allows(&limit, text), i < 3);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(warning_limit_allows__same_kind__three),
		cmocka_unit_test(warning_limit_allows__many_kinds__bounded),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
