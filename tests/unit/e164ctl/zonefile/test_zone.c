/*
 * Zone files, reading. RFC 1035 5, RFC 2308 4.
 */
#include "unit/unit.h"

#include "unit/import_fixture.h"

#include "dns/rdata.h"
#include "model/rrset.h"
#include "e164ctl/zonefile/entry.h"
#include "e164ctl/zonefile/zone_read.h"

#include <stdlib.h>
#include <sys/stat.h>

static void
expect(const char *text, const char *want)
{
	fixture_expect(IMPORT_ZONE, text, want);
}

/* '@', omitted and relative names; TTL and class in either order. */
TEST(zone_reader_next__owners_and_ttls)
{
	expect("$TTL 10m\n"
	       "@ IN SOA a b 1 2 3 4 5\n"
	       "   NS ns1\n"
	       "ns1 300 IN A 192.0.2.1\n"
	       "    IN 400 A 192.0.2.2\n"
	       "x.e164.EXAMPLE. A 192.0.2.3 ; comment\n"
	       "$ORIGIN 2.1\n"
	       "3 TXT a\n"
	       "@ TXT b\n"
	       "$ORIGIN example.\n"
	       "e164 TXT c\n",
	    "2: . 600 SOA a.e164.example. b.e164.example. 1 2 3 4 5\n"
	    "3: . 600 NS ns1.e164.example.\n"
	    "4: ns1. 300 A 192.0.2.1\n"
	    "5: ns1. 400 A 192.0.2.2\n"
	    "6: x. 600 A 192.0.2.3\n"
	    "8: 3.2.1. 600 TXT \"a\"\n"
	    "9: 2.1. 600 TXT \"b\"\n"
	    "11: . 600 TXT \"c\"\nend\n");
}

/* The same word is another name after a new $ORIGIN. */
TEST(zone_reader_next__same_word_again__name_by_its_origin)
{
	expect("$TTL 1\n"
	       "a TXT 1\n"
	       "a TXT 2\n"
	       "  TXT 3\n"
	       "a TXT 4\n"
	       "$ORIGIN b\n"
	       "a TXT 5\n"
	       "@ TXT 6\n"
	       "\"@\" TXT 7\n"
	       "a.other. TXT 8\n"
	       "a TXT 9\n",
	    "2: a. 1 TXT \"1\"\n"
	    "3: a. 1 TXT \"2\"\n"
	    "4: a. 1 TXT \"3\"\n"
	    "5: a. 1 TXT \"4\"\n"
	    "7: a.b. 1 TXT \"5\"\n"
	    "8: b. 1 TXT \"6\"\n"
	    "9: \\064.b. 1 TXT \"7\"\n"
	    "10:1! a.other. is not in the zone e164.example.\n"
	    "11: a.b. 1 TXT \"9\"\nend\n");
}

/* Parentheses join lines; in quotes and comments they have no meaning (RFC 1035
 * 5.1). */
TEST(zone_reader_next__parentheses_and_quotes)
{
	expect("a 1 TXT ( one ; not two\n"
	       "  \"th;ree (\" ) four\n"
	       "b 1 TXT\tx;y\r\n"
	       "\"c\" 1 TXT \"\"\n"
	       "d 1 TXT e",
	    "1: a. 1 TXT \"one\" \"th;ree (\" \"four\"\n"
	    "3: b. 1 TXT \"x\"\n"
	    "4: c. 1 TXT \"\"\n"
	    "5: d. 1 TXT \"e\"\nend\n");
}

/* A missing TTL is that of the record before, or the SOA's minimum, or an
 * error. */
TEST(zone_reader_next__no_ttl__settled_or_said)
{
	expect("a TXT x\nb 5 TXT x\nc TXT x\n",
	    "1:1! the TTL is missing: add it here, or put a $TTL line before\n"
	    "2: b. 5 TXT \"x\"\n3: c. 5 TXT \"x\"\nend\n");
	expect("@ SOA a. b. 1 2 3 4 77\na TXT x\n",
	    "1: . 77 SOA a. b. 1 2 3 4 77\n2: a. 77 TXT \"x\"\nend\n");
	expect("a 2147483648 TXT x\n$TTL x\n$TTL\n",
	    "1:1! expected a TTL up to 2147483647 seconds\n"
	    "2:1! expected $TTL and a time up to 2147483647 seconds\n"
	    "3:1! expected $TTL and a time up to 2147483647 seconds\nend\n");
}

