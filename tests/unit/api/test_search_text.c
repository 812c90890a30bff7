/*
 * api/numbers/search_text: its shortcuts give the same result as folding the whole text.
 */
#include "unit/unit.h"

#include "api/numbers/search_text.h"
#include "base/fold.h"
#include "unit/random.h"

#include <utf8proc.h>

/* Compare with a plain search in the folded text. @return whether the part was found. */
static bool
expect_as_folded(const char *text, const char *typed)
{
	char *folded = text_fold(blob_of_text(text));
	char *part = text_fold(blob_of_text(typed));
	const bool is_in = folded != NULL && strstr(folded, part) != NULL;

	if (search_text_is_in(blob_of_text(text), part) != is_in)
		fail_msg("'%s' is wrongly %s in '%s'", part, is_in ? "missed" : "found", text);
	assert_true(!is_in || search_text_may_be_in(blob_of_text(text), part));
	free(part);
	free(folded);
	return is_in;
}

TEST(search_text_is_in__each_letter__found_as_folded)
{
	for (utf8proc_int32_t c = 1; c < 0x900; c++) {
		uint8_t letter[5] = { 0 };
		char text[16];
		(void)utf8proc_encode_char(c, letter);
		snprintf(text, sizeof text, "X%sy", (const char *)letter);
		assert_true(expect_as_folded(text, text));
		(void)expect_as_folded(text, "xy");
		(void)expect_as_folded(text, "xay");
	}
}

TEST(search_text_is_in__random_texts__as_folded)
{
	/* '@' and '`' differ only in the bit that tells the case of a letter. The last two pieces
	 * are not UTF-8, and so appear only in texts. */
	static const char *const pieces[] = { "a", "A", "s", "S", "@", "`", "0", "ä", "ß", "Ł", "я",
		"\xcc\x88", "\xc3", "\xc1\xa1" };
	enum { ASCII = 7, LATIN = 10, VALID = 12, ALL = 14 };
	static const unsigned alphabets[] = { ASCII, LATIN, VALID, ALL };
	struct random random = random_make(1);
	unsigned n_found = 0;

	for (unsigned round = 0; round < 20000; round++) {
		const unsigned n_pieces = alphabets[round % 4];
		char text[600] = "";
		char typed[16] = "";
		char *end = text;
		for (unsigned n = random_below(&random, round % 101 == 0 ? 290 : 40); n > 0; n--)
			end = stpcpy(end, pieces[random_below(&random, n_pieces)]);
		end = typed;
		for (unsigned n = random_below(&random, 5); n > 0; n--)
			end = stpcpy(
			    end, pieces[random_below(&random, n_pieces < ALL ? n_pieces : VALID)]);
		n_found += expect_as_folded(text, typed);
	}
	assert_in_range(n_found, 4000, 16000);
}

TEST_MAIN(NULL, NULL)
