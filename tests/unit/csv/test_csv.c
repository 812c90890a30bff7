/*
 * Reading numbers from CSV (RFC 4180). tests/system/imports/test_csv.py covers exports.
 */
#include "unit/unit.h"

#include "unit/import_fixture.h"

#include "csv/csv.h"
#include "csv/values.h"

#include <stdlib.h>

#define ALL "number,ocn,route,lrn,cnam,otc,assignee,zip,location\n"

/* Public attributes are stored at N, whois data at N.w; the location of a
 * number is whois data. */
TEST(csv_read__number__public_and_whois)
{
	fixture_expect(IMPORT_CSV, ALL "+12,1510,sip:a@b.example,13,ACME,99,Jo,10027,New York\n",
	    "2: 2.1. 300 TXT \"ocn=1510\""
	    " | 2.1. delete TXT \"route\""
	    " | 2.1. 300 TXT \"lrn=13\" | 2.1. 300 TXT \"cnam=ACME\""
	    " | 2.1. 300 TXT \"otc=99\" | 2.1.w. 300 TXT \"assignee=Jo\""
	    " | 2.1.w. 300 TXT \"zip=10027\""
	    " | 2.1.w. 300 TXT \"location=New York\""
	    " | 2.1. 300 NAPTR 100 10 \"u\" \"E2U+sip\" \"!^.*$!sip:a@b.example!\" ."
	    "\nend\n");
}

TEST(csv_read__lrn_with_punctuation__compacted)
{
	fixture_expect(IMPORT_CSV, "number,lrn\n+12,+1 (201) 555-0000\n",
	    "2: 2.1. 300 TXT \"lrn=+12015550000\"\nend\n");
}

/* Without its punctuation, each damaged one would be another routing number. */
TEST(value_compact_lrn__damaged_by_a_spreadsheet__stays_invalid)
{
	static const char *const rows[][2] = { { "+1.201.555.0000", "+12015550000" },
		{ "+1 (201) 555-0000", "+12015550000" }, { "+1.2015550000", "+12015550000" },
		{ "+12015550000.0", NULL }, { "+12015550000.00", NULL }, { "+1.2016E10", NULL },
		{ "-755", NULL }, { "+-755", NULL } };

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		json_t *lrn = json_string(rows[i][0]);
		value_compact_lrn(lrn);
		assert_string_equal(json_string_value(lrn), rows[i][rows[i][1] != NULL]);
		json_decref(lrn);
	}
}

/* A prefix with '*' is a block; its locality is public. */
TEST(csv_read__block__locality_is_public)
{
	fixture_expect(IMPORT_CSV, "number,ocn,location,locality\n+1 (2) 0*,1510,,Jersey\n",
	    "2: *.0.2.1. 300 TXT \"ocn=1510\""
	    " | *.0.2.1. 300 TXT \"locality=Jersey\"\nend\n");
}

/* A carrier's name does not replace its code, and the error says so. */
TEST(csv_read__name_without_ocn__asks_for_the_code)
{
	fixture_expect(IMPORT_CSV, "number,carrier\n120*,Telstra\n",
	    "2:1! the row has its carrier's name, but not its code: add that in a column 'ocn' "
	    "(ocn)\nend\n");
}

/* A row without an OCN leaves the holder, so it needs another value. */
TEST(csv_read__no_ocn__needs_a_value)
{
	fixture_expect(IMPORT_CSV,
	    "number,ocn,locality,zip\n"
	    "120*,,Jersey,\n+12,,,1\n120*,,,\n120*,,,00476\n",
	    "2: *.0.2.1. 300 TXT \"locality=Jersey\"\n"
	    "3: 2.1.w. 300 TXT \"zip=1\"\n"
	    "4:6! the row has only a number: add its carrier in a column 'ocn', or a value such as "
	    "'route'\n"
	    "5:8! zip: a block has no subscriber: to assign its numbers, write FIRST..LAST into "
	    "'number', also for a PBX. For a block, empty the cell, or begin the column's name "
	    "with # (assignments)\nend\n");
}

/* Columns may be missing or in another order. CRLF, a byte order mark, empty
 * lines, and a last line without newline are accepted. */
TEST(csv_read_header__other_order__same_meaning)
{
	fixture_expect(IMPORT_CSV, "\xef\xbb\xbfocn,cnam,number\r\n1510,X,+12\r\n\r\n1511,,+13",
	    "2: 2.1. 300 TXT \"ocn=1510\" | 2.1. 300 TXT \"cnam=X\"\n"
	    "4: 3.1. 300 TXT \"ocn=1511\"\nend\n");
}

