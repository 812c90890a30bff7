/*
 * A time zone, read from the bytes of its file in the time zone database (TZif, RFC 9636). The C
 * library knows only one zone for the whole process, but each caller of the API may name its own.
 * Any thread may call these functions.
 */
#ifndef BASE_TIME_ZONE_H
#define BASE_TIME_ZONE_H

#include "base/bytes.h"

/* A yearly change of the clocks, such as "on the last Sunday of March at 1:00". */
struct clock_change {
	unsigned month;   /* 1 to 12 */
	unsigned week;    /* 1 to 4, or 5 for the last */
	unsigned weekday; /* 0 is Sunday */
	int32_t time_s;   /* after that day's local midnight; may be negative, or above a day */
};

/* Offsets are in seconds east of UTC. A zeroed struct is UTC. */
struct time_zone {
	/* The listed transitions. These point into the file's bytes. */
	size_t n_transitions;
	const uint8_t *times;
	const uint8_t *type_of;
	const uint8_t *types;
	/* The rule for the time after them. The changes count only if the offsets differ. */
	int32_t standard_s;
	int32_t summer_s;
	struct clock_change to_summer;
	struct clock_change to_standard;
};

/* Read a zone. @param file must outlive *out.
 * @return false if it is no TZif file of version 2 or later that has a rule for the future. */
bool time_zone_read(struct time_zone *out, struct blob file);

/* Return what the zone's clocks show at a time. Both are in ms since 1970, so date_format gives the
 * local date of the result. */
uint64_t time_zone_local_ms(const struct time_zone *zone, uint64_t time_ms);

/* Whether the zone's clocks always show UTC. */
bool time_zone_is_utc(const struct time_zone *zone);

#endif
