/*
 * Prints tables. If a table is too wide for the terminal, its empty columns are dropped first. If
 * that is not enough, long texts are truncated, and as a last resort other columns are dropped.
 * Numbers and the first column are never cut, because people paste them into commands.
 */
#include "e164ctl/output/table.h"

#include "base/check.h"
#include "base/xalloc.h"
#include "csv/csv_write.h"
#include "e164ctl/commands/export.h"
#include "e164ctl/input/value_name.h"
#include "e164ctl/output/terminal.h"
#include "e164ctl/text_spool.h"

#include <ctype.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>

enum {
	COLUMNS_MAX = 32,
	CELL_MAX = 1024, /* bytes */
	GAP = 2,         /* between columns */
	CUT_WIDTH_MIN = 20,
};

struct column {
	char head[64];
	char member[VALUE_NAME_CAP];
	int width;
	/* The width that the column needs if its heading is split over two lines, and its long
	 * texts are truncated. */
	int least_width;
	bool is_numeric;
	bool is_empty;
	bool is_optional;
	bool is_added; /* by table_add_column, so `member` is a plain name */
	size_t index;  /* the column's place in a row of the spool */
};

struct row_table {
	struct column columns[COLUMNS_MAX];
	size_t n_columns;
	size_t n_rows;
	size_t first_rows[COLUMNS_MAX]; /* by index, the first row that has a cell in a column */
	bool is_csv;
	/* The widths depend on all rows, so the cells wait here until the last row is known. */
	struct text_spool cells;
	char row[COLUMNS_MAX][CELL_MAX]; /* the cells that are being printed */
};

static const json_t *
find_member(const json_t *row, const char *path)
{
	for (const json_t *value = row;; path++) {
		const size_t len = strcspn(path, ".|");
		if (json_is_array(value)) /* the path continues in its first element */
			value = json_array_get(value, 0);
		value = json_object_getn(value, path, len);
		path += len;
		if (*path == '\0' || (*path == '|' && value != NULL))
			return value;
		if (*path == '|')
			value = row;
	}
}

static const json_t *
find_cell(const json_t *row, const struct column *column)
{
	if (column->is_added)
		return json_object_get(row, column->member);
	return find_member(row, column->member);
}

static void
append_value(char cell[CELL_MAX], const json_t *value)
{
	const size_t len = strlen(cell);
	char *end = cell + len;

	for (size_t i = 0; i < json_array_size(value); i++) {
		if (i > 0)
			strncat(cell, ",", CELL_MAX - 1 - strlen(cell));
		append_value(cell, json_array_get(value, i));
	}
	if (json_is_string(value))
		snprintf(end, CELL_MAX - len, "%s", json_string_value(value));
	else if (json_is_boolean(value))
		snprintf(end, CELL_MAX - len, json_is_true(value) ? "yes" : "no");
	else if (json_is_number(value))
		snprintf(end, CELL_MAX - len, json_is_real(value) ? "%.1f" : "%.0f",
		    json_number_value(value));
}

static const char *
cell_or_dash(const char *cell)
{
	return cell[0] != '\0' ? cell : "-";
}

static size_t
read_columns(struct column columns[COLUMNS_MAX], const char *spec)
{
	size_t n = 0;

	for (int len = 0; *spec != '\0'; spec += len + (spec[len] == ',')) {
		require(n < COLUMNS_MAX);
		struct column *column = &columns[n];
		*column = (struct column){ .is_optional = *spec == '?', .index = n++ };
		spec += column->is_optional;
		const int n_read =
		    sscanf(spec, "%63[^=]=%63[^,]%n", column->head, column->member, &len);
		require(n_read == 2);
	}
	return n;
}

/* --- layout */

static void
widen(int *width, int least)
{
	if (*width < least)
		*width = least;
}

static void
measure_head(struct column *column)
{
	column->width = terminal_width(column->head);
	column->least_width = (int)strcspn(column->head, " ");
	widen(&column->least_width, column->width - column->least_width - 1);
}

static void
add_cell(struct row_table *table, struct column *column, const json_t *value)
{
	char cell[CELL_MAX];

	cell[0] = '\0';
	append_value(cell, value);
	text_spool_add(&table->cells, cell);
	const int width = terminal_width(cell_or_dash(cell));
	const bool may_cut = column->index > 0 && width > CUT_WIDTH_MIN && cell[0] != '+' &&
	    !isdigit((unsigned char)cell[0]);
	widen(&column->width, width);
	widen(&column->least_width, may_cut ? CUT_WIDTH_MIN : width);
	column->is_empty = (column->is_empty || table->n_rows == 0) && cell[0] == '\0';
	column->is_numeric |= json_is_number(value);
}

static int
table_width(const struct column *columns, size_t n, bool is_least)
{
	int width = -GAP;

	for (size_t i = 0; i < n; i++)
		width += GAP + (is_least ? columns[i].least_width : columns[i].width);
	return width;
}

