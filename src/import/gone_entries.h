/*
 * In a sync, the row of a block writes its values to the routing table entry of the block's
 * carrier, and puts that entry into the list. An entry's row is "gone" if the file no longer has a
 * row for that prefix, or if the row now names another carrier.
 */
#ifndef IMPORT_GONE_ENTRIES_H
#define IMPORT_GONE_ENTRIES_H

#include "import/planner.h"

/* Plan to remove the list's values from the entries whose rows are gone, one step for each. Call
 * this after the steps of all numbers and blocks, on the import's thread. */
void gone_entries_plan(struct planner *planner);

#endif
