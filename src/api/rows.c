/*
 * Pages of JSON rows, and their CSV form (RFC 4180).
 */
#include "api/rows.h"

#include <string.h>

bool
rows_begin(struct rows *out, struct http_call *call, const char *const *columns)
{
	*out = (struct rows){ .call = call,
		.columns = columns,
		.cursor = http_parameter(call, "cursor") };
	if (!http_parameter_limit(call, &out->limit))
		return false;
	if (!http_accepts(call, "text/csv")) {
		out->items = json_array();
		return true;
	}
	out->csv = http_spool_open(call);
	for (size_t i = 0; out->csv != NULL && columns[i] != NULL; i++)
		fprintf(out->csv, "%s%c", columns[i],
		    columns[i + 1] != NULL ? ',' : '\n');
	return out->csv != NULL;
}

/* Write a value inside a field. A list is separated by spaces. */
static void
write_value(FILE *csv, const json_t *value)
{
	for (size_t i = 0; i < json_array_size(value); i++) {
		fputs(i > 0 ? " " : "", csv);
		write_value(csv, json_array_get(value, i));
	}
	if (json_is_integer(value) || json_is_boolean(value))
		(void)json_dumpf(value, csv, JSON_ENCODE_ANY);
	for (const char *c = json_string_value(value); c != NULL && *c != '\0';
	     c++)
		fprintf(csv, *c == '"' ? "%c\"" : "%c", *c);
}

bool
rows_add(struct rows *rows, json_t *row)
{
	if (rows->csv == NULL) {
		rows->has_more = json_array_size(rows->items) == rows->limit;
		if (!rows->has_more)
			json_array_append(rows->items, row);
		json_decref(row);
		return !rows->has_more;
	}
	for (const char *const *name = rows->columns; *name != NULL; name++) {
		const json_t *value = json_object_get(row, *name);
		const char *text = json_string_value(value);
		const bool is_quoted = json_array_size(value) > 0 ||
		    (text != NULL && strpbrk(text, ",\"\r\n") != NULL);
		fputs(is_quoted ? "\"" : "", rows->csv);
		write_value(rows->csv, value);
		fprintf(rows->csv, "%s%c", is_quoted ? "\"" : "",
		    name[1] != NULL ? ',' : '\n');
	}
	json_decref(row);
	return !http_spool_is_full(rows->call);
}

void
rows_end(struct rows *rows, enum status status, const struct reason *reason)
{
	json_t *last = rows->has_more ?
	    json_array_get(rows->items, rows->limit - 1) :
	    NULL;

	if (status != OK)
		http_fail(rows->call, status, reason);
	else if (rows->csv != NULL)
		http_reply_spool(rows->call, "text/csv");
	else
		http_reply(rows->call, 200,
		    json_pack("{sO,sO*}", "items", rows->items, "next",
			json_object_get(last, rows->columns[0])));
	json_decref(rows->items);
}
