/* Folds texts with utf8proc. */
#include "base/fold.h"

#include <utf8proc.h>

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

/* Combining marks are dropped before normalization, which would take quadratic time to sort
 * them. */
char *
text_fold(struct blob text)
{
	utf8proc_uint8_t *folded = NULL;

	(void)utf8proc_map_custom(text.data, (utf8proc_ssize_t)text.len, &folded,
	    UTF8PROC_CASEFOLD | UTF8PROC_COMPAT | UTF8PROC_COMPOSE | UTF8PROC_STRIPMARK,
	    base_letter, NULL);
	return (char *)folded;
}
