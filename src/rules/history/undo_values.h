/*
 * Lets an undo (undo.h) revert a change of values although other values have changed since. If an
 * action set a wrong route, and the number has since got a note, only the route goes back.
 *
 * A *value* is an attribute, a record type or a NAPTR service, as in model/inherit.h. Some records
 * make sense only together, and so count as one value: all call routes, a suspension with its
 * announcement, and a reservation with its time. A record is the same value whether it is
 * served or parked. Any other name that belongs to the number, such as its PIN, is one value too.
 *
 * The subject still counts as changed since the action in these cases:
 *
 * - The action did more than change values: it assigned, released or moved the subject.
 * - One of its values has changed again, even if it was changed back, unless an undo did that.
 * - The subject has been released or moved, or has another subscriber.
 * - The earlier subscriber would get a later one's PIN, route or personal data.
 * - The subject has been frozen, or a list now supplies its routing.
 * - The old and new values together would exceed the limits of a name.
 *
 * The engine thread calls this.
 */
#ifndef RULES_HISTORY_UNDO_VALUES_H
#define RULES_HISTORY_UNDO_VALUES_H

#include "rules/history/undo_history.h"

/*
 * Find the subjects at which only unrelated values have changed since the action. Clear their
 * is_changed_since, and add the later changes to the records that they get back. Set
 * is_changed_since where somebody has set one of the action's values again. Call this once the
 * earlier records are known, unless the undo is forced.
 * @return see validation.h.
 */
enum status undo_values_narrow(struct undo *undo);

#endif
