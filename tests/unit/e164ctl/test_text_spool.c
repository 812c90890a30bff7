/*
 * A spool returns its texts in their order, from memory or from its file.
 */
#include "unit/unit.h"

#include "e164ctl/text_spool.h"

/* Only a long sequence needs a file, and then the memory stops growing. */
TEST(text_spool_next__short_or_long__same_texts)
{
	for (unsigned n = 2; n <= 200000; n *= 10) {
		struct text_spool spool = { .file = NULL };
		char text[16];
		for (unsigned i = 0; i < n; i++) {
			(void)snprintf(text, sizeof text, "%u\n", i);
			text_spool_add(&spool, text);
			text_spool_add(&spool, "");
		}
		assert_true(text_spool_rewind(&spool));
		assert_int_equal(spool.file != NULL, n == 200000);
		assert_true(spool.cap < 1000000);
		for (unsigned i = 0; i < n; i++) {
			(void)snprintf(text, sizeof text, "%u\n", i);
			assert_string_equal(text_spool_next(&spool), text);
			assert_string_equal(text_spool_next(&spool), "");
		}
		text_spool_close(&spool);
	}
}

/* A full disk is noticed before the first text is read. */
TEST(text_spool_rewind__full_disk__fails)
{
	struct text_spool spool = { .file = fopen("/dev/full", "w+") };

	assert_non_null(spool.file);
	text_spool_add(&spool, "+12015550100");
	assert_false(text_spool_rewind(&spool));
	assert_null(text_spool_next(&spool));
	text_spool_close(&spool);
}

TEST_MAIN(NULL, NULL)
