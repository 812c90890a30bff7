/*
 * Formats and parses Gregorian dates from 1970 to 9999, and computes edit
 * distances.
 */
#include "base/text.h"

enum { YEAR_FIRST = 1970, YEAR_LAST = 9999 };

static unsigned
days_of_year(unsigned year)
{
	bool is_leap = (year % 4 == 0 && year % 100 != 0) || year % 400 == 0;

	return is_leap ? 366 : 365;
}

/* Days from the year 1 to the beginning of a year. */
static unsigned
days_before(unsigned year)
{
	unsigned n = year - 1;

	return n * 365 + n / 4 - n / 100 + n / 400;
}

/* The number of days in a month, where January is 1. */
static unsigned
days_of_month(unsigned year, unsigned month)
{
	static const uint8_t days[] = { 31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31 };

	return month == 2 ? days_of_year(year) - 337 : days[month - 1];
}

static void
write_digits(char *out, unsigned value, unsigned n)
{
	while (n > 0) {
		out[--n] = (char)('0' + value % 10);
		value /= 10;
	}
}

char *
date_format(char out[DATE_TEXT], uint64_t time_ms)
{
	uint64_t days = time_ms / DAY_MS;
	unsigned year = YEAR_FIRST;
	unsigned month = 1;

	for (; year < YEAR_LAST && days >= days_of_year(year); year++)
		days -= days_of_year(year);
	for (; month < 12 && days >= days_of_month(year, month); month++)
		days -= days_of_month(year, month);
	/* A time after the year 9999 is shown as 9999-12-31. */
	if (days >= days_of_month(year, month))
		days = days_of_month(year, month) - 1;
	write_digits(out, year, 4);
	out[4] = '-';
	write_digits(out + 5, month, 2);
	out[7] = '-';
	write_digits(out + 8, (unsigned)days + 1, 2);
	out[DATE_LEN] = '\0';
	return out;
}

char *
time_format(char out[TIME_TEXT], uint64_t time_ms)
{
	unsigned second = (unsigned)(time_ms % DAY_MS / 1000);
	char *time = date_format(out, time_ms) + DATE_LEN;

	time[0] = 'T';
	write_digits(time + 1, second / 3600, 2);
	time[3] = ':';
	write_digits(time + 4, second / 60 % 60, 2);
	time[6] = ':';
	write_digits(time + 7, second % 60, 2);
	time[9] = 'Z';
	time[10] = '\0';
	return out;
}

bool
digits_read(unsigned *out, const uint8_t *text, size_t n)
{
	*out = 0;
	for (size_t i = 0; i < n; i++) {
		if (text[i] < '0' || text[i] > '9')
			return false;
		*out = *out * 10 + text[i] - '0';
	}
	return true;
}

bool
date_parse(uint64_t *out_ms, struct blob text)
{
	unsigned year;
	unsigned month;
	unsigned day;

	if (text.len != DATE_LEN || text.data[4] != '-' || text.data[7] != '-' ||
	    !digits_read(&year, text.data, 4) || !digits_read(&month, text.data + 5, 2) ||
	    !digits_read(&day, text.data + 8, 2) || year < YEAR_FIRST || month < 1 || month > 12 ||
	    day < 1 || day > days_of_month(year, month))
		return false;
	while (month > 1)
		day += days_of_month(year, --month);
	day += days_before(year) - days_before(YEAR_FIRST);
	*out_ms = (day - 1) * DAY_MS;
	return true;
}

bool
date_is_valid(struct blob text)
{
	uint64_t time_ms;

	return date_parse(&time_ms, text);
}

/* --- edit distance; only the last three rows of the matrix are stored */

static unsigned
min(unsigned a, unsigned b)
{
	return a < b ? a : b;
}

unsigned
spelling_distance(const char *a, size_t a_len, const char *b, size_t b_len)
{
	unsigned row[3][SPELLING_MAX + 1];

	if (a_len > SPELLING_MAX || b_len > SPELLING_MAX)
		return SPELLING_MAX;
	for (size_t j = 0; j <= b_len; j++)
		row[0][j] = (unsigned)j;
	for (size_t i = 1; i <= a_len; i++) {
		unsigned *now = row[i % 3];
		const unsigned *up = row[(i + 2) % 3];
		const unsigned *up2 = row[(i + 1) % 3];
		now[0] = (unsigned)i;
		for (size_t j = 1; j <= b_len; j++) {
			unsigned cost = a[i - 1] != b[j - 1];
			now[j] = min(min(up[j], now[j - 1]) + 1, up[j - 1] + cost);
			if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
				now[j] = min(now[j], up2[j - 2] + 1);
		}
	}
	return row[a_len % 3][b_len];
}

struct blob
text_trim(struct blob text)
{
	while (text.len > 0 && text.data[0] == ' ') {
		text.data++;
		text.len--;
	}
	while (text.len > 0 && text.data[text.len - 1] == ' ')
		text.len--;
	return text;
}

/* Skip the digits from '0' to `max`, starting at `at`. @return the index of the next byte. */
static size_t
skip_digits(struct blob text, size_t at, uint8_t max)
{
	while (at < text.len && text.data[at] >= '0' && text.data[at] <= max)
		at++;
	return at;
}

bool
text_is_float(struct blob text)
{
	for (size_t i = 0; i + 1 < text.len; i++) {
		if (text.data[i] == 'E' && text.data[i + 1] == '+')
			return true;
	}
	const size_t dot = skip_digits(text, text.len > 0 && text.data[0] == '+', '9');
	if (dot + 1 >= text.len || text.data[dot] != '.')
		return false;
	const size_t end = skip_digits(text, dot + 1, '9');
	if (end + 1 < text.len && (text.data[end] == 'E' || text.data[end] == 'e'))
		return skip_digits(text, end + 1, '9') == text.len;
	return skip_digits(text, dot + 1, '0') == text.len;
}
