/*
 * Describes the columns of a table, so that a person can say what each one holds. The
 * suggestions made here only fill in a form. An import never uses them by itself.
 */
#include "csv/csv.h"

#include "base/text.h"
#include "base/xalloc.h"
#include "csv/cell.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

enum {
	SAMPLE_ROWS = 1000, /* as many as e164_workbook.py converts for a sample */
	SAMPLE_CELLS = 5,
	FIRST_LINES = 10,
	FIRST_LINE_MAX = 200, /* bytes that are shown */
};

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

/* Whether a cell is a SIP address with {number} in it, which can only be a route. */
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

/* Whether most of a column's cells pass a test. */
static bool
has_mostly(const json_t *column, bool (*test)(const char *cell, const struct dial_plan *plan),
    const struct dial_plan *plan)
{
	const json_t *cells = json_object_get(column, "cells");
	int balance = 0;

	for (size_t i = 0; i < json_array_size(cells); i++) {
		const char *cell = json_string_value(json_array_get(cells, i));
		if (cell != NULL)
			balance += test(cell, plan) ? 1 : -1;
	}
	return balance > 0;
}

/* Whether a heading contains a word of a NULL-terminated list, regardless of case. */
static bool
has_word(const char *heading, const char *const *words)
{
	while (*words != NULL && strcasestr(heading, *words) == NULL)
		words++;
	return *words != NULL;
}

/* Whether a heading suggests the subscriber's name. That value is private, so a wrong guess
 * publishes nothing. */
static bool
names_subscriber(const char *heading)
{
	static const char *const words[] = { "subscriber", "customer", "client", "company", "kunde",
		"abonn", "assinante", NULL };

	return has_word(heading, words) || strcasecmp(heading, "name") == 0;
}

/* Whether a heading is another term for the caller name. "Caller ID" alone is often a number. */
static bool
names_caller_name(const char *heading)
{
	static const char *const words[] = { "caller id name", "caller-id name", "callerid name",
		"caller_id_name", "calling name", NULL };

	return has_word(heading, words);
}

/* Whether a heading says that its SIP addresses are something other than the route. */
static bool
names_other_address(const char *heading)
{
	static const char *const words[] = { "login", "user", "auth", "account", "contact",
		"backup", NULL };

	return has_word(heading, words);
}

/* Guess the name of a column with an unknown heading, such as "route". @return NULL if unsure. */
static const char *
guess_name(const json_t *column, const struct dial_plan *plan)
{
	const char *heading = json_string_value(json_object_get(column, "heading"));

	if (heading == NULL || heading[0] == '#')
		return NULL;
	if (names_caller_name(heading))
		return "cnam";
	/* Test for SIP addresses first, because they can also be read as numbers. */
	if (has_mostly(column, is_sip_address, plan)) {
		const bool is_route =
		    !names_other_address(heading) || has_mostly(column, is_route_template, plan);
		return is_route ? "route" : NULL;
	}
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
	const struct blob text = cell_text(field);

	return json_stringn((const char *)text.data, text.len);
}

/* Add the filled cells of a row to the columns that have too few. A column may begin far down: only
 * some customers have a PBX, for example. A cell such as #N/A says nothing about its column. */
static void
add_cells(json_t *columns, const struct fields_record *line)
{
	for (size_t i = 0; i < json_array_size(columns) && i < line->n; i++) {
		json_t *cells = json_object_get(json_array_get(columns, i), "cells");
		if (json_array_size(cells) < SAMPLE_CELLS && cell_text(&line->fields[i]).len > 0 &&
		    !note_is_fault(fields_note(line, i)))
			json_array_append_new(cells, describe_cell(&line->fields[i]));
	}
}

/* Join the filled cells of a line, as far as they fit into FIRST_LINE_MAX. */
static json_t *
describe_line(const struct fields_record *line)
{
	uint8_t text[FIRST_LINE_MAX];
	size_t len = 0;

	for (size_t i = 0; i < line->n; i++) {
		const struct blob cell = line->fields[i].text;
		const size_t n = (size_t)cell_quoted_len(cell);
		if (n == 0 || len + n + 2 > sizeof text)
			continue;
		if (len > 0) {
			text[len++] = ',';
			text[len++] = ' ';
		}
		memcpy(text + len, cell.data, n);
		len += n;
	}
	return json_pack("{sI,ss#}", "line", (json_int_t)line->line, "text", text, (int)len);
}

/* List the first lines that have text, up to the headings and somewhat beyond. */
static json_t *
describe_first_lines(struct source start, const struct csv_reader *reader)
{
	struct fields_record *line = xmalloc(sizeof *line);
	json_t *lines = json_array();
	struct row_error unused;
	enum status status;

	while ((json_array_size(lines) < FIRST_LINES ||
		   json_array_size(lines) <= reader->n_skipped + 1) &&
	    (status = table_split(line, &start, reader->table.form, &unused)) != ERR_NOT_FOUND &&
	    status != ERR_IO) {
		if (status == OK && table_count_filled(line) > 0)
			json_array_append_new(lines, describe_line(line));
	}
	free(line);
	return lines;
}

enum status
csv_read_sample(json_t **out, struct csv_reader *reader, struct source *source,
    struct csv_options options, struct row_error *error)
{
	const struct fields_record *line = &reader->table.line;
	struct source start;

	options.table.use = WORKBOOK_SAMPLE;
	enum status status = csv_read_headings(reader, &start, source, options, error);
	if (status != OK)
		return status;
	json_t *columns = json_array();
	*out = json_pack("{so,sI,so}", "columns", columns, "heading_line", (json_int_t)line->line,
	    "first_lines", describe_first_lines(start, reader));
	for (size_t i = 0; i < line->n; i++) {
		const char *name = csv_name_of(reader->names, line->fields[i].text);
		json_array_append_new(columns,
		    json_pack("{so,ss*,s[]}", "heading", describe_cell(&line->fields[i]), "name",
			csv_is_column(name) ? name : NULL, "cells"));
	}
	for (size_t n = 0; n < SAMPLE_ROWS && (status = table_read(&reader->table, error)) == OK;
	    n++)
		add_cells(columns, line);
	/* The import reports any other error, with those of the later rows. */
	if (status == ERR_IO && error->advice == ADVICE_ENCODING) {
		json_decref(*out);
		return status;
	}
	suggest_names(columns, &options.dial_plan);
	return OK;
}
