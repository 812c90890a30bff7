/* Hours on days off and holidays do not count, by the pool's local days. */
#include "unit/unit.h"

#include "base/text.h"
#include "model/attribute.h"
#include "model/calendar.h"

TEST(calendar_elapsed_ms__days_off__skipped)
{
	static const struct {
		const char *days_off, *holiday, *offset;
		unsigned start_hour; /* after Friday, 2027-01-08T00:00:00Z */
		unsigned hours;
		const char *end;
	} cases[] = {
		{ "none", "none", "+00:00", 17, 24, "2027-01-09T17:00:00Z" },
		{ "sat,sun", "none", "+00:00", 17, 24, "2027-01-11T17:00:00Z" },
		{ "fri,sat", "none", "+03:00", 17, 24, "2027-01-10T21:00:00Z" },
		{ "sat,sun", "none", "+00:00", 0, 24, "2027-01-09T00:00:00Z" },
		{ "sat,sun", "2027-01-11", "+00:00", 17, 24, "2027-01-12T17:00:00Z" },
		{ "sat,sun", "2027-01-09", "+00:00", 17, 24, "2027-01-11T17:00:00Z" },
		/* still Friday in New York; already Saturday in Delhi */
		{ "sat,sun", "none", "-05:00", 26, 2, "2027-01-09T04:00:00Z" },
		{ "sat,sun", "none", "+05:30", 20, 24, "2027-01-11T18:30:00Z" },
		{ "tue,wed,thu,fri,sat,sun", "none", "+00:00", 0, 48, "2027-01-19T00:00:00Z" },
	};
	const uint64_t hour_ms = DAY_MS / 24;
	char text[TIME_TEXT];
	uint64_t friday_ms;

	assert_true(date_parse(&friday_ms, blob_of_text("2027-01-08")));
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		struct calendar calendar = { 0 };
		assert_true(
		    calendar_read_days_off(&calendar.days_off, blob_of_text(cases[i].days_off)));
		assert_true(
		    utc_offset_read(&calendar.utc_offset_minutes, blob_of_text(cases[i].offset)));
		calendar_add_holiday(&calendar, blob_of_text(cases[i].holiday));
		uint64_t at_ms = friday_ms + cases[i].start_hour * hour_ms;
		at_ms += calendar_elapsed_ms(&calendar, at_ms, cases[i].hours * hour_ms);
		assert_string_equal(time_format(text, at_ms), cases[i].end);
	}
}

TEST_MAIN(NULL, NULL)
