/*
 * The cells of the line that a CSV reader has read, and their errors. This is private to the reader
 * (csv.h), and runs on its thread.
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

/* Prepare a reader, and read the first line of its file into reader->line.
 * @return OK; ERR_MALFORMED or ERR_IO, with error. */
MUST_CHECK enum status csv_read_first_line(struct csv_reader *out, struct source *source,
    struct csv_options options, struct row_error *error);

/* Find the name that a heading stands for: "Caller name" gives "cnam".
 * @param out text.len + 1 bytes for the heading in lower case; it may be the text itself.
 * @return out, or a constant. */
const char *csv_name_of(char *out, struct blob text);

/* Whether an import knows a column of this name. */
bool csv_is_column(const char *name);

/* Read the next line into reader->line. @return as fields_read. */
MUST_CHECK enum status csv_read_fields(struct csv_reader *reader, struct row_error *error);

/* The unescaped text of a cell. @param field NULL if the file has no such column. */
struct blob cell_text(const struct field *field);

/* The value of a cell that is not empty, as value_from_text reads it. A server in the column
 * `route_host` becomes the route to it. @return a new reference; NULL: the cell is malformed. */
json_t *cell_value(
    const struct csv_reader *reader, const struct field *field, enum value_form form);

/* The position of a cell. @param field NULL: the line as a whole. */
struct position cell_position(const struct csv_reader *reader, const struct field *field);

/* How many bytes of a text an error quotes. */
int cell_quoted_len(struct blob text);

/* Set an error at the position that cell_position gives for `field`. @return ERR_MALFORMED. */
enum status csv_fail(struct row_error *error, const struct csv_reader *reader,
    const struct field *field, const char *format, ...) __attribute__((format(printf, 4, 5)));

/* Like csv_fail, but the message also has the column's name, and the cell as the file has it. */
enum status cell_fail(struct row_error *error, const struct csv_reader *reader,
    const struct field *field, const char *why);

/* Check the form of cell i, and its content if the importer reads that column itself.
 * @return OK; ERR_MALFORMED with error. */
MUST_CHECK enum status cell_check_form(
    const struct csv_reader *reader, size_t i, struct row_error *error);

/* Like cell_check_form, but also check the cell of a value. Leaving that to the rules would hide
 * errors: they stop at a row's first invalid value, and never see a row whose number is
 * mistyped. */
MUST_CHECK enum status cell_check(
    const struct csv_reader *reader, size_t i, struct row_error *error);

#endif