/* RFC 4180 2: quotes, commas and doubled quotes in fields. */
TEST(csv_read__quoted__quotes_removed)
{
	fixture_expect(IMPORT_CSV,
	    "number,ocn,cnam\n"
	    "\"+12\",\"1510\",\"a,\"\"b\"\"\"\n",
	    "2: 2.1. 300 TXT \"ocn=1510\""
	    " | 2.1. 300 TXT \"cnam=a,\\\"b\\\"\"\nend\n");
}

#define AFTER_QUOTE                                                                                \
	"expected a separator or the end of the line after the closing quote: if the cell "        \
	"begins with a quote, enclose it in quotes and write its own quotes twice"
#define NO_OCN                                                                                     \
	"ocn: no carrier has this name: correct it, or write the carrier's code, which has 1 to "  \
	"16 characters of 0-9 and A-Z"

/* RFC 4180 2.6. No line of a quoted field passes for a row, even after an error. */
TEST(csv_read__line_break_in_quotes__one_row)
{
	fixture_expect(IMPORT_CSV,
	    "\"#a,b,\nc\";number;ocn\n"
	    "\"x\r\n;+13;B\ty\";+12;A\n"
	    "\"5\" disk;\"\n;+14;B\n\";A\n"
	    "\"open;+15;A\n"
	    ";+16;A\n",
	    "4: 2.1. 300 TXT \"ocn=A\"\n"
	    "5:5! " AFTER_QUOTE "\n"
	    "8:1! the closing quote is missing: add it, or remove the quote at the start of this "
	    "cell\n");
}

/* \1 stands for the number; a value that begins with ! is the regexp. */
TEST(csv_read__naptr__uri_or_regexp)
{
	fixture_expect(IMPORT_CSV,
	    "number,ocn,route\n"
	    "+12,1510,sips:\\1@b\n+13,1510,!^x$!sip:y!i\n",
	    "2: 2.1. 300 TXT \"ocn=1510\" | 2.1. delete TXT \"route\""
	    " | 2.1. 300 NAPTR 100 10 \"u\" "
	    "\"E2U+sip\" \"!^(.*)$!sips:\\\\1@b!\" .\n"
	    "3: 3.1. 300 TXT \"ocn=1510\" | 3.1. delete TXT \"route\""
	    " | 3.1. 300 NAPTR 100 10 \"u\" "
	    "\"E2U+sip\" \"!^x$!sip:y!i\" .\nend\n");
}

/* Each fault has line, column and reason, and the next line is read. */
TEST(csv_read__bad_lines__said_and_passed)
{
	fixture_expect(IMPORT_CSV,
	    "number,ocn,route\n"
	    "+12,1510,,x\n"
	    ",1510,\n"
	    "12a,1510,\n"
	    "1234567890123456,1510,\n"
	    "+12,-,\n"
	    "+12,01510,\n"
	    "+12,1510,http://x\n"
	    "+12,1510,sip:a!b\n"
	    "+12,1510,sip:a\\2\n"
	    "+12,1510,sip:a b\n"
	    "+12,1510,\"sip:a\033b\"\n"
	    "+12,1510,\"sip:a\"b\n"
	    "+12,15\"10,sip:a\n"
	    "+12,\x01,\n"
	    "+12,A B,\n"
	    "030 555123,1510,\n"
	    "+13,1510,\n",
	    "2:11! the line has text in column 4, but the headings end with column 3: quote a cell "
	    "that contains the separator\n"
	    "3:1! the number is missing\n"
	    "4:1! '12a': character 3 of the number, 'a', is not a digit\n"
	    "5:1! '1234567890123456': a number has at most 15 digits\n"
	    "6:5! '-': " NO_OCN "\n"
	    "7:5! '01510': ocn: the code 01510 differs from 1510 only by leading zeros, which "
	    "spreadsheets drop: correct it, and format the column as text. If they are two "
	    "carriers, first add both\n"
	    "8:10! 'http://x': route: expected a SIP address such as sip:{number}@sbc.example.com\n"
	    "9:10! 'sip:a!b': route: a route cannot contain '!'\n"
	    "10:10! 'sip:a\\2': route: the placeholders are {number} or \\1, {digits}, and "
	    "{last1} to {last12}\n"
	    "11:10! 'sip:a b': route: the URI has a space or a character that is not ASCII: "
	    "write a host name in Punycode (xn--)\n"
	    "12:10! 'sip:a...': route: the cell has a control character: remove it\n"
	    "13:17! " AFTER_QUOTE "\n"
	    "14:5! '15\"10': " NO_OCN "\n"
	    "15:5! '...': ocn: the cell has a control character: remove it\n"
	    "16:5! 'A B': " NO_OCN "\n"
	    "17:1! '030 555123': the registry has no country: write + and the country code "
	    "(country)\n"
	    "18: 3.1. 300 TXT \"ocn=1510\"\nend\n");
}

