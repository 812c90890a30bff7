/*
 * Writes JSON (RFC 8259) straight into an arena, in the same layout as json_dumps. The reason is
 * speed: building a tree of json_t costs more than the look-up that it describes.
 *
 * In all functions, `name` is the name of the new member. It is NULL for an element of an array,
 * and for the top-level value. Only one thread at a time may use a struct json_text.
 */
#ifndef API_JSON_TEXT_H
#define API_JSON_TEXT_H

#include "base/arena.h"

#include <jansson.h>

/* A JSON text that is being written. To begin, set `arena` and zero the other members. */
struct json_text {
	struct arena *arena;
	/* private: */
	uint8_t *bytes;
	size_t len;
	size_t cap;
	bool needs_comma;
};

/* Begin an object or array. @param bracket '{' or '['. */
void json_text_open(struct json_text *text, const char *name, char bracket);

/* End the innermost open object or array. @param bracket '}' or ']'. */
void json_text_close(struct json_text *text, char bracket);

/* Add a string. A byte that is not UTF-8 becomes '?'. */
void json_text_blob(struct json_text *text, const char *name, struct blob value);

/* Like json_text_blob, but for a C string. */
void json_text_string(struct json_text *text, const char *name, const char *value);

/* Add true or false. */
void json_text_bool(struct json_text *text, const char *name, bool value);

/* Add a value, and release the caller's reference to it. If `value` is NULL, nothing is added. */
void json_text_value(struct json_text *text, const char *name, json_t *value);

/* Add the members of `object` to the open JSON object, and release `object`. */
void json_text_members(struct json_text *text, json_t *object);

/* End the text with a newline, and return the whole text. Its bytes are in the arena. */
struct blob json_text_end(struct json_text *text);

#endif
