/*
 * An undo returns a number or a block to the state before an earlier request, together with what
 * that request changed inside the name.
 *
 *	_undo.N TXT "ACTION_ID"       as before that action (model/action.h)
 *	_undo.N TXT "last"            as before the last request that changed N
 *	_undo.Z TXT "ACTION_ID"       all that the action changed
 *	_undo.Z TXT "ACTION_ID SLOT"  the part in one slot, for a large action
 *
 * The leader reconstructs the earlier records from the local store by reverting each change since
 * the action, so a client cannot forge them. The result is an ordinary transaction, which the other
 * registrars apply. The leader reads only the slots that the index lists for these numbers.
 *
 * Only the carrier that acted and the authority may undo an action. If a name has changed since the
 * action, the undo of that name is refused. The undo of a whole action or of a part skips such a
 * name instead. A write that follows an undo counts as a change, whatever the values. A name that
 * has already been undone is skipped. If the authority forces the undo, the later changes are lost
 * too.
 *
 * No PIN or port code comes back, since a thief may know the secret. Undoing the allocation of an
 * available number releases the number. A number in a block goes back to the block; if the block
 * has moved since, the number is assigned to the earlier holder instead.
 *
 * An entry (entry_rule.h) is undone like a block, and _undo.*.P names both. An entry also stays as
 * it is in these cases:
 *
 * - The action also changed the allocation at that prefix, and that change is not undone.
 * - The undo would delete the entry, although numbers that stay with the carrier inherit from it.
 *   This counts as UNDO_REFUSED, because the entry's values may be the mistake that was to be
 *   undone.
 * - A deleted entry would come back below an assigned number, and the undo is not forced.
 *
 * An undo is alone in its message and is the first request of its slot. The
 * engine thread calls this.
 */
#ifndef RULES_HISTORY_UNDO_H
#define RULES_HISTORY_UNDO_H

#include "rules/validation.h"

enum {
	/* changeset bytes that one undo may read: a few tenths of a second */
	UNDO_BYTES_MAX = 256 * 1024 * 1024,
	UNDO_CARRIER_BYTES_MAX = UNDO_BYTES_MAX / 8,
};

/* Whether the request is an undo: its first change is at _undo. */
bool undo_is_wanted(const struct request *request);

/* Make the changes of an undo, and count them in the outcome. The outcome's reason reports the
 * numbers that are not undone because they have changed since.
 * @return see validation.h. */
MUST_CHECK enum status undo_apply(struct validation *validation);

#endif
