/*
 * Validation of UTF-8 (RFC 3629 4).
 */
#ifndef BASE_UTF8_H
#define BASE_UTF8_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/*
 * Length of the character at the start of data.
 * @param left bytes at data, at least 1.
 * @return 1..4; 0 if it is invalid: overlong, a surrogate or incomplete.
 */
static inline size_t
utf8_length(const uint8_t *data, size_t left)
{
	uint8_t c = data[0];

	if (c < 0x80)
		return 1;
	size_t len = c < 0xc2 ? 0 :
	    c < 0xe0          ? 2 :
	    c < 0xf0          ? 3 :
	    c < 0xf5          ? 4 :
				0;
	if (len == 0 || len > left)
		return 0;
	for (size_t i = 1; i < len; i++) {
		if ((data[i] & 0xc0) != 0x80)
			return 0;
	}
	if ((c == 0xe0 && data[1] < 0xa0) || (c == 0xed && data[1] > 0x9f) ||
	    (c == 0xf0 && data[1] < 0x90) || (c == 0xf4 && data[1] > 0x8f))
		return 0;
	return len;
}

/* Whether a text is UTF-8 without control characters, which include U+0080 to
 * U+009F. */
static inline bool
utf8_is_text(const uint8_t *text, size_t len)
{
	for (size_t i = 0; i < len;) {
		const uint8_t *c = text + i;
		size_t step = utf8_length(c, len - i);
		if (step == 0 || c[0] < 0x20 || c[0] == 0x7f ||
		    (c[0] == 0xc2 && c[1] < 0xa0))
			return false;
		i += step;
	}
	return true;
}

/*
 * As utf8_length, for text that people read in a log or terminal. Also returns
 * 0 for control characters (U+0080 to U+009F, too) and for characters that end
 * a line or change the direction of text (U+2028 to U+202E, U+2066 to U+2069):
 * with those, text can be made to look like other text.
 */
static inline size_t
utf8_printable_length(const uint8_t *data, size_t left)
{
	size_t len = utf8_length(data, left);

	if (len == 1 && (data[0] < 0x20 || data[0] == 0x7f))
		return 0;
	if (len == 2 && data[0] == 0xc2 && data[1] < 0xa0)
		return 0;
	if (len == 3 && data[0] == 0xe2 &&
	    ((data[1] == 0x80 && data[2] >= 0xa8 && data[2] <= 0xae) ||
		(data[1] == 0x81 && data[2] >= 0xa6 && data[2] <= 0xa9)))
		return 0;
	return len;
}

#endif
