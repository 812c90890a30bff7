/*
 * The consent period is the time that a losing carrier has to answer a port order. Porting laws
 * count it in working days, so a pool's calendar says which days do not count. The calendar has a
 * fixed offset from UTC instead of a time zone, because all registrars must compute the same
 * deadline, whatever their time zone database. Any thread may call these functions.
 */
#ifndef MODEL_CALENDAR_H
#define MODEL_CALENDAR_H

#include "base/bytes.h"
#include "model/rrset.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* In a zeroed calendar, every day is a working day. */
struct calendar {
	int utc_offset_minutes;
	unsigned days_off; /* bit 0 is Monday */
	size_t n_holidays;
	uint32_t holidays[RRSET_RECORDS_MAX]; /* local days since 1970 */
};

/*
 * Parse the value of days-off=: weekdays such as "sat,sun", or "none".
 * @return false, with days_off unchanged, if the value is invalid or names all seven days.
 */
bool calendar_read_days_off(unsigned *days_off, struct blob value);

/* Whether a value of holidays= is valid: a date, or "none". */
bool calendar_holiday_is_valid(struct blob value);

/* Add a value of holidays= to the calendar. A value that is not a date, such as "none", is
 * ignored. */
void calendar_add_holiday(struct calendar *calendar, struct blob value);

/*
 * Return how much time elapses from start_ms until working_ms have passed on working days. For
 * example, with Saturday and Sunday off, 24 working hours from Friday noon take 72 hours.
 * @param start_ms since 1970, in UTC.
 */
uint64_t calendar_elapsed_ms(
    const struct calendar *calendar, uint64_t start_ms, uint64_t working_ms);

#endif
