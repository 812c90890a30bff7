/*
 * The next subscriber of a number must not get the last one's route. So when a released block
 * becomes free, its last holder's entries in it are deleted, except where that carrier still has
 * numbers. No other entry expires. The engine thread calls this.
 */
#ifndef RULES_NUMBERING_ENTRY_EXPIRY_H
#define RULES_NUMBERING_ENTRY_EXPIRY_H

#include "rules/validation.h"

/* A carrier can make its routing table large, so one request deletes only about this many bytes of
 * entries. */
enum { ENTRY_EXPIRY_BYTES_MAX = CHANGESET_MAX / 4 };

/*
 * Delete the entries that end with a block. Call this before the block is removed.
 * @param is_done out: false if some remain. The block must then go on aging, and a later request
 * continues.
 * @param block an allocation that is held or aging.
 * @return see validation.h.
 */
MUST_CHECK enum status entry_expiry_apply(
    bool *is_done, struct validation *validation, struct write_set_name *block);

#endif
