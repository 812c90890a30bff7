/*
 * Hexadecimal and base64 text, on top of libsodium's codecs. These need no sodium_init.
 */
#include "base/encoding.h"

#include "base/check.h"
#include "base/text.h"

#include <sodium.h>

char *
hex_format(char *out, const void *bytes, size_t len)
{
	return sodium_bin2hex(out, 2 * len + 1, bytes, len);
}

char *
hex_format_upper(char *out, const void *bytes, size_t len)
{
	for (char *digit = hex_format(out, bytes, len); *digit != '\0'; digit++) {
		if (*digit >= 'a')
			*digit -= 'a' - 'A';
	}
	return out;
}

bool
hex_is_lower(struct blob text)
{
	for (size_t i = 0; i < text.len; i++) {
		if (!ascii_is_digit(text.data[i]) && (text.data[i] < 'a' || text.data[i] > 'f'))
			return false;
	}
	return true;
}

bool
hex_parse(void *out, size_t len, struct blob text)
{
	return text.len == 2 * len &&
	    sodium_hex2bin(out, len, (const char *)text.data, text.len, NULL, NULL, NULL) == 0;
}

static const int sodium_variants[] = {
	[BASE64_PADDED] = sodium_base64_VARIANT_ORIGINAL,
	[BASE64_UNPADDED] = sodium_base64_VARIANT_ORIGINAL_NO_PADDING,
	[BASE64_URL] = sodium_base64_VARIANT_URLSAFE_NO_PADDING,
};

char *
base64_format(char *out, size_t cap, struct blob bytes, enum base64_variant variant)
{
	const size_t needed = sodium_base64_encoded_len(bytes.len, sodium_variants[variant]);

	require(cap >= needed);
	return sodium_bin2base64(out, needed, bytes.data, bytes.len, sodium_variants[variant]);
}

bool
base64_parse(struct writer *out, struct blob text, enum base64_variant variant, const char *ignored)
{
	const size_t room = (size_t)(out->end - out->pos);
	size_t len = 0;

	/* libsodium 1.0.18 reads each byte above 127 as the last digit of the alphabet. */
	if (out->bad || !ascii_all_between(text, 1, 127))
		return false;
	if (sodium_base642bin(out->pos, room, (const char *)text.data, text.len, ignored, &len,
		NULL, sodium_variants[variant]) != 0) {
		out->bad = text.len * 3 / 4 > room;
		return false;
	}
	out->pos += len;
	return true;
}
