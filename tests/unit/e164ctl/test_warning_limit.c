/*
 * An import prints three warnings of each code.
 */
#include "unit/unit.h"

#include "e164ctl/output/warning_limit.h"

/* Only a code with unprinted warnings gets a summary. */
TEST(warning_limit_allows__same_code__three)
{
	struct warning_limit limit = { .n_tallies = 0 };
	char text[200] = "";

	for (int i = 0; i < 10; i++)
		assert_int_equal(warning_limit_allows(&limit, "a", 0), i < 3);
	assert_true(warning_limit_allows(&limit, "b", 1000));
	warning_limit_add_total(&limit, "a", 10);
	warning_limit_add_total(&limit, "b", 1000);
	FILE *out = fmemopen(text, sizeof text, "w");
	warning_limit_summarize(&limit, out);
	fclose(out);
	assert_string_equal(text, "note: a: 10 in all; see 'e164ctl explain a'\n");
}

/* Warnings of more codes than there is space for are not printed. */
TEST(warning_limit_allows__many_codes__bounded)
{
	struct warning_limit limit = { .n_tallies = 0 };
	char code[200];

	for (int i = 0; i < WARNING_TALLIES_MAX; i++) {
		snprintf(code, sizeof code, "%-100d", i);
		assert_true(warning_limit_allows(&limit, code, 0));
	}
	assert_false(warning_limit_allows(&limit, "one-more", 0));
	assert_true(warning_limit_allows(&limit, code, 0));
}

TEST_MAIN(NULL, NULL)
