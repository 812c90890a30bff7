/*
 * A range is stored as blocks, and an import removes none that it is not told to. When a range
 * grows, its earlier blocks therefore stay inside the new ones, and keep their values. They look
 * like blocks that were given other values on purpose, so the import cannot tell whether a new
 * route for the range is meant for them. It refuses such a row, and otherwise only warns.
 */
#ifndef IMPORT_INNER_BLOCKS_H
#define IMPORT_INNER_BLOCKS_H

#include "import/planner.h"

/* Report each name without a row that overrides the row around it. Call this on the import's
 * thread, after the last step. */
void inner_blocks_check(struct planner *planner);

#endif
