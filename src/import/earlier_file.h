/*
 * A sync imports the current file of a list that another system maintains, such as a database of
 * ported numbers. If that system serves an old export again, syncing it would reverse all later
 * ports. So the registry remembers the fingerprints of a list's past files (model/synced_file.h).
 * The fingerprints decide only whether a sync needs a confirmation, and never what the sync does.
 */
#ifndef IMPORT_EARLIER_FILE_H
#define IMPORT_EARLIER_FILE_H

#include "import/planner.h"

/*
 * Plan the step that records the sync's file as the list's latest file. Call this before the rows
 * are planned, so that the run which finishes an interrupted sync needs no second confirmation.
 * This function runs on the import's thread. If the store fails, the import is interrupted.
 *
 * @return true if this file has been synced before, and a different file since. `objection` then
 * has a text that the caller can pass to guard_object.
 */
bool earlier_file_plan(struct planner *planner, struct reason *objection);

/* Whether any file has been synced into the sync's list. Call this before earlier_file_plan. */
bool earlier_file_exists(struct planner *planner);

#endif
