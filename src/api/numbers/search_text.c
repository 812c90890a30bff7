/* Compares texts without regard to case and accents. */
#include "api/numbers/search_text.h"

#include "base/fold.h"

#include <stdlib.h>
#include <string.h>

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
	char *folded = text_fold(text);
	const bool is_found = folded != NULL && strstr(folded, part) != NULL;
	free(folded);
	return is_found;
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