/* Move columns[at] to the end of the n columns. The caller then decrements n to hide it. */
static void
hide(struct column *columns, size_t n, size_t at)
{
	const struct column hidden = columns[at];

	memmove(columns + at, columns + at + 1, (n - at - 1) * sizeof *columns);
	columns[n - 1] = hidden;
}

/* Hide and narrow columns until the table is at most `room` wide.
 * @return how many columns are shown. The hidden ones follow them in the array. */
static size_t
fit(struct column *columns, size_t n, int room)
{
	for (size_t i = n - 1; i > 0; i--) {
		if (columns[i].is_empty && table_width(columns, n, false) > room)
			hide(columns, n--, i);
	}
	for (size_t i = n - 1; i > 0; i--) {
		if (columns[i].is_optional && table_width(columns, n, true) > room)
			hide(columns, n--, i);
	}
	while (n > 1 && table_width(columns, n, true) > room)
		n--;
	while (n > 1 && table_width(columns, n, false) > room) {
		struct column *most_slack = columns;
		for (size_t i = 1; i < n; i++) {
			if (columns[i].width - columns[i].least_width >
			    most_slack->width - most_slack->least_width)
				most_slack = &columns[i];
		}
		most_slack->width--;
	}
	return n;
}

/* --- printing */

enum line { LINE_ABOVE_HEADS, LINE_HEADS, LINE_ROW };

/* Return the part of a column's heading that belongs on this line. If the heading is wider than the
 * column, its first word goes on the line above the rest. */
static const char *
format_head(char cell[CELL_MAX], const struct column *column, enum line line)
{
	const char *head = column->head;
	const int n_above = terminal_width(head) > column->width ? (int)strcspn(head, " ") : 0;

	if (line == LINE_ABOVE_HEADS)
		snprintf(cell, CELL_MAX, "%.*s", n_above, head);
	else
		snprintf(cell, CELL_MAX, "%s", head + n_above + (n_above > 0));
	return cell;
}

/* Read the next row from the spool. @param at its index. @return false after printing an error. */
static bool
read_row(struct row_table *table, size_t at)
{
	for (size_t i = 0; i < table->n_columns; i++) {
		const char *cell = at < table->first_rows[i] ? "" : text_spool_next(&table->cells);
		if (cell == NULL)
			return false;
		memcpy(table->row[i], cell, strlen(cell) + 1);
	}
	return true;
}

/* Print the first n columns. */
static void
print_line(const struct terminal *out, const struct row_table *table, size_t n, enum line line)
{
	static const char ellipsis[] = "...";
	char cell[CELL_MAX + sizeof ellipsis];
	size_t len;

	for (size_t i = 0; i < n; i++) {
		const struct column *column = &table->columns[i];
		const char *text = line == LINE_ROW ?
		    cell_or_dash(strcpy(cell, table->row[column->index])) :
		    format_head(cell, column, line);
		if (terminal_width(text) > column->width) {
			(void)terminal_width_within(
			    cell, column->width - terminal_width(ellipsis), &len);
			memcpy(cell + len, ellipsis, sizeof ellipsis);
		}
		const int padding = column->width - terminal_width(text);
		printf("%*s", column->is_numeric ? padding : 0, "");
		if (line != LINE_ROW)
			terminal_put(out, STYLE_TITLE, text);
		else if (text != cell)
			terminal_put(out, STYLE_DIM, text);
		else
			terminal_plain(out, text);
		if (i + 1 < n)
			printf("%*s", GAP + (column->is_numeric ? 0 : padding), "");
	}
	putchar('\n');
}

static bool
print_fitted(const struct terminal *out, struct row_table *table, int room)
{
	const struct terminal errors = terminal_of(stderr);
	struct column *columns = table->columns;
	const size_t n_all = table->n_columns;
	const size_t n = fit(columns, n_all, room);
	bool has_long_head = false;
	size_t n_hidden = 0;

	for (size_t i = 0; i < n; i++)
		has_long_head |= terminal_width(columns[i].head) > columns[i].width;
	if (has_long_head)
		print_line(out, table, n, LINE_ABOVE_HEADS);
	print_line(out, table, n, LINE_HEADS);
	for (size_t i = 0; i < table->n_rows; i++) {
		if (!read_row(table, i))
			return false;
		print_line(out, table, n, LINE_ROW);
	}
	for (size_t i = n; i < n_all; i++) {
		if (columns[i].is_empty)
			continue;
		fputs(n_hidden++ == 0 ? "note: no room for " : ", ", stderr);
		terminal_plain(&errors, columns[i].head);
	}
	if (n_hidden > 0)
		fputs("; '| less -S' shows all\n", stderr);
	return true;
}

/* Print a table that has only one row vertically, with a line for each column, so that nothing has
 * to be truncated. */
