/* Appends JSON to a buffer that doubles when it is full. */
#include "api/json_text.h"

#include "base/check.h"
#include "base/text.h"

#include <string.h>

enum { CAP_MIN = 1024 }; /* bytes; enough for the description of most numbers */

static inline void
put(struct json_text *text, const void *bytes, size_t len)
{
	if (text->bytes == NULL || len > text->cap - text->len) {
		text->cap = 2 * text->cap + len + CAP_MIN;
		uint8_t *larger = arena_alloc(text->arena, text->cap);
		if (text->bytes != NULL)
			memcpy(larger, text->bytes, text->len);
		text->bytes = larger;
	}
	memcpy(text->bytes + text->len, bytes, len);
	text->len += len;
}

/* Write the first character of `rest`, escaped if necessary.
 * @return the number of bytes of `rest` that it takes up. */
static size_t
put_escaped(struct json_text *text, struct blob rest)
{
	const size_t len = utf8_length(rest.data, rest.len);
	const uint8_t c = rest.data[0];
	char code[sizeof "\\u0000"];

	if (len == 0) {
		put(text, "?", 1);
		return 1;
	}
	if (c == '"' || c == '\\')
		put(text, "\\", 1);
	if (c < ' ')
		put(text, code, (size_t)sprintf(code, "\\u%04X", c));
	else
		put(text, rest.data, len);
	return len;
}

static void
put_string(struct json_text *text, struct blob rest)
{
	put(text, "\"", 1);
	while (rest.len > 0) {
		const uint8_t *c = rest.data;
		size_t n = 0;
		while (n < rest.len && c[n] >= ' ' && c[n] < 0x80 && c[n] != '"' && c[n] != '\\')
			n++;
		if (n > 0)
			put(text, c, n);
		else
			n = put_escaped(text, rest);
		rest = (struct blob){ c + n, rest.len - n };
	}
	put(text, "\"", 1);
}

static void
begin_value(struct json_text *text, const char *name)
{
	if (text->needs_comma)
		put(text, ", ", 2);
	text->needs_comma = true;
	if (name != NULL) {
		put_string(text, blob_of_text(name));
		put(text, ": ", 2);
	}
}

void
json_text_open(struct json_text *text, const char *name, char bracket)
{
	begin_value(text, name);
	put(text, &bracket, 1);
	text->needs_comma = false;
}

void
json_text_close(struct json_text *text, char bracket)
{
	put(text, &bracket, 1);
	text->needs_comma = true;
}

void
json_text_blob(struct json_text *text, const char *name, struct blob value)
{
	begin_value(text, name);
	put_string(text, value);
}

void
json_text_string(struct json_text *text, const char *name, const char *value)
{
	json_text_blob(text, name, blob_of_text(value));
}

void
json_text_bool(struct json_text *text, const char *name, bool value)
{
	const char *word = value ? "true" : "false";

	begin_value(text, name);
	put(text, word, strlen(word));
}

static int
put_dumped(const char *bytes, size_t len, void *text)
{
	put(text, bytes, len);
	return 0;
}

void
json_text_members(struct json_text *text, json_t *object)
{
	const char *key;
	json_t *member;

	json_object_foreach(object, key, member)
	{
		json_text_value(text, key, json_incref(member));
	}
	json_decref(object);
}

void
json_text_value(struct json_text *text, const char *name, json_t *value)
{
	if (json_is_object(value)) {
		json_text_open(text, name, '{');
		json_text_members(text, json_incref(value));
		json_text_close(text, '}');
	} else if (json_is_array(value)) {
		json_text_open(text, name, '[');
		for (size_t i = 0; i < json_array_size(value); i++)
			json_text_value(text, NULL, json_incref(json_array_get(value, i)));
		json_text_close(text, ']');
	} else if (json_is_null(value)) {
		begin_value(text, name);
		put(text, "null", 4);
	} else if (json_is_string(value)) {
		const void *bytes = json_string_value(value);
		json_text_blob(text, name, (struct blob){ bytes, json_string_length(value) });
	} else if (value != NULL) {
		/* Only numbers and booleans are left to Jansson, because each of its dumps is slow
		 * to start. */
		begin_value(text, name);
		ensure(json_dump_callback(value, put_dumped, text, JSON_ENCODE_ANY) == 0);
	}
	json_decref(value);
}

struct blob
json_text_end(struct json_text *text)
{
	put(text, "\n", 1);
	return (struct blob){ text->bytes, text->len };
}
