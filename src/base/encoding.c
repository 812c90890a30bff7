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
base64_parse(uint8_t *out, size_t cap, size_t *len, struct blob text, enum base64_variant variant)
{
	/* libsodium 1.0.18 reads each byte above 127 as the last digit of the alphabet. */
	return ascii_all_between(text, 1, 127) &&
	    sodium_base642bin(out, cap, (const char *)text.data, text.len, NULL, len, NULL,
		sodium_variants[variant]) == 0;
}
