/* The days that a report covers, in the time zone that its reader has chosen. This reads the disk,
 * so it runs on a worker. */
#ifndef API_REGISTRY_REPORT_PERIOD_H
#define API_REGISTRY_REPORT_PERIOD_H

#include "base/time_zone.h"
#include "http/call.h"

/* The times are local ones, as time_zone_local_ms returns them. */
struct report_period {
	const char *zone_name;
	struct time_zone zone;
	uint64_t now_ms;
	uint64_t since_ms;
	uint64_t until_ms; /* the last moment of a day, or UINT64_MAX if there is no end */
};

/* Read the parameters `tz`, `since` and `until`. *out lives as long as the call.
 * @return false: the call is refused. */
bool report_period_read(struct report_period *out, struct http_call *call);

#endif
