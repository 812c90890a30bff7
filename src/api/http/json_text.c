/*
 * Writes a value into a buffer, and starts again with a larger one if it does
 * not fit.
 */
#include "api/http/json_text.h"

#include "base/bytes.h"
#include "base/xalloc.h"
#include "crypto/crypto.h"

#include <stdio.h>
#include <string.h>

enum { FIRST_LEN = 1000, GROWTH = 8 };

/* RFC 8259 7 */
static void
write_string(struct writer *w, const char *text, size_t len)
{
	static const char plain[] = "\"\\\b\f\n\r\t";
	char escape[sizeof "\\u0000"];
	size_t start = 0;

	write_u8(w, '"');
	for (size_t i = 0; i < len; i++) {
		const uint8_t c = (uint8_t)text[i];
		if (c >= ' ' && c != '"' && c != '\\')
			continue;
		const char *known = memchr(plain, c, sizeof plain - 1);
		if (known != NULL)
			snprintf(escape, sizeof escape, "\\%c",
			    "\"\\bfnrt"[known - plain]);
		else
			snprintf(escape, sizeof escape, "\\u%04X", c);
		write_bytes(w, text + start, i - start);
		write_bytes(w, escape, strlen(escape));
		start = i + 1;
	}
	write_bytes(w, text + start, len - start);
	write_u8(w, '"');
}

static void
write_value(struct writer *w, json_t *value)
{
	char number[64];
	size_t n = 0;

	if (json_is_string(value)) {
		write_string(w, json_string_value(value),
		    json_string_length(value));
	} else if (json_is_object(value)) {
		write_u8(w, '{');
		for (void *at = json_object_iter(value); at != NULL && !w->bad;
		     at = json_object_iter_next(value, at)) {
			write_bytes(w, ", ", n++ > 0 ? 2 : 0);
			write_string(w, json_object_iter_key(at),
			    json_object_iter_key_len(at));
			write_bytes(w, ": ", 2);
			write_value(w, json_object_iter_value(at));
		}
		write_u8(w, '}');
	} else if (json_is_array(value)) {
		write_u8(w, '[');
		for (; n < json_array_size(value) && !w->bad; n++) {
			write_bytes(w, ", ", n > 0 ? 2 : 0);
			write_value(w, json_array_get(value, n));
		}
		write_u8(w, ']');
	} else if (json_is_number(value)) {
		write_bytes(w, number,
		    json_dumpb(value, number, sizeof number, JSON_ENCODE_ANY));
	} else {
		const char *word = json_is_true(value) ? "true" :
		    json_is_false(value)               ? "false" :
							 "null";
		write_bytes(w, word, strlen(word));
	}
}

char *
http_json_text(json_t *value, size_t *len)
{
	for (size_t cap = FIRST_LEN;; cap *= GROWTH) {
		char *text = xmalloc(cap);
		struct writer w = writer_make(text, cap);
		write_value(&w, value);
		write_bytes(&w, "\n", 2);
		*len = writer_len(&w) - 1;
		if (!w.bad)
			return text;
		sec_free(text);
	}
}
