/*
 * Times as text (RFC 3339). Thread-safe.
 */
#ifndef BASE_RFC3339_H
#define BASE_RFC3339_H

#include <stdbool.h>
#include <stdint.h>

enum { RFC3339_TEXT = 32 }; /* bytes, with the NUL */

/*
 * Parse "2026-03-03T09:15:00.250+01:00". The fraction and the seconds are optional; the hour, the
 * minute and the time zone are required. A space may stand for the T. A space may also stand for
 * the plus sign, because decoding a URL's query string turns "+" into a space.
 * @param out milliseconds since 1970; unchanged if false is returned.
 * @return false if the text is malformed, the date does not exist, or the time is before 1970.
 */
bool rfc3339_parse(uint64_t *out, const char *text);

/* A span of time, in milliseconds since 1970. Both ends are included. */
struct period {
	uint64_t first_ms;
	uint64_t last_ms;
};

/* Parse a time, or a date, which stands for that whole day in UTC. A caller uses first_ms for a
 * "since" bound, and last_ms for an "until" bound.
 * @return false if the text is neither a valid time nor a valid date. */
bool rfc3339_parse_period(struct period *out, const char *text);

/* What the two parsers expect, for error messages. */
#define RFC3339_EXPECTED "expected a date, a time of day and a zone, as 2026-03-03T09:15-05:00"
#define RFC3339_EXPECTED_PERIOD RFC3339_EXPECTED ", or a date alone"

/* Write "2026-03-03T09:15:00.250Z", omitting the fraction if it is zero. The first ten
 * characters are the date.
 * @return out. */
char *rfc3339_format(char out[RFC3339_TEXT], uint64_t time_ms);

#endif
