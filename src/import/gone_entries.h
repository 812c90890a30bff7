/*
 * A sync imports the current file of a list that another system maintains. The row of a block
 * writes its values to an entry in the routing table of the block's carrier, and marks that entry
 * as belonging to the list. An entry's row is "gone" if the file no longer has a row for that
 * prefix, or if the row now names another carrier.
 */
#ifndef IMPORT_GONE_ENTRIES_H
#define IMPORT_GONE_ENTRIES_H

#include "import/planner.h"

/* Plan to remove the list's values from the entries whose rows are gone. Call this after all
 * numbers and blocks have been planned, on the import's thread. */
void gone_entries_plan(struct planner *planner);

#endif