/* A wrong first line ends the import. */
TEST(csv_read_header__bad__no_rows)
{
	fixture_expect(IMPORT_CSV, "",
	    "1:1! the file is empty; expected a first line such as number,ocn,route\n");
	fixture_expect(IMPORT_CSV, "block_first,ocn\n",
	    "1:1! the file needs the column 'number', or both 'block_first' and "
	    "'block_last'; write a prefix in 'number', like +441134960*\n");
	fixture_expect(IMPORT_CSV, "First,last,ocn\n+99920,+99929,A\n",
	    "1:1! the column 'first' is ambiguous: to allocate a range, name the columns "
	    "'block_first' and 'block_last'; to assign its numbers, name them 'number' and "
	    "'number_last' (assignments)\n");
	fixture_expect(
	    IMPORT_CSV, "number,cnam,Caller name\n", "1:13! the file has two columns 'cnam'\n");
	fixture_expect(IMPORT_CSV, "number,ocn,OCN\n", "1:12! the file has two columns 'ocn'\n");
}

/* A character-string has at most 255 bytes, a line 64 KiB. */
TEST(csv_read__too_long__said)
{
	static char text[70 * 1024];
	char value[300];

	memset(value, 'x', sizeof value);
	snprintf(text, sizeof text,
	    "number,ocn,cnam\n+12,1510,%.250s\n"
	    "+12,1510,%.251s\n",
	    value, value);
	fixture_write("in", text, strlen(text));
	char *got = fixture_read(IMPORT_CSV, "in");
	assert_non_null(strstr(
	    got, "xx...': cnam: name and value are too long: at most 254 bytes together\nend\n"));
	free(got);
	int head = snprintf(text, sizeof text, "number,ocn,cnam\n+12,1510,");
	memset(text + head, 'x', 65 * 1024);
	text[head + 65 * 1024] = '\0';
	fixture_expect(
	    IMPORT_CSV, text, "2:1! the line is longer than 64 KiB: check that this is a table\n");
}

/* Spreadsheets write semicolons or tabs, accents of their own, and headings as people
 * like them. Columns that begin with # are ignored. */
TEST(csv_read__from_a_spreadsheet__understood)
{
	static const char *const texts[] = {
		"Number ;OCN;#Remarks;CNAM\n+49 30 1;1510;a,b;Mu\xcc\x88ller \xe2\x82\xac\r",
		"\"number\"\tocn\t#\tcnam\n+49301\t1510\t\tM\xc3\xbcller "
		"\xe2\x82\xac\n",
	};

	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++)
		fixture_expect(IMPORT_CSV, texts[i],
		    "2: 1.0.3.9.4. 300 TXT \"ocn=1510\" | 1.0.3.9.4. 300 TXT "
		    "\"cnam=M\\195\\188ller \\226\\130\\172\"\nend\n");
}

/* Files for Excel may name their separator first. That line counts. */
TEST(csv_read_header__sep_line__passed_over)
{
	static const char *const texts[] = {
		"sep=;\r\nnumber;ocn\r\n+12;1510\r\n",
		"\xef\xbb\xbf\"sep=,\"\nnumber,ocn\n+12,1510\n",
	};

	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++)
		fixture_expect(IMPORT_CSV, texts[i], "3: 2.1. 300 TXT \"ocn=1510\"\nend\n");
}

/* `block_first` and `block_last` yield the fewest blocks, but only one error. A range in
 * `number` is ambiguous. */
