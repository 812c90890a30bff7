/*
 * Pages of JSON rows, and their CSV form (RFC 4180).
 */
#include "api/registry/rows.h"

#include "csv/csv_write.h"
#include "http/fields.h"

bool
rows_begin(struct rows *out, struct http_call *call, const char *const *columns)
{
	*out = (struct rows){
		.call = call, .columns = columns, .cursor = http_parameter(call, "cursor")
	};
	if (!http_parameter_limit(call, &out->limit))
		return false;
	if (!http_accepts(call, "text/csv")) {
		out->items = json_array();
		return true;
	}
	out->csv = http_list_open(call, "text/csv");
	if (out->csv != NULL)
		csv_write_header(out->csv, columns);
	return out->csv != NULL;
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
	csv_write_object(rows->csv, rows->columns, row);
	json_decref(row);
	return http_list_poll(rows->call) == OK;
}

void
rows_end(struct rows *rows, enum status status, const struct reason *reason)
{
	json_t *last = rows->has_more ? json_array_get(rows->items, rows->limit - 1) : NULL;

	if (rows->csv != NULL)
		http_list_close(rows->call, status, reason);
	else if (status != OK)
		http_fail(rows->call, status, reason);
	else
		http_reply(rows->call, 200,
		    json_pack("{sO,sO*}", "items", rows->items, "next",
			json_object_get(last, rows->columns[0])));
	json_decref(rows->items);
}
