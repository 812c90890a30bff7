/* Reads and prints the JSON values of an answer (rest.h). */
#include "e164ctl/client/rest.h"

#include <string.h>

void
rest_print(const json_t *value)
{
	(void)json_dumpf(value, stdout, JSON_INDENT(2));
	(void)putchar('\n');
}

const char *
rest_text(const json_t *object, const char *name)
{
	const char *text = json_string_value(json_object_get(object, name));

	return text != NULL ? text : "";
}

uint64_t
rest_number(const json_t *object, const char *name)
{
	return (uint64_t)json_integer_value(json_object_get(object, name));
}

json_t *
rest_parse_flag(const char *text)
{
	if (strcmp(text, "yes") != 0 && strcmp(text, "no") != 0)
		return NULL;
	return json_boolean(text[0] == 'y');
}

bool
rest_flag(const json_t *object, const char *name)
{
	return json_is_true(json_object_get(object, name));
}

const char *
rest_text_at(const json_t *object, const char *name, size_t index)
{
	const char *text = json_string_value(json_array_get(json_object_get(object, name), index));

	return text != NULL ? text : "";
}

bool
rest_has_text(const json_t *object, const char *name, const char *text)
{
	for (size_t i = 0; i < json_array_size(json_object_get(object, name)); i++) {
		if (strcmp(rest_text_at(object, name, i), text) == 0)
			return true;
	}
	return false;
}
