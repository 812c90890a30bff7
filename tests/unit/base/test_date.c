/* Days as text, and which of them exist. */
#include "unit/unit.h"

#include "base/text.h"

/* The text of a time is the day in UTC. */
TEST(date_format__times__their_day)
{
	static const struct {
		uint64_t time_ms;
		const char *text;
	} table[] = {
		{ 0, "1970-01-01" },
		{ DAY_MS - 1, "1970-01-01" },
		{ DAY_MS, "1970-01-02" },
		{ UINT64_C(951782400000), "2000-02-29" },
		{ UINT64_C(951868800000), "2000-03-01" },
		{ UINT64_C(1803168000000), "2027-02-21" },
		{ UINT64_C(4107542400000), "2100-03-01" },
		{ UINT64_C(253402300799000), "9999-12-31" },
		{ UINT64_MAX, "9999-12-31" },
	};
	char text[DATE_TEXT];

	for (size_t i = 0; i < sizeof table / sizeof table[0]; i++)
		assert_string_equal(date_format(text, table[i].time_ms), table[i].text);
}

TEST(date_parse__formatted_day__its_beginning)
{
	char text[DATE_TEXT];
	uint64_t time_ms = 1;

	for (uint64_t day = 0; day < 160 * 365; day += 13) {
		date_format(text, day * DAY_MS);
		assert_true(date_parse(&time_ms, blob_of_text(text)));
		assert_int_equal(time_ms, day * DAY_MS);
	}
}

TEST(date_is_valid__texts__days_that_exist)
{
	static const char *const good[] = { "1970-01-01", "2028-02-29", "9999-12-31" };
	static const char *const bad[] = { "", "2027-02-29", "2100-02-29", "2027-13-01",
		"2027-00-01", "2027-01-00", "2027-04-31", "2027-1-01", "2027-01-01 ", "1969-12-31",
		"2027/01/01", "20270101", "2027-0a-01" };

	for (size_t i = 0; i < sizeof good / sizeof good[0]; i++)
		assert_true(date_is_valid(blob_of_text(good[i])));
	for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++)
		assert_false(date_is_valid(blob_of_text(bad[i])));
}

TEST_MAIN(NULL, NULL)
