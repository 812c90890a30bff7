/*
 * Reads a list of numbers, as the option --list of e164ctl takes it. A list is a table (table.h).
 * Its numbers are in the column `number`. Without that heading they are in the first column, whose
 * first cell is a heading if it has no digits. A line that begins with # is a comment, unless that
 * is an error such as #N/A. Titles above the headings are skipped, and so is a line that has only a
 * word such as "Total" for a number, or has text only under headings that begin with #.
 */
#ifndef CSV_LIST_H
#define CSV_LIST_H

#include "csv/table.h"

/* The reader points into itself, and so must not be copied. Only `source` is public. */
struct list_reader {
	struct source source;
	struct table table;
	bool is_at_start;
	/* The indexes of the columns `number`, `number_last` and `code`, or FIELDS_MAX. */
	size_t number, last, code;
	bool is_understood[FIELDS_MAX]; /* the column's heading rules out the end of a range */
	bool is_ignored[FIELDS_MAX];    /* the column's heading begins with # */
};

/* The texts of an item are valid until the next one is read. */
struct list_line {
	uint64_t line;
	struct blob number; /* a number, block or range as it is written; may be empty */
	struct blob code;   /* a port code in a cell of its own, or empty */
	/* A further cell that could be the end of a range which begins at `number`, or empty. */
	struct blob doubtful;
};

/* Open a list, which the caller must close with source_close(&out->source) in any case.
 * @param path "-" is standard input.
 * @param rule names the heading of the numbers, as in "DDI=number", or is NULL.
 * @return OK; ERR_IO with error. */
enum status list_open(struct list_reader *out, const char *path, const char *rule,
    struct table_options options, struct row_error *error);

/* Read the next line. @return as fields_read. After ERR_MALFORMED, *out has the line's number,
 * or else its first cell. */
enum status list_read(struct list_line *out, struct list_reader *reader, struct row_error *error);

/* Whether a text has the form of a port code, so that it cannot be a mistyped number or range. */
bool list_is_code(struct blob text);

#endif