/* Files cannot write below the names that the registry uses itself. The control
 * socket, to which their records go, could. */
TEST(zone_reader_next__private_name__refused)
{
	expect("a._KEY._Registry 9 TXT x\n"
	       " 9 TXT y\n"
	       "a 9 TXT good\n",
	    "1:1! a._KEY._Registry.e164.example.: the registry uses this name itself\n"
	    "2:1! a._KEY._Registry.e164.example.: the registry uses this name itself\n"
	    "3: a. 9 TXT \"good\"\nend\n");
}

/* Each error has its position, and the next record is read. */
TEST(zone_reader_next__faults__said_and_passed)
{
	expect("$TTL 1\n"
	       " A 192.0.2.1\n"
	       "a..b A 192.0.2.1\n"
	       "a BOGUS 1\n"
	       "a\n"
	       "a IN\n"
	       "a CH TXT x\n"
	       "a A 192.0.2\n"
	       "a TXT \"open\n"
	       "a TXT x )\n"
	       "a TXT b\\\n"
	       "a TXT \x01\n"
	       "other.example. TXT x\n"
	       "$GENERATE 1-9 a TXT x\n"
	       "$ORIGIN\n"
	       "$ORIGIN a..b\n"
	       "a TXT good\n",
	    "2:1! the record needs a name at the beginning of its line\n"
	    "3:1! 'a..b' is not a domain name\n"
	    "4:1! unknown record type 'BOGUS'\n"
	    "5:1! the record's type is missing\n"
	    "6:1! the record's type is missing\n"
	    "7:1! class 'CH' is not supported, only IN\n"
	    "8:1! A: '192.0.2' is malformed or out of range\n"
	    "9:1! the closing quote is missing\n"
	    "10:1! unbalanced parentheses\n"
	    "11:1! nothing follows a '\\'\n"
	    "12:1! control characters are not allowed\n"
	    "13:1! other.example. is not in the zone e164.example.\n"
	    "14:1! '$GENERATE' is not supported: expected $ORIGIN, $TTL or $INCLUDE; "
	    "named-compilezone expands $GENERATE\n"
	    "15:1! expected $ORIGIN and one name\n"
	    "16:1! 'a..b' is not a domain name\n"
	    "17: a. 1 TXT \"good\"\nend\n");
}

/* An open parenthesis is reported in the first line of its record. */
TEST(zone_reader_next__open_parenthesis__said_where_it_opens)
{
	expect("a 1 TXT ( b\n c\n", "1:1! unbalanced parentheses\nend\n");
	expect("a 1 TXT ( b\nc 1 TXT ( d )\ne 1 TXT f\n",
	    "1:1! unbalanced parentheses\n"
	    "3: e. 1 TXT \"f\"\nend\n");
}

/* A file of another zone is refused as a whole. */
TEST(zone_reader_next__other_zone__ends)
{
	expect("$ORIGIN other.example.\n@ 1 SOA a b 1 2 3 4 5\nx 1 TXT y\n",
	    "2:1! this is a file of the zone other.example., but the registry has the zone "
	    "e164.example.\n");
	expect("sub 1 SOA a b 1 2 3 4 5\n",
	    "1:1! this is a file of the zone sub.e164.example., but the registry has the zone "
	    "e164.example.\n");
}

