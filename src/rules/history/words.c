/* Collects distinct words in a list that fits into the detail of an event. */
#include "rules/history/words.h"

#include <string.h>

enum { LIST_MAX = UINT8_MAX }; /* bytes */

struct words
words_begin(struct arena *arena)
{
	return (struct words){ arena_alloc(arena, LIST_MAX), 0 };
}

struct blob
words_blob(const struct words *words)
{
	return (struct blob){ words->text, words->len };
}

/* Take the first word off a list that is not empty. */
static struct blob
take_word(struct blob *list)
{
	const uint8_t *comma = memchr(list->data, ',', list->len);
	const struct blob word = { list->data,
		comma == NULL ? list->len : (size_t)(comma - list->data) };
	const size_t len = word.len + (comma != NULL);

	*list = (struct blob){ list->data + len, list->len - len };
	return word;
}

bool
words_can_have(struct blob text)
{
	for (size_t i = 0; i < text.len; i++) {
		if (text.data[i] <= ' ' || text.data[i] > '~' || text.data[i] == ',')
			return false;
	}
	return text.len > 0;
}

void
words_add(struct words *words, struct blob word)
{
	if (!words_can_have(word) || words->len + 1 + word.len > LIST_MAX)
		return;
	for (struct blob rest = words_blob(words); rest.len > 0;) {
		if (blob_equal(take_word(&rest), word))
			return;
	}
	if (words->len > 0)
		words->text[words->len++] = ',';
	memcpy(words->text + words->len, word.data, word.len);
	words->len += word.len;
}

void
words_add_all(struct words *words, struct blob list)
{
	while (list.len > 0)
		words_add(words, take_word(&list));
}
