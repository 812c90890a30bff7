/*
 * The one reader of tables. It turns a file, as its user has saved it, into rows of clean text:
 *
 * 1. A workbook becomes CSV (workbook.h), and bytes become UTF-8 (source.h).
 * 2. The line with the headings is found, which also reveals the separator (heading.h).
 * 3. Each line is split into cells (fields.h), and each cell is cleaned (clean.h).
 * 4. A cell that is more than its text, such as #N/A, gets a note (note.h).
 *
 * Imports and their previews read their rows from it (csv.h), and so do lists of numbers (list.h).
 */
#ifndef CSV_TABLE_H
#define CSV_TABLE_H

#include "csv/fields.h"
#include "csv/workbook.h"

#include <jansson.h>

/* How to read a file. A zeroed struct has the defaults. */
struct table_options {
	const char *encoding;  /* as for source_decode */
	const char *worksheet; /* as for workbook_convert */
	enum workbook_use use; /* as for workbook_convert */
	/* If this is not NULL, and the user must name a worksheet, it receives a new JSON array
	 * with the names to choose from. */
	json_t **worksheets;
	struct workbook_watch watch; /* as for workbook_convert */
};

/* A table owns no memory. */
struct table {
	struct source *source;
	enum fields_form form;
	/* The index of a column whose cells keep their line breaks, or FIELDS_MAX. */
	size_t verbatim;
	struct fields_record line; /* the last row that was read */
	bool has_begun;            /* table_read has returned a row */
	bool lacks_line_end;       /* that row has no newline: the file may be cut off */
	/* The sum of the fields_hash of all rows so far. It does not depend on their order. */
	uint64_t fingerprint;
};

/*
 * Begin to read a file as a table, in which any separator ends a cell until heading_find has run.
 * @param source nothing has been read from it yet. It must outlive the table. If it is a workbook,
 * it is replaced by the CSV of its worksheet.
 * @return OK; ERR_IO with error.
 */
enum status table_begin(struct table *out, struct source *source, struct table_options options,
    struct row_error *error);

/* Read the next row that has any text into table->line, and clean its cells.
 * @return as fields_read. */
enum status table_read(struct table *table, struct row_error *error);

/* Read and clean one row of a source, even an empty one. @return as fields_read. */
enum status table_split(struct fields_record *out, struct source *source, enum fields_form form,
    struct row_error *error);

/* Count the cells of a row that are not empty. */
size_t table_count_filled(const struct fields_record *line);

#endif
