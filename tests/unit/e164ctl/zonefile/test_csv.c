/*
 * Numbers as CSV (RFC 4180), reading and writing.
 */
#include "unit/unit.h"

#include "unit/e164ctl/zonefile/fixture.h"

#include "dns/rdata.h"
#include "model/rrset.h"
#include "api/csv/csv.h"
#include "e164ctl/zonefile/rdata_text.h"

#include <stdlib.h>

#define ALL "number,ocn,naptr_sip,lrn,cnam,otc,assignee,zip,location\n"

/* Public attributes are stored at N, whois data at N.w; the location of a
 * number is whois data. */
static void
csv_read_row__number__public_and_whois(void **state)
{
	(void)state;
	fixture_expect(IMPORT_CSV,
	    ALL "12,1510,sip:a@b.example,13,ACME,99,Jo,10027,New York\n",
	    "2: 2.1. 300 TXT \"ocn=1510\""
	    " | 2.1. 300 NAPTR 100 10 \"u\" \"E2U+sip\" "
	    "\"!^.*$!sip:a@b.example!\" ."
	    " | 2.1. 300 TXT \"lrn=13\" | 2.1. 300 TXT \"cnam=ACME\""
	    " | 2.1. 300 TXT \"otc=99\" | 2.1.w. 300 TXT \"assignee=Jo\""
	    " | 2.1.w. 300 TXT \"zip=10027\""
	    " | 2.1.w. 300 TXT \"location=New York\"\nend\n");
}

/* A prefix with '*' is a block; its location is public. */
static void
csv_read_row__block__location_is_public(void **state)
{
	(void)state;
	fixture_expect(IMPORT_CSV, ALL "+1 (2) 0*,1510,,,,,Jo,,Jersey\n",
	    "2: *.0.2.1. 300 TXT \"ocn=1510\""
	    " | *.0.2.1.w. 300 TXT \"assignee=Jo\""
	    " | *.0.2.1. 300 TXT \"location=Jersey\"\nend\n");
}

/* Only a block with another value may have no OCN. */
static void
csv_read_row__no_ocn__blocks_only(void **state)
{
	(void)state;
	fixture_expect(IMPORT_CSV,
	    "number,ocn,location,zip\n"
	    "120*,,Jersey,\n12,,,1\n120*,,,\n120*,,,07605\n",
	    "2: *.0.2.1. 300 TXT \"location=Jersey\"\n"
	    "3:4! the OCN is missing; only a block may have none\n"
	    "4:6! the block has neither an OCN nor anything else\n"
	    "5: *.0.2.1.w. 300 TXT \"zip=07605\"\nend\n");
}

/* Columns may be missing or in another order. CRLF, a byte order mark, empty
 * lines, and a last line without newline are accepted. */
static void
csv_read_header__other_order__same_meaning(void **state)
{
	(void)state;
	fixture_expect(IMPORT_CSV,
	    "\xef\xbb\xbfocn,cnam,number\r\n1510,X,12\r\n\r\n1511,,13",
	    "2: 2.1. 300 TXT \"ocn=1510\" | 2.1. 300 TXT \"cnam=X\"\n"
	    "4: 3.1. 300 TXT \"ocn=1511\"\nend\n");
}

/* RFC 4180 2: quotes, commas and doubled quotes in fields. */
static void
csv_read_row__quoted__quotes_removed(void **state)
{
	(void)state;
	fixture_expect(IMPORT_CSV,
	    "number,ocn,cnam\n"
	    "\"12\",\"1510\",\"a,\"\"b\"\"\"\n",
	    "2: 2.1. 300 TXT \"ocn=1510\""
	    " | 2.1. 300 TXT \"cnam=a,\\\"b\\\"\"\nend\n");
}

