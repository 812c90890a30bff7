/*
 * Outside data is what no row of a sheet could restore (doc/reference/sheets.md): a value without a
 * column, a PIN, port code, lock, freeze or open order, or the port that brought a number. A plan
 * names what it would remove of that, in a JSON array of words. All functions run on the import's
 * thread.
 */
#ifndef IMPORT_OUTSIDE_DATA_H
#define IMPORT_OUTSIDE_DATA_H

#include "import/target.h"

/* Append a word to an array of words, unless the array already has that word. */
void outside_data_add(json_t *words, const char *word);

/* Append a word for each value in `records` for which the file has no column, and for a lock, a
 * freeze or records of other types. */
void outside_data_add_records(json_t *words, const struct import *import, struct blob records);

/* List the outside data of a stored or aging name. For a block, its entry and lengths are left out.
 * @return a new array. */
json_t *outside_data_of(struct planner *planner, const struct target *target);

#endif
