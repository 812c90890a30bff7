/*
 * Parses days off and holidays, and converts working time to elapsed time.
 */
#include "model/calendar.h"

#include "base/check.h"
#include "base/text.h"

#include <string.h>

enum {
	WEEK_DAYS = 7,
	WHOLE_WEEK = (1 << WEEK_DAYS) - 1,
	WEEKDAY_LEN = 3,
	EPOCH_WEEKDAY = 3, /* 1970 began on a Thursday */
};

static const char weekdays[WEEK_DAYS][WEEKDAY_LEN + 1] = { "mon", "tue", "wed", "thu", "fri", "sat",
	"sun" };

bool
calendar_read_days_off(unsigned *days_off, struct blob value)
{
	unsigned days = 0;

	if (blob_is(value, "none")) {
		*days_off = 0;
		return true;
	}
	if (value.len % (WEEKDAY_LEN + 1) != WEEKDAY_LEN)
		return false;
	for (size_t at = 0; at < value.len; at += WEEKDAY_LEN + 1) {
		unsigned day = 0;
		while (day < WEEK_DAYS && memcmp(value.data + at, weekdays[day], WEEKDAY_LEN) != 0)
			day++;
		if (day == WEEK_DAYS || (at > 0 && value.data[at - 1] != ','))
			return false;
		days |= 1u << day;
	}
	if (days == WHOLE_WEEK)
		return false;
	*days_off = days;
	return true;
}

bool
calendar_holiday_is_valid(struct blob value)
{
	return blob_is(value, "none") || date_is_valid(value);
}

void
calendar_add_holiday(struct calendar *calendar, struct blob value)
{
	uint64_t date_ms;

	if (calendar->n_holidays < RRSET_RECORDS_MAX && date_parse(&date_ms, value))
		calendar->holidays[calendar->n_holidays++] = (uint32_t)(date_ms / DAY_MS);
}

static bool
is_working_day(const struct calendar *calendar, uint64_t day)
{
	for (size_t i = 0; i < calendar->n_holidays; i++) {
		if (calendar->holidays[i] == day)
			return false;
	}
	return (calendar->days_off >> (day + EPOCH_WEEKDAY) % WEEK_DAYS & 1) == 0;
}

uint64_t
calendar_elapsed_ms(const struct calendar *calendar, uint64_t start_ms, uint64_t working_ms)
{
	const uint64_t local_ms =
	    (uint64_t)((int64_t)start_ms + calendar->utc_offset_minutes * 60 * 1000);
	uint64_t at_ms = local_ms;

	require(calendar->days_off < WHOLE_WEEK); /* without a working day, the loop is endless */
	while (working_ms > 0) {
		uint64_t step_ms = DAY_MS - at_ms % DAY_MS;
		if (is_working_day(calendar, at_ms / DAY_MS)) {
			if (step_ms > working_ms)
				step_ms = working_ms;
			working_ms -= step_ms;
		}
		at_ms += step_ms;
	}
	return at_ms - local_ms;
}
