/*
 * Reads numbers and blocks from a CSV file (RFC 4180). doc/csv.md describes the
 * form, and api/numbers/number_csv.c writes it.
 */
#ifndef API_CSV_CSV_H
#define API_CSV_CSV_H

#include "api/csv/fields.h"
#include "api/csv/row.h"
#include "api/csv/source.h"
#include "api/csv/values.h"
#include "api/phone/spelling.h"

/* The columns that are not values (values.h). */
enum csv_column {
	CSV_NUMBER,
	CSV_FIRST,
	CSV_LAST,
	CSV_ACTION,
	CSV_OCN,
	CSV_CARRIER,
	CSV_FROM,
	CSV_SINCE,
	CSV_RESERVED,
	CSV_DIGITS,
	CSV_ORIGIN,
	CSV_COLUMNS
};

struct csv_options {
	const char *holder; /* for a file without the column ocn; may be NULL */
	struct dial_plan dial_plan;
	bool may_be_national; /* one carrier's own list: do not assume country codes */
	bool assigns;         /* a range in `number` stands for its numbers */
	uint64_t rows_max;    /* ranges can make a small file very large */
};

/* It owns no memory, and must not be copied. */
struct csv_reader {
	bool has_lrn; /* as a column */
	/* Of the lines that have been read: */
	uint64_t n_latin1;      /* those that were not UTF-8 */
	uint64_t n_long_ranges; /* those that assign over RANGE_NUMBERS_MAX */
	bool lacks_line_end;    /* the last one: the file may be cut off */

	/* private: */
	struct csv_options options;
	struct source *source;
	enum fields_form form;
	size_t n_fields;
	bool is_unnamed[FIELDS_MAX]; /* spreadsheets add such columns; they must be empty */
	const struct field *columns[CSV_COLUMNS]; /* NULL: absent */
	struct csv_value_column {
		const char *name;
		const struct value_type *type;
		const struct field *field;
	} values[FIELDS_MAX];
	size_t n_values;
	char names[FIELDS_RECORD_MAX + FIELDS_MAX];
	struct fields_record line;
	struct range rest;          /* of the line */
	struct digits_range digits; /* likewise; see struct row */
	unsigned range_digits;
	uint64_t n_rows;
};

/*
 * Begin to read a file, with its header line.
 * @param source must outlive the reader.
 * @return OK; ERR_MALFORMED if this is not a CSV file of numbers; ERR_IO. Both
 * set error.
 */
MUST_CHECK enum status csv_read_header(struct csv_reader *out, struct source *source,
    struct csv_options options, struct row_error *error);

/*
 * Read the next number or block. A line with a range yields several:
 * the fewest blocks for `first` and `last`, and each number for `number`.
 * @return OK; ERR_NOT_FOUND at the end of the file; ERR_MALFORMED, after which
 * reading may continue with the next line; ERR_IO. The last two set error.
 */
MUST_CHECK enum status csv_read_subject(
    struct csv_reader *reader, struct subject *out, struct row_error *error);

/*
 * Make the row of the subject that has just been read, from its line's values.
 * @param out allocated in arena.
 * @return OK; ERR_MALFORMED with error, and the rest of the line is skipped.
 */
MUST_CHECK enum status csv_make_row(struct csv_reader *reader, struct row *out,
    struct subject subject, struct arena *arena, struct row_error *error);

/* Write all that the row of a number depends on, apart from that number and the
 * line: the position and text of the other fields that are not ignored. */
void csv_write_key(struct writer *w, const struct csv_reader *reader);

/* The text of a line, apart from its quoting, separators, encoding and ignored columns. */
struct csv_cells {
	uint64_t line;
	size_t n;
	const char *names[FIELDS_MAX];
	struct blob texts[FIELDS_MAX]; /* valid until the next line is read */
};

/* Get the cells of the last line that was read: at first, the header. */
void csv_get_cells(const struct csv_reader *reader, struct csv_cells *out);

/* Read the next line without interpreting its cells. @return as csv_read_subject. */
MUST_CHECK enum status csv_read_cells(struct csv_reader *reader, struct row_error *error);

#endif
