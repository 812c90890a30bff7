/*
 * Helpers that read and check the cells of a CSV reader's current line, and report errors in them.
 * They are private to the reader (csv.h), and run on its thread.
 */
#ifndef CSV_CELL_H
#define CSV_CELL_H

#include "csv/csv.h"

extern const char *const csv_column_names[CSV_COLUMNS];

static inline bool
cell_is_control(uint8_t c)
{
	return c < ' ' || c == 0x7f;
}

/* Prepare a reader, and read the line with the headings into reader->table.line.
 * @param start out: the beginning of the file, as a preview (source.h).
 * @return OK; ERR_MALFORMED or ERR_IO, with error. */
enum status csv_read_headings(struct csv_reader *out, struct source *start, struct source *source,
    struct csv_options options, struct row_error *error);

/* Find the column name that a heading stands for: "Caller name" gives "cnam".
 * @param out a buffer of text.len + 1 bytes, which receives the heading in lower case. It may be
 * the same memory as `text`.
 * @return a constant string if the heading is that of a known column, and otherwise `out`. */
const char *csv_name_of(char *out, struct blob text);

/* Whether an import knows a column of this name. */
bool csv_is_column(const char *name);

/* Return the text of a cell, without the leading apostrophe that protects it in a spreadsheet.
 * @param field NULL if the file has no such column; the text is then empty. */
struct blob cell_text(const struct field *field);

/* Convert a cell that is not empty to JSON, as value_from_text does. In the column `route_host`, a
 * host name such as pbx.example becomes the route sip:{number}@pbx.example.
 * @return a new reference, or NULL if the cell is malformed. */
json_t *cell_value(
    const struct csv_reader *reader, const struct field *field, enum value_form form);

/* Return the position of a cell in the file, or that of the whole line if `field` is NULL. */
struct position cell_position(const struct csv_reader *reader, const struct field *field);

/* Return how many bytes of a text an error message should quote. The quotation ends at the first
 * control character, or after about 60 bytes. */
int cell_quoted_len(struct blob text);

/* Set an error at the position that cell_position gives for `field`. @return ERR_MALFORMED. */
enum status csv_fail(struct row_error *error, const struct csv_reader *reader,
    const struct field *field, const char *format, ...) __attribute__((format(printf, 4, 5)));

/* Like csv_fail, but the message also has the column's name, and the cell as the file has it. */
enum status cell_fail(struct row_error *error, const struct csv_reader *reader,
    const struct field *field, const char *why);

/* Check that cell i has no stray control characters, and is empty if its column has no heading. If
 * the column is one that the importer interprets itself, such as `ocn` or `since`, check that it
 * could read the cell (typed.h).
 * @return OK; ERR_MALFORMED with error. */
enum status cell_check_form(const struct csv_reader *reader, size_t i, struct row_error *error);

/* Check a change that a cell makes, by those of the registry's rules that need only the value.
 * @param is_private whether the change is for the subscriber's data.
 * @return OK, or an error with `why`. */
enum status cell_check_change(
    const struct request_rr *rr, struct subject subject, bool is_private, struct reason *why);

/* Like cell_check_form, but also check a cell that holds a value, such as `route` or `lrn`. Leaving
 * that to the registry's rules would hide errors: they stop at a row's first invalid value, and
 * never see a row whose number is mistyped. */
enum status cell_check(const struct csv_reader *reader, size_t i, struct row_error *error);

#endif
