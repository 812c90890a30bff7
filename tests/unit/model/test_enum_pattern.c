/*
 * The grammar of NAPTR patterns. Callers run them in their own library, so an
 * accepted pattern must cut every number where the C library cuts it.
 */
#include "unit/unit.h"

#include "model/enum_pattern.h"

#include <regex.h>

static bool
is_accepted(const char *text)
{
	struct enum_pattern pattern;

	return enum_pattern_read(&pattern, blob_of_text(text)) == NULL;
}

TEST(enum_pattern_read__cuts_the_number__accepted)
{
	static const char *const patterns[] = { "^.*$", ".*", "^.*", ".*$", "(.*)", "(^.*$)",
		"^(.+)$", "^\\+(.*)$", "^(\\+?(.*(....)))$", "^\\+1([0-9]{3})([[:digit:]]+)$",
		"^\\+12015550123$", "^\\+123456789012345.*", "^.{16}$", "^(.)(.)(.)(.)(.*)$",
		"^(((((.*)))))$", ".*(.{4})$" };

	for (size_t i = 0; i < sizeof patterns / sizeof *patterns; i++) {
		if (!is_accepted(patterns[i]))
			fail_msg("refused: %s", patterns[i]);
	}
}

TEST(enum_pattern_read__refused__names_the_part)
{
	static const char *const cases[][2] = { { "^$", "is empty" }, { "1$", "begin it with ^" },
		{ "^\\+1", "end it with $" }, { "^1^.*$", "^ only once" },
		{ "^.*$1", "after its $" }, { "^+1.*$", "the plus sign is \\+" },
		{ "^.*.*$", "only one *" }, { "^.?$", "? only" }, { "^.{1,2}$", "{1} to {16}" },
		{ "^[2-9].*$", "class [0-9]" }, { "^(.*$", "not closed" },
		{ "^.*)$", "closes no group" }, { "^(1|2).*$", "have |" }, { "^\\d*$", "is [0-9]" },
		{ "^a$", "a character" }, { "^..................$", "longer" } };
	struct enum_pattern pattern;

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
		const char *error = enum_pattern_read(&pattern, blob_of_text(cases[i][0]));
		if (error == NULL || strstr(error, cases[i][1]) == NULL)
			fail_msg("the error of %s lacks '%s'", cases[i][0], cases[i][1]);
	}
}

TEST(enum_pattern_read__anything_else__refused)
{
	static const char *const patterns[] = { /* only a part of the number */
		"", "^$", "1", "^\\+1", "1$", ".+", "[0-9]*", "\\+.*$",
		/* anchors and the plus sign elsewhere */
		"^^.*$", "^.*$$", "^1^.*$", "^.*$1", "^1\\+.*$", "^+1.*$", "^\\+*.*$",
		/* repetitions */
		"^.*.*$", "^.+[0-9]*$", "^.**$", "^.*?$", "^.?$", "^1*$", "^1{2}$", "^.{0}$",
		"^.{17}$", "^.{100}$", "^.{1,2}$", "^.{}$", "^.{2$", "^.{2}*$", "^.{2}{2}$",
		/* groups */
		"^(.)*$", "^(.)+$", "^(1)?.*$", "^(.){2}$", "^().*$", "(^).*$", "^.*($)", "^(.*$",
		"^.*)$", "^(.)(.)(.)(.)(.)(.*)$", "^(?:.*)$",
		/* other syntax */
		"^(1|2).*$", "^[0-8]*$", "^[^1]*$", "^\\d*$", "^(.)\\1$", "^a$",
		/* more items than a number has characters */
		"^..................$"
	};

	for (size_t i = 0; i < sizeof patterns / sizeof *patterns; i++) {
		if (is_accepted(patterns[i]))
			fail_msg("accepted: %s", patterns[i]);
	}
}

/* A number from 0 to n - 1, by xorshift. */
static unsigned
draw(uint32_t *seed, unsigned n)
{
	*seed ^= *seed << 13;
	*seed ^= *seed >> 17;
	*seed ^= *seed << 5;
	return *seed % n;
}

enum { TOKENS_MAX = 32, TEXT_MAX = 256 };

struct tokens {
	const char *text[TOKENS_MAX];
	unsigned n;
};

