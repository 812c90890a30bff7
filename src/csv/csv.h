/*
 * Reads numbers and blocks, or the entries of routing tables, from a CSV file (RFC 4180).
 * doc/reference/csv.md describes the form, and api/numbers/number_csv.c writes it.
 */
#ifndef CSV_CSV_H
#define CSV_CSV_H

#include "csv/column_map.h"
#include "csv/fields.h"
#include "csv/row.h"
#include "csv/source.h"
#include "csv/values.h"
#include "phone/spelling.h"

/* The columns that are not values (values.h). */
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

#define CSV_NO_CARRIER                                                                             \
	"the registry has several carriers: the sheet must name its own, in a column 'ocn'"

struct csv_options {
	const char *holder;     /* for a file without the column ocn; may be NULL */
	const char *fallback;   /* the holder of a row that cannot do without one; may be NULL */
	const char *column_map; /* shorter than COLUMN_MAP_MAX; may be NULL */
	struct dial_plan dial_plan;
	/* The file is a sheet. All its rows then have the same carrier: `holder` if that is set,
	 * or else the carrier of the first row, or else `fallback`. An empty cell removes its
	 * value. */
	bool is_sheet;
	bool checks_areas; /* refuse a number that lacks a digit for its area; this is slow */
	/* A range in `block_first` and `block_last` may have another length than the registry
	 * has for those numbers. */
	bool sets_lengths;
	bool assigns; /* a range in `number` stands for its numbers */
	/* Whether the registry has a record at a name. If it has a cell's record, that cell is
	 * accepted even if its value fails the checks. May be NULL. */
	bool (*is_stored)(void *arg, struct blob owner, uint16_t type, struct blob rdata);
	void *arg;
	/* The limit on numbers and blocks. With ranges, even a small file can yield very many. */
	uint64_t rows_max;
};

/* The reader owns no memory. It points into itself, and so must not be copied. */
struct csv_reader {
	bool has_lrn;   /* the file has the column `lrn` */
	bool has_route; /* the file has a column for the route */
	bool has_backup_route;
	bool
	    is_table; /* `route_prefix` replaces `number`: the rows are entries of routing tables */
	/* Of the lines that have been read: */
	uint64_t n_latin1;      /* those that were not UTF-8 */
	uint64_t n_long_ranges; /* those that assign over RANGE_NUMBERS_MAX */
	bool lacks_line_end;    /* the last one has no line end: the file may be cut off */
	uint64_t fingerprint;   /* the sum of the rows' fields_hash, in any order */
	char holder[OCN_TEXT];  /* options.holder, or the carrier of a sheet; "": none yet */
	struct spelling number; /* of the last line; it has no digits if that was refused */

	/* private: */
	struct csv_options options;
	struct source *source;
	enum fields_form form;
	size_t n_fields;
	/* The name of each column, or NULL if the column is ignored. The name is "" if the
	 * column has no heading. Spreadsheets add such columns, and their cells must be empty. */
	const char *column_names[FIELDS_MAX];
	enum csv_column kinds[FIELDS_MAX];        /* CSV_COLUMNS: not a column of the importer */
	const struct field *columns[CSV_COLUMNS]; /* NULL: absent */
	const struct field *hosts; /* `route_host`, which `values` lists as "route" */
	struct csv_value_column {
		const char *name;
		const struct value_type *type;
		const struct field *field;
	} values[FIELDS_MAX];
	size_t n_values;
	char names[FIELDS_RECORD_MAX + FIELDS_MAX];
	char column_map[COLUMN_MAP_MAX]; /* holds the names that it gives */
	struct fields_record line;
	bool is_line_unused; /* the file has no headings, so its first line is still to be used */
	struct position refused_at; /* of the line's first error */
	size_t n_checked;           /* fields that csv_next_error has passed */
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
MUST_CHECK enum status csv_read_header(struct csv_reader *out, struct source *source,
    struct csv_options options, struct row_error *error);

/*
 * Read the first lines of a file, and describe its columns. This replaces csv_read_header, and the
 * reader is of no further use.
 * @param out an array with an object for each column: its `heading`, some `cells`, and the `name`
 * that it obviously has, if any. The caller releases it.
 * @return OK; ERR_MALFORMED if this is not a CSV file, or ERR_IO. Both set error.
 */
MUST_CHECK enum status csv_read_sample(json_t **out, struct csv_reader *reader,
    struct source *source, struct csv_options options, struct row_error *error);

/*
 * Read the next number or block. A line with a range yields several:
 * the fewest blocks for `block_first` and `block_last`, and each number for `number`.
 * @return OK; ERR_NOT_FOUND at the end of the file; ERR_MALFORMED, after which
 * reading may continue with the next line; ERR_IO. The last two set error.
 */
MUST_CHECK enum status csv_read_subject(
    struct csv_reader *reader, struct subject *out, struct row_error *error);

/* Make the owner name for a number or block of the last line.
 * @return false if the row is an entry of a routing table, and its carrier is not a valid OCN. */
bool csv_row_name(struct owner *out, const struct csv_reader *reader, struct subject subject);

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

/* After ERR_MALFORMED, replace the error by that of another cell of its line.
 * @return false: there is none. */
bool csv_next_error(struct csv_reader *reader, struct row_error *error);

/* The line's number as the file has it, until the next line is read.
 * @return empty for a range, and for the plain E.164 that messages have anyway. */
struct blob csv_spelling(const struct csv_reader *reader);

/* Whether the file has one of the importer's columns. */
static inline bool
csv_has_column(const struct csv_reader *reader, enum csv_column column)
{
	return reader->columns[column] != NULL;
}

/* Whether the file has a column for this value. */
bool csv_has_value(const struct csv_reader *reader, const char *name);

#endif
