/*
 * Builds a NAPTR record from the naptr_sip shorthand, by wrapping the URI in a
 * substitution expression.
 */
#include "e164ctl/zonefile/sip.h"

#include "base/check.h"
#include "dns/name.h"
#include "e164ctl/zonefile/row.h"

#include <string.h>

/* Order 100, preference 10, flag u, service E2U+sip. */
static const char front_of_data[] = "\0\144\0\012\1u\7E2U+sip";
enum { FRONT_LEN = sizeof front_of_data - 1 };

static bool
begins_with(struct blob text, const char *what)
{
	size_t len = strlen(what);

	return text.len >= len && dns_equal(text.data, what, len);
}

/* Validate a URI that will go between the '!' delimiters of a substitution
 * expression.
 * @return an error message, or NULL. */
static const char *
uri_error(struct blob uri, bool *has_number)
{
	*has_number = false;
	if (!begins_with(uri, "sip:") && !begins_with(uri, "sips:"))
		return "expected a sip: or sips: URI, or a regexp that begins "
		       "with '!'";
	for (size_t i = 0; i < uri.len; i++) {
		uint8_t c = uri.data[i];
		if (c == '!')
			return "a '!' in the URI: write it as %21";
		if (c <= 0x20 || c > 0x7e)
			return "the URI has a blank or a character that is "
			       "not ASCII: percent-encode it";
		if (c != '\\')
			continue;
		if (i + 1 == uri.len || uri.data[i + 1] != '1')
			return "a '\\' in the URI: only \\1 is possible, it "
			       "stands for the number";
		*has_number = true;
	}
	return NULL;
}

enum status
sip_naptr(struct writer *out, struct blob text, struct reason *reason)
{
	bool has_number = false;
	bool is_regexp = text.len > 0 && text.data[0] == '!';
	const char *why = is_regexp ? NULL : uri_error(text, &has_number);
	const char *front = is_regexp ? "" : has_number ? "!^(.*)$!" : "!^.*$!";
	const char *back = is_regexp ? "" : "!";
	size_t len = strlen(front) + text.len + strlen(back);

	if (why == NULL && len > ROW_TEXT_MAX)
		why = "the URI makes a regexp of more than 255 bytes";
	if (why != NULL) {
		reason_set(reason, "naptr_sip: %s", why);
		return ERR_BAD_VALUE;
	}
	write_bytes(out, front_of_data, FRONT_LEN);
	write_u8(out, (uint8_t)len);
	write_bytes(out, front, strlen(front));
	write_bytes(out, text.data, text.len);
	write_bytes(out, back, strlen(back));
	write_u8(out, 0);
	ensure(!out->bad);
	return OK;
}

bool
sip_is_naptr(struct blob rdata)
{
	return rdata.len > FRONT_LEN &&
	    memcmp(rdata.data, front_of_data, FRONT_LEN) == 0;
}
