/*
 * Prints tables.
 */
#include "e164ctl/table.h"

#include "base/check.h"
#include "e164ctl/rest.h"
#include "e164ctl/terminal.h"

#include <string.h>

enum {
	COLUMNS_MAX = 16,
	CELL_MAX = 1024, /* bytes */
};

struct column {
	char head[64];
	char member[64];
	int width; /* characters */
	bool is_numeric;
};

static const json_t *
find_member(const json_t *row, const char *path)
{
	for (;; path++) {
		const size_t len = strcspn(path, ".");
		row = json_object_getn(row, path, len);
		if (*(path += len) == '\0')
			return row;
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
		snprintf(end, CELL_MAX - len,
		    json_is_true(value) ? "yes" : "no");
	else if (json_is_number(value))
		snprintf(end, CELL_MAX - len,
		    json_is_real(value) ? "%.1f" : "%.0f",
		    json_number_value(value));
}

static const char *
format_cell(char cell[CELL_MAX], const json_t *row, const struct column *column)
{
	cell[0] = '\0';
	append_value(cell, find_member(row, column->member));
	return cell[0] != '\0' ? cell : "-";
}

/* Count the characters of UTF-8 text. */
static int
width_of(const char *text)
{
	int width = 0;

	for (; *text != '\0'; text++)
		width += ((uint8_t)*text & 0xc0) != 0x80;
	return width;
}

static size_t
measure(struct column columns[COLUMNS_MAX], const char *spec,
    const json_t *rows)
{
	char cell[CELL_MAX];
	size_t n = 0;

	for (int len = 0; *spec != '\0'; spec += len + (spec[len] == ',')) {
		require(n < COLUMNS_MAX);
		struct column *column = &columns[n++];
		const int n_read = sscanf(spec, "%63[^=]=%63[^,]%n",
		    column->head, column->member, &len);
		require(n_read == 2);
		column->width = width_of(column->head);
		column->is_numeric = false;
		for (size_t i = 0; i < json_array_size(rows); i++) {
			const json_t *row = json_array_get(rows, i);
			const int width = width_of(format_cell(cell, row,
			    column));
			if (width > column->width)
				column->width = width;
			if (json_is_number(find_member(row, column->member)))
				column->is_numeric = true;
		}
	}
	return n;
}

/* @param row NULL: the heads. */
static void
print_row(const struct terminal *out, const struct column *columns, size_t n,
    const json_t *row)
{
	char cell[CELL_MAX];

	for (size_t i = 0; i < n; i++) {
		const char *text = row == NULL ?
		    columns[i].head :
		    format_cell(cell, row, &columns[i]);
		const int padding = columns[i].width - width_of(text);
		printf("%*s", columns[i].is_numeric ? padding : 0, "");
		if (row == NULL || text != cell)
			terminal_put(out, row == NULL ? STYLE_TITLE : STYLE_DIM,
			    text);
		else
			terminal_plain(out, text);
		if (i + 1 < n)
			printf("%*s", 2 + (columns[i].is_numeric ? 0 : padding),
			    "");
	}
	putchar('\n');
}

void
table_print(const char *spec, const json_t *rows)
{
	const struct terminal out = terminal_of(stdout);
	struct column columns[COLUMNS_MAX];
	const size_t n = measure(columns, spec, rows);

	print_row(&out, columns, n, NULL);
	for (size_t i = 0; i < json_array_size(rows); i++)
		print_row(&out, columns, n, json_array_get(rows, i));
}

bool
table_rows_equal(const char *spec, const json_t *a, const json_t *b)
{
	struct column columns[COLUMNS_MAX];
	const size_t n = measure(columns, spec, NULL);

	for (size_t i = 0; i < n; i++) {
		const json_t *left = find_member(a, columns[i].member);
		const json_t *right = find_member(b, columns[i].member);
		if (left != right && !json_equal(left, right))
			return false;
	}
	return true;
}

int
table_list(const struct tool *tool, const char *path, json_t *query,
    const char *columns)
{
	json_t *items = NULL;
	const int code = rest_list(tool, path, query, &items);
	json_t *list = json_pack("{so}", "items", items);

	if (code == EXIT_DONE && tool_flag(tool, "json"))
		rest_print(list);
	else if (code == EXIT_DONE)
		table_print(columns, items);
	json_decref(list);
	return code;
}
