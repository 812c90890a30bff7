/*
 * model/error_code: the table of error codes.
 */
#include "unit/unit.h"

#include "model/error_code.h"

/* Rule: the columns of error_code.def, by number. */
TEST(error_code_text__every_row__as_in_the_table)
{
	static const struct {
		enum error_code error_code;
		const char *id;
		uint16_t rcode;
		const char *text;
	} rows[] = {
#define ERROR_CODE(code, id, rcode, text, meaning, action) { ERROR_CODE_##code, id, rcode, text },
#include "model/error_code.def"
#undef ERROR_CODE
	};

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		assert_int_equal(rows[i].error_code, i);
		assert_string_equal(error_code_id(rows[i].error_code), rows[i].id);
		assert_string_equal(error_code_text(rows[i].error_code), rows[i].text);
		assert_int_equal(error_code_rcode(rows[i].error_code), rows[i].rcode);
	}
}

/* Rule: only ERROR_CODE_NONE is NOERROR; all others are RCODEs of RFC 2136
 * 2.2. */
TEST(error_code_rcode__every_row__refusal_but_none)
{
	assert_int_equal(error_code_rcode(ERROR_CODE_NONE), 0);
	for (unsigned i = 1; i < ERROR_CODE_COUNT; i++) {
		uint16_t rcode = error_code_rcode((enum error_code)i);
		assert_true(rcode >= 1 && rcode <= 10);
	}
}

/* Rule: a number from a newer registrar has a text, too. */
TEST(error_code_text__no_error_code__words_and_refused)
{
	assert_string_equal(error_code_id((enum error_code)ERROR_CODE_COUNT), "unknown");
	assert_string_not_equal(error_code_text((enum error_code)65535), "");
	assert_int_equal(error_code_rcode((enum error_code)65535), 5);
}

TEST_MAIN(NULL, NULL)
