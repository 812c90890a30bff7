/*
 * model/pin: encoding of verifiers and port codes; weak PINs.
 */
#include "unit/unit.h"

#include "model/pin.h"
#include "model/rrset.h"
#include "unit/blob.h"

#include <string.h>

static const struct pin_record sample = {
	.memory_kib = 19456, .passes = 2, .salt = { 1, 2, 3, 4, 5, 6, 7, 8, 9 }, .hash = { 11, 12 }
};

/* 6 to 64 printable characters; a space is none. */
TEST(pin_is_valid__lengths_and_characters__6_to_64)
{
	static const char longest[] = "1234567890123456789012345678901234567890"
				      "123456789012345678901234";

	assert_true(pin_is_valid(BLOB("493821")));
	assert_true(pin_is_valid(BLOB("a!~#%&")));
	assert_false(pin_is_valid(BLOB("49382")));
	assert_false(pin_is_valid(BLOB("")));
	assert_false(pin_is_valid(BLOB("493 821")));
	assert_false(pin_is_valid(BLOB("49382\x7f")));
	assert_false(pin_is_valid(BLOB("49382\xc3\xa4")));
	assert_true(pin_is_valid((struct blob){ (const uint8_t *)longest, 64 }));
	assert_false(pin_is_valid((struct blob){ (const uint8_t *)longest, 65 }));
}

/* Rule: a new PIN is none that many people choose, and has no part of its
 * number. */
TEST(pin_weakness__common_or_with_the_number__refused)
{
	static const char *const yes[] = { "111111", "121212", "12312312", "123456", "456789012",
		"987654", "109876", "abcdef", "159753", "QWERTY", "123456789x", "Password123",
		"password123456", "1q2w3e4r5t", "1234554321", "4938249382", "!!iloveyou",
		"admin12345", "2015550147", "550147", "x+1(201)555-0147x", "my-pin-is-555-0147",
		"7410555102" };
	static const char *const no[] = { "493821", "112358", "123457", "121213", "fresh-pin-7",
		"4938217730", "50147x9", "dragon-eats-7-pears" };
	const struct tn number = tn_of_nibbles(0x12015550147, 11);

	for (size_t i = 0; i < sizeof yes / sizeof yes[0]; i++)
		assert_non_null(pin_weakness(blob_of_text(yes[i]), number));
	for (size_t i = 0; i < sizeof no / sizeof no[0]; i++)
		assert_null(pin_weakness(blob_of_text(no[i]), number));
}

/* An encoded verifier reads back. A byte more or less, another layout, and 0
 * for memory, passes or id are refused. */
TEST(pin_decode__foreign_bytes__checked)
{
	uint8_t bytes[PIN_RDATA_LEN + 1] = { 0 };
	struct pin_record pin;

	pin_encode(bytes, &sample);
	assert_int_equal(pin_decode(&pin, (struct blob){ bytes, PIN_RDATA_LEN }), OK);
	assert_memory_equal(pin.salt, sample.salt, sizeof pin.salt);
	assert_memory_equal(pin.hash, sample.hash, sizeof pin.hash);
	assert_int_equal(pin.memory_kib, 19456);
	assert_int_equal(pin.passes, 2);
	assert_true(pin_id(&pin) == UINT64_C(0x0102030405060708));
	for (size_t len = 0; len <= PIN_RDATA_LEN + 1; len++) {
		if (len != PIN_RDATA_LEN)
			assert_int_equal(
			    pin_decode(&pin, (struct blob){ bytes, len }), ERR_MALFORMED);
	}
	bytes[0] = 2;
	assert_int_equal(pin_decode(&pin, (struct blob){ bytes, PIN_RDATA_LEN }), ERR_NEWER);
	bytes[0] = 1;
	memset(bytes + 9, 0, 8);
	assert_int_equal(pin_decode(&pin, (struct blob){ bytes, PIN_RDATA_LEN }), ERR_MALFORMED);
}

/* A port code is "OCN:CODE". */
TEST(code_parse__forms__parsed)
{
	static const char *const bad[] = { "", "5678", "5678:",
		"5678:1234567890"
		"12345",
		":1234567890123456", "56789012345678901:1234567890123456", "ab12:1234567890123456",
		"5678 1234567890123456", "5678:12345678 0123456", "1234567890123456",
		"5678:"
		"1234567890123456789012345678901234567890123456789012345678901"
		"2345" };
	struct blob text = BLOB("5AB8:1234567890:23456");
	char ocn[OCN_TEXT];

	assert_true(code_parse(ocn, &text));
	assert_string_equal(ocn, "5AB8");
	assert_true(blob_equal(text, BLOB("1234567890:23456")));
	for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) {
		text = (struct blob){ (const uint8_t *)bad[i], strlen(bad[i]) };
		if (code_parse(ocn, &text))
			fail_msg("accepted: %s", bad[i]);
	}
}

TEST(code_decode__foreign_bytes__checked)
{
	const struct code_record sample_code = { .until_ms = UINT64_C(0x0102030405060708),
		.id = 9 };
	uint8_t bytes[CODE_RDATA_LEN + 1] = { 0 };
	struct code_record code;

	code_encode(bytes, &sample_code);
	assert_int_equal(code_decode(&code, (struct blob){ bytes, CODE_RDATA_LEN }), OK);
	assert_true(code.until_ms == sample_code.until_ms);
	assert_true(code.id == 9);
	for (size_t len = 0; len <= CODE_RDATA_LEN + 1; len++) {
		if (len != CODE_RDATA_LEN)
			assert_int_equal(
			    code_decode(&code, (struct blob){ bytes, len }), ERR_MALFORMED);
	}
	bytes[0]++;
	assert_int_equal(code_decode(&code, (struct blob){ bytes, CODE_RDATA_LEN }), ERR_NEWER);
}

/* Names of the longest number fit, and are private. */
TEST(pin_owner__15_digits__fits)
{
	static const uint8_t digits[] = "\1"
					"1\1"
					"2\1"
					"3\1"
					"4\1"
					"5\1"
					"6"
					"\1"
					"7\1"
					"8\1"
					"9\1"
					"0\1"
					"1\1"
					"2\1"
					"3\1"
					"4\1"
					"5";
	struct owner owner;

	pin_owner(&owner, (struct blob){ digits, 30 });
	assert_int_equal(owner.len, 15 + 30);
	assert_true(owner_is_valid(owner_blob(&owner)));
}

TEST_MAIN(NULL, NULL)
