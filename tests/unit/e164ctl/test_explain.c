/*
 * Ids of events (base/sys/log.def) and errors (model/error_code.def), which
 * `e164ctl explain` and the manual list together.
 */
#include "unit/unit.h"

#include "base/text.h"

struct row {
	const char *id;
	const char *text;
	const char *meaning;
	const char *action;
};

static const struct row rows[] = {
#define EVENT(code, id, level, from, text, meaning, action) { id, text, meaning, action },
#include "base/sys/log.def"
#undef EVENT
#define ERROR_CODE(code, id, rcode, text, meaning, action) { id, text, meaning, action },
#include "model/error_code.def"
#undef ERROR_CODE
#define WARNING_CODE(code, id, text, meaning, action) { id, text, meaning, action },
#include "model/warning_code.def"
#undef WARNING_CODE
};

enum { ROWS = sizeof rows / sizeof rows[0] };

/* Ids are typed by people: lower case and hyphens, short enough for the list,
 * and unique. */
TEST(ids__every_row__short_and_unique)
{
	for (size_t i = 0; i < ROWS; i++) {
		size_t len = strlen(rows[i].id);
		assert_in_range(len, 3, 21);
		assert_int_equal(len, strspn(rows[i].id, "abcdefghijklmnopqrstuvwxyz0123456789-"));
		for (size_t j = 0; j < i; j++)
			assert_string_not_equal(rows[i].id, rows[j].id);
	}
}

/* Each has a meaning and an action, in sentences that fit a terminal. */
TEST(words__every_row__sentences)
{
	for (size_t i = 0; i < ROWS; i++) {
		const char *const words[] = { rows[i].meaning, rows[i].action };
		assert_true(strlen(rows[i].text) > 3);
		for (size_t j = 0; j < 2; j++) {
			const char *c = words[j];
			assert_true(strlen(c) > 5);
			assert_int_equal(c[strlen(c) - 1], '.');
			while (*c != '\0') {
				size_t len = strcspn(c, "\n");
				assert_true(len < 78);
				c += len + (c[len] == '\n');
			}
		}
	}
}

/* Braces in a text enclose a key. */
TEST(fields__every_text__closed)
{
	for (size_t i = 0; i < ROWS; i++) {
		const char *c = rows[i].text;
		while ((c = strchr(c, '{')) != NULL) {
			size_t len = strspn(c + 1, "abcdefghijklmnopqrstuvwxyz_");
			assert_true(len > 0);
			assert_int_equal(c[1 + len], '}');
			c += len;
		}
	}
}

/* Levenshtein distance, in which a swap of neighbors is one step. */
TEST(spelling_distance__words__steps)
{
	static char word[SPELLING_MAX + 2];

	assert_int_equal(spelling_distance("ready", 5, "ready", 5), 0);
	assert_int_equal(spelling_distance("raedy", 5, "ready", 5), 1);
	assert_int_equal(spelling_distance("redy", 4, "ready", 5), 1);
	assert_int_equal(spelling_distance("kitten", 6, "sitting", 7), 3);
	assert_int_equal(spelling_distance("", 0, "ready", 5), 5);
	memset(word, 'x', SPELLING_MAX + 1);
	assert_int_equal(spelling_distance(word, SPELLING_MAX + 1, "x", 1), SPELLING_MAX);
	assert_int_equal(spelling_distance(word, SPELLING_MAX, word, SPELLING_MAX), 0);
}

TEST_MAIN(NULL, NULL)
