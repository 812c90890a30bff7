/*
 * The rules check a routing number when it is set, but its block may go to another carrier later.
 * No index leads from that block to the numbers concerned, so a sync's dry run looks for them.
 */
#ifndef IMPORT_FOREIGN_LRNS_H
#define IMPORT_FOREIGN_LRNS_H

#include "import/planner.h"

/* Warn of the routing numbers of numbers and blocks that the plan leaves outside their carrier's
 * blocks, once for each value and carrier. Call it on the import's thread, after the last step. */
void foreign_lrns_warn(struct planner *planner);

#endif
