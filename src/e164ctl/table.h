/*
 * Prints lists of JSON objects as tables, with column heads and, on a terminal,
 * color.
 */
#ifndef E164CTL_TABLE_H
#define E164CTL_TABLE_H

#include "e164ctl/tool.h"

#include <jansson.h>

/*
 * Print a table to standard output. Columns of numbers are aligned to the
 * right; arrays are joined with commas, and a missing value is "-".
 * @param columns "HEAD=member" for each, separated by commas, as in
 * "NUMBER=number,OCN=carrier.ocn,AGING (days)=aging_days".
 * @param rows an array of objects.
 */
void table_print(const char *columns, const json_t *rows);

/* Whether two rows have the same values in these columns. */
bool table_rows_equal(const char *columns, const json_t *a, const json_t *b);

/* Fetch a list, and print it as a table or, with --json, as {"items": [...]}.
 * @param query consumed; may be NULL. @return the exit code. */
int table_list(const struct tool *tool, const char *path, json_t *query,
    const char *columns);

#endif
