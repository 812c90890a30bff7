/*
 * Record data between text and wire form. RFC 1035 5.1, RFC 3597 5.
 */
#include "unit/unit.h"

#include "dns/rdata.h"
#include "e164ctl/zonefile/rdata_text.h"

#include <stdlib.h>

static const struct dname origin = { .len = 3, .bytes = "\1z" };

static uint8_t wire[RDATA_MAX];
static char text_out[RDATA_TEXT_MAX];

/* Read "TYPE data" into wire. */
static enum status
parse(const char *line, size_t *len, struct reason *reason, uint16_t *type)
{
	char copy[4096];
	char *rest = copy;
	struct word word;

	snprintf(copy, sizeof copy, "%s", line);
	assert_true(word_next(&word, &rest));
	assert_true(type_parse(type, word.text));
	reason->text[0] = '\0';
	return rdata_parse(wire, len, *type, rest, &origin, reason);
}

/* The text of rdata gives the same bytes again. */
static void
assert_reads_back(uint16_t type, struct blob rdata)
{
	static uint8_t again[RDATA_MAX];
	size_t len = rdata_format(text_out, type, rdata);

	assert_int_equal(len, strlen(text_out));
	assert_int_equal(rdata_parse(again, &len, type, text_out, &origin, NULL), OK);
	assert_true(blob_equal((struct blob){ again, len }, rdata));
}

static const char *const there_and_back[][2] = {
	{ "A 192.0.2.1", "192.0.2.1" },
	{ "AAAA 2001:db8::1", "2001:db8::1" },
	{ "NS ns1", "ns1.z." },
	{ "CNAME @", "z." },
	{ "NS \\@.a\\\"B.", "\\064.a\\034B." },
	{ "SOA a b. 7 1h 15M 1w2d 300", "a.z. b. 7 3600 900 777600 300" },
	{ "MX 10 Mail.x.", "10 Mail.x." },
	{ "TXT plain \"two words\" \"\"", "\"plain\" \"two words\" \"\"" },
	{ "TXT a\\\"b\\\\c\\;\\200\\065", "\"a\\\"b\\\\c;\\200A\"" },
	{ "NAPTR 100 10 \"u\" \"E2U+sip\" \"!^(.*)$!sip:\\\\1@x!\" .",
	    "100 10 \"u\" \"E2U+sip\" \"!^(.*)$!sip:\\\\1@x!\" ." },
	{ "SRV 1 2 3 t", "1 2 3 t.z." },
	{ "HINFO \"a\"\"b\"", "\"a\" \"b\"" },
	{ "URI 10 1 \"https://x/a;b\"", "10 1 \"https://x/a;b\"" },
	{ "EUI64 00-00-5e-ef-10-00-00-2a", "00-00-5e-ef-10-00-00-2a" },
	{ "LOC 52 22 23.000 N 4 53 32.000 E -2.00m 0.00m 10000m 10m",
	    "52 22 23.000 N 04 53 32.000 E -2m 0.00m 10000m 10m" },
	{ "LOC 52 N 4 W 1", "52 00 0.000 N 04 00 0.000 W 1m 1m 10000m 10m" },
	{ "DS 60485 RSASHA1 1 2BB183AF5F22588179A53B0A98631FAD1A292118",
	    "60485 5 1 2bb183af5f22588179a53b0a98631fad1a292118" },
	{ "TLSA 3 1 1 0d6fce8c 4a7c0b6c ", "3 1 1 0d6fce8c4a7c0b6c" },
	{ "CAA 0 issue \"ca.example\"", "0 issue \"ca.example\"" },
	{ "CERT PGP 0 0 AAAA", "PGP 0 0 AAAA" },
	{ "SVCB 1 . port=53 alpn=\"h2,h3\"", "1 . alpn=h2,h3 port=53" },
	{ "HTTPS 0 a.", "0 a." },
	{ "TYPE65400 \\# 3 ab cDef", "\\# 3 abcdef" },
	{ "TYPE1 \\# 4 c0000201", "192.0.2.1" },
	{ "TYPE65400 \\# 0", "\\# 0" },
	{ "SVCB \\# 9 000100ff000002613b", NULL },
	{ "CERT \\# 5 0001000000", "\\# 5 0001000000" },
};

/* Text gives valid wire form, which gives the same text. */
TEST(rdata_format__all_types__reads_back)
{
	for (size_t i = 0; i < sizeof there_and_back / sizeof *there_and_back; i++) {
		struct reason reason;
		uint16_t type = 0;
		size_t len = 0;
		if (parse(there_and_back[i][0], &len, &reason, &type) != OK)
			fail_msg("%s: %s", there_and_back[i][0], reason.text);
		assert_reads_back(type, (struct blob){ wire, len });
		(void)rdata_format(text_out, type, (struct blob){ wire, len });
		if (there_and_back[i][1] != NULL)
			assert_string_equal(text_out, there_and_back[i][1]);
	}
}

