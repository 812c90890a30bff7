/*
 * A source may serve an old export again, which would reverse all ports since. So a list remembers
 * the fingerprints of its files (model/synced_file.h). They decide only whether a sync needs a
 * confirmation, and never what it does.
 */
#ifndef IMPORT_EARLIER_FILE_H
#define IMPORT_EARLIER_FILE_H

#include "import/planner.h"

/*
 * Plan the step that makes the sync's file the latest of its list. Call this before the rows are
 * planned, so that the run which finishes an interrupted sync needs no second confirmation. It runs
 * on the import's thread. If the store fails, the import is interrupted.
 *
 * @return true, with `objection` for the guard: the list has had this file, and another one since.
 */
bool earlier_file_plan(struct planner *planner, struct reason *objection);

#endif
