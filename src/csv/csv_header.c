/* Reads the headings of a table, and finds out what each of its columns holds. */
#include "csv/csv.h"

#include "base/check.h"
#include "base/text.h"
#include "csv/cell.h"
#include "csv/heading.h"
#include "csv/typed.h"
#include "model/label.h"

#include <inttypes.h>
#include <string.h>
#include <strings.h>

#define COMMON_NAMES                                                                               \
	"'route', 'lrn', 'cnam' (the public caller name), 'assignee' (the subscriber), 'ocn', "    \
	"'my-NAME' (a private label of your own)"
#define COMMON_COLUMNS COMMON_NAMES "; or put # before a name to ignore its column"

const char *const csv_column_names[CSV_COLUMNS] = { [CSV_NUMBER] = "number",
	[CSV_BLOCK_FIRST] = "block_first",
	[CSV_BLOCK_LAST] = "block_last",
	[CSV_ACTION] = "action",
	[CSV_OCN] = "ocn",
	[CSV_CARRIER] = "carrier",
	[CSV_FROM] = "from",
	[CSV_SINCE] = "since",
	[CSV_RESERVED] = "reserved",
	[CSV_DIGITS] = "digits",
	[CSV_ORIGIN] = "origin",
	[CSV_NUMBER_LAST] = "number_last" };

const char *
csv_name_of(char *out, struct blob text)
{
	/* The values of the first three are all private, so a misread heading publishes nothing. */
	static const char *const others[][2] = { { "customer", "assignee" }, { "notes", "note" },
		{ "postcode", "zip" }, { "route_prefix", "route_prefix" },
		{ "route_host", "route_host" } };

	for (size_t i = 0; i < text.len; i++)
		out[i] = cell_is_control(text.data[i]) ? ' ' : (char)dns_lower(text.data[i]);
	out[text.len] = '\0';
	if (out[0] == '#' || text_begins_with(out, "x-") || value_respell_label(out))
		return out;
	const struct blob heading = blob_of_text(out);
	for (size_t i = 0; i < sizeof others / sizeof others[0]; i++) {
		if (heading_equals(heading, blob_of_text(others[i][0])))
			return others[i][1];
	}
	for (size_t i = 0; i < CSV_COLUMNS; i++) {
		if (heading_equals(heading, blob_of_text(csv_column_names[i])))
			return csv_column_names[i];
	}
	return value_name_of(out);
}

bool
csv_is_column(const char *name)
{
	for (size_t i = 0; i < CSV_COLUMNS; i++) {
		if (strcmp(csv_column_names[i], name) == 0)
			return true;
	}
	const struct value_type *type = value_type_find(name);
	return strcmp(name, "route_prefix") == 0 || strcmp(name, "route_host") == 0 ||
	    (type != NULL && type->sort != SORT_SUSPENSION);
}

/* The columns that the registry does not know. One error names them together. */
struct unknown_columns {
	const struct field *first;
	size_t n;
	struct reason names;
};

static void
note_unknown(struct unknown_columns *unknown, const struct field *field)
{
	const struct reason before = unknown->names;
	const struct blob name = field->text;

	if (unknown->n++ == 0)
		unknown->first = field;
	reason_set(&unknown->names, "%s%s'%.*s'", before.text, unknown->n > 1 ? ", " : "",
	    cell_quoted_len(name), (const char *)name.data);
}

static bool
is_misspelling(struct blob name, const char *known)
{
	return spelling_distance((const char *)name.data, name.len, known, strlen(known)) == 1;
}

/* Return a known column name that differs from `name` by one letter, or NULL. */
static const char *
similar_column(struct blob name)
{
	for (size_t i = 0; i < CSV_COLUMNS; i++) {
		if (is_misspelling(name, csv_column_names[i]))
			return csv_column_names[i];
	}
	for (const struct value_type *t = NULL; (t = value_type_next(t)) != NULL;) {
		if (value_is_fixed_column(t) && is_misspelling(name, t->name))
			return t->name;
	}
	return NULL;
}

