/* Reads the spellings of a date (date_spelling.h). */
#include "csv/date_spelling.h"

#include "base/check.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

enum { SPELLING_LEN_MAX = 64 }; /* bytes */

/* The day, month or year of a date. */
struct part {
	unsigned value;
	size_t n_digits; /* 0 for the name of a month */
	char separator;  /* the character that follows it */
};

/* Read the English name of a month, or at least its first three letters. @return 0 if it is
 * none. */
static unsigned
month_named(const char *word, size_t len)
{
	static const char *const months[] = { "january", "february", "march", "april", "may",
		"june", "july", "august", "september", "october", "november", "december" };

	for (unsigned i = 0; i < 12 && len >= 3; i++) {
		if (strncasecmp(word, months[i], len) == 0)
			return i + 1;
	}
	return 0;
}

/* Read a part, and advance past the punctuation that follows it.
 * @param n_digits_max how many digits to take at most. */
static bool
read_part(struct part *out, const char **text, size_t n_digits_max)
{
	const char *at = *text;

	*out = (struct part){ .value = 0 };
	for (; *at >= '0' && *at <= '9' && out->n_digits < n_digits_max; at++, out->n_digits++)
		out->value = out->value * 10 + (unsigned)(*at - '0');
	if (out->n_digits == 0) {
		while ((*at | 0x20) >= 'a' && (*at | 0x20) <= 'z')
			at++;
		out->value = month_named(*text, (size_t)(at - *text));
	}
	out->separator = *at;
	*text = at + strspn(at, "-/., ");
	return out->value > 0;
}

/* Check what follows a date: nothing, or midnight. */
static enum date_reading
read_time(const char *text)
{
	static const char *const midnights[] = { "12:00 AM", "12:00:00 AM" };

	text += text[0] == 'T';
	for (size_t i = 0; i < sizeof midnights / sizeof midnights[0]; i++) {
		if (strcasecmp(text, midnights[i]) == 0)
			return DATE_READ;
	}
	if (text[0] == '\0')
		return DATE_READ;
	if (strchr(text, ':') == NULL || text[0] < '0' || text[0] > '9')
		return DATE_INVALID;
	/* The day is the one that is written, whatever time zone follows. */
	const char *rest = text + strspn(text, "0:.");
	rest += *rest == ' ';
	const bool is_zone =
	    *rest == '+' || *rest == '-' || strcmp(rest, "Z") == 0 || strcmp(rest, "UTC") == 0;
	return *rest == '\0' || is_zone ? DATE_READ : DATE_HAS_TIME;
}

static bool
compose(char out[DATE_TEXT], struct part year, struct part month, struct part day)
{
	if (year.n_digits != 4 || month.n_digits > 2 || day.n_digits == 0 || day.n_digits > 2)
		return false;
	snprintf(out, DATE_TEXT, "%04u-%02u-%02u", year.value % 10000, month.value % 100,
	    day.value % 100);
	return date_is_valid(blob_of_text(out));
}

/* Read a date that ends with its year. */
static enum date_reading
read_year_last(char out[DATE_TEXT], const struct part *parts, enum date_order order)
{
	char swapped[DATE_TEXT];

	if (parts[0].n_digits == 0)
		order = DATE_MONTH_FIRST;
	else if (parts[1].n_digits == 0 || (parts[0].separator == '.' && order != DATE_MONTH_FIRST))
		order = DATE_DAY_FIRST;
	const bool is_dmy = order != DATE_MONTH_FIRST && compose(out, parts[2], parts[1], parts[0]);
	const bool is_mdy =
	    order != DATE_DAY_FIRST && compose(swapped, parts[2], parts[0], parts[1]);
	if (is_dmy && is_mdy && strcmp(out, swapped) != 0)
		return DATE_AMBIGUOUS;
	if (is_mdy)
		memcpy(out, swapped, DATE_TEXT);
	return is_dmy || is_mdy ? DATE_READ : DATE_INVALID;
}

enum date_reading
date_spelling_read(char out[DATE_TEXT], struct blob text, enum date_order order)
{
	char copy[SPELLING_LEN_MAX + 1] = "";
	struct part parts[3];
	const char *rest = copy;

	if (text.len == 0 || text.len > SPELLING_LEN_MAX)
		return DATE_INVALID;
	memcpy(copy, text.data, text.len);
	const bool is_compact = strspn(copy, "0123456789") == strlen("YYYYMMDD");
	for (size_t i = 0; i < 3; i++) {
		const size_t n_digits_max = i == 0 ? 4 : 2;
		if (!read_part(&parts[i], &rest, is_compact ? n_digits_max : 8))
			return DATE_INVALID;
	}
	enum date_reading reading = DATE_INVALID;
	if (parts[0].n_digits != 4)
		reading = read_year_last(out, parts, order);
	else if (compose(out, parts[0], parts[1], parts[2]))
		reading = DATE_READ;
	const enum date_reading time = read_time(rest);
	return reading == DATE_INVALID || time == DATE_READ ? reading : time;
}

const char *
date_spelling_error(enum date_reading reading)
{
	require(reading != DATE_READ);
	if (reading == DATE_AMBIGUOUS)
		return "the day could come first, or the month: begin with the year, as in "
		       "2026-01-31";
	if (reading == DATE_HAS_TIME)
		return "expected a day without a time, such as 2026-01-31";
	return "expected a date such as 2026-01-31, with all four digits of its year";
}

bool
date_spelling_read_period(struct period *out, const char *text, struct reason *reason)
{
	enum date_reading reading = DATE_HAS_TIME;
	char date[DATE_TEXT];

	if (strchr(text, ':') == NULL)
		reading = date_spelling_read(date, blob_of_text(text), DATE_ORDER_UNKNOWN);
	if (rfc3339_parse_period(out, reading == DATE_READ ? date : text))
		return true;
	reason_set(reason, "%s",
	    reading == DATE_AMBIGUOUS ? date_spelling_error(reading) : RFC3339_EXPECTED_PERIOD);
	return false;
}
