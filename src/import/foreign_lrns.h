/*
 * A routing number (LRN) is "foreign" if it lies outside the blocks of the carrier that uses it.
 * The rules check for that when the LRN is set, but the LRN's block may go to another carrier
 * later. No index leads from that block to the numbers that use the LRN, so an import that takes
 * a block from a carrier searches for them, and so does each dry run of a sync.
 */
#ifndef IMPORT_FOREIGN_LRNS_H
#define IMPORT_FOREIGN_LRNS_H

#include "import/planner.h"

/* Warn if the routing number of a number or block would lie outside its carrier's blocks after the
 * import. There is one warning for each pair of routing number and carrier. Except in the dry run
 * of a sync, only those count whose block the import takes. Call this on the import's thread, after
 * everything else has been planned. */
void foreign_lrns_warn(struct planner *planner);

#endif