/* DNSSEC records and derived records are skipped and counted. */
TEST(zone_reader_next__signed_and_derived__left_out)
{
	static const char text[] = "a 1 RRSIG A 8 2 1 20300101000000 20200101000000 1 z. AAAA\n"
				   "a 1 NSEC b A\n"
				   "a 1 TYPE46 \\# 1 00\n"
				   "@ 1 DNSKEY 257 3 8 AAAA\n"
				   "*.1 1 TXT \"ocn=1510\" ; derived\n"
				   "*.2 1 TXT \"ocn=1510\" ; derived from\n";
	struct zone_reader *reader = NULL;
	struct row_record record;
	struct row_error error;

	fixture_write("in", text, sizeof text - 1);
	assert_int_equal(zone_reader_open(&reader, "in", &test_apex, NULL), OK);
	assert_int_equal(zone_reader_next(reader, &record, &error), OK);
	assert_int_equal(record.at.line, 6);
	assert_int_equal(zone_reader_next(reader, &record, &error), ERR_NOT_FOUND);
	assert_int_equal(zone_reader_signatures(reader), 4);
	assert_int_equal(zone_reader_derived(reader), 1);
	zone_reader_close(reader);
}

/* After an included file the last name is again that of the including file,
 * also if both have written the same word. */
TEST(zone_reader_next__blank_owner_after_include__name_before_it)
{
	static const char sub[] = "b 1 TXT y\n$ORIGIN deep\na 1 TXT z\n";

	fixture_write("sub", sub, sizeof sub - 1);
	expect("a 1 TXT x\n$INCLUDE sub\n 1 TXT after\na 1 TXT again\n",
	    "1: a. 1 TXT \"x\"\n1: b. 1 TXT \"y\"\n"
	    "3: a.deep. 1 TXT \"z\"\n"
	    "3: a. 1 TXT \"after\"\n4: a. 1 TXT \"again\"\nend\n");
}

/* $INCLUDE reads files of the same directory; their $ORIGIN ends with them. */
TEST(zone_reader_next__include__beside_and_bounded)
{
	static const char sub[] = "$ORIGIN deep\na 1 TXT x\n";
	static const char loop[] = "$INCLUDE loop\n";

	fixture_write("sub", sub, sizeof sub - 1);
	fixture_write("loop", loop, sizeof loop - 1);
	expect("$INCLUDE sub o\nb 1 TXT y\n$INCLUDE sub\n",
	    "2: a.deep.o. 1 TXT \"x\"\n2: b. 1 TXT \"y\"\n"
	    "2: a.deep. 1 TXT \"x\"\nend\n");
	expect("$INCLUDE loop\n", "1:1! more than 64 files, or nested more than 8 deep\nend\n");
	expect("$INCLUDE /etc/passwd\n$INCLUDE ../x\n$INCLUDE a/../../x\n"
	       "$INCLUDE\n$INCLUDE nowhere\n",
	    "1:1! '/etc/passwd' is not below the directory of this file\n"
	    "2:1! '../x' is not below the directory of this file\n"
	    "3:1! 'a/../../x' is not below the directory of this file\n"
	    "4:1! expected $INCLUDE, a file and at most one name\n"
	    "5:1! nowhere: No such file or directory\nend\n");
}

/* At most 64 files are included, counting the open ones. */
TEST(zone_reader_next__many_includes__counted_when_opened)
{
	static const char leaf[] = "a 1 TXT x\n";
	char many[65 * 14 + 1];

	for (int i = 0; i < 65; i++)
		memcpy(many + 14L * i, "$INCLUDE leaf\n", 15);
	fixture_write("leaf", leaf, sizeof leaf - 1);
	fixture_write("many", many, sizeof many - 1);
	fixture_write("in", "$INCLUDE many\nb 1 TXT y\n", 25 - 1);
	char *got = fixture_read(IMPORT_ZONE, "in");
	static const char tail[] = "64:1! more than 64 files, or nested more than 8 deep\n"
				   "65:1! more than 64 files, or nested more than 8 deep\n"
				   "2: b. 1 TXT \"y\"\nend\n";
	assert_true(strlen(got) > sizeof tail);
	assert_string_equal(got + strlen(got) - (sizeof tail - 1), tail);
	assert_int_equal(strncmp(got, "1: a. 1 TXT \"x\"\n1: a.", 20), 0);
	free(got);
}

