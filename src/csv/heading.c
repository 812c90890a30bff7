/* Finds the headings of a table (heading.h). */
#include "csv/heading.h"

#include "base/fold.h"
#include "base/text.h"
#include "csv/clean.h"
#include "csv/date_spelling.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum {
	HEADING_MAX = 1024, /* bytes of a heading that can be compared */
	/* Without a plus sign, a telephone number has at least this many digits. */
	NUMBER_DIGITS_MIN = 7,
};

/* Reduce a heading to its folded letters and digits. @return as text_fold. */
static char *
key_of(struct blob heading)
{
	char *key = heading.len > 0 && heading.len <= HEADING_MAX ? text_fold(heading) : NULL;
	size_t len = 0;

	if (key == NULL)
		return NULL;
	for (const char *at = key; *at != '\0'; at++) {
		if ((uint8_t)*at >= 0x80 || (*at >= 'a' && *at <= 'z') ||
		    (*at >= '0' && *at <= '9'))
			key[len++] = *at;
	}
	key[len] = '\0';
	return key;
}

bool
heading_equals(struct blob a, struct blob b)
{
	char *left = key_of(a);
	char *right = key_of(b);

	const bool is_equal =
	    left != NULL && right != NULL && left[0] != '\0' && strcmp(left, right) == 0;
	free(left);
	free(right);
	return is_equal;
}

static size_t
count_digits(struct blob text)
{
	size_t n = 0;

	for (size_t i = 0; i < text.len; i++)
		n += text.data[i] >= '0' && text.data[i] <= '9';
	return n;
}

bool
heading_is_number(struct blob cell)
{
	const size_t n_digits = count_digits(cell);
	char date[DATE_TEXT];

	if (n_digits == 0)
		return false;
	for (size_t i = 0; i < cell.len; i++) {
		if (cell.data[i] < 0x80 && strchr("0123456789+-./()*' ", cell.data[i]) == NULL)
			return false;
	}
	if (memchr(cell.data, '+', cell.len) != NULL)
		return true;
	return n_digits >= NUMBER_DIGITS_MIN &&
	    (n_digits == cell.len ||
		date_spelling_read(date, cell, DATE_ORDER_UNKNOWN) == DATE_INVALID);
}

/* How well one line of the file, split at one separator, suits as the headings. */
struct fit {
	enum fields_form form;
	bool names_numbers;
	size_t column;   /* the index of the first cell that names the numbers */
	bool has_number; /* the line is rather a row, as in a file without headings */
	size_t n_cells;
	size_t n_words; /* how many cells have text, but no digit */
};

static struct fit
fit_of(const struct fields_record *line, enum fields_form form, const struct heading_query *query)
{
	struct fit fit = { .form = form, .n_cells = line->n };

	for (size_t i = 0; i < line->n; i++) {
		const struct blob text = line->fields[i].text;
		if (text.len == 0)
			continue;
		fit.n_words += count_digits(text) == 0;
		fit.has_number |= heading_is_number(text);
		if (!fit.names_numbers && query->names_numbers(query->arg, text)) {
			fit.names_numbers = true;
			fit.column = i;
		}
	}
	return fit;
}

static bool
is_better(struct fit a, struct fit b)
{
	if (a.names_numbers != b.names_numbers)
		return a.names_numbers;
	return a.has_number != b.has_number ? a.has_number : a.n_cells > b.n_cells;
}

/* Find the separator under which a line names the numbers, or else has one. If that leaves a doubt,
 * take the one that gives the most cells. */
static struct fit
find_fit(struct fields_record *line, const struct source *start, const struct heading_query *query)
{
	static const enum fields_form forms[] = { FIELDS_CSV, FIELDS_SEMICOLONS, FIELDS_TABS };
	struct fit best = { .form = FIELDS_CSV };
	struct row_error unused;

	for (size_t i = 0; i < sizeof forms / sizeof forms[0]; i++) {
		struct source preview = *start;
		if (table_split(line, &preview, forms[i], &unused) != OK)
			continue;
		const struct fit fit = fit_of(line, forms[i], query);
		if (is_better(fit, best))
			best = fit;
	}
	return best;
}

