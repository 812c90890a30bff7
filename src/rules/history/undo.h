/*
 * An undo returns a number or block to the state before an earlier action, that is, a request that
 * changed the registry. It also reverts what the action changed inside that name, such as the
 * numbers of a block. Below, N is a number or block, Z is the zone, and a slot is a position in the
 * cluster's log of changesets.
 *
 *	_undo.N TXT "ACTION_ID"       as before that action (model/action.h)
 *	_undo.N TXT "last"            as before the last request that changed N
 *	_undo.Z TXT "ACTION_ID"       all that the action changed
 *	_undo.Z TXT "ACTION_ID SLOT"  the part in one slot, for a large action
 *
 * The leader reconstructs the earlier records from the local store by reverting each change since
 * the action, so a client cannot forge them. The result is an ordinary transaction, which the other
 * registrars apply. The leader reads only the slots that the history's index lists for these
 * numbers.
 *
 * Only the carrier that acted and the authority may undo an action. If a name has changed since the
 * action, _undo.N is refused, whereas _undo.Z skips that name. If the action only changed values,
 * an edit of other values does not count, and stays (undo_values.h). If the authority forces the
 * undo, the later changes are reverted too. A name that has already been undone is skipped. If
 * somebody has edited the name after that undo, it counts as changed, even if the edit brought back
 * the action's values. So does a name that somebody has since assigned, released or moved.
 *
 * A sheet that only agrees with a change by hand (rules/numbering/sheet_rule.h) has changed nothing
 * that people see. So its request is neither an action to undo, nor a later change.
 *
 * If an import has ported a number before its order was due (rules/porting/reported_port.h), the
 * undo of the order cannot return the number, and leaves it as it is.
 *
 * No PIN or port code comes back, since a thief may know the secret. The exception is a PIN that
 * the authority's import has erased (undo_pin.h). Undoing the allocation of an available number
 * releases the number. A number in a block goes back to the block; if the block has moved since,
 * the number is assigned to the earlier holder instead.
 *
 * An entry of a carrier's routing table (entry_rule.h) is undone like a block. For a prefix P,
 * _undo.*.P names both the block and the entry. Even if it has not changed since, an entry is left
 * as it is in these cases:
 *
 * - The action also changed the allocation at that prefix, and that change is not undone.
 * - The undo would delete the entry, although numbers that stay with the carrier inherit from it.
 *   This is reported as UNDO_REFUSED, because the entry's values may be the very mistake that the
 *   client wanted to undo.
 * - A deleted entry would come back below an assigned number, and the undo is not forced.
 *
 * A message with an undo may contain no other change, and an undo is always the first request of
 * its slot. The engine thread calls this.
 */
#ifndef RULES_HISTORY_UNDO_H
#define RULES_HISTORY_UNDO_H

#include "rules/validation.h"

enum {
	/* How many bytes of old changesets one undo may read. The first limit is the authority's,
	 * and amounts to a few tenths of a second. */
	UNDO_BYTES_MAX = 256 * 1024 * 1024,
	UNDO_CARRIER_BYTES_MAX = UNDO_BYTES_MAX / 8,
};

/* Whether the request is an undo: its first change is at _undo. */
bool undo_is_wanted(const struct request *request);

/* Make the changes of an undo, and count them in the outcome. The outcome's reason reports the
 * numbers that are not undone because they have changed since.
 * @return see validation.h. */
enum status undo_apply(struct validation *validation);

#endif
