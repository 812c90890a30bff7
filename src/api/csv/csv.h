/*
 * Reads and writes numbers and blocks as CSV (RFC 4180). csv.def lists the
 * columns.
 *
 *	number     digits; a prefix and '*' for a block
 *	ocn        a carrier; optional only for a block with other values
 *	naptr_sip  a route template (model/route_template.h)
 *	others     attributes; assignee, zip, and the location of a number are
 *	           whois data (names below w)
 *
 * An empty field leaves a value unchanged; "-" removes it.
 *
 * Spreadsheets evaluate a cell that begins with =, +, - or @ as a formula. To
 * prevent CSV injection, the writer puts an apostrophe before such a value, and
 * the reader strips it.
 */
#ifndef API_CSV_CSV_H
#define API_CSV_CSV_H

#include "base/arena.h"
#include "api/csv/row.h"
#include "api/csv/source.h"
#include "api/csv/fields.h"
#include "model/rrset.h"

#include <stdbool.h>
#include <stdio.h>

enum csv_column {
#define COLUMN(id, name) CSV_##id,
#include "api/csv/csv.def"
#undef COLUMN
	CSV_COLUMNS,
	/* input only */
	CSV_FROM = CSV_COLUMNS, /* the holder that the number is ported from */
	CSV_CARRIER, /* the name of a carrier that the import creates */
	CSV_UNKNOWN,
	CSV_READ_COLUMNS = CSV_UNKNOWN,
};

/* The name of each column. */
extern const char *const csv_names[];

/* Whether the column is whois data, which is stored below w. */
static inline bool
csv_is_whois(enum csv_column column, bool is_block)
{
	return column == CSV_ASSIGNEE || column == CSV_ZIP ||
	    (column == CSV_LOCATION && !is_block);
}

/* The layout of a file, from its header line. */
struct csv_header {
	enum fields_form form;
	uint8_t column[FIELDS_MAX]; /* of each field */
	size_t n;
	const char *holder;    /* of all rows, if there is no column for it */
	struct reason unknown; /* names of the ignored columns, or "" */
};

/*
 * Read the header line. Fields may be separated by commas, semicolons or tabs,
 * and column names are case-insensitive. A line such as "sep=;" may precede it.
 *
 * @param holder the OCN of a file without the column; NULL: it is required.
 * @return OK; ERR_MALFORMED if this is not a CSV file of numbers; ERR_IO. Both
 * set error.
 */
MUST_CHECK enum status csv_read_header(struct csv_header *out,
    const char *holder, struct fields_record *work, struct source *source,
    struct row_error *error);

/*
 * Read the next line.
 *
 * @param country as for subject_parse_national.
 * @param out the line's records, allocated in arena.
 * @return OK; ERR_NOT_FOUND at the end of the file; ERR_MALFORMED, after which
 * reading may continue; ERR_IO. The last two set error.
 */
MUST_CHECK enum status csv_read_row(struct row *out, struct arena *arena,
    const struct csv_header *header, struct tn country,
    struct fields_record *work, struct source *source, struct row_error *error);

/* Whether spreadsheets treat a cell that begins with c as a formula. */
static inline bool
csv_is_formula(uint8_t c)
{
	return c == '=' || c == '+' || c == '-' || c == '@';
}

/* A CSV writer. Names must arrive in canonical order, in which N.w follows
 * N. */
struct csv_writer {
	FILE *out;
	uint64_t rows;             /* rows written */
	uint64_t n_without_column; /* records of numbers that have no column */
	/* skipped records of names that are not numbers */
	uint64_t n_other_names;
	struct csv_pending *pending; /* the row that is being filled */
};

/* Write the header line. @return OK; ERR_IO. */
MUST_CHECK enum status csv_write_start(struct csv_writer *out, FILE *file);

/* Add the records of a name. Derived records are skipped. */
void csv_write_node(struct csv_writer *writer, struct blob owner,
    const struct node *node);

/* Write the last row and free the memory. @return OK; ERR_IO if writing
 * failed. */
MUST_CHECK enum status csv_write_end(struct csv_writer *writer);

#endif
