/*
 * Writes CSV (RFC 4180) that survives a spreadsheet, for the API and e164ctl.
 * Only one thread may use the stream. The caller checks it for errors.
 */
#ifndef CSV_CSV_WRITE_H
#define CSV_CSV_WRITE_H

#include "base/bytes.h"

#include <jansson.h>

#include <stdbool.h>
#include <stdio.h>

/* To initialize a writer, set `out` and zero the rest. */
struct csv_writer {
	FILE *out;
	bool is_in_row; /* the next field needs a separator */
};

/*
 * Whether a spreadsheet would evaluate a text, such as =1+1 or #N/A, or reformat it, such as 0123.
 * The test ignores apostrophes that the text already begins with. The CSV writer puts an apostrophe
 * before such a text, and the CSV reader removes one.
 */
bool csv_needs_apostrophe(struct blob text);

/*
 * Whether the byte at an offset is a semicolon before a formula, ignoring spaces, quotes and
 * apostrophes. An example is "a;=1+1". In locales where the comma is the decimal point, a
 * spreadsheet begins a new cell at that semicolon, even inside a quoted field. The writer puts an
 * apostrophe after such a semicolon, and the reader removes one.
 */
bool csv_splits_off_formula(struct blob text, size_t at);

/* Write a field. Control characters become spaces, so a row is one line. */
void csv_write_text(struct csv_writer *writer, struct blob text);

/* Like csv_write_text, but a text that has only letters, digits and the characters "+-.*" gets no
 * apostrophe. A spreadsheet may reformat such a text, but it cannot be a harmful formula. */
void csv_write_token(struct csv_writer *writer, struct blob text);

/* Write a field that reads back exactly: a string as text, NULL and null as
 * nothing, and any other value as JSON. */
void csv_write_value(struct csv_writer *writer, const json_t *value);

/* Like csv_write_value, for a list that people read. Spaces separate the items of an array, and
 * a date gets no apostrophe, so that a spreadsheet takes it as a date. */
void csv_write_cell(struct csv_writer *writer, const json_t *value);

/* End the row. */
void csv_end_row(struct csv_writer *writer);

/* Write the names of columns as a row. @param columns a NULL-terminated array. */
void csv_write_header(FILE *out, const char *const *columns);

/* Write a row with the members of `object` that the NULL-terminated array `columns` names. */
void csv_write_object(FILE *out, const char *const *columns, const json_t *object);

#endif