static enum status
fail_unknown(struct row_error *error, const struct csv_reader *reader,
    const struct unknown_columns *unknown, bool has_numbers)
{
	const char *similar = similar_column(unknown->first->text);
	const char *advice = "use a name such as " COMMON_COLUMNS;

	if (unknown->n == 1 && similar != NULL)
		return csv_fail(error, reader, unknown->first,
		    "unknown column %.160s: rename it to '%s', or put # before it to ignore it",
		    unknown->names.text, similar);
	if (has_numbers && memchr(unknown->first->text.data, '+', unknown->first->text.len) != NULL)
		advice = "the line breaks seem to be lost: with curl, use --data-binary, not -d";
	if (!has_numbers)
		advice = "a line at the top must name the columns: 'number', and others such "
			 "as " COMMON_COLUMNS;
	return csv_fail(error, reader, unknown->first, "unknown column%s %.160s: %s",
	    unknown->n > 1 ? "s" : "", unknown->names.text, advice);
}

bool
csv_has_value(const struct csv_reader *reader, const char *name)
{
	for (size_t i = 0; i < reader->n_values; i++) {
		if (strcasecmp(reader->values[i].name, name) == 0)
			return true;
	}
	return false;
}

/* Check that a value may be a column. */
static enum status
check_value_column(const struct csv_reader *reader, const struct field *field, const char *name,
    const struct value_type *type, struct row_error *error)
{
	/* Ignoring this column would leave a customer in service whom the file suspends. Obeying it
	 * would let yesterday's file lift today's suspension. */
	if (type->sort == SORT_SUSPENSION)
		return csv_fail(error, reader, field,
		    "a file suspends and resumes no numbers: put # before this column, and then "
		    "use 'e164ctl set NUMBER suspended=yes', or 'e164ctl unset NUMBER suspended'");
	if (value_is_label(type) && !label_name_is_valid(blob_of_text(name)))
		return csv_fail(error, reader, field,
		    "rename the column '%.*s', or put # before it: " LABEL_NAME_ERROR,
		    cell_quoted_len(field->text), (const char *)field->text.data);
	return OK;
}

static enum status
add_column(struct csv_reader *reader, const struct field *field, const char *name,
    struct unknown_columns *unknown, struct row_error *error)
{
	if (strcmp(name, "route_host") == 0) {
		reader->hosts = field;
		name = "route";
	}
	const struct value_type *type = value_type_find(name);
	bool is_repeated = false;
	size_t column = 0;

	if (type != NULL && check_value_column(reader, field, name, type, error) != OK)
		return ERR_MALFORMED;
	while (column < CSV_COLUMNS && strcmp(csv_column_names[column], name) != 0)
		column++;
	if (strcmp(name, "route_prefix") == 0) {
		reader->is_table = true;
		column = CSV_NUMBER;
	}
	reader->kinds[field - reader->table.line.fields] = (enum csv_column)column;
	if (column < CSV_COLUMNS) {
		is_repeated = reader->columns[column] != NULL;
		reader->columns[column] = field;
	} else if (type != NULL) {
		is_repeated = csv_has_value(reader, name);
		reader->has_lrn |= strcmp(name, "lrn") == 0;
		reader->has_route |= strcmp(name, "route") == 0;
		reader->has_backup_route |= strcmp(name, "backup_route") == 0;
		reader->has_labels |= value_is_label(type);
		reader->values[reader->n_values++] = (struct csv_value_column){ name, type, field };
	} else if (strcmp(name, "first") == 0 || strcmp(name, "last") == 0) {
		(void)csv_fail(error, reader, field,
		    "the column '%s' is ambiguous: to allocate a range, name the columns "
		    "'block_first' and 'block_last'; to assign its numbers, name them "
		    "'number' and 'number_last'",
		    name);
		if (!reader->options.assigns)
			error->advice = ADVICE_ASSIGNMENTS;
		return ERR_MALFORMED;
	} else if (strcmp(name, "pin") == 0) {
		return csv_fail(error, reader, field,
		    "a file sets no PINs: put # before this column, and then use 'e164ctl set "
		    "NUMBER' with --new-pin or --new-pin-file");
	} else if (name[0] != '\0') {
		if (name[0] != '#')
			note_unknown(unknown, field);
		return OK;
	}
	const size_t at = (size_t)(field - reader->table.line.fields);
	reader->column_names[at] = name;
	reader->types[at] = typed_column(name);
	if (type != NULL && type->form == FORM_CERTIFICATE)
		reader->table.verbatim = at;
	if (is_repeated && column == CSV_NUMBER && reader->is_table)
		return csv_fail(error, reader, field,
		    "expected one column 'number' or 'route_prefix', not two");
	if (is_repeated)
		return csv_fail(error, reader, field, "the file has two columns '%.40s'", name);
	return OK;
}

