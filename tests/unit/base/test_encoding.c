/* Hexadecimal and base64 text. */
#include "unit/unit.h"

#include "base/encoding.h"

TEST(hex_format__bytes__two_digits_each)
{
	static const uint8_t bytes[] = { 0x00, 0x9a, 0xff };
	char text[2 * sizeof bytes + 1];

	assert_string_equal(hex_format(text, bytes, sizeof bytes), "009aff");
	assert_string_equal(hex_format_upper(text, bytes, sizeof bytes), "009AFF");
	assert_string_equal(hex_format(text, bytes, 0), "");
}

TEST(hex_parse__anything_but_the_exact_digits__refused)
{
	static const char *const bad[] = { "", "9a", "9af", "9aff0", "9aff00", "9afg", "9a f",
		"0x9a", "9a\xe1\xe1" };
	uint8_t bytes[2];

	assert_true(hex_parse(bytes, sizeof bytes, blob_of_text("9aFf")));
	assert_memory_equal(bytes, "\x9a\xff", 2);
	assert_true(hex_is_lower(blob_of_text("09af")));
	assert_false(hex_is_lower(blob_of_text("09aF")));
	for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++)
		assert_false(hex_parse(bytes, sizeof bytes, blob_of_text(bad[i])));
}

TEST(base64_format__each_variant__its_alphabet_and_padding)
{
	const struct blob bytes = blob_of_text("\xfb\xff");
	char text[5];

	assert_string_equal(base64_format(text, sizeof text, bytes, BASE64_PADDED), "+/8=");
	assert_string_equal(base64_format(text, sizeof text, bytes, BASE64_URL), "-_8");
}

/* libsodium would fill the rest of the buffer with zeros. */
TEST(base64_format__large_buffer__writes_only_the_text)
{
	char text[] = "........";

	base64_format(text, sizeof text, blob_of_text("a"), BASE64_PADDED);
	assert_memory_equal(text, "YQ==\0...", sizeof text);
}

/* Bytes have one spelling only: no other alphabet, no padding, and no stray bits at the end. */
TEST(base64_parse__another_spelling__refused)
{
	static const char *const bad[] = { "+/8", "-_8=", "-_9", "-", "-_ 8", "-\303w" };
	uint8_t bytes[8];
	size_t len;

	assert_true(base64_parse(bytes, sizeof bytes, &len, blob_of_text("-_8"), BASE64_URL));
	assert_int_equal(len, 2);
	assert_memory_equal(bytes, "\xfb\xff", 2);
	for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++)
		assert_false(
		    base64_parse(bytes, sizeof bytes, &len, blob_of_text(bad[i]), BASE64_URL));
}

TEST(base64_parse__one_byte_too_many__refused)
{
	uint8_t bytes[4];
	size_t len;

	assert_true(base64_parse(bytes, sizeof bytes, &len, blob_of_text("AAAAAA"), BASE64_URL));
	assert_false(base64_parse(bytes, sizeof bytes, &len, blob_of_text("AAAAAAA"), BASE64_URL));
}

TEST_MAIN(NULL, NULL)
