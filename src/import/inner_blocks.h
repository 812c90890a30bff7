/*
 * A range is stored as blocks, and an ordinary import removes no block unless a row says so. So
 * when a range grows, as from +12015550* to +1201555*, the old block stays inside the new one and
 * keeps its values. It looks like a block that was given other values on purpose, and the import
 * cannot tell whether the range's values are meant for it. The import therefore refuses a range
 * whose new route or lrn would miss such a block. For other differences it only warns.
 */
#ifndef IMPORT_INNER_BLOCKS_H
#define IMPORT_INNER_BLOCKS_H

#include "import/planner.h"

/* Report each stored block or routing table entry that has no row, and whose values override those
 * of the row around it. Call this on the import's thread, after everything else has been
 * planned. */
void inner_blocks_check(struct planner *planner);

#endif
