/* Compares two names of subscribers word by word (subscriber_name.h). */
#include "model/subscriber_name.h"

#include "base/fold.h"
#include "base/text.h"

#include <stdlib.h>
#include <string.h>

enum { TYPO_WORD_MIN = 5 }; /* bytes */

/* The folded words that unrelated names often share: legal forms, titles and particles. */
static const char *const common_words[] = { "ab", "ag", "aps", "as", "bv", "co", "company", "corp",
	"gbr", "gmbh", "inc", "kg", "limited", "llc", "llp", "ltd", "nv", "oy", "plc", "pty", "sa",
	"sarl", "sas", "sl", "sp", "spa", "srl", "ug", "dr", "family", "familie", "frau", "herr",
	"jr", "miss", "mme", "mr", "mrs", "ms", "prof", "sr", "and", "da", "de", "del", "den",
	"der", "di", "du", "et", "la", "le", "of", "the", "und", "van", "von" };

/* Whether a byte of a folded text belongs to a word. All characters beyond ASCII do. */
static bool
is_word_byte(char c)
{
	return (uint8_t)c >= 0x80 || (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9');
}

/* Take the next word from a folded text. @return the word, which is empty at the end. */
static struct blob
next_word(const char **text)
{
	while (**text != '\0' && !is_word_byte(**text))
		++*text;
	const char *start = *text;
	while (is_word_byte(**text))
		++*text;
	return (struct blob){ (const uint8_t *)start, (size_t)(*text - start) };
}

static bool
is_distinctive(struct blob word)
{
	for (size_t i = 0; i < sizeof common_words / sizeof common_words[0]; i++) {
		if (blob_is(word, common_words[i]))
			return false;
	}
	return word.len > 1;
}

/* Whether two words differ at most by a typing error. Short names, such as "Dan" and "Jan", often
 * differ by one letter, so they must be equal. */
static bool
are_alike(struct blob a, struct blob b)
{
	return blob_equal(a, b) ||
	    (a.len >= TYPO_WORD_MIN && b.len >= TYPO_WORD_MIN &&
		spelling_distance((const char *)a.data, a.len, (const char *)b.data, b.len) == 1);
}

static bool
has_word(const char *text, struct blob sought)
{
	for (struct blob word = next_word(&text); word.len > 0; word = next_word(&text)) {
		if (are_alike(word, sought))
			return true;
	}
	return false;
}

static bool
share_word(const char *a, const char *b)
{
	for (struct blob word = next_word(&a); word.len > 0; word = next_word(&a)) {
		if (is_distinctive(word) && has_word(b, word))
			return true;
	}
	return false;
}

bool
subscriber_names_match(struct blob a, struct blob b)
{
	char *left = text_fold(a);
	char *right = text_fold(b);

	const bool matches =
	    left != NULL && right != NULL && (strcmp(left, right) == 0 || share_word(left, right));
	free(left);
	free(right);
	return matches;
}
