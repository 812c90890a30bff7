/*
 * Parses the few presentation formats that the API accepts. These parsers are needed because the
 * server does not link ldns; only e164ctl does, to read zone files.
 */
#include "model/rdata_value.h"

#include "base/encoding.h"
#include "base/text.h"
#include "model/certificate.h"

#include <string.h>

static const char spaces[] = " \t\r\n";
static const char digits[] = "0123456789";

/* --- NAPTR */

/* copy_u16 and copy_string each convert one field. They return the text after that field, or NULL
 * if the field is malformed. */
static const char *
copy_u16(struct writer *out, const char *text)
{
	const size_t n = strspn(text, digits);
	unsigned value;

	if (n == 0 || n > 5 || !digits_read(&value, (const uint8_t *)text, n) || value > UINT16_MAX)
		return NULL;
	write_u16(out, (uint16_t)value);
	return text + n;
}

/* A character string, with or without quotation marks (RFC 1035 5.1). */
static const char *
copy_string(struct writer *out, const char *text)
{
	const bool is_quoted = *text == '"';
	uint8_t bytes[UINT8_MAX];
	size_t len = 0;

	for (text += is_quoted; *text != '\0' && strchr(is_quoted ? "\"" : spaces, *text) == NULL;
	    text++) {
		unsigned byte = (uint8_t)*text;
		if (byte == '\\' && strspn(text + 1, digits) >= 3) {
			(void)digits_read(&byte, (const uint8_t *)text + 1, 3);
			text += 3;
		} else if (byte == '\\' && text[1] != '\0') {
			byte = (uint8_t)*++text;
		}
		if (byte > UINT8_MAX || len == sizeof bytes)
			return NULL;
		bytes[len++] = (uint8_t)byte;
	}
	write_u8(out, (uint8_t)len);
	write_bytes(out, bytes, len);
	return is_quoted && *text != '"' ? NULL : text + is_quoted;
}

/*
 * Whether a backslash is followed by only one or two digits, as in \1. That must be a
 * back-reference whose backslash was not doubled, because an escape needs three digits (RFC 1035
 * 5.1).
 */
static bool
has_bare_reference(const char *text)
{
	for (; (text = strchr(text, '\\')) != NULL && text[1] != '\0'; text += 2) {
		const size_t n = strspn(text + 1, digits);
		if (n == 1 || n == 2)
			return true;
	}
	return false;
}

const char *
naptr_from_text(struct writer *out, const char *text)
{
	if (has_bare_reference(text))
		return "write each backslash twice, as in a zone file: \\\\1 in place of \\1";
	for (unsigned i = 0; i < 5 && text != NULL; i++) {
		text += strspn(text, spaces);
		text = i < 2 ? copy_u16(out, text) : copy_string(out, text);
		if (text != NULL && strspn(text, spaces) == 0)
			text = NULL;
	}
	write_u8(out, 0);
	if (text != NULL && strcmp(text + strspn(text, spaces), ".") == 0)
		return NULL;
	if (text != NULL && text[strspn(text, spaces)] != '\0')
		return "the sixth and last field must be a dot: the registry takes no replacement "
		       "name, so give a URI in the regexp";
	return "expected six fields as in a zone file: 100 20 \"u\" \"E2U+email:mailto\" "
	       "\"!^.*$!mailto:a@example.net!\" .";
}

/* --- CERT */

/* Decode the base64 of a PEM file, and skip its padding. Like OpenSSL, this ignores the unused bits
 * of the last digit, so it decodes groups of four digits, and fills up the last one.
 * @return the text that follows, or NULL if a character is not base64. */
static const char *
copy_base64(struct writer *out, const char *text)
{
	for (size_t n = 4; n == 4;) {
		uint8_t group[4] = { 'A', 'A', 'A', 'A' };
		uint8_t bytes[3];
		size_t len;
		for (n = 0; n < 4; n++) {
			text += strspn(text, spaces);
			if (*text == '\0' || *text == '=' || *text == '-')
				break;
			group[n] = (uint8_t)*text++;
		}
		if (!base64_parse(
			bytes, sizeof bytes, &len, (struct blob){ group, 4 }, BASE64_PADDED))
			return NULL;
		write_bytes(out, bytes, n * 3 / 4);
	}
	return text + strspn(text, "= \t\r\n");
}

const char *
cert_from_text(struct writer *out, const char *text)
{
	static const char begin[] = "-----BEGIN CERTIFICATE-----";
	static const char end[] = "-----END CERTIFICATE-----";
	const bool is_url = text_begins_with(text, "https://");

	write_u16(out, is_url ? CERT_IPKIX : CERT_PKIX);
	write_u16(out, 0); /* key tag */
	write_u8(out, 0);  /* algorithm */
	if (is_url) {
		for (; *text > ' ' && *text <= '~'; text++)
			write_u8(out, (uint8_t)*text);
		return *text == '\0' ? NULL : "a URL is printable ASCII without spaces";
	}
	text += strspn(text, spaces);
	if (!text_begins_with(text, begin))
		return "expected a certificate in PEM, or an https URL";
	text = copy_base64(out, text + strlen(begin));
	if (text == NULL || !text_begins_with(text, end))
		return "the certificate is not valid PEM";
	text += strlen(end);
	if (text[strspn(text, spaces)] != '\0')
		return "expected one certificate, without its chain or key";
	return NULL;
}

/* --- LOC */

/* Convert degrees to the unit of LOC: thousandths of a second of arc, with 2^31 as zero. */
static uint32_t
angle_of(double degrees)
{
	return (uint32_t)(degrees * 3600000 + 2147483648.5);
}

const char *
loc_from_degrees(struct writer *out, double latitude, double longitude)
{
	enum { SEA_LEVEL_CM = 10000000 };

	if (!(latitude >= -90 && latitude <= 90 && longitude >= -180 && longitude <= 180))
		return "expected a latitude from -90 to 90, and a longitude from -180 to 180";
	write_bytes(out, "\0\x12\x16\x13", 4); /* version, size, precisions */
	write_u32(out, angle_of(latitude));
	write_u32(out, angle_of(longitude));
	write_u32(out, SEA_LEVEL_CM);
	return NULL;
}
