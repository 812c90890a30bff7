/*
 * Reads a date as spreadsheets, databases and people write it, if it has only one meaning:
 *
 *	2021-03-25  2021/3/25  20210325  25.03.2021  25-Mar-2021  March 25, 2021  3/25/2021
 *
 * A time of 00:00:00 may follow. Files, options and the API all read their dates here. Any thread
 * may call these functions.
 */
#ifndef CSV_DATE_SPELLING_H
#define CSV_DATE_SPELLING_H

#include "base/reason.h"
#include "base/rfc3339.h"
#include "base/text.h"

/* Which comes first in a date such as 03/04/2021. */
enum date_order { DATE_ORDER_UNKNOWN, DATE_DAY_FIRST, DATE_MONTH_FIRST };

enum date_reading {
	DATE_READ,
	DATE_AMBIGUOUS, /* the day and the month could be swapped */
	DATE_HAS_TIME,  /* the time is not midnight */
	DATE_INVALID,
};

/* Read a date. @param out receives it as YYYY-MM-DD, if the result is DATE_READ. */
enum date_reading date_spelling_read(char out[DATE_TEXT], struct blob text, enum date_order order);

/* Say why a date was not read, and what to write instead. `reading` must not be DATE_READ. */
const char *date_spelling_error(enum date_reading reading);

/* Read a time (RFC 3339), or a date in any spelling, which stands for that whole day in UTC. A text
 * with a time of day is never a date here, because "until 2021-03-25 00:00" does not include that
 * day.
 * @return false, with a reason that does not quote the text, if it is neither. */
[[nodiscard]] bool date_spelling_read_period(
    struct period *out, const char *text, struct reason *reason);

/* Whether a period that date_spelling_read_period has read was written as a date. */
static inline bool
date_spelling_is_day(struct period period)
{
	return period.first_ms != period.last_ms;
}

#endif
