/* Compares texts without regard to case and accents. */
#include "api/numbers/search_text.h"

#include "base/compiler.h"
#include "base/fold.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

enum {
	LATIN_END = 0x250, /* the code point after the block Latin Extended-B */
	WORD_LEN = sizeof(uint64_t),
};

#define EACH_BYTE(value) (UINT64_C(0x0101010101010101) * (value))

/* What text_fold makes of each Latin letter if that is one or two ASCII characters, and otherwise
 * "". ASCII characters never combine, so a text of such letters can be folded letter by letter. */
static char latin_folds[LATIN_END][3];

static uint64_t
word_at(const uint8_t *bytes)
{
	uint64_t word;

	memcpy(&word, bytes, sizeof word);
	return word;
}

static bool
is_ascii(struct blob text)
{
	uint64_t all = 0;

	if (text.len < WORD_LEN) {
		for (size_t i = 0; i < text.len; i++)
			all |= text.data[i];
	} else {
		for (size_t i = 0; i + WORD_LEN < text.len; i += WORD_LEN)
			all |= word_at(text.data + i);
		all |= word_at(text.data + text.len - WORD_LEN);
	}
	return (all & EACH_BYTE(0x80)) == 0;
}

static void
fill_latin_folds(void)
{
	for (unsigned c = 0x80; c < LATIN_END; c++) {
		const uint8_t bytes[] = { (uint8_t)(0xc0 | c >> 6), (uint8_t)(0x80 | (c & 0x3f)) };
		char *folded = text_fold((struct blob){ bytes, sizeof bytes });
		if (folded != NULL && strlen(folded) <= sizeof bytes &&
		    is_ascii(blob_of_text(folded)))
			memcpy(latin_folds[c], folded, strlen(folded));
		free(folded);
	}
}

/*
 * Replace the Latin letters of a text by their folded forms, without allocating memory.
 * @param out must have space for text->len bytes.
 * @return false if the text needs text_fold. It is then unchanged.
 */
static bool
fold_latin(uint8_t *out, struct blob *text)
{
	static pthread_once_t once = PTHREAD_ONCE_INIT;
	const uint8_t *in = text->data;
	size_t len = 0;

	pthread_once(&once, fill_latin_folds);
	for (size_t i = 0; i < text->len; i++) {
		if (in[i] > 0 && in[i] < 0x80) {
			out[len++] = in[i];
			continue;
		}
		/* A Latin letter has two bytes in UTF-8: 110xxxxx 10xxxxxx. */
		if (in[i] >> 5 != 6 || i + 1 == text->len || in[i + 1] >> 6 != 2)
			return false;
		const unsigned c = (in[i] & 0x1fu) << 6 | (in[i + 1] & 0x3fu);
		if (c >= LATIN_END || latin_folds[c][0] == '\0')
			return false;
		for (const char *folded = latin_folds[c]; *folded != '\0'; folded++)
			out[len++] = (uint8_t)*folded;
		i++;
	}
	*text = (struct blob){ out, len };
	return true;
}

/* Whether any of the WORD_LEN positions from `at` on has the first and the last character of
 * `part`, apart from the bit that tells the case. */
static bool
may_begin_in_word(const uint8_t *at, struct blob part)
{
	const size_t last = part.len - 1;
	const uint64_t differences = (word_at(at) ^ EACH_BYTE(part.data[0])) |
	    (word_at(at + last) ^ EACH_BYTE(part.data[last]));

	/* The subtraction sets a high bit only if one of the bytes is zero. */
	return (((differences & EACH_BYTE(0x5f)) - EACH_BYTE(1)) & EACH_BYTE(0x80)) != 0;
}

static bool
is_in_ascii(struct blob text, struct blob part)
{
	if (part.len == 0 || part.len > text.len)
		return part.len == 0;
	const size_t n = text.len - part.len + 1; /* positions at which the part may begin */
	for (size_t i = 0; i < n; i += WORD_LEN) {
		/* The last word overlaps the one before it, so that it ends with the text. */
		const size_t end = i + WORD_LEN < n ? i + WORD_LEN : n;
		if (end >= WORD_LEN && !may_begin_in_word(text.data + end - WORD_LEN, part))
			continue;
		for (size_t at = i; at < end; at++) {
			if (((text.data[at] ^ part.data[0]) & 0x5f) == 0 &&
			    dns_equal(text.data + at, part.data, part.len))
				return true;
		}
	}
	return false;
}

bool
search_text_is_in(struct blob text, const char *part)
{
	uint8_t latin[UINT8_MAX] UNINITIALIZED;

	/* Most values need no folded copy, or only a simple one. */
	if (is_ascii(text) || (text.len <= sizeof latin && fold_latin(latin, &text)))
		return is_in_ascii(text, blob_of_text(part));
	char *folded = text_fold(text);
	const bool is_found = folded != NULL && strstr(folded, part) != NULL;
	free(folded);
	return is_found;
}

bool
search_text_may_be_in(struct blob bytes, const char *part)
{
	return !is_ascii(bytes) || is_in_ascii(bytes, blob_of_text(part));
}

bool
search_text_fold(struct http_call *call, const char **search)
{
	if (*search == NULL)
		return true;
	char *folded = text_fold(blob_of_text(*search));
	if (folded == NULL) { /* Parameters are valid UTF-8, so memory has run out. */
		http_fail(call, ERR_FULL, NULL);
		return false;
	}
	if (folded[0] != '\0') /* a lone accent folds to "", which would match everything */
		*search = arena_copy(&call->arena, folded, strlen(folded) + 1);
	free(folded);
	return true;
}
