/*
 * Writes the values of numbers, blocks or routing table entries as rows of CSV that an import can
 * read. An exporter belongs to one worker thread. The caller adds the columns and writes the
 * header. Then, for each row, it calls exporter_begin_row, exporter_choose_cells and
 * exporter_write_row, in that order.
 */
#ifndef API_NUMBERS_EXPORTER_H
#define API_NUMBERS_EXPORTER_H

#include "csv/csv.h"

#include <stdio.h>

/* A value of the current row. It is in `text` if it is a string that a CSV field can hold, and in
 * `json` otherwise. The row lacks the value if both are empty. */
struct exporter_cell {
	struct blob text; /* followed by a NUL */
	json_t *json;
	bool is_chosen; /* the value is written */
};

struct exporter {
	/* How many records were left out, because an import of the file would not reproduce
	 * them. */
	uint64_t n_skipped;
	struct exporter_cell cells[FIELDS_MAX]; /* by column */
	/* private: */
	FILE *out;
	/* All columns but the first, which has the row's number or prefix. */
	struct csv_value_column columns[FIELDS_MAX];
	size_t name_lens[FIELDS_MAX];
	size_t n_columns;
	size_t n_custom_columns; /* how many are x-... or labels, which come last */
	struct arena names;      /* holds the names of the custom columns */
	struct arena arena;      /* for one row */
	struct blob records[2];  /* those of the row: public ones, and subscriber data */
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

/* Add a column for each public x-... and each label of a row, unless it has one already, up to
 * CUSTOM_COLUMNS_MAX. A name that an import could misread, such as one with ";", gets no column.
 * Call this only after all other columns have been added. */
void exporter_add_custom_columns(struct exporter *exporter, struct blob records, struct blob whois);

/* Write the names of the columns.
 * @param first the name of the first column, which has the numbers or prefixes. */
void exporter_write_header(const struct exporter *exporter, const char *first);

/* Begin a row with the values of some public records and some subscriber data. Both must live until
 * the row is written. */
void exporter_begin_row(struct exporter *exporter, struct blob records, struct blob whois);

/* Give the row a public value that number_each_text does not provide. The text is copied. */
void exporter_set(struct exporter *exporter, const char *name, struct blob text);

/* Choose the values to write. A value is dropped if importing it would not give back the same
 * records. */
void exporter_choose_cells(struct exporter *exporter);

/* Whether any cell of the row is chosen. */
bool exporter_has_cells(const struct exporter *exporter);

/* Write the row, unless all its cells are empty. @param first the text of the first column. */
void exporter_write_row(const struct exporter *exporter, const char *first);

#endif
