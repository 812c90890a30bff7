/*
 * Prints lists of JSON objects as tables, with column heads and, on a terminal,
 * color; or as CSV.
 */
#ifndef E164CTL_OUTPUT_TABLE_H
#define E164CTL_OUTPUT_TABLE_H

#include "e164ctl/tool.h"

#include <jansson.h>

/*
 * Print a table to standard output. Columns of numbers are aligned to the right; arrays are joined
 * with commas, and a missing value is "-". On a terminal, the table is fitted to the width; a pipe
 * gets all of it.
 * @param columns a comma-separated list of "HEADING=member", as in
 * "NUMBER=number,OCN=carrier.ocn,AGING (days)=aging_days". The member "a|b" shows a if the row has
 * it, and otherwise b. If the terminal is too narrow, columns whose heading begins with "?" are
 * dropped first, and then columns from the right.
 * @param rows an array of objects.
 */
void table_print(const char *columns, const json_t *rows);

/* Print the rows as CSV, with `columns` as for table_print. A column is named after its member.
 * If the member is nested, the column's head is used instead, in lower case. */
void table_print_csv(const char *columns, const json_t *rows);

/* Whether the command has --format csv. */
bool table_wants_csv(const struct tool *tool);

/* Begin a table or CSV whose rows come one by one. Its memory does not grow with their number.
 * @param columns as for table_print.
 * @return a table that the caller frees with table_finish. */
struct row_table *table_create(const char *columns, bool is_csv);

/* Append a column for a member of the rows, unless the table has it. Earlier rows are empty there.
 * CSV must have no rows yet.
 * @param is_optional as with a "?" in table_print.
 * @return false if the table has too many columns. */
bool table_add_column(struct row_table *table, const char *member, bool is_optional);

/* Add a row, which is an object. A row of CSV is printed at once. */
void table_add(struct row_table *table, const json_t *row);

/* Print what is left, and free the table.
 * @param is_complete false if rows are missing. A table is then dropped, and CSV is made invalid.
 * @return whether all rows were printed. */
bool table_finish(struct row_table *table, bool is_complete);

/* Whether two rows have the same values in all columns but the first. */
bool table_rows_equal(const struct row_table *table, const json_t *a, const json_t *b);

/* Ask the registrar for a list in CSV, and print that.
 * @param query consumed; may be NULL.
 * @return the exit code. */
int table_download(const struct tool *tool, const char *path, json_t *query);

#endif
