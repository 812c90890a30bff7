/*
 * A range is stored as blocks, and an import removes none that it is not told to. When a range
 * grows, its earlier blocks therefore stay inside the new ones, and keep their values. They look
 * like blocks that were given other values on purpose, so the import only warns of them.
 */
#ifndef API_IMPORT_INNER_BLOCKS_H
#define API_IMPORT_INNER_BLOCKS_H

#include "api/import/planner.h"

/* Warn of each name without a row that overrides the row around it. Call this on the import's
 * thread, after the last step. */
void inner_blocks_warn(struct planner *planner);

#endif
