/* The offsets of time zones, by their listed transitions and by their rules for the future. */
#include "unit/unit.h"

#include "base/text.h"
#include "base/time_zone.h"

enum { MINUTE_MS = 60 * 1000, HOUR_S = 3600 };

static uint8_t bytes[256];

/* Make a file whose zone is 5 hours ahead of UTC until 2000, then 6 until 2001, and then follows a
 * rule. */
static struct blob
file_of(const char *rule)
{
	struct writer w = writer_make(bytes, sizeof bytes);

	for (uint8_t n = 0; n <= 2; n += 2) {
		/* The header counts n transitions and two offsets. */
		const uint8_t header[44] = { 'T', 'Z', 'i', 'f', '2', [35] = n, [39] = 2 };
		write_bytes(&w, header, sizeof header);
		if (n > 0) {
			write_u64(&w, 946684800);
			write_u64(&w, 978307200);
			write_u16(&w, 0x0101);
		}
		for (uint32_t hours = 5; hours <= 6; hours++) {
			write_u32(&w, hours * HOUR_S);
			write_u16(&w, 0);
		}
	}
	write_u8(&w, '\n');
	write_bytes(&w, rule, strlen(rule));
	write_u8(&w, '\n');
	return (struct blob){ bytes, writer_len(&w) };
}

/* The clocks change at the very moment, in both hemispheres, and also at odd times of day. */
TEST(time_zone_local_ms__around_a_change__both_offsets)
{
	static const struct {
		const char *rule, *date;
		unsigned hour; /* of UTC */
		int before_minutes, after_minutes;
	} table[] = {
		{ "UTC0", "2000-01-01", 0, 300, 360 },
		{ "<+0545>-5:45", "2001-01-01", 0, 360, 345 },
		{ "GMT0BST,M3.5.0/1,M10.5.0", "2027-03-28", 1, 0, 60 },
		{ "GMT0BST,M3.5.0/1,M10.5.0", "2027-10-31", 1, 60, 0 },
		{ "IST-1GMT0,M10.5.0,M3.5.0/1", "2027-03-28", 1, 0, 60 },
		{ "EST5EDT,M3.2.0,M11.1.0", "2040-03-11", 7, -300, -240 },
		{ "EST5EDT,M3.2.0,M11.1.0", "2040-11-04", 6, -240, -300 },
		{ "AEST-10AEDT,M10.1.0,M4.1.0/3", "2027-04-03", 16, 660, 600 },
		{ "AEST-10AEDT,M10.1.0,M4.1.0/3", "2027-10-02", 16, 600, 660 },
		{ "AEST-10AEDT,M10.1.0,M4.1.0/3", "2028-01-01", 0, 660, 660 },
		{ "<-02>2<-01>,M3.5.0/-1,M10.5.0/0", "2027-03-28", 1, -120, -60 },
	};
	struct time_zone zone;
	uint64_t at_ms;

	for (size_t i = 0; i < sizeof table / sizeof table[0]; i++) {
		assert_true(time_zone_read(&zone, file_of(table[i].rule)));
		assert_true(date_parse(&at_ms, blob_of_text(table[i].date)));
		at_ms += (uint64_t)table[i].hour * 60 * MINUTE_MS;
		assert_int_equal(time_zone_local_ms(&zone, at_ms - 1) - (at_ms - 1),
		    (int64_t)table[i].before_minutes * MINUTE_MS);
		assert_int_equal(time_zone_local_ms(&zone, at_ms) - at_ms,
		    (int64_t)table[i].after_minutes * MINUTE_MS);
	}
}

TEST(time_zone_read__cut_or_malformed__refused)
{
	static const char *const rules[] = { "", "CET", "<+01", "CET-1CEST", "CET-1CEST,60,300",
		"CET-1CEST,M3.6.0,M10.5.0", "CET-1CEST,M3.5.0" };
	struct blob file = file_of("CET-1CEST,M3.5.0,M10.5.0/3");
	struct time_zone zone;

	while (file.len-- > 0)
		assert_false(time_zone_read(&zone, file));
	for (size_t i = 0; i < sizeof rules / sizeof rules[0]; i++)
		assert_false(time_zone_read(&zone, file_of(rules[i])));
}

TEST_MAIN(NULL, NULL)
