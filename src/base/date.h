/*
 * Days of the calendar as text, in UTC. Any thread may call these functions.
 */
#ifndef BASE_DATE_H
#define BASE_DATE_H

#include "base/bytes.h"

#include <stdbool.h>
#include <stdint.h>

enum {
	DATE_LEN = 10, /* characters: "2027-02-18" */
	DATE_TEXT = DATE_LEN + 1,
};

#define DAY_MS UINT64_C(86400000)

/* Write the day of a time; such texts sort by date.
 * @param time_ms since 1970.
 * @return out. */
char *date_format(char out[DATE_TEXT], uint64_t time_ms);

enum { TIME_TEXT = DATE_TEXT + 10 }; /* "2027-02-18T09:15:00Z" */

/* Write a time as RFC 3339 has it. @return out. */
char *time_format(char out[TIME_TEXT], uint64_t time_ms);

/* Read a day as date_format writes it.
 * @param out_ms its beginning, since 1970. @return false: there is no such
 * day. */
bool date_parse(uint64_t *out_ms, struct blob text);

/* Whether text is a day that exists, from 1970 on. */
bool date_is_valid(struct blob text);

#endif
