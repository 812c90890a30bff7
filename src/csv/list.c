/* Picks the numbers out of a table (list.h). */
#include "csv/list.h"

#include "base/text.h"
#include "csv/cell.h"
#include "csv/clean.h"
#include "csv/column_map.h"
#include "csv/heading.h"
#include "model/pin.h"

#include <ctype.h>
#include <string.h>

/* People end a range with only the last digits, as in "089 444400, 29". */
enum { SHORT_END_MAX = 4 };

/* @param arg the rule of list_open, or NULL. */
static bool
names_numbers(const void *arg, struct blob heading)
{
	if (arg != NULL)
		return blob_is(column_map_find(arg, heading), "number");
	return heading.data[0] != '#' && heading_equals(heading, blob_of_text("number"));
}

/* Note which headings of the current line begin with #. An error such as #REF! does not count. */
static void
note_ignored(struct list_reader *reader)
{
	const struct fields_record *line = &reader->table.line;

	for (size_t i = 0; i < line->n; i++) {
		const struct blob heading = line->fields[i].text;
		reader->is_ignored[i] = i != reader->number && heading.len > 0 &&
		    heading.data[0] == '#' && !note_is_fault(fields_note(line, i));
	}
}

static enum status
note_columns(struct list_reader *reader, const char *rule, struct row_error *error)
{
	const struct fields_record *line = &reader->table.line;
	char lowered[FIELDS_BYTES_MAX + 1];

	reader->number = FIELDS_MAX;
	for (size_t i = 0; i < line->n; i++) {
		const char *name = csv_name_of(lowered, line->fields[i].text);
		const bool has_numbers = rule != NULL ? names_numbers(rule, line->fields[i].text) :
							strcmp(name, "number") == 0;
		size_t *column;
		reader->is_understood[i] = csv_is_column(name);
		if (has_numbers)
			column = &reader->number;
		else if (strcmp(name, "number_last") == 0)
			column = &reader->last;
		else if (strcmp(name, "code") == 0)
			column = &reader->code;
		else
			continue;
		if (*column != FIELDS_MAX) {
			*error = (struct row_error){ .path = reader->source.path,
				.at = line->fields[i].at };
			reason_set(&error->reason,
			    "the file has two columns '%s': make them one, or put # before the "
			    "heading of one to ignore it",
			    has_numbers ? "number" : name);
			return ERR_IO;
		}
		*column = i;
	}
	if (reader->number == FIELDS_MAX)
		reader->number = 0;
	note_ignored(reader);
	return OK;
}

static size_t
count_digits(struct blob text)
{
	size_t n = 0;

	for (size_t i = 0; i < text.len; i++)
		n += ascii_is_digit(text.data[i]);
	return n;
}

static bool
is_letter(uint8_t c)
{
	return c >= 0x80 || isalpha(c);
}

/* Whether a line can be a title, because no cell is a number, and the first one cannot be a
 * mistyped number or a URI either. */
static bool
could_be_title(struct fields_record *line)
{
	if (note_is_fault(fields_note(line, 0)))
		return false;
	for (size_t i = 0; i < line->n; i++) {
		clean_digits(line, &line->fields[i]);
		if (heading_is_number(line->fields[i].text))
			return false;
	}
	const struct blob first = line->fields[0].text;
	if (first.len == 0 || first.data[0] == '#')
		return true;
	const uint8_t *colon = memchr(first.data, ':', first.len);
	return is_letter(first.data[0]) &&
	    (colon == NULL || colon == first.data + first.len - 1 || colon[1] == ' ');
}

/* Skip the titles of a table that has no heading `number`. Lines count as titles only if headings
 * follow them. These are the last line above the numbers, and their first cell has no digits. */
static void
skip_titles(struct table *table)
{
	struct fields_record *line = &table->line;
	struct source next = source_preview(table->source);
	struct source headings = next;
	bool has_headings = false;
	struct row_error unused;

	for (size_t n = 0; n <= HEADING_LINES_MAX;) {
		const struct source start = next;
		if (table_split(line, &next, FIELDS_ANY, &unused) != OK)
			return;
		if (table_count_filled(line) == 0)
			continue;
		n++;
		if (!could_be_title(line)) {
			if (has_headings)
				source_advance(table->source, &headings);
			return;
		}
		const struct blob first = line->fields[0].text;
		if (first.len == 0 || first.data[0] != '#') {
			headings = start;
			has_headings = count_digits(first) == 0;
		}
	}
}

enum status
list_open(struct list_reader *out, const char *path, const char *rule, struct table_options options,
    struct row_error *error)
{
	struct heading heading;

	memset(out, 0, sizeof *out);
	out->last = out->code = FIELDS_MAX;
	options.use = WORKBOOK_LIST;
	*error = (struct row_error){ .path = NULL };
	enum status status = source_open(&out->source, path, &error->reason);
	if (status == OK)
		status = table_begin(&out->table, &out->source, options, error);
	if (status == OK)
		status = heading_find(&heading, &out->table,
		    (struct heading_query){ .names_numbers = names_numbers, .arg = rule }, error);
	if (status != OK)
		return ERR_IO;
	if (rule != NULL && !heading.is_found) {
		*error = (struct row_error){ .path = out->source.path };
		reason_set(&error->reason,
		    "'%.60s' names no heading of the numbers: write one of the file's headings, "
		    "followed by =number",
		    rule);
		return ERR_IO;
	}
	out->is_at_start = !heading.is_found;
	if (out->is_at_start) {
		skip_titles(&out->table);
		return OK;
	}
	if (heading_use(&out->table, &heading, error) != OK || table_read(&out->table, error) != OK)
		return ERR_IO;
	return note_columns(out, rule, error);
}