TEST(csv_read__range__fewest_rows)
{
	fixture_expect(IMPORT_CSV,
	    "number,block_first,block_last,ocn,route\n"
	    ",+99909,+99919,1510,\n"
	    ",+99920,+99929,1510,\n"
	    ",+99930,+99935,1510,sip:!\n"
	    ",+99940,,1510,\n"
	    "+99950,+99950,+99950,1510,\n"
	    "9996*,,,1510,\n"
	    "+99970..+99979,,,1510,\n",
	    "2: digits 5 *.9.0.9.9.9. 300 TXT \"ocn=1510\"\n"
	    "2: digits 5 *.1.9.9.9. 300 TXT \"ocn=1510\"\n"
	    "3: digits 5 *.2.9.9.9. 300 TXT \"ocn=1510\"\n"
	    "4:21! 'sip:!': route: a route cannot contain '!'\n"
	    "5:2! expected either 'number', or a number in both 'block_first' and 'block_last'\n"
	    "6:8! expected either 'number', or a number in both 'block_first' and 'block_last'\n"
	    "7: *.6.9.9.9. 300 TXT \"ocn=1510\"\n"
	    "8:1! '+99970..+99979': a range in 'number' is ambiguous, except in a sheet: for an "
	    "allocation, use the columns 'block_first' and 'block_last' (assignments)\nend\n");
}

/* After a valid number, a dash or slash may begin an extension or the end of a range. */
TEST(csv_read__suffix_after_a_valid_number__refused)
{
	fixture_expect(IMPORT_CSV,
	    "number,ocn\n"
	    "+43 720 880020-29,A\n"
	    "+43 720 880020 / 9,A\n"
	    "+43 720 880020\xe2\x80\x93"
	    "29,A\n"
	    "+49 30 123456-12,A\n",
	    "2:1! '+43 720 880020-29': this may be one number or a range: write +4372088002029 for "
	    "the number, or +43720880020..+43720880029 for the range\n"
	    "3:1! '+43 720 880020 / 9': this may be one number or a range: write +437208800209 for "
	    "the number, or +43720880020..+43720880029 for the range\n"
	    "4:1! '+43 720 880020\xe2\x80\x93"
	    "29': this may be one number or a range: write +4372088002029 for the number, or "
	    "+43720880020..+43720880029 for the range\n"
	    "5:1! '+49 30 123456-12': this may be one number or a range: write +493012345612 for "
	    "the number, or +4930123456..LAST for the range\nend\n");
}

/* Other dashes and slashes only group digits. */
TEST(csv_read__suffix_that_ends_no_range__accepted)
{
	static const char *const rows[] = { "+1-201-555-0100,,", "+49 30/1234567,,",
		"+7 495 123-45-67,,", "+49 30 123456 78,,", "+49 30 123456-7*,,",
		",+49 30 123456-10,+49 30 123456-19" };
	char text[128];

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		snprintf(text, sizeof text, "ocn,number,block_first,block_last\nA,%s\n", rows[i]);
		fixture_write("in", text, strlen(text));
		char *got = fixture_read(IMPORT_CSV, "in");
		if (strstr(got, "ocn=A") == NULL)
			fail_msg("%s: %s", rows[i], got);
		free(got);
	}
}

/* `digits` widens the lengths of a range, but adds no number outside it. */
TEST(csv_read__digits__fit_the_range)
{
	fixture_expect(IMPORT_CSV,
	    "block_first,block_last,ocn,digits\n"
	    "+99909,+99919,A,4-7\n"
	    "+99920,+99929,A,6\n"
	    "+99920,+99929,A,16\n"
	    "+2125930001,+2125930005,A,\n",
	    "2: digits 5-7 *.9.0.9.9.9. 300 TXT \"ocn=A\"\n"
	    "2: digits 5-7 *.1.9.9.9. 300 TXT \"ocn=A\"\n"
	    "3:17! digits: 'block_first' and 'block_last' have a different length (5 digits)\n"
	    "4:17! '16': digits: expected a length with the country code, such as 11 or 9-12\n"
	    "5:1! '+2125930001..+2125930005': the numbers have too few digits, according to "
	    "libphonenumber: check their country code, or give their length in the column "
	    "'digits'\nend\n");
}

