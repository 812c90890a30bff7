/*
 * Outside data is what no row of a sheet could restore (doc/reference/sheets.md): a value without a
 * column, a PIN, port code, lock, freeze or open order, or the port that brought a number. A plan
 * names what it would remove of that, in a JSON array of words. All functions run on the import's
 * thread.
 */
#ifndef IMPORT_OUTSIDE_DATA_H
#define IMPORT_OUTSIDE_DATA_H

#include "import/target.h"

/* Append a word to such an array, unless it has it already. */
void outside_data_add(json_t *words, const char *word);

/* Append the values among some records for which the file has no column. */
void outside_data_add_records(json_t *words, const struct import *import, struct blob records);

/* List the outside data of a stored or aging name. For a block, its entry and lengths are left out.
 * @return a new array. */
json_t *outside_data_of(struct planner *planner, const struct target *target);

#endif
