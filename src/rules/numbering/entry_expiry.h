/*
 * Deletes the routing table entries of a released block when the block becomes free, so that the
 * next subscriber of a number does not get the previous one's route. Only the entries of the
 * block's last holder are deleted, and only those under which that carrier has no numbers left.
 * Entries inside a block that stays expire by range_expiry.h. The engine thread calls this.
 */
#ifndef RULES_NUMBERING_ENTRY_EXPIRY_H
#define RULES_NUMBERING_ENTRY_EXPIRY_H

#include "rules/validation.h"

/* A carrier can make its routing table large, so one request deletes only about this many bytes of
 * entries. */
enum { ENTRY_EXPIRY_BYTES_MAX = CHANGESET_MAX / 4 };

/*
 * Delete the last holder's unused entries in a block, public and private. Call this before the
 * block is removed.
 * @param is_done out: false if some remain. The block must then go on aging, and a later request
 * continues.
 * @param block an allocation that is held or aging.
 * @return see validation.h.
 */
MUST_CHECK enum status entry_expiry_apply(
    bool *is_done, struct validation *validation, struct write_set_name *block);

#endif
