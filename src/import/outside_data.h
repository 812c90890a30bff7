/*
 * A sheet is a CSV file with everything that one carrier holds (doc/reference/sheets.md). "Outside
 * data" is what putting a deleted row back could not bring back: a value without a column, a PIN,
 * port code, lock, freeze or open order, or the port that brought a number. The import's plan shows
 * which outside data would be lost, as a JSON array of words such as "PIN". All functions run on
 * the import's thread.
 */
#ifndef IMPORT_OUTSIDE_DATA_H
#define IMPORT_OUTSIDE_DATA_H

#include "import/target.h"

/* Append a word to an array of words, unless the array already has that word. */
void outside_data_add(json_t *words, const char *word);

/* Append a word for each value in `records` for which the file has no column, and for a lock, a
 * freeze or records of other types. */
void outside_data_add_records(json_t *words, const struct import *import, struct blob records);

/* List the outside data of a stored or aging name. For a block, this does not cover its routing
 * table entry or the lengths of its numbers.
 * @return a new array. */
json_t *outside_data_of(struct planner *planner, const struct target *target);

#endif