/* A delete has no values, and `since` goes only with a holder. */
TEST(csv_read__action_and_since__read)
{
	fixture_expect(IMPORT_CSV,
	    "action,number,ocn,since,reserved\n"
	    "delete,+12,1510,2020-01-31,\n"
	    "set,+12,1510,2020-01-31,\n"
	    ",+12,,2020-01-31,drama\n"
	    "remove,+12,,,\n"
	    ",+12,1510,31.2.2020,\n"
	    ",+12,1510,,drama\n",
	    "2: delete 2.1. 2.1. 300 TXT \"ocn=1510\" | 2.1. 300 TXT \"since=2020-01-31\"\n"
	    "3: 2.1. 300 TXT \"ocn=1510\" | 2.1. 300 TXT \"since=2020-01-31\"\n"
	    "4: 2.1. 300 TXT \"reserved=drama\" | 2.1. 300 TXT \"since=2020-01-31\"\n"
	    "5:1! 'remove': action: expected set or delete\n"
	    "6:11! '31.2.2020': since: expected a date such as 2026-01-31, with all four digits of "
	    "its year\n"
	    "7:12! a row has either 'ocn' or 'reserved', not both\nend\n");
}

/* A list replaces the old one, a dash removes, and an apostrophe escapes. */
TEST(csv_read__lists_and_dashes__replace_or_remove)
{
	fixture_expect(IMPORT_CSV,
	    "number,contact,coordinates,x-a\n"
	    "+12,\"[\"\"a\"\",\"\"b\"\"]\",,\n"
	    "+12,[],-,'-\n"
	    "+12,[a,,\n"
	    "+12,[1],,\n"
	    "+12,,[1],\n",
	    "2: 2.1.w. delete TXT \"contact\" | 2.1.w. 300 TXT \"contact=a\""
	    " | 2.1.w. 300 TXT \"contact=b\"\n"
	    "3: 2.1.w. delete TXT \"contact\" | 2.1.w. delete LOC all"
	    " | 2.1. 300 TXT \"x-a=-\"\n"
	    "4:5! '[a': contact: expected a list, as in [\"TEXT\"]\n"
	    "5:5! '[1]': contact: expected a string\n"
	    "6:6! '[1]': coordinates: expected latitude and longitude in degrees, such as "
	    "[40.6892, -74.0445]\nend\n");
}

/* Read a file of at most three rows. @return the status that ends it. */
static enum status
read_all(struct csv_reader *reader, const char *text)
{
	struct row_error error;
	struct source source;
	struct arena arena;
	struct row row;
	struct carrier_codes carriers = carrier_codes_make();

	fixture_write("in", text, strlen(text));
	assert_int_equal(source_open(&source, "in", &error.reason), OK);
	arena_init(&arena);
	enum status status = csv_read_header(reader, &source,
	    (struct csv_options){
		.carriers = &carriers, .assigns = true, .rows_max = 3, .dial_plan.lengths = 0xff },
	    &error);
	while (status == OK)
		status = fixture_csv_row(reader, &row, &arena, &error);
	arena_fini(&arena);
	carrier_codes_fini(&carriers);
	source_close(&source);
	return status;
}

/* The reader notes a last line without an end, whatever it holds. */
TEST(csv_read__cut_off__noted)
{
	static const char *const texts[] = { "number,ocn", "number,ocn\n", "number,ocn\n+12,1510",
		"number,ocn\n+12,1510\r\n", "number,ocn\n+12,1510\n," };
	static struct csv_reader reader;

	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
		assert_int_equal(read_all(&reader, texts[i]), ERR_NOT_FOUND);
		assert_int_equal(reader.table.lacks_line_end, i % 2 == 0);
	}
}

/* Lists store the fingerprints of their files, so every release must compute the same. */
TEST(csv_read__same_rows__same_fingerprint)
{
	static const char *const texts[] = { "number,ocn\n+12015550100,A\n+12015550101,B\n",
		"number;ocn\r\n+12015550101;\"B\"\r\n\r\n+12015550100;A\r\n" };
	static struct csv_reader reader;

	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
		assert_int_equal(read_all(&reader, texts[i]), ERR_NOT_FOUND);
		assert_int_equal(reader.table.fingerprint, UINT64_C(0x3175030ec96b918d));
	}
}

/* Each assigned number of a range counts toward the limit of rows. */
TEST(csv_read__too_many_rows__stops)
{
	static struct csv_reader reader;

	assert_int_equal(read_all(&reader, "number,ocn\n+99901..+99903,1510\n"), ERR_NOT_FOUND);
	assert_int_equal(read_all(&reader, "number,ocn\n+99900..+99909,1510\n"), ERR_IO);
	assert_int_equal(
	    read_all(&reader, "number,ocn\n9990000000..9991000000,1510\n"), ERR_MALFORMED);
}

TEST_MAIN(temp_dir_enter, temp_dir_leave)
