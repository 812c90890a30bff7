/*
 * The rules check a routing number when it is set, but its block may go to another carrier later.
 * No index leads from that block to the numbers concerned, so a sync's dry run looks for them.
 */
#ifndef IMPORT_FOREIGN_LRNS_H
#define IMPORT_FOREIGN_LRNS_H

#include "import/planner.h"

/* Warn if the routing number of a number or block would lie outside its carrier's blocks after the
 * import. There is one warning for each pair of routing number and carrier. Call this on the
 * import's thread, after the last step. */
void foreign_lrns_warn(struct planner *planner);

#endif
