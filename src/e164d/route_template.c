/*
 * Converts between route templates and NAPTR records. A placeholder becomes a
 * reference to a group of the simplest pattern that has this group.
 */
#include "e164d/route_template.h"

#include "model/naptr.h"

#include <string.h>

enum { GROUPS = 3, REGEXP_MAX = 255 };

static const char *const placeholders[GROUPS] = { "{number}", "{digits}",
	"{last4}" };

/* By the number of groups. */
static const char *const patterns[GROUPS + 1] = { "!^.*$!", "!^(.*)$!",
	"!^(.(.*))$!", "!^(.(.*(....)))$!" };

/* Order 100, preference 10, flag u, service E2U+sip. */
static const char front[] = "\0\144\0\012\1u\7E2U+sip";

/* The group of the placeholder at the start of text; 0: there is none. */
static unsigned
group_at(const char *text)
{
	for (unsigned i = 0; i < GROUPS; i++) {
		if (strncmp(text, placeholders[i], strlen(placeholders[i])) ==
		    0)
			return i + 1;
	}
	return 0;
}

const char *
route_template_encode(struct writer *out, const char *text)
{
	uint8_t uri[REGEXP_MAX];
	struct writer w = writer_make(uri, sizeof uri);
	unsigned n_groups = 0;

	while (*text != '\0') {
		const unsigned group = group_at(text);
		if (group > 0) {
			write_u8(&w, '\\');
			write_u8(&w, (uint8_t)('0' + group));
			n_groups = group > n_groups ? group : n_groups;
			text += strlen(placeholders[group - 1]);
		} else if (strchr("{}", *text) != NULL) {
			return "the placeholders are {number}, {digits} and "
			       "{last4}";
		} else if (strchr("!\\", *text) != NULL) {
			return "write '!' as %21 and '\\' as %5C";
		} else {
			write_u8(&w, (uint8_t)*text++);
		}
	}
	const char *pattern = patterns[n_groups];
	const size_t len = strlen(pattern) + writer_len(&w) + 1;
	if (w.bad || len > REGEXP_MAX)
		return "the URI is too long";
	write_bytes(out, front, sizeof front - 1);
	write_u8(out, (uint8_t)len);
	write_bytes(out, pattern, strlen(pattern));
	write_bytes(out, uri, writer_len(&w));
	write_u8(out, '!');
	write_u8(out, 0);
	return NULL;
}

/* Write a replacement with placeholders in place of its references. */
static bool
decode_uri(char out[ROUTE_TEXT_MAX], struct blob uri, unsigned n_groups)
{
	for (size_t i = 0; i < uri.len; i++) {
		if (uri.data[i] != '\\') {
			*out++ = (char)uri.data[i];
			continue;
		}
		if (++i == uri.len || uri.data[i] < '1' ||
		    uri.data[i] > '0' + n_groups)
			return false;
		out = stpcpy(out, placeholders[uri.data[i] - '1']);
	}
	*out = '\0';
	return true;
}

bool
route_template_decode(char out[ROUTE_TEXT_MAX], struct blob rdata)
{
	struct naptr naptr;

	if (!naptr_read(&naptr, rdata) || !blob_is(naptr.services, "E2U+sip"))
		return false;
	const struct blob regexp = naptr.regexp;
	for (unsigned n = 0; n <= GROUPS; n++) {
		const size_t len = strlen(patterns[n]);
		if (regexp.len > len &&
		    memcmp(regexp.data, patterns[n], len) == 0)
			return decode_uri(out,
			    (struct blob){
				regexp.data + len, regexp.len - len - 1 },
			    n);
	}
	return false;
}
