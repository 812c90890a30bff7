/*
 * Values of the API become rdata; malformed ones are refused.
 */
#include "unit/unit.h"

#include "model/rdata_value.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#define PEM(text) "-----BEGIN CERTIFICATE-----\n" text "\n-----END CERTIFICATE-----\n"

/* Convert a text, and compare the result with a string literal. */
#define ASSERT_RDATA(convert, text, rdata)                                                         \
	do {                                                                                       \
		uint8_t made[RDATA_VALUE_MAX];                                                     \
		struct writer out = writer_make(made, sizeof made);                                \
		assert_null(convert(&out, text));                                                  \
		assert_int_equal(writer_len(&out), sizeof rdata - 1);                              \
		assert_memory_equal(made, rdata, sizeof rdata - 1);                                \
	} while (0)

/* No proper prefix of a valid text is valid, unless only white space is cut. */
static void
assert_prefixes_refused(
    const char *(*convert)(struct writer *, const char *), const char *text, size_t len)
{
	uint8_t bytes[RDATA_VALUE_MAX];

	while (len-- > 0) {
		struct writer w = writer_make(bytes, sizeof bytes);
		char *prefix = strndup(text, len);
		assert_non_null(convert(&w, prefix));
		free(prefix);
	}
}

TEST(naptr_from_text__escapes__decoded)
{
	static const char text[] = " 1 65535 u \"a b\"\t\"\\\\1\\\"\\065\" .";

	ASSERT_RDATA(naptr_from_text, text, "\0\1\377\377\1u\3a b\4\\1\"A\0");
	assert_prefixes_refused(naptr_from_text, text, strlen(text));
}

TEST(naptr_from_text__malformed__refused)
{
	static const char *const texts[] = { "65536 1 u a b .", "1 -1 u a b .", "1 1 u a \\256 .",
		"1 1 u a b example.", "1 1 u a b . .", "1 1 \"u\"\"a\" b .", "1 1 u a sip:\\1@b .",
		"1 1 u a \"\\12\" ." };
	uint8_t bytes[RDATA_VALUE_MAX];
	char text[300];

	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
		struct writer w = writer_make(bytes, sizeof bytes);
		assert_non_null(naptr_from_text(&w, texts[i]));
	}
	struct writer w = writer_make(bytes, sizeof bytes);
	snprintf(text, sizeof text, "1 1 u a %0256d .", 0);
	assert_non_null(naptr_from_text(&w, text));
}

TEST(cert_from_text__pem_or_url__one_certificate)
{
	uint8_t bytes[RDATA_VALUE_MAX];
	struct writer w = writer_make(bytes, sizeof bytes);

	ASSERT_RDATA(cert_from_text, PEM("YWJj\r\n/w=="), "\0\1\0\0\0abc\377");
	/* Like OpenSSL, accept stray bits in the last digit. */
	ASSERT_RDATA(cert_from_text, PEM("YWJj /x"), "\0\1\0\0\0abc\377");
	ASSERT_RDATA(cert_from_text, "https://a", "\0\4\0\0\0https://a");
	assert_prefixes_refused(cert_from_text, PEM("YWJj"), strlen(PEM("YWJj")) - 1);
	assert_non_null(cert_from_text(&w, PEM("YWJj") PEM("YWJj")));
	assert_non_null(cert_from_text(&w, PEM("YW*j")));
	assert_non_null(cert_from_text(&w, "https://a b"));
}

TEST(loc_from_degrees__limits__inclusive)
{
	uint8_t bytes[RDATA_VALUE_MAX];
	struct writer w = writer_make(bytes, sizeof bytes);

	assert_null(loc_from_degrees(&w, -90, 180));
	assert_int_equal(get_u32(bytes + 4), 0x80000000u - 90 * 3600000);
	assert_int_equal(get_u32(bytes + 8), 0x80000000u + 180 * 3600000);
	assert_non_null(loc_from_degrees(&w, 0, 180.001));
	assert_non_null(loc_from_degrees(&w, (double)NAN, 0));
}

TEST_MAIN(NULL, NULL)