/* Copy the last digits of a text, at most `n` of them. @return how many digits the text has. */
static size_t
last_digits(char out[SHORT_END_MAX + 1], struct blob text, size_t n)
{
	size_t n_digits = 0;

	memset(out, '0', n);
	out[n] = '\0';
	for (size_t i = text.len; i-- > 0;) {
		if (text.data[i] >= '0' && text.data[i] <= '9' && ++n_digits <= n)
			out[n - n_digits] = (char)text.data[i];
	}
	return n_digits;
}

static bool
could_end_range(struct blob number, struct blob cell)
{
	char first[SHORT_END_MAX + 1];
	char last[SHORT_END_MAX + 1];

	if (cell.len == 0 || cell.len > SHORT_END_MAX)
		return heading_is_number(cell);
	(void)last_digits(first, number, cell.len);
	return last_digits(last, cell, cell.len) == cell.len && strcmp(last, first) > 0;
}

bool
list_is_code(struct blob text)
{
	return text.len >= CODE_MIN && pin_is_valid(text) && !heading_is_number(text);
}

static struct blob
cell_at(struct list_reader *reader, size_t i)
{
	struct fields_record *line = &reader->table.line;

	if (i >= line->n)
		return blob_of_text("");
	if (fields_note(line, i).kind == NOTE_SEPARATED)
		return line->notes[i].text;
	clean_digits(line, &line->fields[i]);
	return cell_text(&line->fields[i]);
}

/* Write a range whose ends are in two columns as FIRST..LAST. */
static struct blob
join_ends(struct fields_record *line, struct blob first, struct blob last)
{
	struct field pieces[3];

	/* fields_replace puts its copies one after the other. */
	if (!fields_replace(line, &pieces[0], first) ||
	    !fields_replace(line, &pieces[1], blob_of_text("..")) ||
	    !fields_replace(line, &pieces[2], last))
		return blob_of_text("");
	return (struct blob){ pieces[0].text.data, first.len + 2 + last.len };
}

static void
read_cells(struct list_line *out, struct list_reader *reader)
{
	struct fields_record *line = &reader->table.line;
	const bool has_headings = reader->table.form != FIELDS_ANY;
	const struct blob last = cell_at(reader, reader->last);

	out->number = cell_at(reader, reader->number);
	if (last.len > 0)
		out->number = join_ends(line, out->number, last);
	out->code = cell_at(reader, has_headings ? reader->code : 1);
	if (!list_is_code(out->code))
		out->code.len = 0;
	/* Under headings, the end of a range stands right beside its beginning. */
	const size_t end = has_headings ? reader->number + 2 : line->n;
	for (size_t i = reader->number + 1; i < end && i < line->n; i++) {
		if (!reader->is_understood[i] && !reader->is_ignored[i] &&
		    could_end_range(out->number, cell_at(reader, i)))
			out->doubtful = line->fields[i].text;
	}
}

/* Whether a line only sums up the others: its first text is a word such as "Total", and it has
 * nothing else in the place of a number. */
static bool
is_total(const struct list_reader *reader)
{
	static const char *const words[] = { "total", "totals", "subtotal", "grand total", "sum",
		"totaal", "subtotaal", "totale", "summe", "gesamt" };
	const struct fields_record *line = &reader->table.line;
	size_t at = 0;

	while (at + 1 < line->n && line->fields[at].text.len == 0)
		at++;
	const struct blob label = line->fields[at].text;
	if (label.len == 0 || !is_letter(label.data[0]) ||
	    (at != reader->number && reader->number < line->n &&
		line->fields[reader->number].text.len > 0))
		return false;
	for (size_t i = 0; i < sizeof words / sizeof words[0]; i++) {
		if (heading_equals(label, blob_of_text(words[i])))
			return true;
	}
	return false;
}

/* Whether a line has text only in ignored columns. */
static bool
is_remark(const struct list_reader *reader)
{
	const struct fields_record *line = &reader->table.line;

	for (size_t i = 0; i < line->n; i++) {
		if (!reader->is_ignored[i] && line->fields[i].text.len > 0)
			return false;
	}
	return true;
}

/* Refuse a line if a cell that the list uses cannot be taken as it is (note.h). */
static enum status
check_notes(const struct list_reader *reader, struct row_error *error)
{
	const struct fields_record *line = &reader->table.line;
	const size_t used[] = { reader->number, reader->last, reader->code };
	struct reason why;

	for (size_t i = 0; i < sizeof used / sizeof used[0]; i++) {
		if (note_refuses(fields_note(line, used[i]), used[i] != reader->code, &why)) {
			*error = (struct row_error){ .path = reader->source.path,
				.at = line->fields[used[i]].at,
				.reason = why };
			return ERR_MALFORMED;
		}
	}
	return OK;
}

enum status
list_read(struct list_line *out, struct list_reader *reader, struct row_error *error)
{
	const struct fields_record *line = &reader->table.line;

	for (;;) {
		const enum status status = table_read(&reader->table, error);
		if (status != OK && status != ERR_MALFORMED)
			return status;
		const struct blob first = line->fields[0].text;
		const bool is_fault = note_is_fault(fields_note(line, 0));
		if (first.len > 0 && first.data[0] == '#' && reader->number == 0 && !is_fault)
			continue;
		*out = (struct list_line){ .line = line->line, .number = first };
		if (status != OK)
			return status;
		const bool is_heading =
		    reader->is_at_start && !is_fault && count_digits(cell_at(reader, 0)) == 0;
		reader->is_at_start = false;
		if (is_heading)
			note_ignored(reader);
		if (is_heading || is_remark(reader) || is_total(reader))
			continue;
		read_cells(out, reader);
		return check_notes(reader, error);
	}
}
