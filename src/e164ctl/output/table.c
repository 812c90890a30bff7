/*
 * Prints tables. If a table is too wide for the terminal, its empty columns are dropped first. If
 * that is not enough, long texts are truncated, and as a last resort other columns are dropped.
 * Numbers and the first column are never cut, because people paste them into commands.
 */
#include "e164ctl/output/table.h"

#include "base/check.h"
#include "csv/csv_write.h"
#include "e164ctl/commands/export.h"
#include "e164ctl/output/terminal.h"

#include <ctype.h>
#include <limits.h>
#include <string.h>
#include <sys/ioctl.h>

enum {
	COLUMNS_MAX = 16,
	CELL_MAX = 1024, /* bytes */
	GAP = 2,         /* between columns */
	CUT_WIDTH_MIN = 20,
};

struct column {
	char head[64];
	char member[64];
	int width;
	/* The width that the column needs if its heading is split over two lines, and its long
	 * texts are truncated. */
	int least_width;
	bool is_numeric;
	bool is_empty;
	bool is_optional;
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
format_cell(char cell[CELL_MAX], const json_t *row, const struct column *column)
{
	cell[0] = '\0';
	append_value(cell, find_member(row, column->member));
	return cell[0] != '\0' ? cell : "-";
}

static size_t
read_columns(struct column columns[COLUMNS_MAX], const char *spec)
{
	size_t n = 0;

	for (int len = 0; *spec != '\0'; spec += len + (spec[len] == ',')) {
		require(n < COLUMNS_MAX);
		struct column *column = &columns[n++];
		*column = (struct column){ .is_optional = *spec == '?' };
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
measure(struct column *column, const json_t *rows, bool is_first)
{
	char cell[CELL_MAX];

	column->width = terminal_width(column->head);
	column->least_width = (int)strcspn(column->head, " ");
	widen(&column->least_width, column->width - column->least_width - 1);
	column->is_empty = json_array_size(rows) > 0;
	for (size_t i = 0; i < json_array_size(rows); i++) {
		const json_t *row = json_array_get(rows, i);
		const int width = terminal_width(format_cell(cell, row, column));
		const bool may_cut = !is_first && width > CUT_WIDTH_MIN && cell[0] != '+' &&
		    !isdigit((unsigned char)cell[0]);
		widen(&column->width, width);
		widen(&column->least_width, may_cut ? CUT_WIDTH_MIN : width);
		column->is_empty &= cell[0] == '\0';
		column->is_numeric |= json_is_number(find_member(row, column->member));
	}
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

static void
print_line(const struct terminal *out, const struct column *columns, size_t n, enum line line,
    const json_t *row)
{
	static const char ellipsis[] = "...";
	char cell[CELL_MAX + sizeof ellipsis];
	size_t len;

	for (size_t i = 0; i < n; i++) {
		const struct column *column = &columns[i];
		const char *text = line == LINE_ROW ? format_cell(cell, row, column) :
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

static void
print_fitted(
    const struct terminal *out, struct column *columns, size_t n_all, const json_t *rows, int room)
{
	const size_t n = fit(columns, n_all, room);
	bool has_long_head = false;
	size_t n_hidden = 0;

	for (size_t i = 0; i < n; i++)
		has_long_head |= terminal_width(columns[i].head) > columns[i].width;
	if (has_long_head)
		print_line(out, columns, n, LINE_ABOVE_HEADS, NULL);
	print_line(out, columns, n, LINE_HEADS, NULL);
	for (size_t i = 0; i < json_array_size(rows); i++)
		print_line(out, columns, n, LINE_ROW, json_array_get(rows, i));
	for (size_t i = n; i < n_all; i++) {
		if (!columns[i].is_empty)
			fprintf(stderr, "%s %s", n_hidden++ == 0 ? "note: no room for" : ",",
			    columns[i].head);
	}
	if (n_hidden > 0)
		fputs("; '| less -S' shows all\n", stderr);
}

/* Print a table that has only one row vertically, with a line for each column, so that nothing has
 * to be truncated. */
static void
print_vertical(
    const struct terminal *out, const struct column *columns, size_t n, const json_t *row)
{
	char cell[CELL_MAX];
	int width = 0;

	for (size_t i = 0; i < n; i++)
		widen(&width, terminal_width(columns[i].head));
	for (size_t i = 0; i < n; i++) {
		terminal_put(out, STYLE_TITLE, columns[i].head);
		printf("%*s", width + GAP - terminal_width(columns[i].head), "");
		terminal_plain(out, format_cell(cell, row, &columns[i]));
		putchar('\n');
	}
}

void
table_print(const char *spec, const json_t *rows)
{
	const struct terminal out = terminal_of(stdout);
	struct column columns[COLUMNS_MAX];
	const size_t n = read_columns(columns, spec);
	struct winsize size;
	int room = INT_MAX;

	if (ioctl(fileno(stdout), TIOCGWINSZ, &size) == 0 && size.ws_col > 0)
		room = size.ws_col;
	for (size_t i = 0; i < n; i++)
		measure(&columns[i], rows, i == 0);
	if (json_array_size(rows) == 1 && table_width(columns, n, false) > room)
		print_vertical(&out, columns, n, json_array_get(rows, 0));
	else
		print_fitted(&out, columns, n, rows, room);
}

void
table_print_csv(const char *spec, const json_t *rows)
{
	struct csv_writer writer = { .out = stdout };
	struct column columns[COLUMNS_MAX];
	const size_t n = read_columns(columns, spec);

	for (size_t i = 0; i < n; i++) {
		char *name = columns[i].member;
		if (strchr(name, '.') != NULL)
			name = columns[i].head;
		for (char *c = name; *c != '\0'; c++)
			*c = (char)(*c == ' ' ? '_' : tolower((unsigned char)*c));
		csv_write_text(&writer, blob_of_text(name));
	}
	csv_end_row(&writer);
	for (size_t k = 0; k < json_array_size(rows); k++) {
		const json_t *row = json_array_get(rows, k);
		for (size_t i = 0; i < n; i++)
			csv_write_cell(&writer, find_member(row, columns[i].member));
		csv_end_row(&writer);
	}
}

/* --- lists */

bool
table_wants_csv(const struct tool *tool)
{
	const char *format = tool_value(tool, "format");

	return format != NULL && strcmp(format, "csv") == 0;
}

bool
table_rows_equal(const char *spec, const json_t *a, const json_t *b)
{
	struct column columns[COLUMNS_MAX];
	const size_t n = read_columns(columns, spec);

	for (size_t i = 0; i < n; i++) {
		const json_t *left = find_member(a, columns[i].member);
		const json_t *right = find_member(b, columns[i].member);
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

int
table_list(const struct tool *tool, const char *path, json_t *query, const char *columns)
{
	if (table_wants_csv(tool))
		return table_download(tool, path, query);
	return table_list_pages(tool, path, query, columns);
}

int
table_list_pages(const struct tool *tool, const char *path, json_t *query, const char *columns)
{
	json_t *items = NULL;
	const int code = rest_list(tool, path, query, &items);
	json_t *list = json_pack("{so}", "items", items);

	if (code == EXIT_DONE && tool_flag(tool, "json"))
		rest_print(list);
	else if (code == EXIT_DONE && table_wants_csv(tool))
		table_print_csv(columns, items);
	else if (code == EXIT_DONE)
		table_print(columns, items);
	json_decref(list);
	return code;
}
