/*
 * Reads a date as spreadsheets, databases and people write it, if it has only one meaning:
 *
 *	2021-03-25  2021/3/25  20210325  25.03.2021  25-Mar-2021  March 25, 2021  3/25/2021
 *
 * A time of 00:00:00 may follow. Any thread may call this.
 */
#ifndef CSV_DATE_SPELLING_H
#define CSV_DATE_SPELLING_H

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

#endif
