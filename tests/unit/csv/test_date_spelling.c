/* A date is read if it has only one meaning. */
#include "unit/unit.h"

#include "csv/date_spelling.h"

TEST(date_spelling_read__one_meaning__that_day)
{
	static const char *const texts[] = { "2021-03-25", "2021/3/25", "2021.03.25", "20210325",
		"25.03.2021", "25. 3. 2021", "25/03/2021", "3/25/2021", "03-25-2021", "25-Mar-2021",
		"25 MARCH 2021", "March 25, 2021", "Mar. 25 2021", "2021-03-25 00:00:00",
		"2021-03-25T00:00:00.000Z", "2021-03-25 00:00:00+02", "25.03.2021 0:00",
		"3/25/2021 12:00:00 AM" };
	char date[DATE_TEXT];

	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
		if (date_spelling_read(date, blob_of_text(texts[i]), DATE_ORDER_UNKNOWN) !=
		    DATE_READ)
			fail_msg("%s is not read", texts[i]);
		assert_string_equal(date, "2021-03-25");
	}
}

TEST(date_spelling_read__doubt__said_or_settled_by_the_order)
{
	static const struct {
		const char *text;
		enum date_order order;
		enum date_reading reading;
		const char *date;
	} rows[] = {
		{ "03/04/2021", DATE_ORDER_UNKNOWN, DATE_AMBIGUOUS, NULL },
		{ "03-04-2021", DATE_ORDER_UNKNOWN, DATE_AMBIGUOUS, NULL },
		{ "03/04/2021", DATE_DAY_FIRST, DATE_READ, "2021-04-03" },
		{ "03/04/2021", DATE_MONTH_FIRST, DATE_READ, "2021-03-04" },
		{ "04/04/2021", DATE_ORDER_UNKNOWN, DATE_READ, "2021-04-04" },
		{ "03.04.2021", DATE_ORDER_UNKNOWN, DATE_READ, "2021-04-03" },
		{ "2021-03-04", DATE_DAY_FIRST, DATE_READ, "2021-03-04" },
		{ "25/03/2021", DATE_MONTH_FIRST, DATE_INVALID, NULL },
		{ "25-Mar-21", DATE_ORDER_UNKNOWN, DATE_INVALID, NULL },
		{ "31.02.2021", DATE_ORDER_UNKNOWN, DATE_INVALID, NULL },
		{ "44280", DATE_ORDER_UNKNOWN, DATE_INVALID, NULL },
		{ "March 2021", DATE_ORDER_UNKNOWN, DATE_INVALID, NULL },
		{ "2021-03-25 or later", DATE_ORDER_UNKNOWN, DATE_INVALID, NULL },
		{ "2021-03-25 09:30", DATE_ORDER_UNKNOWN, DATE_HAS_TIME, NULL },
		{ "2021-03-25 00:00:01", DATE_ORDER_UNKNOWN, DATE_HAS_TIME, NULL },
		{ "3/25/2021 12:00 PM", DATE_ORDER_UNKNOWN, DATE_HAS_TIME, NULL },
	};
	char date[DATE_TEXT];

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		if (date_spelling_read(date, blob_of_text(rows[i].text), rows[i].order) !=
		    rows[i].reading)
			fail_msg("%s is misread", rows[i].text);
		if (rows[i].date != NULL)
			assert_string_equal(date, rows[i].date);
	}
}

TEST_MAIN(NULL, NULL)