/* Check the columns of a file of routing table entries. If it has no column `ocn`, also decide
 * which carrier the entries belong to. */
static enum status
check_table(struct csv_reader *reader, struct row_error *error)
{
	const char *fallback = reader->options.fallback;

	for (size_t i = 0; i < CSV_COLUMNS; i++) {
		if (reader->columns[i] != NULL && i != CSV_NUMBER && i != CSV_OCN)
			return csv_fail(error, reader, reader->columns[i],
			    "a routing table has only 'route_prefix', 'ocn' and values: remove the "
			    "column '%s'",
			    csv_column_names[i]);
	}
	if (reader->columns[CSV_OCN] != NULL || reader->holder[0] != '\0')
		return OK;
	if (fallback == NULL) {
		(void)csv_fail(error, reader, reader->columns[CSV_NUMBER],
		    "the carrier of this routing table is missing: add a column 'ocn'");
		error->advice = ADVICE_OCN;
		return ERR_MALFORMED;
	}
	ocn_copy(reader->holder, blob_of_text(fallback));
	return OK;
}

static bool
is_number_column(struct blob name)
{
	return heading_equals(name, blob_of_text("number")) ||
	    heading_equals(name, blob_of_text("block_first")) ||
	    heading_equals(name, blob_of_text("route_prefix"));
}

/* @param arg the column map, or NULL. */
static bool
names_numbers(const void *arg, struct blob heading)
{
	const struct blob mapped = arg != NULL ? column_map_find(arg, heading) : blob_of_text("");

	if (mapped.len > 0)
		return is_number_column(mapped);
	return heading.data[0] != '#' && is_number_column(heading);
}

enum status
csv_read_headings(struct csv_reader *out, struct source *start, struct source *source,
    struct csv_options options, struct row_error *error)
{
	const struct heading_query query = { names_numbers, options.column_map,
		options.heading_line };
	struct heading heading;

	memset(out, 0, sizeof *out);
	out->options = options;
	if (options.holder != NULL)
		ocn_copy(out->holder, blob_of_text(options.holder));
	enum status status = table_begin(&out->table, source, options.table, error);
	if (status == OK)
		status = heading_find(&heading, &out->table, query, error);
	if (status != OK)
		return status;
	if (options.heading_line != 0 && !heading.is_found)
		return csv_fail(error, out, NULL,
		    "the headings cannot be in line %" PRIu64
		    ": name one of the first %d lines with text",
		    options.heading_line, HEADING_LINES_MAX);
	*start = source_preview(source);
	status = heading_use(&out->table, &heading, error);
	if (status != OK)
		return status;
	out->n_skipped = heading.n_skipped;
	status = table_read(&out->table, error);
	if (status == ERR_NOT_FOUND)
		return csv_fail(error, out, NULL,
		    "the file is empty; expected a first line such as number,ocn,route");
	out->n_fields = out->table.line.n;
	return status;
}

/* Find the name of each column: by the column map, or else by its heading. */
static enum status
find_names(const char *names[FIELDS_MAX], struct csv_reader *reader, struct row_error *error)
{
	char *mapped[FIELDS_MAX] = { NULL };
	char *space = reader->names;
	struct reason why;

	if (reader->options.column_map != NULL) {
		require(strlen(reader->options.column_map) < sizeof reader->column_map);
		strcpy(reader->column_map, reader->options.column_map);
		if (!column_map_apply(mapped, reader->column_map, &reader->table.line, &why))
			return csv_fail(error, reader, NULL, "%s", why.text);
	}
	for (size_t i = 0; i < reader->n_fields; i++) {
		const struct field *field = &reader->table.line.fields[i];
		if (mapped[i] == NULL) {
			names[i] = csv_name_of(space, field->text);
			space += field->text.len + 1;
			continue;
		}
		names[i] = csv_name_of(mapped[i], blob_of_text(mapped[i]));
		if (strcmp(names[i], COLUMN_IGNORE) == 0)
			names[i] = "#";
		else if (!csv_is_column(names[i]) && value_type_find(names[i]) == NULL)
			return csv_fail(error, reader, field,
			    "a column cannot hold '%.40s': use 'number', " COMMON_NAMES
			    ", or '" COLUMN_IGNORE "'",
			    names[i]);
	}
	return OK;
}