/* Draw the anchors and items of a pattern. @return the index of the first item. */
static unsigned
draw_items(struct tokens *out, uint32_t *seed)
{
	static const char *const signs[] = { "\\+", "\\+?", "." };
	static const char *const fixed[] = { "1", "2", ".", "[0-9]", "[[:digit:]]", ".{2}",
		"[0-9]{3}", "[[:digit:]]{1}" };
	static const char *const repeated[] = { ".*", ".*", ".+", "[0-9]*", "[0-9]+",
		"[[:digit:]]*", "[[:digit:]]+" };
	const char *items[TOKENS_MAX];
	unsigned n = 0;

	if (draw(seed, 4) > 0)
		items[n++] = signs[draw(seed, 3)];
	const unsigned n_more = 1 + draw(seed, 5);
	const unsigned repeated_at = draw(seed, n_more + 1);
	for (unsigned i = 0; i < n_more; i++)
		items[n++] = i == repeated_at ? repeated[draw(seed, 7)] : fixed[draw(seed, 8)];
	out->n = 0;
	if (strcmp(items[0], ".*") != 0 || draw(seed, 2) == 0)
		out->text[out->n++] = "^";
	const unsigned first = out->n;
	for (unsigned i = 0; i < n; i++)
		out->text[out->n++] = items[i];
	if (strcmp(items[n - 1], ".*") != 0 || draw(seed, 2) == 0)
		out->text[out->n++] = "$";
	return first;
}

/* Draw a pattern of the grammar, with up to five groups around any of its parts. */
static void
draw_pattern(char out[TEXT_MAX], uint32_t *seed)
{
	unsigned n_opened[TOKENS_MAX] = { 0 };
	unsigned n_closed[TOKENS_MAX] = { 0 };
	struct tokens tokens;

	const unsigned first = draw_items(&tokens, seed);
	const unsigned n_items = tokens.n - first - (tokens.text[tokens.n - 1][0] == '$');
	for (unsigned n = draw(seed, ENUM_PATTERN_GROUPS + 1); n > 0; n--) {
		const unsigned item = first + draw(seed, n_items);
		n_opened[draw(seed, item + 1)]++;
		n_closed[item + draw(seed, tokens.n - item)]++;
	}
	out[0] = '\0';
	for (unsigned i = 0; i < tokens.n; i++) {
		strncat(out, "(((((", n_opened[i]);
		strcat(out, tokens.text[i]);
		strncat(out, ")))))", n_closed[i]);
	}
}

/* @return whether the number matches. */
static bool
compare(
    const char *text, const struct enum_pattern *ours, const regex_t *theirs, const char *number)
{
	struct blob groups[ENUM_PATTERN_GROUPS];
	regmatch_t at[1 + ENUM_PATTERN_GROUPS];

	const bool matches = regexec(theirs, number, 1 + ours->n_groups, at, 0) == 0;
	if (enum_pattern_match(groups, ours, blob_of_text(number)) != matches)
		fail_msg("%s, %s: only one side matches", text, number);
	if (!matches)
		return false;
	if (at[0].rm_so != 0 || (size_t)at[0].rm_eo != strlen(number))
		fail_msg("%s, %s: only a part matches", text, number);
	for (unsigned i = 0; i < ours->n_groups; i++) {
		if ((const char *)groups[i].data != number + at[i + 1].rm_so ||
		    groups[i].len != (size_t)(at[i + 1].rm_eo - at[i + 1].rm_so))
			fail_msg("%s, %s: group %u differs", text, number, i + 1);
	}
	return true;
}

TEST(enum_pattern_match__generated_patterns__as_the_c_library)
{
	enum { PATTERNS = 5000, DIGITS_MAX = 15 };
	uint32_t seed = 6116;
	unsigned n_matches = 0;

	for (unsigned i = 0; i < PATTERNS; i++) {
		struct enum_pattern ours;
		char text[TEXT_MAX];
		regex_t theirs;

		draw_pattern(text, &seed);
		if (enum_pattern_read(&ours, blob_of_text(text)) != NULL)
			fail_msg("refused: %s", text);
		assert_int_equal(regcomp(&theirs, text, REG_EXTENDED), 0);
		assert_int_equal(ours.n_groups, theirs.re_nsub);
		for (unsigned len = 1; len <= DIGITS_MAX; len++) {
			char number[1 + DIGITS_MAX + 1] = "+";
			for (unsigned k = 1; k <= len; k++)
				number[k] = (char)('1' + draw(&seed, 2));
			n_matches += compare(text, &ours, &theirs, number);
		}
		regfree(&theirs);
	}
	assert_true(n_matches > 2 * PATTERNS); /* or the groups were hardly compared */
}

TEST_MAIN(NULL, NULL)