/* \1 stands for the number; a value that begins with ! is the regexp. */
static void
csv_read_row__naptr__uri_or_regexp(void **state)
{
	(void)state;
	fixture_expect(IMPORT_CSV,
	    "number,ocn,naptr_sip\n"
	    "12,1510,sips:\\1@b\n13,1510,!^x$!sip:y!i\n",
	    "2: 2.1. 300 TXT \"ocn=1510\" | 2.1. 300 NAPTR 100 10 \"u\" "
	    "\"E2U+sip\" \"!^(.*)$!sips:\\\\1@b!\" .\n"
	    "3: 3.1. 300 TXT \"ocn=1510\" | 3.1. 300 NAPTR 100 10 \"u\" "
	    "\"E2U+sip\" \"!^x$!sip:y!i\" .\nend\n");
}

/* Each fault has line, column and reason, and the next line is read. */
static void
csv_read_row__bad_lines__said_and_passed(void **state)
{
	(void)state;
	fixture_expect(IMPORT_CSV,
	    "number,ocn,naptr_sip\n"
	    "12,1510\n"
	    ",1510,\n"
	    "12a,1510,\n"
	    "1234567890123456,1510,\n"
	    "12,15-01,\n"
	    "12,abcd,\n"
	    "12,1510,http://x\n"
	    "12,1510,sip:a!b\n"
	    "12,1510,sip:a\\2\n"
	    "12,1510,sip:a b\n"
	    "12,1510,\"sip:a\n"
	    "12,1510,\"sip:a\"b\n"
	    "12,15\"10,sip:a\n"
	    "12,\x01,\n"
	    "12,\x81,\n"
	    "030 555123,1510,\n"
	    "13,1510,\n",
	    "2:4! the line has 2 fields, the first line 3\n"
	    "3:1! the number is missing\n"
	    "4:1! character 3 of the number, 'a', is not a digit\n"
	    "5:1! a number has at most 15 digits\n"
	    "6:4! '15-01' is not an OCN; expected 1 to 16 characters of 0-9 "
	    "and A-Z\n"
	    "7:4! 'abcd' is not an OCN; expected 1 to 16 characters of 0-9 "
	    "and A-Z\n"
	    "8:9! naptr_sip: expected a sip: or sips: URI, or a regexp that "
	    "begins with '!'\n"
	    "9:9! naptr_sip: a '!' in the URI: write it as %21\n"
	    "10:9! naptr_sip: the placeholders are {number} or \\1, {digits} "
	    "and {last4}\n"
	    "11:9! naptr_sip: the URI has a blank or a character that is not "
	    "ASCII: percent-encode it\n"
	    "12:9! the closing quote is missing\n"
	    "13:16! expected a separator or the end of the line after the "
	    "closing quote\n"
	    "14:6! a quote inside a field: enclose the field in quotes and "
	    "write the quote twice\n"
	    "15:4! control characters are not allowed\n"
	    "16:4! neither UTF-8 nor Windows-1252 text\n"
	    "17:1! it begins with 0, which no country code does: write the "
	    "number with its country code, or name the country with "
	    "--country\n"
	    "18: 3.1. 300 TXT \"ocn=1510\"\nend\n");
}

/* A wrong first line ends the import. */
static void
csv_read_header__bad__no_rows(void **state)
{
	(void)state;
	fixture_expect(IMPORT_CSV, "",
	    "1:1! the file is empty; expected a first line such as "
	    "number,ocn,naptr_sip\n");
	fixture_expect(IMPORT_CSV, "number,cnam\n12,x\n",
	    "1:1! the first line has no column 'ocn'; expected number, ocn, "
	    "and "
	    "any of naptr_sip, lrn, cnam, otc, assignee, zip, location, "
	    "from, carrier\n");
	fixture_expect(IMPORT_CSV, "number,ocn,OCN\n",
	    "1:12! the first line has two columns 'OCN'\n");
}

/* A character-string has at most 255 bytes, a line 16 KiB. */
static void
csv_read_row__too_long__said(void **state)
{
	static char text[20 * 1024];
	char value[300];

	(void)state;
	memset(value, 'x', sizeof value);
	snprintf(text, sizeof text,
	    "number,ocn,cnam\n12,1510,%.250s\n"
	    "12,1510,%.251s\n",
	    value, value);
	fixture_write("in", text, strlen(text));
	char *got = fixture_read(IMPORT_CSV, "in");
	assert_non_null(strstr(got,
	    "\n3:9! the value of 'cnam' has 251 bytes; at most 250 are "
	    "possible\nend\n"));
	free(got);
	int head = snprintf(text, sizeof text, "number,ocn,cnam\n12,1510,");
	memset(text + head, 'x', 17 * 1024);
	text[head + 17 * 1024] = '\0';
	fixture_expect(IMPORT_CSV, text,
	    "2:16387! the line is longer than 16384 bytes\nend\n");
}

