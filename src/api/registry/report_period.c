/* Reads a report's period from its call, and the time zone from the host's time zone database. */
#include "api/registry/report_period.h"

#include "base/sys/clock.h"
#include "base/sys/file.h"
#include "base/text.h"
#include "csv/date_spelling.h"

#include <string.h>

#define ZONE_DIRECTORY "/usr/share/zoneinfo/"
#define CAPITALS "ABCDEFGHIJKLMNOPQRSTUVWXYZ"

enum {
	WINDOW_DAYS = 30, /* the length of the period if `since` is not given */
	ZONE_NAME_MAX = 64,
	ZONE_FILE_MAX = 16384, /* bytes; the largest zone has about 4,000 */
};

/* Whether a text has the form of a zone's name. Such a name cannot leave the directory, because it
 * has no dot. The files that are no zones, such as `localtime`, begin with a small letter. */
static bool
is_zone_name(const char *name)
{
	const size_t len = strspn(name, CAPITALS "abcdefghijklmnopqrstuvwxyz0123456789/_+-");

	return name[len] == '\0' && len <= ZONE_NAME_MAX && strspn(name, CAPITALS) > 0;
}

static bool
read_zone(struct report_period *out, struct http_call *call)
{
	const char *name = http_parameter(call, "tz");
	char path[sizeof ZONE_DIRECTORY + ZONE_NAME_MAX];
	struct reason unused;
	size_t len;

	if (name == NULL || strcmp(name, "UTC") == 0)
		return true;
	out->zone_name = name;
	if (is_zone_name(name)) {
		uint8_t *file = arena_alloc(&call->arena, ZONE_FILE_MAX);
		snprintf(path, sizeof path, ZONE_DIRECTORY "%s", name);
		if (file_load(path, file, ZONE_FILE_MAX, &len, &unused) == OK &&
		    time_zone_read(&out->zone, (struct blob){ file, len }))
			return true;
	}
	return http_refuse_parameter(call, "tz",
	    "this server knows no such time zone: give a name such as Europe/London or UTC. If the "
	    "name is right, the operator must install the package tzdata");
}

/* Convert the time that a parameter gave, if any. A date is local already. */
static uint64_t
local_time_of(
    const struct report_period *period, struct http_call *call, const char *name, uint64_t time_ms)
{
	const char *text = http_parameter(call, name);
	struct period given;

	if (text == NULL ||
	    (date_spelling_read_period(&given, text, NULL) && date_spelling_is_day(given)))
		return time_ms;
	return time_zone_local_ms(&period->zone, time_ms);
}

bool
report_period_read(struct report_period *out, struct http_call *call)
{
	const uint64_t window_ms = WINDOW_DAYS * DAY_MS;

	*out = (struct report_period){ .zone_name = "UTC", .until_ms = UINT64_MAX };
	if (!read_zone(out, call))
		return false;
	uint64_t end_ms = out->now_ms = time_zone_local_ms(&out->zone, clock_wall_ms());
	if (!http_parameter_until(call, &end_ms))
		return false;
	end_ms = local_time_of(out, call, "until", end_ms);
	/* Without `until`, the period has no end, because the times of the latest changes may be
	 * ahead of this registrar's clock. */
	if (http_parameter(call, "until") != NULL)
		out->until_ms = end_ms - end_ms % DAY_MS + DAY_MS - 1;
	out->since_ms = end_ms > window_ms ? end_ms - window_ms : 0;
	if (!http_parameter_since(call, &out->since_ms))
		return false;
	out->since_ms = local_time_of(out, call, "since", out->since_ms);
	return out->since_ms <= out->until_ms ||
	    http_refuse_parameter(call, "until", "the period ends before it begins: swap its ends");
}