/* Unknown types are written as in RFC 3597 5. */
TEST(rdata_format__unknown_type__generic)
{
	static const uint8_t data[] = { 0xab, 0x01 };
	char type[TYPE_TEXT_MAX];

	assert_int_equal(rdata_format(text_out, 65400, (struct blob){ data, 2 }), 9);
	assert_string_equal(text_out, "\\# 2 ab01");
	rdata_format(text_out, 65400, (struct blob){ data, 0 });
	assert_string_equal(text_out, "\\# 0");
	assert_string_equal(type_format(type, 65400), "TYPE65400");
	assert_string_equal(type_format(type, 35), "NAPTR");
}

/* Every byte survives in a string, also in the longest record. */
TEST(rdata_format__all_bytes__read_back)
{
	SLOW_TEST();
	for (size_t i = 0; i < RDATA_MAX; i++)
		wire[i] = i % 255 == 0 ? 254 : (uint8_t)i;
	assert_reads_back(TYPE_TXT, (struct blob){ wire, RDATA_MAX });
	assert_reads_back(TYPE_URI, (struct blob){ wire, RDATA_MAX });
	assert_reads_back(TYPE_CERT, (struct blob){ wire, RDATA_MAX });
	assert_reads_back(65400, (struct blob){ wire, RDATA_MAX });
	/* 65,535 empty strings: this case fails under TSan only. */
#ifndef __SANITIZE_THREAD__
	memset(wire, 0, RDATA_MAX);
	assert_reads_back(TYPE_TXT, (struct blob){ wire, RDATA_MAX });
#endif
}

/* Bad text is refused with a reason, also where ldns would make another record
 * of it. */
TEST(rdata_parse__bad_text__malformed)
{
	static const char *const lines[] = { "A 1.2.3", "A", "A 1.2.3.4 5", "AAAA 1.2.3.4",
		"MX 65537 a", "MX -1 a", "MX 1", "NS a..b", "NS a\"b\"", "TXT", "TXT \\256",
		"TXT a\\1", "TXT k=\"v w\"", "SOA a b 4294967297 1 1 1 1",
		"SOA a b 1 4294967297 1 1 1", "SOA a b 1 8000w 1 1 1", "SOA a b 1 -1 1 1 1",
		"SSHFP 257 1 ab", "SSHFP 1 1 abc", "DS 1 261 1 ab", "DS 1 2 3", "TLSA 259 1 1 ab",
		"TLSA 3 1 1 zz", "CERT PGP 0 0 ***", "CERT 0 0 0 AAAA", "CERT 65537 0 0 AAAA",
		"CAA x", "LOC 91 N 1 E 1m", "LOC 52 61 N 4 E 1m", "LOC 4294967348 N 4 E 1m",
		"LOC 52 N 4 E 1m junk", "SVCB 1 . port=70000", "APL 1:1.2.3.4/300", "TYPE65400 ab",
		"TYPE9 \\# 2 ab", "TYPE65400 \\# 1 a", "TYPE65400 \\# 65537 ab", "A \\# 3 aabbcc",
		"A \\# 5 0102030405", "NAPTR \\# 2 0000" };

	for (size_t i = 0; i < sizeof lines / sizeof lines[0]; i++) {
		struct reason reason;
		uint16_t type = 0;
		size_t len = 0;
		if (parse(lines[i], &len, &reason, &type) != ERR_MALFORMED)
			fail_msg("%s is accepted", lines[i]);
		assert_true(reason.text[0] != '\0');
	}
}

/* RFC 1035 3.3: a character-string has at most 255 bytes. */
TEST(rdata_parse__long_string__refused)
{
	char line[300];
	struct reason reason;
	uint16_t type = 0;
	size_t len = 0;

	int head = snprintf(line, sizeof line, "TXT ");
	memset(line + head, 'x', 256);
	line[head + 255] = '\0';
	assert_int_equal(parse(line, &len, &reason, &type), OK);
	assert_int_equal(len, 256);
	line[head + 255] = 'x';
	line[head + 256] = '\0';
	assert_int_equal(parse(line, &len, &reason, &type), ERR_MALFORMED);
}

/* Types are read by name and number; other words and numbers are refused. */
TEST(type_parse__names_and_numbers)
{
	uint16_t type = 0;

	assert_true(type_parse(&type, "naptr"));
	assert_int_equal(type, 35);
	assert_true(type_parse(&type, "type35"));
	assert_int_equal(type, 35);
	assert_false(type_parse(&type, "TYPE0"));
	assert_false(type_parse(&type, "TYPE65536"));
	assert_false(type_parse(&type, "TYPE35x"));
	assert_false(type_parse(&type, "NOSUCH"));
	assert_false(type_parse(&type, ""));
}

/* Times have optional units and fit into 32 bits. */
TEST(ttl_parse__times__seconds)
{
	uint32_t ttl = 5;

	assert_true(ttl_parse(&ttl, "300"));
	assert_int_equal(ttl, 300);
	assert_true(ttl_parse(&ttl, "1w2d3h4m5s"));
	assert_int_equal(ttl, 788645);
	assert_true(ttl_parse(&ttl, "4294967295"));
	assert_false(ttl_parse(&ttl, "4294967296"));
	assert_false(ttl_parse(&ttl, "8000w"));
	assert_false(ttl_parse(&ttl, ""));
	assert_false(ttl_parse(&ttl, "IN"));
	assert_false(ttl_parse(&ttl, "1x"));
	assert_false(ttl_parse(&ttl, "-1"));
}

TEST_MAIN(NULL, NULL)
