/*
 * Formats warnings for answers and for progress streams.
 */
#include "http/warning.h"

#include "serving/no_engine.h"

#include <string.h>

json_t *
http_subject(struct subject subject)
{
	char number[SUBJECT_TEXT];

	if (tn_count(subject.tn) == 0)
		return NULL;
	return json_string(subject_format(number, subject));
}

/* @param type the value of the member "type", or NULL to omit that member. */
static json_t *
describe(const struct warning *warning, const char *type)
{
	const char *text = warning->reason.text;
	json_t *out = json_pack("{ss*,ss,so*,so}", "type", type, "code",
	    warning_code_id(warning->code), "number", http_subject(warning->subject), "detail",
	    http_string(text, strlen(text)));

	if (warning->count > 0)
		json_object_set_new(out, "count", json_integer((json_int_t)warning->count));
	return out;
}

json_t *
http_warning(const struct warning *warning)
{
	return describe(warning, NULL);
}

json_t *
http_warnings(const struct outcome *outcome)
{
	json_t *out = json_array();

	for (size_t i = 0; i < outcome->n_warnings; i++)
		json_array_append_new(out, http_warning(&outcome->warnings[i]));
	return out;
}

json_t *
http_warning_line(const struct warning *warning)
{
	return describe(warning, "warning");
}
