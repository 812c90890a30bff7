/*
 * csv/csv_write: the field for a JSON value.
 */
#include "unit/unit.h"

#include "csv/csv_write.h"

static void
expect_field(const char *json, const char *want)
{
	json_t *value = json_loads(json, JSON_DECODE_ANY, NULL);
	char got[2048] = "";
	struct csv_writer writer = { .out = fmemopen(got, sizeof got, "w") };

	assert_non_null(value);
	csv_write_value(&writer, value);
	assert_int_equal(fclose(writer.out), 0);
	assert_string_equal(got, want);
	json_decref(value);
}

TEST(csv_write_value__string__escaped_after_its_plain_start)
{
	expect_field("\"\"", "");
	expect_field("\"Zoë\"", "Zoë");
	expect_field("\"a,b\"", "\"a,b\"");
	expect_field("\"a\\\"b\"", "\"a\"\"b\"");
	expect_field("\"a\\tb\"", "a b");
	expect_field("\"a\\u007f\"", "a\\u007f");
	expect_field("\"a;=1\"", "\"a;'=1\"");
	expect_field("\"3 MAY\"", "'3 MAY");
	expect_field("\"3 Main\"", "3 Main");
}

TEST(csv_write_value__array__compact_json)
{
	char json[700];
	char want[sizeof json];

	expect_field("[]", "[]");
	expect_field("[\"\"]", "\"[\"\"\"\"]\"");
	expect_field("[\"a/b\", \"ë\"]", "\"[\"\"a/b\"\",\"\"ë\"\"]\"");
	expect_field("[\"a\", 1]", "\"[\"\"a\"\",1]\"");
	expect_field("[\"a\\\\\"]", "\"[\"\"a\\\\\"\"]\"");
	expect_field("[\"a\\\"\"]", "\"[\"\"a\\\"\"\"\"]\"");
	expect_field("[\"a\\n\"]", "\"[\"\"a\\n\"\"]\"");
	snprintf(json, sizeof json, "[\"%0600d\"]", 1);
	snprintf(want, sizeof want, "\"[\"\"%0600d\"\"]\"", 1);
	expect_field(json, want);
}

TEST_MAIN(NULL, NULL)