/* ----------------------------------------------------------------- writing */

/* Make the records of a name from lines "TYPE rdata". */
static void
write_node(struct csv_writer *writer, const char *name,
    const char *const *lines, size_t n, bool is_derived)
{
	static uint8_t data[8][RDATA_MAX];
	static const struct dname root = { .len = 1, .bytes = { 0 } };
	struct record records[8];
	struct dname dname;
	struct owner owner;
	struct arena arena;
	struct node node = { 0 };

	arena_init(&arena);
	assert_true(n <= 8);
	for (size_t i = 0; i < n; i++) {
		char copy[256];
		char *rest = copy;
		struct word type;
		size_t len = 0;
		snprintf(copy, sizeof copy, "%s", lines[i]);
		assert_true(word_next(&type, &rest));
		assert_true(type_parse(&records[i].type, type.text));
		assert_int_equal(rdata_parse(data[i], &len, records[i].type,
				     rest, &root, NULL),
		    OK);
		records[i].ttl = 300;
		records[i].rdata = (struct blob){ data[i], len };
	}
	assert_int_equal(rrsets_build(&arena,
			     is_derived ? &node.inherited : &node.rrsets,
			     records, n),
	    OK);
	assert_int_equal(dname_parse(&dname, name, strlen(name), &test_apex),
	    OK);
	assert_int_equal(owner_from_dname(&owner, &dname, &test_apex), OK);
	csv_write_node(writer, owner_blob(&owner), &node);
	arena_fini(&arena);
}

#define NODE(writer, name, ...)                                                \
	do {                                                                   \
		static const char *const node_lines[] = { __VA_ARGS__ };       \
		write_node(writer, name, node_lines,                           \
		    sizeof node_lines / sizeof node_lines[0], false);          \
	} while (0)

/* An export is read back as the same records; whois data is in the line of its
 * number. */
static void
csv_write_node__numbers_and_blocks__read_back(void **state)
{
	struct csv_writer writer;
	char *text = NULL;
	size_t len = 0;
	FILE *out = open_memstream(&text, &len);

	(void)state;
	assert_int_equal(csv_write_start(&writer, out), OK);
	NODE(&writer, "*.2.1", "TXT ocn=1510", "TXT \"location=X, Y\"",
	    "NAPTR 100 10 u E2U+sip !^(.*)$!sip:\\\\1@b! .");
	NODE(&writer, "*.2.1.w", "TXT \"assignee=A \\\"B\\\"\"");
	NODE(&writer, "3.2.1", "TXT ocn=1511", "TXT cnam=C", "TXT lrn=14",
	    "NAPTR 100 10 u E2U+sip !^.*$!sip:a@b! .",
	    "NAPTR 50 50 u E2U+pstn:tel !^(.*)$!tel:\\\\1\\;npdi! .");
	NODE(&writer, "3.2.1.w", "TXT zip=1", "TXT location=Z");
	assert_int_equal(csv_write_end(&writer), OK);
	fclose(out);
	assert_string_equal(text,
	    ALL "12*,1510,sip:\\1@b,,,,\"A \"\"B\"\"\",,\"X, Y\"\n"
		"123,1511,sip:a@b,14,C,,,1,Z\n");
	assert_int_equal(writer.n_without_column, 0);
	assert_int_equal(writer.n_other_names, 0);
	fixture_expect(IMPORT_CSV, text,
	    "2: *.2.1. 300 TXT \"ocn=1510\" | *.2.1. 300 NAPTR 100 10 \"u\" "
	    "\"E2U+sip\" \"!^(.*)$!sip:\\\\1@b!\" ."
	    " | *.2.1.w. 300 TXT \"assignee=A \\\"B\\\"\""
	    " | *.2.1. 300 TXT \"location=X, Y\"\n"
	    "3: 3.2.1. 300 TXT \"ocn=1511\" | 3.2.1. 300 NAPTR 100 10 \"u\" "
	    "\"E2U+sip\" \"!^.*$!sip:a@b!\" . | 3.2.1. 300 TXT \"lrn=14\""
	    " | 3.2.1. 300 TXT \"cnam=C\" | 3.2.1.w. 300 TXT \"zip=1\""
	    " | 3.2.1.w. 300 TXT \"location=Z\"\nend\n");
	free(text);
}

