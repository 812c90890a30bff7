/*
 * The row of a block writes its values to its carrier's entry, and puts that entry into the list.
 * The row is gone for that carrier if it has left the file, or names another carrier.
 */
#ifndef IMPORT_GONE_ENTRIES_H
#define IMPORT_GONE_ENTRIES_H

#include "import/planner.h"

/* Plan to remove the list's values from the entries whose rows are gone, one step for each. Call
 * this after the steps of all numbers and blocks, on the import's thread. */
void gone_entries_plan(struct planner *planner);

#endif
