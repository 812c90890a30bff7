/*
 * Undo: a number, or a block with what is inside it, as it was before a
 * request.
 *
 *	_undo.N TXT "4711"          as before the request that changed it in
 *	                            slot 4711
 *	_undo.N TXT "last"          as before the last request that changed it
 *	_undo.Z TXT "4711"          all that this key changed in that slot
 *	_undo.Z TXT "4711 a.key."   all that another key changed there; for the
 *	                            authority
 *
 * The leader finds the earlier records in its own journal: it takes back each
 * change since that slot. So a client cannot forge them. The result is an
 * ordinary change, which the other registrars apply. It reads only the slots
 * that the index of events names for these numbers. It reads all slots if these
 * do not fit together, or if the authority forces the undo, asks for "last" or
 * names a number without a holder: some of its changes have no events.
 *
 * Only the author of a change and the authority may undo it. If the name has
 * changed since, the undo is refused; an undo of a whole slot skips the name.
 * If the authority insists, the later changes are lost, too. Port codes do not
 * come back, nor does a PIN that a user or a porting carrier has shown: a thief
 * may know it. To undo the allocation of a free number is to release it. A
 * number in a block goes back to the block.
 *
 * An undo has a message of its own, and is the first request of its slot. The
 * engine thread calls this.
 */
#ifndef RULES_UNDO_H
#define RULES_UNDO_H

#include "rules/validation.h"

enum {
	/* bytes of changesets that one undo reads: some tenths of a second */
	UNDO_BYTES_MAX = 256 * 1024 * 1024,
	UNDO_CARRIER_BYTES_MAX = UNDO_BYTES_MAX / 8,
};

/* After the undo of a whole slot, the reason of the outcome tells of numbers
 * that stay as they are. It has this text if there was nothing to undo. */
#define UNDO_NOTHING "that slot has no change of the key that you may undo"

/* Whether the request is an undo: its first change is at _undo. */
bool undo_is_wanted(const struct request *request);

/* Make the changes of an undo. @return see validation.h. */
MUST_CHECK enum status undo_apply(struct validation *validation);

#endif