/* Records without a column are counted; derived ones are not written. */
static void
csv_write_node__other_records__counted(void **state)
{
	static const char *const derived[] = { "TXT ocn=1510" };
	struct csv_writer writer;
	char *text = NULL;
	size_t len = 0;
	FILE *out = open_memstream(&text, &len);

	(void)state;
	assert_int_equal(csv_write_start(&writer, out), OK);
	NODE(&writer, "2.1", "TXT ocn=1510", "TXT status=assigned", "TXT zip=9",
	    "NAPTR 10 10 u E2U+sip !^.*$!sip:a@b! .", "A 192.0.2.1");
	NODE(&writer, "3.1", "TXT cnam=nobody");
	NODE(&writer, "ns1", "A 192.0.2.1");
	write_node(&writer, "4.1", derived, 1, true);
	assert_int_equal(csv_write_end(&writer), OK);
	fclose(out);
	assert_string_equal(text, ALL "12,1510,,,,,,,\n");
	assert_int_equal(writer.n_without_column, 5);
	assert_int_equal(writer.n_other_names, 1);
	assert_int_equal(writer.rows, 1);
	free(text);
}

/* Blocks without a holder are written, even with whois data alone. */
static void
csv_write_node__no_ocn__blocks_only(void **state)
{
	struct csv_writer writer;
	char *text = NULL;
	size_t len = 0;
	FILE *out = open_memstream(&text, &len);

	(void)state;
	assert_int_equal(csv_write_start(&writer, out), OK);
	NODE(&writer, "*.2.1", "TXT location=X");
	NODE(&writer, "*.3.1", "TXT status=reserved");
	NODE(&writer, "*.4.1.w", "TXT assignee=Y");
	NODE(&writer, "5.1.w", "TXT assignee=Y");
	assert_int_equal(csv_write_end(&writer), OK);
	fclose(out);
	assert_string_equal(text, ALL "12*,,,,,,,,X\n14*,,,,,,Y,,\n");
	assert_int_equal(writer.n_without_column, 2);
	assert_int_equal(writer.rows, 2);
	free(text);
}

/* A regular expression that does not come from a URI is written as it is. */
static void
csv_write_node__odd_regexp__whole(void **state)
{
	struct csv_writer writer;
	char *text = NULL;
	size_t len = 0;
	FILE *out = open_memstream(&text, &len);

	(void)state;
	assert_int_equal(csv_write_start(&writer, out), OK);
	NODE(&writer, "2.1", "TXT ocn=1510",
	    "NAPTR 100 10 u E2U+sip !^(.*)$!sip:a@b! .");
	NODE(&writer, "3.1", "TXT ocn=1510",
	    "NAPTR 100 10 u E2U+sip !^.*$!sip:a@b!i .");
	NODE(&writer, "4.1", "TXT ocn=1510",
	    "NAPTR 100 10 u E2U+sip !^.*$!tel:1! .");
	assert_int_equal(csv_write_end(&writer), OK);
	fclose(out);
	assert_string_equal(text,
	    ALL "12,1510,!^(.*)$!sip:a@b!,,,,,,\n"
		"13,1510,!^.*$!sip:a@b!i,,,,,,\n"
		"14,1510,!^.*$!tel:1!,,,,,,\n");
	free(text);
}

/* Spreadsheets write semicolons or tabs, Windows-1252, and headings as people
 * like them. Columns that are not known are ignored. */
