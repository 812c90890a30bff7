/*
 * Parses and formats times (RFC 3339 5.6).
 */
#include "base/rfc3339.h"

#include "base/text.h"

#include <string.h>

static const uint64_t last_ms = 253402300799999; /* the end of the year 9999 */

/* Consume the next character if it is in `any`. @return whether a character was consumed. */
static bool
skip(const char **text, const char *any)
{
	const bool is_there = **text != '\0' && strchr(any, **text) != NULL;

	*text += is_there;
	return is_there;
}

/* Consume exactly n digits. @return false if there are fewer, or if their value exceeds max. */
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

/* Consume the time of day and the time zone, as in "09:15:00.250+01:00".
 * @param out milliseconds after midnight UTC. The time zone can make this negative, or longer than
 * a day. */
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
	if (!skip(text, "+- ") || !read_digits(text, &hour, 2, 23) || !skip(text, ":") ||
	    !read_digits(text, &minute, 2, 59))
		return false;
	*out -= sign * (hour * 60 + minute) * 60000;
	return true;
}

bool
rfc3339_parse(uint64_t *out, const char *text)
{
	uint64_t day_ms;
	int64_t ms = 0;

	if (strlen(text) < DATE_LEN ||
	    !date_parse(&day_ms, (struct blob){ (const uint8_t *)text, DATE_LEN }))
		return false;
	text += DATE_LEN;
	if (!skip(&text, "Tt ") || !read_time(&text, &ms) || *text != '\0' ||
	    ms + (int64_t)day_ms < 0)
		return false;
	*out = (uint64_t)(ms + (int64_t)day_ms);
	return true;
}

bool
rfc3339_parse_period(struct period *out, const char *text)
{
	uint64_t ms;

	if (date_parse(&ms, blob_of_text(text)))
		*out = (struct period){ ms, ms + DAY_MS - 1 };
	else if (rfc3339_parse(&ms, text))
		*out = (struct period){ ms, ms };
	else
		return false;
	return true;
}

char *
rfc3339_format(char out[RFC3339_TEXT], uint64_t time_ms)
{
	char *zone = strchr(time_format(out, time_ms < last_ms ? time_ms : last_ms), 'Z');

	if (time_ms % 1000 == 0)
		return out;
	memcpy(zone, ".000Z", sizeof ".000Z");
	for (unsigned i = 3; i > 0; i--, time_ms /= 10)
		zone[i] = (char)('0' + time_ms % 10);
	return out;
}
