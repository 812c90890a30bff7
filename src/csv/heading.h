/*
 * Finds the line with the headings of a table. It is the first line that names the column of the
 * numbers, under any of the three separators. That one rule also finds the separator, and skips a
 * title, Excel's "sep=;" and PowerShell's "#TYPE". Any thread may call these functions.
 */
#ifndef CSV_HEADING_H
#define CSV_HEADING_H

#include "csv/table.h"

/* The headings must be among this many lines, not counting empty ones. */
enum { HEADING_LINES_MAX = 100 };

struct heading_query {
	/* Whether a heading names the column of the numbers. */
	bool (*names_numbers)(const void *arg, struct blob heading);
	const void *arg;
	uint64_t line; /* the line of the headings if the user has named it, or else 0 */
};

struct heading {
	/* The line meets the query. If none does, it is only the one that looks most like
	 * headings. */
	bool is_found;
	uint64_t n_skipped; /* how many lines above it are not empty */
	/* A telephone number above the line that could belong to a row. Its `line` is 0 if there is
	 * none. */
	struct position number_at;
	struct source preview; /* a preview (source.h) that begins at the line */
	enum fields_form form;
};

/*
 * Search the beginning of a table for its headings. This overwrites table->line, but consumes
 * nothing.
 * @return OK; ERR_IO with error, if the file is not text in its encoding.
 */
enum status heading_find(
    struct heading *out, struct table *table, struct heading_query query, struct row_error *error);

/* Skip the lines above the headings, so that table_read reads these next.
 * @return OK; ERR_MALFORMED with error, if one of those lines could be a row. */
enum status heading_use(
    struct table *table, const struct heading *heading, struct row_error *error);

/* Whether two headings are the same without their case, blanks and punctuation. */
bool heading_equals(struct blob a, struct blob b);

/* Whether a cell looks like a telephone number, block or range, and is no date. */
bool heading_is_number(struct blob cell);

#endif
