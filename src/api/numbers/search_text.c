/* Compares texts without regard to case and accents, with utf8proc. */
#include "api/numbers/search_text.h"

#include <utf8proc.h>

#include <stdlib.h>
#include <string.h>

/* Map a letter with a stroke, or the Turkish dotless i, to its base letter. Unicode does not
 * decompose these letters, so stripping marks would leave them as they are. */
static utf8proc_int32_t
base_letter(utf8proc_int32_t c, void *arg)
{
	(void)arg;
	switch (utf8proc_tolower(c)) {
	case 0xf8:
	case 0x1ff:
		return 'o';
	case 0x111:
		return 'd';
	case 0x127:
		return 'h';
	case 0x131:
		return 'i';
	case 0x142:
		return 'l';
	default:
		return c;
	}
}

/*
 * Fold case, drop accents, and normalize to NFKC (Unicode 3.13, caseless matching). Combining marks
 * are dropped before normalization, which would take quadratic time to sort them.
 * @return a string that the caller frees; NULL if memory runs out, or if the text is not UTF-8.
 */
static char *
fold(struct blob text)
{
	utf8proc_uint8_t *folded = NULL;

	(void)utf8proc_map_custom(text.data, (utf8proc_ssize_t)text.len, &folded,
	    UTF8PROC_CASEFOLD | UTF8PROC_COMPAT | UTF8PROC_COMPOSE | UTF8PROC_STRIPMARK,
	    base_letter, NULL);
	return (char *)folded;
}

bool
search_text_is_in(struct blob text, const char *part)
{
	const size_t len = strlen(part);
	size_t n_ascii = 0;

	while (n_ascii < text.len && text.data[n_ascii] < 0x80)
		n_ascii++;
	if (n_ascii == text.len) { /* Most values are ASCII, and need no folded copy. */
		for (size_t i = 0; i + len <= text.len; i++) {
			if (dns_equal(text.data + i, part, len))
				return true;
		}
		return false;
	}
	char *folded = fold(text);
	const bool is_found = folded != NULL && strstr(folded, part) != NULL;
	free(folded);
	return is_found;
}

bool
search_text_fold(struct http_call *call, const char **search)
{
	if (*search == NULL)
		return true;
	char *folded = fold(blob_of_text(*search));
	if (folded == NULL) { /* Parameters are valid UTF-8, so memory has run out. */
		http_fail(call, ERR_FULL, NULL);
		return false;
	}
	if (folded[0] != '\0') /* a lone accent folds to "", which would match everything */
		*search = arena_copy(&call->arena, folded, strlen(folded) + 1);
	free(folded);
	return true;
}