static bool
print_vertical(const struct terminal *out, struct row_table *table)
{
	const struct column *columns = table->columns;
	int width = 0;

	if (!read_row(table, 0))
		return false;
	for (size_t i = 0; i < table->n_columns; i++)
		widen(&width, terminal_width(columns[i].head));
	for (size_t i = 0; i < table->n_columns; i++) {
		terminal_put(out, STYLE_TITLE, columns[i].head);
		printf("%*s", width + GAP - terminal_width(columns[i].head), "");
		terminal_plain(out, cell_or_dash(table->row[i]));
		putchar('\n');
	}
	return true;
}

static bool
print_rows(struct row_table *table)
{
	const struct terminal out = terminal_of(stdout);
	struct winsize size;
	int room = INT_MAX;

	if (!text_spool_rewind(&table->cells))
		return false;
	if (ioctl(fileno(stdout), TIOCGWINSZ, &size) == 0 && size.ws_col > 0)
		room = size.ws_col;
	if (table->n_rows == 1 && table_width(table->columns, table->n_columns, false) > room)
		return print_vertical(&out, table);
	return print_fitted(&out, table, room);
}

static void
print_csv_heads(const struct row_table *table)
{
	struct csv_writer writer = { .out = stdout };

	for (size_t i = 0; i < table->n_columns; i++) {
		struct column column = table->columns[i];
		const bool is_nested = !column.is_added && strchr(column.member, '.') != NULL;
		char *name = is_nested ? column.head : column.member;
		for (char *c = name; *c != '\0'; c++)
			*c = (char)(*c == ' ' ? '_' : tolower((unsigned char)*c));
		csv_write_text(&writer, blob_of_text(name));
	}
	csv_end_row(&writer);
}

struct row_table *
table_create(const char *spec, bool is_csv)
{
	struct row_table *table = xcalloc(1, sizeof *table);

	table->is_csv = is_csv;
	table->n_columns = read_columns(table->columns, spec);
	for (size_t i = 0; i < table->n_columns; i++)
		measure_head(&table->columns[i]);
	return table;
}

bool
table_add_column(struct row_table *table, const char *member, bool is_optional)
{
	struct column column = { .is_optional = is_optional,
		.is_added = true,
		.is_empty = true,
		.index = table->n_columns };

	require(!table->is_csv || table->n_rows == 0);
	(void)snprintf(column.member, sizeof column.member, "%s", member);
	for (size_t i = 0; member[i] != '\0' && i + 1 < sizeof column.head; i++)
		column.head[i] = (char)(member[i] == '_' ? ' ' : toupper((unsigned char)member[i]));
	for (size_t i = 0; i < table->n_columns; i++) {
		const struct column *other = &table->columns[i];
		if (other->is_added ? strcmp(other->member, column.member) == 0 :
				      strcmp(other->head, column.head) == 0)
			return true;
	}
	if (table->n_columns == COLUMNS_MAX)
		return false;
	measure_head(&column);
	table->first_rows[column.index] = table->n_rows;
	table->columns[table->n_columns++] = column;
	return true;
}

void
table_add(struct row_table *table, const json_t *row)
{
	struct csv_writer writer = { .out = stdout };

	if (table->is_csv && table->n_rows == 0)
		print_csv_heads(table);
	for (size_t i = 0; i < table->n_columns; i++) {
		const json_t *value = find_cell(row, &table->columns[i]);
		if (table->is_csv)
			csv_write_cell(&writer, value);
		else
			add_cell(table, &table->columns[i], value);
	}
	if (table->is_csv)
		csv_end_row(&writer);
	table->n_rows++;
}

bool
table_finish(struct row_table *table, bool is_complete)
{
	if (!table->is_csv)
		is_complete = is_complete && print_rows(table);
	else if (is_complete && table->n_rows == 0)
		print_csv_heads(table);
	else if (!is_complete && table->n_rows > 0)
		export_mark_cut();
	text_spool_close(&table->cells);
	free(table);
	return is_complete;
}

static void
print_array(struct row_table *table, const json_t *rows)
{
	for (size_t i = 0; i < json_array_size(rows); i++)
		table_add(table, json_array_get(rows, i));
	(void)table_finish(table, true);
}

void
table_print(const char *spec, const json_t *rows)
{
	print_array(table_create(spec, false), rows);
}

void
table_print_csv(const char *spec, const json_t *rows)
{
	print_array(table_create(spec, true), rows);
}

/* --- lists */

bool
table_wants_csv(const struct tool *tool)
{
	const char *format = tool_value(tool, "format");

	return format != NULL && strcmp(format, "csv") == 0;
}

bool
table_rows_equal(const struct row_table *table, const json_t *a, const json_t *b)
{
	const struct column *columns = table->columns;

	for (size_t i = 1; i < table->n_columns; i++) {
		const json_t *left = find_cell(a, &columns[i]);
		const json_t *right = find_cell(b, &columns[i]);
		if (left != right && !json_equal(left, right))
			return false;
	}
	return true;
}

int
table_download(const struct tool *tool, const char *path, json_t *query)
{
	struct rest_call call = { .path = path, .query = query };

	return export_csv(tool, &call);
}