static void
csv_read_row__from_a_spreadsheet__understood(void **state)
{
	static const char *const texts[] = {
		"Number ;OCN;Remarks;CNAM\n+49 (0)30 1;1510;a,b;M\xfc"
		"ller \x80\n",
		"\"number\"\tocn\tx\tcnam\n0049301\t1510\t\tM\xc3\xbcller "
		"\xe2\x82\xac\n",
	};

	(void)state;
	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++)
		fixture_expect(IMPORT_CSV, texts[i],
		    "2: 1.0.3.9.4. 300 TXT \"ocn=1510\" | 1.0.3.9.4. 300 TXT "
		    "\"cnam=M\\195\\188ller \\226\\130\\172\"\nend\n");
}

/* Files for Excel may name their separator first. That line counts. */
static void
csv_read_header__sep_line__passed_over(void **state)
{
	static const char *const texts[] = {
		"sep=;\r\nnumber;ocn\r\n12;1510\r\n",
		"\xef\xbb\xbf\"sep=,\"\nnumber,ocn\n12,1510\n",
	};

	(void)state;
	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++)
		fixture_expect(IMPORT_CSV, texts[i],
		    "3: 2.1. 300 TXT \"ocn=1510\"\nend\n");
}

/* A value that a spreadsheet would calculate is exported with a ' before it,
 * and comes back as it was. */
static void
csv_write_node__formula__made_text(void **state)
{
	static const char *const values[] = { "=1+1", "+1", "-", "@x", "'=1",
		"''-", "'x", "1=1" };
	static const char *const fields[] = { "'=1+1", "'+1", "'-", "'@x",
		"''=1", "'''-", "'x", "1=1" };

	(void)state;
	for (size_t i = 0; i < sizeof values / sizeof values[0]; i++) {
		struct csv_writer writer;
		char *text = NULL;
		char cnam[64];
		char expected[256];
		size_t len = 0;
		FILE *out = open_memstream(&text, &len);
		assert_int_equal(csv_write_start(&writer, out), OK);
		snprintf(cnam, sizeof cnam, "TXT cnam=%s", values[i]);
		const char *const lines[] = { "TXT ocn=1510", cnam };
		write_node(&writer, "3.2.1", lines, 2, 0);
		assert_int_equal(csv_write_end(&writer), OK);
		fclose(out);
		snprintf(expected, sizeof expected, ALL "123,1510,,,%s,,,,\n",
		    fields[i]);
		assert_string_equal(text, expected);
		snprintf(expected, sizeof expected,
		    "2: 3.2.1. 300 TXT \"ocn=1510\" | 3.2.1. 300 TXT "
		    "\"cnam=%s\"\nend\n",
		    values[i]);
		fixture_expect(IMPORT_CSV, text, expected);
		free(text);
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(csv_read_row__number__public_and_whois),
		cmocka_unit_test(csv_read_row__block__location_is_public),
		cmocka_unit_test(csv_read_row__no_ocn__blocks_only),
		cmocka_unit_test(csv_read_header__other_order__same_meaning),
		cmocka_unit_test(csv_read_header__sep_line__passed_over),
		cmocka_unit_test(csv_read_row__quoted__quotes_removed),
		cmocka_unit_test(csv_read_row__naptr__uri_or_regexp),
		cmocka_unit_test(csv_read_row__bad_lines__said_and_passed),
		cmocka_unit_test(csv_read_header__bad__no_rows),
		cmocka_unit_test(csv_read_row__too_long__said),
		cmocka_unit_test(csv_read_row__from_a_spreadsheet__understood),
		cmocka_unit_test(csv_write_node__formula__made_text),
		cmocka_unit_test(csv_write_node__numbers_and_blocks__read_back),
		cmocka_unit_test(csv_write_node__other_records__counted),
		cmocka_unit_test(csv_write_node__no_ocn__blocks_only),
		cmocka_unit_test(csv_write_node__odd_regexp__whole),
	};

	return cmocka_run_group_tests(tests, temp_dir_enter, temp_dir_leave);
}
