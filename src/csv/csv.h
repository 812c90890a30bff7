/*
 * Reads numbers and blocks, or the entries of routing tables, from a table (table.h).
 * doc/reference/csv.md describes the form, and api/numbers/number_csv.c writes it.
 *
 * A block is all numbers with a prefix, such as +1201555*, and a "subject" is a number or a block.
 * An entry has one carrier's values, such as a route, for a prefix. Carriers are identified by
 * their OCN, and the carrier that serves a number is its holder.
 */
#ifndef CSV_CSV_H
#define CSV_CSV_H

#include "csv/carrier_codes.h"
#include "csv/column_map.h"
#include "csv/date_spelling.h"
#include "csv/row.h"
#include "csv/table.h"
#include "csv/values.h"
#include "phone/spelling.h"

/* The columns that the importer interprets itself. All other columns hold values, such as `route`
 * or `lrn` (values.h). */
enum csv_column {
	CSV_NUMBER,
	CSV_BLOCK_FIRST,
	CSV_BLOCK_LAST,
	CSV_ACTION,
	CSV_OCN,
	CSV_CARRIER,
	CSV_FROM,
	CSV_SINCE,
	CSV_RESERVED,
	CSV_DIGITS,
	CSV_ORIGIN,
	CSV_NUMBER_LAST,
	CSV_COLUMNS
};

/* How a column reads its cells (typed.h). */
enum cell_type {
	CELL_TEXT,
	CELL_DIGITS,
	CELL_POSTAL, /* a text with digits */
	CELL_KEYWORD,
	CELL_ROUTE, /* a text, or the keyword "none" */
	CELL_CARRIER,
	CELL_ORIGIN, /* a carrier, or the keyword "none" */
	CELL_DATE,
};

/* Why a column cannot read its cell of the current line. */
struct cell_problem {
	struct reason reason; /* empty if it can */
	enum advice advice;
};

#define CSV_NO_CARRIER                                                                             \
	"the registry has several carriers: the sheet must name its own, in a column 'ocn'"

struct csv_options {
	struct table_options table;
	uint64_t heading_line; /* the line of the headings if the user has named it, or else 0 */
	enum date_order dates;
	/* The registry's carriers, to which the reader adds the file's new ones. Only
	 * csv_read_sample does without them. */
	struct carrier_codes *carriers;
	/* The OCN of the carrier that gets all rows if the file has no column `ocn`, or NULL. */
	const char *holder;
	/* The OCN to use as a last resort, or NULL. If no carrier is named otherwise, it applies to
	 * a sheet, to a routing table, and to a row that has only a number. */
	const char *fallback;
	const char *column_map; /* shorter than COLUMN_MAP_MAX; may be NULL */
	struct dial_plan dial_plan;
	/* The file is a sheet, which lists everything that one carrier holds. That carrier is
	 * `holder` if that is set, or else the carrier of the first row, or else `fallback`. An
	 * empty cell removes its value. */
	bool is_sheet;
	bool is_sync; /* the file is a complete list that another system maintains */
	/* Refuse a number that is one digit too short for its area. This check is slow. */
	bool checks_areas;
	/* Accept a range in `block_first` and `block_last` even if its numbers have a different
	 * length than the registry expects there. */
	bool sets_lengths;
	/* Accept a range in the column `number`, and yield each of its numbers. */
	bool assigns;
	/* This callback tells whether the registry already has a given record at a name. A cell
	 * whose record is already stored is accepted even if its value is invalid. May be NULL. */
	bool (*is_stored)(void *arg, struct blob owner, uint16_t type, struct blob rdata);
	void *arg;
	/* The most numbers and blocks that the file may yield. With ranges, even a small file can
	 * yield very many. */
	uint64_t rows_max;
};

/* The reader owns no memory. It points into itself, and so must not be copied. */
struct csv_reader {
	bool has_lrn;   /* the file has the column `lrn` */
	bool has_route; /* the file has a column for the route */
	bool has_backup_route;
	bool has_labels; /* the file has a column for a label (model/label.h) */
	bool
	    is_table; /* `route_prefix` replaces `number`: the rows are entries of routing tables */
	struct table table;     /* has the current line, and the file's fingerprint */
	uint64_t n_skipped;     /* how many lines with text stand above the headings */
	uint64_t n_long_ranges; /* how many lines assign more than RANGE_NUMBERS_MAX numbers */
	/* The OCN of the file's carrier: options.holder, or the one found for a sheet or routing
	 * table. It is "" while none is known. */
	char holder[OCN_TEXT];
	/* The last subject is not the first of its line, so a range has added it. */
	bool is_expanded;
	/* The values of the current line are still to be checked, by csv_make_row. */
	bool is_unchecked;
	/* The number, block or range of the current line. It has no digits if it was refused. */
	struct spelling number;

