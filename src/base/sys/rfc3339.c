/*
 * Parses and formats times (RFC 3339 5.6).
 */
#include "base/sys/rfc3339.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

static const uint64_t last_ms = 253402300799999; /* of the year 9999 */

/* Consume one of some characters. */
static bool
skip(const char **text, const char *any)
{
	const bool is_there = **text != '\0' && strchr(any, **text) != NULL;

	*text += is_there;
	return is_there;
}

/* Consume exactly n digits, whose value is at most max. */
static bool
read_digits(const char **text, int *out, unsigned n, int max)
{
	for (*out = 0; n > 0; n--) {
		if (!skip(text, "0123456789"))
			return false;
		*out = 10 * *out + ((*text)[-1] - '0');
	}
	return *out <= max;
}

/* Consume what follows the T. @param out milliseconds after midnight UTC. */
static bool
read_time(const char **text, int64_t *out)
{
	int hour, minute, second = 0;

	if (!read_digits(text, &hour, 2, 23) || !skip(text, ":") ||
	    !read_digits(text, &minute, 2, 59) ||
	    (skip(text, ":") && !read_digits(text, &second, 2, 60)))
		return false;
	*out = ((hour * 60 + minute) * 60 + second) * 1000;
	if (skip(text, ".")) {
		for (int unit = 100; skip(text, "0123456789"); unit /= 10)
			*out += unit * ((*text)[-1] - '0');
	}
	if (skip(text, "Zz"))
		return true;
	const int sign = **text == '-' ? -1 : 1;
	if (!skip(text, "+- ") || !read_digits(text, &hour, 2, 23) ||
	    !skip(text, ":") || !read_digits(text, &minute, 2, 59))
		return false;
	*out -= sign * (hour * 60 + minute) * 60000;
	return true;
}

bool
rfc3339_parse(uint64_t *out, const char *text)
{
	int year, month, day;
	int64_t ms = 0;

	if (!read_digits(&text, &year, 4, 9999) || !skip(&text, "-") ||
	    !read_digits(&text, &month, 2, 12) || !skip(&text, "-") ||
	    !read_digits(&text, &day, 2, 31) ||
	    (skip(&text, "Tt ") && !read_time(&text, &ms)) || *text != '\0')
		return false;
	struct tm utc = {
		.tm_year = year - 1900, .tm_mon = month - 1, .tm_mday = day
	};
	ms += (int64_t)timegm(&utc) * 1000;
	/* timegm turns February 30 into March 2 */
	if (ms < 0 || utc.tm_mon != month - 1)
		return false;
	*out = (uint64_t)ms;
	return true;
}

char *
rfc3339_format(char out[RFC3339_TEXT], uint64_t time_ms)
{
	const time_t s = (time_t)((time_ms < last_ms ? time_ms : last_ms) /
	    1000);
	struct tm utc;

	const size_t len = strftime(out, RFC3339_TEXT, "%Y-%m-%dT%H:%M:%S",
	    gmtime_r(&s, &utc));
	if (time_ms % 1000 == 0)
		snprintf(out + len, RFC3339_TEXT - len, "Z");
	else
		snprintf(out + len, RFC3339_TEXT - len, ".%03uZ",
		    (unsigned)(time_ms % 1000));
	return out;
}
