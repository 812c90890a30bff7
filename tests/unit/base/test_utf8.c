/*
 * Characters that are shown, and those that do something instead.
 */
#include "unit/unit.h"

#include "base/reason.h"
#include "base/text.h"

#include <string.h>

static size_t
shown(const char *text)
{
	return utf8_printable_length((const uint8_t *)text, strlen(text));
}

/* ECMA-48: a terminal takes U+009B for "escape [". */
TEST(utf8_printable_length__controls__0)
{
	static const char *const bad[] = { "\033[2J", "\n", "\177", "\302\200", "\302\2332J",
		"\302\237",
		("\233"
		 "2J") };

	for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++)
		assert_int_equal(shown(bad[i]), 0);
}

/* Unicode TR 36 3.2: U+202E makes the rest of a line run backwards. */
TEST(utf8_printable_length__directions_and_line_ends__0)
{
	static const char *const bad[] = { "\342\200\250", "\342\200\252", "\342\200\256",
		"\342\201\246", "\342\201\251" };

	for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++)
		assert_int_equal(shown(bad[i]), 0);
}

TEST(utf8_printable_length__letters__as_long_as_they_are)
{
	assert_int_equal(shown("a"), 1);
	assert_int_equal(shown("\302\240"), 2);
	assert_int_equal(shown("\303\274"), 2);
	assert_int_equal(shown("\342\200\247"), 3);
	assert_int_equal(shown("\342\200\257"), 3);
	assert_int_equal(shown("\342\202\254"), 3);
	assert_int_equal(shown("\360\237\223\236"), 4);
}

/* A reason may quote anybody, and goes to terminals and logs. */
TEST(reason_set__text_from_outside__only_shown)
{
	struct reason reason;

	reason_set(&reason, "%s", "a\302\2332J\n\303\274\342\200\256\377b");
	assert_string_equal(reason.text, "a??2J?\303\274????b");
}

TEST_MAIN(NULL, NULL)
