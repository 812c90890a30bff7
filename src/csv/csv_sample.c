/*
 * Describes the columns of a CSV file, so that a person can say what each one holds. The
 * suggestions made here only fill in a form. An import never uses them by itself.
 */
#include "csv/csv.h"

#include "base/text.h"
#include "csv/cell.h"

#include <string.h>
#include <strings.h>

enum { SAMPLE_ROWS = 5 };

static bool
is_number(const char *cell, const struct dial_plan *plan)
{
	struct spelling spelling;
	struct reason unused;

	return spelling_parse(&spelling, blob_of_text(cell), plan, &unused) == OK ||
	    spelling_suggest_range(&spelling.range, blob_of_text(cell), plan);
}

static bool
is_sip_address(const char *cell, const struct dial_plan *plan)
{
	(void)plan;
	return text_begins_with(cell, "sip:") || text_begins_with(cell, "sips:");
}

/* Whether a cell is a SIP address with {number} in it. Any other SIP address may be a login or a
 * contact, so its column must not be suggested as the route. */
static bool
is_route_template(const char *cell, const struct dial_plan *plan)
{
	return is_sip_address(cell, plan) && strstr(cell, "{number}") != NULL;
}

/* Whether a cell has no digits. This tells a customer's name from a customer number. */
static bool
is_name(const char *cell, const struct dial_plan *plan)
{
	(void)plan;
	return strpbrk(cell, "0123456789") == NULL;
}

/* Whether most of a column's cells that are not empty pass a test. */
static bool
has_mostly(const json_t *column, bool (*test)(const char *cell, const struct dial_plan *plan),
    const struct dial_plan *plan)
{
	const json_t *cells = json_object_get(column, "cells");
	int balance = 0;

	for (size_t i = 0; i < json_array_size(cells); i++) {
		const char *cell = json_string_value(json_array_get(cells, i));
		if (cell != NULL && cell[0] != '\0')
			balance += test(cell, plan) ? 1 : -1;
	}
	return balance > 0;
}

/* Whether a heading suggests the subscriber's name. That value is private, so a wrong guess
 * publishes nothing. */
static bool
names_subscriber(const char *heading)
{
	static const char *const words[] = { "subscriber", "customer", "client", "company", "kunde",
		"abonn", "assinante" };

	for (size_t i = 0; i < sizeof words / sizeof words[0]; i++) {
		if (strcasestr(heading, words[i]) != NULL)
			return true;
	}
	return strcasecmp(heading, "name") == 0;
}

/* Guess the name of a column with an unknown heading, such as "route". @return NULL if unsure. */
static const char *
guess_name(const json_t *column, const struct dial_plan *plan)
{
	const char *heading = json_string_value(json_object_get(column, "heading"));

	if (heading == NULL || heading[0] == '#')
		return NULL;
	/* Test for SIP addresses first, because they can also be read as numbers. */
	if (has_mostly(column, is_sip_address, plan))
		return has_mostly(column, is_route_template, plan) ? "route" : NULL;
	if (has_mostly(column, is_number, plan))
		return "number";
	return names_subscriber(heading) && has_mostly(column, is_name, plan) ? "assignee" : NULL;
}

/* Give each unnamed column the name guessed for it, unless another column has that name or the same
 * guess. For example, a contact's mobile number must not be taken for the number to import. */
static void
suggest_names(json_t *columns, const struct dial_plan *plan)
{
	const size_t n = json_array_size(columns);
	const char *names[FIELDS_MAX];
	bool has_blocks = false;

	for (size_t i = 0; i < n; i++) {
		json_t *column = json_array_get(columns, i);
		names[i] = json_string_value(json_object_get(column, "name"));
		/* Our column `from` names a carrier, but "From" often begins a range. */
		if (names[i] != NULL && strcmp(names[i], "from") == 0 &&
		    has_mostly(column, is_number, plan)) {
			json_object_del(column, "name");
			names[i] = NULL;
		}
		if (names[i] == NULL)
			names[i] = guess_name(column, plan);
		else if (strcmp(names[i], "block_first") == 0 ||
		    strcmp(names[i], "route_prefix") == 0)
			has_blocks = true;
	}
	for (size_t i = 0; i < n; i++) {
		json_t *column = json_array_get(columns, i);
		bool is_obvious = names[i] != NULL && json_object_get(column, "name") == NULL &&
		    !(has_blocks && strcmp(names[i], "number") == 0);
		for (size_t k = 0; k < n && is_obvious; k++)
			is_obvious = k == i || names[k] == NULL || strcmp(names[k], names[i]) != 0;
		if (is_obvious)
			json_object_set_new(column, "name", json_string(names[i]));
	}
}

static json_t *
describe_cell(const struct field *field)
{
	const struct blob text = text_trim(cell_text(field));

	return json_stringn((const char *)text.data, text.len);
}

enum status
csv_read_sample(json_t **out, struct csv_reader *reader, struct source *source,
    struct csv_options options, struct row_error *error)
{
	const struct fields_record *line = &reader->line;

	const enum status status = csv_read_first_line(reader, source, options, error);
	if (status != OK)
		return status;
	json_t *columns = json_array();
	for (size_t i = 0; i < line->n; i++) {
		const char *name = csv_name_of(reader->names, text_trim(line->fields[i].text));
		json_array_append_new(columns,
		    json_pack("{so,ss*,s[]}", "heading", describe_cell(&line->fields[i]), "name",
			csv_is_column(name) ? name : NULL, "cells"));
	}
	for (size_t n = 0; n < SAMPLE_ROWS && csv_read_fields(reader, error) == OK; n++) {
		for (size_t i = 0; i < json_array_size(columns); i++)
			json_array_append_new(json_object_get(json_array_get(columns, i), "cells"),
			    describe_cell(i < line->n ? &line->fields[i] : NULL));
	}
	suggest_names(columns, &options.dial_plan);
	*out = columns;
	return OK;
}
