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

/* Whether two rows have the same values in these columns. */
bool table_rows_equal(const char *columns, const json_t *a, const json_t *b);

/* Fetch a list, and print it as a table, as CSV, or as {"items": [...]}.
 * @param query consumed; may be NULL. @return the exit code. */
int table_list(const struct tool *tool, const char *path, json_t *query, const char *columns);

/* Like table_list, for a list that the registrar does not offer as CSV. */
int table_list_pages(const struct tool *tool, const char *path, json_t *query, const char *columns);

/* Ask the registrar for a list in CSV, and print that.
 * @param query consumed; may be NULL.
 * @return the exit code. */
int table_download(const struct tool *tool, const char *path, json_t *query);

#endif
