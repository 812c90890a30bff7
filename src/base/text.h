/*
 * Text utilities for modules that must not call printf: decimal numbers, UTF-8
 * validation, dates and edit distance. All functions are thread-safe.
 */
#ifndef BASE_TEXT_H
#define BASE_TEXT_H

#include "base/bytes.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { DIGITS_MAX = 20 }; /* the most decimal digits that a 64-bit number has */

/* Write a number in decimal at the end of `space`, and return its digits. */
static inline struct blob
digits_of_number(uint8_t space[DIGITS_MAX], uint64_t number)
{
	size_t at = DIGITS_MAX;

	do {
		space[--at] = (uint8_t)('0' + number % 10);
		number /= 10;
	} while (number > 0);
	return (struct blob){ space + at, DIGITS_MAX - at };
}

/* Parse a decimal number of exactly n digits, where n is at most 9.
 * @return false if a character is not a digit. */
bool digits_read(unsigned *out, const uint8_t *text, size_t n);

/* --- classes of ASCII characters, which do not depend on the locale */

static inline bool
ascii_is_digit(uint8_t c)
{
	return c >= '0' && c <= '9';
}

static inline bool
ascii_is_hex(uint8_t c)
{
	return ascii_is_digit(c) || (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F');
}

/* Whether c occurs in the string `set`. Unlike strchr, this never finds the final NUL. */
static inline bool
ascii_is_one_of(uint8_t c, const char *set)
{
	while (*set != '\0' && (uint8_t)*set != c)
		set++;
	return *set != '\0';
}

/* Whether a text has only characters from `first` to `last`. For example, those from ' ' to '~'
 * are printable. An empty text passes. */
static inline bool
ascii_all_between(struct blob text, uint8_t first, uint8_t last)
{
	for (size_t i = 0; i < text.len; i++) {
		if (text.data[i] < first || text.data[i] > last)
			return false;
	}
	return true;
}

/* --- UTF-8 (RFC 3629 4) */

/*
 * Length of the character at the start of data.
 * @param left bytes at data, at least 1.
 * @return 1 to 4, or 0 if the character is invalid, for example overlong, a surrogate or
 * incomplete.
 */
static inline size_t
utf8_length(const uint8_t *data, size_t left)
{
	uint8_t c = data[0];

	if (c < 0x80)
		return 1;
	if (c < 0xc2 || c >= 0xf5)
		return 0;
	size_t len = 4;
	if (c < 0xe0)
		len = 2;
	else if (c < 0xf0)
		len = 3;
	if (len > left)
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
		if (step == 0 || c[0] < 0x20 || c[0] == 0x7f || (c[0] == 0xc2 && c[1] < 0xa0))
			return false;
		i += step;
	}
	return true;
}

/*
 * Like utf8_length, for text shown in a log or terminal. Also returns 0 for
 * control characters (including U+0080 to U+009F), line separators and
 * bidirectional controls (U+2028 to U+202E, U+2066 to U+2069), which allow
 * spoofing.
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

/* --- dates and times, in UTC */

enum {
	DATE_LEN = 10, /* characters: "2027-02-18" */
	DATE_TEXT = DATE_LEN + 1,
};

#define DAY_MS UINT64_C(86400000)

/* Format the date of a time. The results sort chronologically.
 * @param time_ms since 1970.
 * @return out. */
char *date_format(char out[DATE_TEXT], uint64_t time_ms);

enum { TIME_TEXT = DATE_TEXT + 10 }; /* "2027-02-18T09:15:00Z" */

/* Format an RFC 3339 timestamp. @return out. */
char *time_format(char out[TIME_TEXT], uint64_t time_ms);

/* Parse a date in the format of date_format.
 * @param out_ms the start of that day, in milliseconds since 1970.
 * @return false if the date is invalid. */
bool date_parse(uint64_t *out_ms, struct blob text);

/* Whether text is a valid date in 1970 or later. */
bool date_is_valid(struct blob text);

/* --- edit distance, to suggest a correction for a typo */

enum { SPELLING_MAX = 64 }; /* bytes; longer words are never suggested */

/*
 * The Damerau-Levenshtein distance: the number of insertions, deletions,
 * substitutions and transpositions that turn one word into the other.
 * @return SPELLING_MAX if a word is too long.
 */
unsigned spelling_distance(const char *a, size_t a_len, const char *b, size_t b_len);

/* Remove the blanks at both ends of a text. */
struct blob text_trim(struct blob text);

/* Whether text is a number that a program, such as a spreadsheet, has formatted as floating
 * point: 12015550123.0 or 1.20156E+10. */
bool text_is_float(struct blob text);

#endif
