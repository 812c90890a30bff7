/*
 * Writes the values of numbers, blocks or routing table entries as rows of CSV that an import can
 * read. An exporter belongs to one worker thread. The caller adds the columns and writes the
 * header. Then, for each row, it calls exporter_begin_row, exporter_choose_cells and
 * exporter_write_row.
 */
#ifndef API_NUMBERS_EXPORTER_H
#define API_NUMBERS_EXPORTER_H

#include "csv/csv.h"

#include <stdio.h>

struct exporter {
	/* How many records were left out, because an import of the file would not reproduce
	 * them. */
	uint64_t n_skipped;
	/* The cells of the current row, by column. The exporter does not own these JSON values.
	 * NULL stands for an empty cell. */
	json_t *cells[FIELDS_MAX];
	/* private: */
	FILE *out;
	/* All columns but the first, which has the row's number or prefix. */
	struct csv_value_column columns[FIELDS_MAX];
	size_t n_columns;
	size_t n_custom_columns; /* how many are custom columns (x-...), which come last */
	struct arena names;      /* holds the names of the custom columns */
	struct arena arena;      /* for one row */
	struct row imported;     /* the records that an import of the row would add */
};

/* Begin a file. The caller checks the stream for errors. */
void exporter_init(struct exporter *exporter, FILE *out);

/* Free the memory of the exporter. The stream stays open. */
void exporter_fini(struct exporter *exporter);

/*
 * Add a column.
 * @param name must live as long as the exporter.
 * @param type NULL for a column of public text.
 */
void exporter_add_column(
    struct exporter *exporter, const char *name, const struct value_type *type);

/* Add a column for each custom value (x-...) in the records, unless it has one already, up to
 * CUSTOM_COLUMNS_MAX. A name that an import could misread, such as one with ";", gets no column.
 * Call this only after all other columns have been added. */
void exporter_add_custom_columns(struct exporter *exporter, struct blob rrsets);

/* Write the names of the columns.
 * @param first the name of the first column, which has the numbers or prefixes. */
void exporter_write_header(const struct exporter *exporter, const char *first);

/* Begin a row with empty cells. */
void exporter_begin_row(struct exporter *exporter);

/*
 * Fill the row's cells for subscriber data if is_private is set, and otherwise its public cells.
 * @param values the result of number_values_json, or NULL. It must live until the row is written. A
 * value is removed from this object if importing it would not give back the same records.
 * @param rrsets the records from which the values were made.
 */
void exporter_choose_cells(
    struct exporter *exporter, json_t *values, struct blob rrsets, bool is_private);

/* Whether any cell of the row is filled. */
bool exporter_has_cells(const struct exporter *exporter);

/* Write the row, unless all its cells are empty. @param first the text of the first column. */
void exporter_write_row(const struct exporter *exporter, const char *first);

#endif