/* Whether the first line has a number where a heading should be. That can happen only with a column
 * map. Mistaking the line for headings would drop a row. If the file is a sheet (the complete list
 * of a carrier's numbers), the import would then release that row's number. */
static bool
is_first_line_a_row(const struct csv_reader *reader)
{
	const struct field *field = reader->columns[CSV_NUMBER];
	const struct blob text =
	    cell_text(field != NULL ? field : reader->columns[CSV_BLOCK_FIRST]);
	size_t n_digits = 0;

	for (size_t i = 0; i < text.len; i++)
		n_digits += text.data[i] >= '0' && text.data[i] <= '9';
	/* The headings "E164" and "E.164" are mostly digits too, but are not numbers. */
	const bool is_e164 = text.len > 0 && dns_lower(text.data[0]) == 'e';
	return 2 * n_digits > text.len && !is_e164;
}

/* Refuse a file that has no column for its numbers. The cause may be a rule of the column map. */
static enum status
fail_without_numbers(struct row_error *error, const struct csv_reader *reader)
{
	static const char *const needed[] = { "number", "block_first", "block_last",
		"route_prefix" };

	for (size_t i = 0; i < reader->n_fields; i++) {
		const struct field *field = &reader->table.line.fields[i];
		if (reader->column_names[i] != NULL || field->text.len == 0 ||
		    field->text.data[0] == '#')
			continue;
		for (size_t k = 0; k < sizeof needed / sizeof needed[0]; k++) {
			const int len = cell_quoted_len(field->text);
			const char *heading = (const char *)field->text.data;
			if (heading_equals(field->text, blob_of_text(needed[k])))
				return csv_fail(error, reader, field,
				    "a rule such as '*=" COLUMN_IGNORE
				    "' also ignores the column '%.*s': add the rule '%.*s=%s', and "
				    "one for each other column that you want",
				    len, heading, len, heading, needed[k]);
		}
	}
	return csv_fail(error, reader, NULL,
	    "the file needs the column 'number', or both 'block_first' and 'block_last'; write a "
	    "prefix in 'number', like +441134960*");
}

enum status
csv_read_header(struct csv_reader *out, struct source *source, struct csv_options options,
    struct row_error *error)
{
	const struct field **columns = out->columns;
	struct unknown_columns unknown = { 0 };
	const char *names[FIELDS_MAX] = { NULL };
	struct source start;

	enum status status = csv_read_headings(out, &start, source, options, error);
	if (status != OK)
		return status;
	status = find_names(names, out, error);
	for (size_t i = 0; i < out->n_fields && status == OK; i++)
		status = add_column(out, &out->table.line.fields[i], names[i], &unknown, error);
	out->is_line_unused = is_first_line_a_row(out);
	const bool has_numbers =
	    (columns[CSV_BLOCK_FIRST] == NULL) == (columns[CSV_BLOCK_LAST] == NULL) &&
	    (columns[CSV_BLOCK_FIRST] != NULL || columns[CSV_NUMBER] != NULL);
	const bool has_holder =
	    columns[CSV_OCN] != NULL || options.holder != NULL || options.fallback != NULL;
	if (unknown.n > 0) {
		(void)fail_unknown(error, out, &unknown, has_numbers);
		error->advice = ADVICE_COLUMN;
		return status == OK && has_numbers && has_holder ? ERR_BAD_VALUE : ERR_MALFORMED;
	}
	if (status == OK && out->is_table)
		return check_table(out, error);
	if (status == OK && !has_numbers)
		return fail_without_numbers(error, out);
	return status;
}
