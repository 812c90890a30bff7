/*
 * An undo normally brings back no PIN, because a thief may know it: a port shows the PIN to the
 * gaining carrier. An import of the authority erases PINs that nobody has seen, and one wrong file
 * can erase thousands. So the undo of such an import brings them back. The engine thread calls
 * this.
 */
#ifndef RULES_HISTORY_UNDO_PIN_H
#define RULES_HISTORY_UNDO_PIN_H

#include "rules/history/undo_history.h"

/*
 * If a name held the PIN of a number that an import took, and that the undo returns, put the PIN
 * back. The PIN stays void if the number has changed since the import, if it is older than the
 * cluster's secrets, or if `e164ctl pins void` has run since the import.
 * @return see validation.h.
 */
enum status undo_pin_restore(struct undo *undo, struct undone *undone);

#endif