/* Return the position of a row's first telephone number. Its `line` is 0 if there is none. */
static struct position
find_number(struct fields_record *line)
{
	for (size_t i = 0; i < line->n; i++) {
		clean_digits(line, &line->fields[i]);
		if (heading_is_number(line->fields[i].text))
			return line->fields[i].at;
	}
	return (struct position){ 0, 0 };
}

/* Return the position of the first telephone number in one column of the lines above the headings.
 * Its `line` is 0 if there is none. */
static struct position
find_in_column(struct table *table, uint64_t heading_line, enum fields_form form, size_t column)
{
	struct source next = source_preview(table->source);
	struct fields_record *line = &table->line;
	struct row_error unused;

	while (next.line < heading_line) {
		const enum status status = table_split(line, &next, form, &unused);
		if (status != OK && status != ERR_MALFORMED)
			break;
		if (column >= line->n)
			continue;
		clean_digits(line, &line->fields[column]);
		if (heading_is_number(line->fields[column].text))
			return line->fields[column].at;
	}
	return (struct position){ 0, 0 };
}

/* Find a line above the headings that could be one of the rows, because it begins with a number or
 * has one in the column of the numbers. A title may have one elsewhere: "Invoice,20270104". */
static struct position
find_row_above(struct table *table, uint64_t heading_line, struct fit fit)
{
	const struct position at = find_in_column(table, heading_line, FIELDS_ANY, 0);

	return at.line != 0 ? at : find_in_column(table, heading_line, fit.form, fit.column);
}

enum status
heading_find(
    struct heading *out, struct table *table, struct heading_query query, struct row_error *error)
{
	struct heading next = { .preview = source_preview(table->source) };
	struct fields_record *line = &table->line;
	size_t n_words = 0;

	/* If the file is empty or cannot be read, table_read reports that. */
	*out = next;
	while (next.n_skipped < HEADING_LINES_MAX) {
		struct source after = next.preview;
		const enum status status = table_split(line, &after, FIELDS_ANY, error);
		if (status == ERR_NOT_FOUND)
			break;
		/* The end of the preview may cut a character in two. */
		if (status == ERR_IO && error->advice == ADVICE_ENCODING &&
		    after.pos < SOURCE_BUFFER)
			return ERR_IO;
		if (status == OK && table_count_filled(line) == 0) {
			next.preview = after;
			continue;
		}
		const struct position number_at = find_number(line);
		const struct fit fit = find_fit(line, &next.preview, &query);
		next.form = fit.form;
		next.is_found = query.line != 0 ? after.line > query.line : fit.names_numbers;
		if (next.is_found && fit.names_numbers && next.number_at.line != 0)
			next.number_at = find_row_above(table, next.preview.line, fit);
		/* Otherwise propose the line with the most words, of those above the first
		 * number. */
		if (next.is_found || next.n_skipped == 0 ||
		    (next.number_at.line == 0 && number_at.line == 0 && fit.n_words > n_words)) {
			*out = next;
			n_words = fit.n_words;
		}
		if (next.is_found || status == ERR_IO)
			return OK;
		if (next.number_at.line == 0)
			next.number_at = number_at;
		next.n_skipped++;
		next.preview = after;
	}
	return OK;
}

enum status
heading_use(struct table *table, const struct heading *heading, struct row_error *error)
{
	if (heading->number_at.line != 0) {
		*error =
		    (struct row_error){ .path = table->source->path, .at = heading->number_at };
		reason_set(&error->reason,
		    "a telephone number stands above the headings in line %" PRIu64
		    ", where it would be skipped: move its row below them, or delete it",
		    heading->preview.line);
		return ERR_MALFORMED;
	}
	source_advance(table->source, &heading->preview);
	table->form = heading->form;
	return OK;
}
