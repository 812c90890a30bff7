/*
 * Numbers and blocks as people type them, and their names in the zone.
 */
#include "unit/unit.h"

#include "model/subject.h"

#include "base/check.h"

#include <string.h>

static const struct dname zone = { .bytes = "\4e164\7example", .len = 14 };

static void
assert_name(const char *text, const char *label, const char *top, const char *expected)
{
	struct subject subject;
	struct dname found;
	char name[NAME_TEXT_MAX];

	require(subject_parse(&subject, text, strlen(text)) == OK);
	const struct owner owner = subject_owner(subject, label, top);
	require(owner_to_dname(&found, owner_blob(&owner), &zone) == OK);
	assert_string_equal(dname_format(name, sizeof name, &found), expected);
}

/* RFC 6116 3.2: digits reversed and dotted; a block is a wildcard. */
TEST(subject_owner__number_and_block__names_of_the_zone)
{
	assert_name("+1 201", "", "", "1.0.2.1.e164.example.");
	assert_name("1201*", "", "", "*.1.0.2.1.e164.example.");
	assert_name("1201", "_pin", "", "_pin.1.0.2.1.e164.example.");
	assert_name("1201*", "", "w", "*.1.0.2.1.w.e164.example.");
}

TEST(subject_parse__what_people_type__one_title)
{
	struct subject subject;
	char text[SUBJECT_TEXT];

	assert_int_equal(
	    subject_parse(&subject, "+1 (201) 555-0123", strlen("+1 (201) 555-0123")), OK);
	assert_false(subject.is_block);
	assert_string_equal(subject_format(text, subject), "+12015550123");
	assert_int_equal(
	    subject_parse(&subject, "123456789012345*", strlen("123456789012345*")), OK);
	assert_true(subject.is_block);
	assert_string_equal(subject_format(text, subject), "+123456789012345*");
}

TEST(subject_parse__neither_number_nor_prefix__refused)
{
	static const char *const bad[] = { "", "*", "x", "12a", "1*2", "12**", "1234567890123456" };

	for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) {
		struct subject subject;
		assert_int_not_equal(subject_parse(&subject, bad[i], strlen(bad[i])), OK);
	}
}

TEST_MAIN(NULL, NULL)