/* Records above the limits are faults. */
TEST(zone_reader_next__huge_record__fault)
{
	enum { HUGE_LEN = 300 * 1024 };
	char *text = malloc(HUGE_LEN + 64);

	int head = sprintf(text, "a 1 TXT ");
	memset(text + head, 'x', HUGE_LEN);
	strcpy(text + head + HUGE_LEN, "\nb 1 TXT y\n");
	fixture_write("in", text, strlen(text));
	char *got = fixture_read(IMPORT_ZONE, "in");
	assert_non_null(strstr(got,
	    "! the record is longer than 256 KiB\n"
	    "2: b. 1 TXT \"y\"\nend\n"));
	free(got);
	free(text);
}

/* The records after an open parenthesis are not blamed for their length. */
TEST(zone_reader_next__open_parenthesis_in_long_file__named)
{
	static const char record[] = "b 1 TXT y\n";
	static char text[300 * 1024] = "a 1 TXT (\n";

	for (size_t at = strlen(text); at + sizeof record < sizeof text; at += sizeof record - 1)
		memcpy(text + at, record, sizeof record);
	fixture_write("in", text, strlen(text));
	char *got = fixture_read(IMPORT_ZONE, "in");
	assert_ptr_equal(
	    strstr(got, "1:1! a parenthesis of this record is not closed within 256 KiB\n"), got);
	free(got);
}

/* A record that does not end stops the reading, so an endless file is refused too. */
TEST(zone_reader_next__endless_record__ends)
{
	enum { LEN = 2 * 1024 * 1024 };
	static const struct {
		const char *head;
		char filler;
		const char *said;
	} cases[] = {
		{ "a 1 TXT ( b", '\n',
		    "1:1! a parenthesis of this record is not closed within 1 MiB\n" },
		{ "a 1 TXT ", 'x', "1:1! the line is longer than 1 MiB: is this a zone file?\n" },
		{ "a 1 TXT b ;", 'x',
		    "1:1! the line is longer than 1 MiB: is this a zone file?\n" },
	};
	static char text[LEN + 1];

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		memset(text, cases[i].filler, LEN);
		memcpy(text, cases[i].head, strlen(cases[i].head));
		expect(text, cases[i].said);
	}
}

/* Empty lines, comments and valid records may come without end too. */
TEST(entry_read__too_many_lines_from_a_device__ends)
{
	static struct entry entry;
	struct row_error error;
	struct source source;

	assert_int_equal(source_open(&source, "/dev/null", &error.reason), OK);
	source.line = SOURCE_PIPE_LINES_MAX + 1;
	assert_int_equal(entry_read(&entry, &source, &error), ERR_NOT_FOUND);
	source.line++;
	assert_int_equal(entry_read(&entry, &source, &error), ERR_IO);
	assert_non_null(strstr(error.reason.text, "at most 100,000,000 lines"));
	source_close(&source);
}

/* The lines after a bad one do not fall to the name before it. */
TEST(zone_reader_next__bad_owner__not_inherited)
{
	expect("a 1 TXT x\nb..c TXT y\n TXT z\na TXT x\nb TXT \"y\n TXT z\n",
	    "1: a. 1 TXT \"x\"\n"
	    "2:1! 'b..c' is not a domain name\n"
	    "3:1! the record needs a name at the beginning of its line\n"
	    "4: a. 1 TXT \"x\"\n"
	    "5:1! the closing quote is missing\n"
	    "6:1! the record needs a name at the beginning of its line\n"
	    "end\n");
}

/* A missing file and a directory are errors. */
TEST(source_open__no_file__said)
{
	char *got = fixture_read(IMPORT_ZONE, "nowhere");
	assert_string_equal(got, "0:0! nowhere: No such file or directory\n");
	free(got);
	assert_int_equal(mkdir("dir", 0700), 0);
	got = fixture_read(IMPORT_CSV, "dir");
	assert_string_equal(got, "0:0! dir: is a directory\n");
	free(got);
}

TEST_MAIN(temp_dir_enter, temp_dir_leave)
