/*
 * Writes the values of numbers, blocks or entries as rows of CSV that an import reads. One worker
 * uses an exporter. It adds the columns, writes the header, and then for each row chooses the
 * cells and writes them.
 */
#ifndef API_NUMBERS_EXPORTER_H
#define API_NUMBERS_EXPORTER_H

#include "csv/csv.h"

#include <stdio.h>

struct exporter {
	uint64_t n_skipped; /* records that no cell expresses */
	/* Of the current row, by column. They are borrowed; NULL: empty. */
	json_t *cells[FIELDS_MAX];
	/* private: */
	FILE *out;
	struct csv_value_column columns[FIELDS_MAX]; /* all but the first */
	size_t n_columns;
	size_t n_own_columns; /* the last ones, named x-... */
	struct arena names;   /* of these */
	struct arena arena;   /* for one row */
	struct row imported;  /* the records that an import of the row would add */
};

/* Begin a file. The caller checks the stream for errors. */
void exporter_init(struct exporter *exporter, FILE *out);

/* Free the memory. */
void exporter_fini(struct exporter *exporter);

/* Add a column. @param name must live as long as the exporter. @param type NULL: it has public
 * text. */
void exporter_add_column(
    struct exporter *exporter, const char *name, const struct value_type *type);

/* After all other columns, add one for each x-... value in some records that has none yet. */
void exporter_add_own_columns(struct exporter *exporter, struct blob rrsets);

/* Write the names of the columns. @param first that of the column of numbers or prefixes. */
void exporter_write_header(const struct exporter *exporter, const char *first);

/* Begin a row with empty cells. */
void exporter_begin_row(struct exporter *exporter);

/*
 * Fill the public or the private cells of the row.
 * @param values by column, from number_values_json; may be NULL. It loses those that an import
 * would not turn into the same records, and must live until the row is written.
 * @param rrsets the records that the values stand for.
 */
void exporter_choose_cells(
    struct exporter *exporter, json_t *values, struct blob rrsets, bool is_private);

/* Whether any cell of the row is filled. */
bool exporter_has_cells(const struct exporter *exporter);

/* Write the row, unless all its cells are empty. @param first the text of the first column. */
void exporter_write_row(const struct exporter *exporter, const char *first);

#endif