	/* private: */
	struct csv_options options;
	size_t n_fields;
	/* The name of each column, or NULL if the column is ignored. The name is "" if the
	 * column has no heading. Spreadsheets add such columns, and their cells must be empty. */
	const char *column_names[FIELDS_MAX];
	/* The enum csv_column of each column, or CSV_COLUMNS if the column holds a value or is
	 * ignored. */
	enum csv_column kinds[FIELDS_MAX];
	const struct field *columns[CSV_COLUMNS]; /* NULL if the file lacks the column */
	/* The cell of the column `route_host`, or NULL. In `values`, that column is named
	 * "route". */
	const struct field *hosts;
	struct csv_value_column {
		const char *name;
		const struct value_type *type;
		const struct field *field;
	} values[FIELDS_MAX];
	size_t n_values;
	char names[FIELDS_BYTES_MAX + FIELDS_MAX];
	/* A copy of options.column_map. The mapped names in column_names point into it. */
	char column_map[COLUMN_MAP_MAX];
	enum cell_type types[FIELDS_MAX];
	struct cell_problem problems[CSV_COLUMNS + 1]; /* by the column's kind */
	bool is_line_unused; /* the file has no headings, so its first line is still to be used */
	struct position refused_at; /* the position of the line's first error */
	size_t n_checked;           /* how many fields csv_next_error has checked */
	struct range rest;          /* the line's numbers that have not been returned yet */
	struct digits_range digits; /* the line's column `digits`; see struct row */
	unsigned range_digits;
	uint64_t n_rows;
};

/*
 * Begin to read a file, with its header line.
 * @param source must outlive the reader.
 * @return OK; ERR_BAD_VALUE if a column is unknown: import nothing, but reading
 * may continue to find more errors; ERR_MALFORMED if this is not a CSV file of
 * numbers; ERR_IO. All three set error.
 */
enum status csv_read_header(struct csv_reader *out, struct source *source,
    struct csv_options options, struct row_error *error);

/*
 * Read the first lines of a file, and describe its columns. This replaces csv_read_header, and the
 * reader is of no further use.
 * @param out an object that the caller releases. `columns` has an object for each column: its
 * `heading`, its first filled `cells`, and the `name` that it obviously has, if any. `heading_line`
 * is the line that was taken for the headings, and `first_lines` has the lines that a person could
 * choose instead.
 * @return OK; ERR_MALFORMED if this is not a CSV file, or ERR_IO. Both set error.
 */
enum status csv_read_sample(json_t **out, struct csv_reader *reader, struct source *source,
    struct csv_options options, struct row_error *error);

/*
 * Read the next number or block. A line with a range yields several, one for each call. A range in
 * `block_first` and `block_last` yields the fewest blocks that cover it, and a range in `number`
 * yields each of its numbers.
 * @return OK; ERR_NOT_FOUND at the end of the file; ERR_MALFORMED, after which reading may continue
 * with the next line; ERR_IO. The last two set error.
 */
enum status csv_read_subject(
    struct csv_reader *reader, struct subject *out, struct row_error *error);

/* Make the owner name for a number or block of the last line.
 * @return false if the row is an entry of a routing table, and its carrier is not a valid OCN. */
bool csv_row_name(struct owner *out, const struct csv_reader *reader, struct subject subject);

/*
 * Make the row of the subject that has just been read, from its line's values.
 * @param out allocated in arena.
 * @return OK; ERR_MALFORMED with error, and the rest of the line is skipped.
 */
enum status csv_make_row(struct csv_reader *reader, struct row *out, struct subject subject,
    struct arena *arena, struct row_error *error);

/* Write a cache key for the current line. If two lines have the same key, their rows differ only in
 * the number and the line number. The key has the position and text of each field, except for the
 * number and the ignored columns. A line that csv_make_row has yet to check gets no key. */
void csv_write_key(struct writer *w, const struct csv_reader *reader);

/* After ERR_MALFORMED, call this repeatedly to get the errors in the line's other cells.
 * @param error in: the previous error; out: the next one.
 * @return false if the line has no more errors. */
bool csv_next_error(struct csv_reader *reader, struct row_error *error);

/* Return the current line's number as the file spells it, for error messages. The text is valid
 * until the next line is read.
 * @return an empty blob for a range, and for a number in plain E.164 form, which messages show
 * anyway. */
struct blob csv_spelling(const struct csv_reader *reader);

/* Whether the file has one of the importer's columns. */
static inline bool
csv_has_column(const struct csv_reader *reader, enum csv_column column)
{
	return reader->columns[column] != NULL;
}

/* Whether the file has a column for the value with this name, such as "route". */
bool csv_has_value(const struct csv_reader *reader, const char *name);

#endif
