/*
 * Deletes the routing table entries of a released block when the block becomes free, so that the
 * next subscriber of a number does not get the previous one's route. Only the entries of the
 * block's last holder are deleted, and only those under which that carrier has no numbers left.
 * Entries inside a block that stays expire by range_expiry.h, and those in a block that goes to
 * another carrier by lost_block_rule.h. The engine thread calls this.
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
enum status entry_expiry_apply(
    bool *is_done, struct validation *validation, struct write_set_name *block);

typedef enum status entry_expiry_visit_fn(
    void *arg, struct validation *validation, struct write_set_name *entry);

/*
 * Visit a carrier's public and private entries in a block that serve none of its numbers.
 * @param has_numbers out: whether the carrier still has a number or a smaller block there.
 * @param block need not be stored. The caller must know that neither it nor a name around it keeps
 * the block's unassigned numbers with the carrier.
 * @return see validation.h; or an error of `visit`, which ends the search.
 */
enum status entry_expiry_each_unused(bool *has_numbers, struct validation *validation,
    struct write_set_name *block, struct blob ocn, entry_expiry_visit_fn *visit, void *arg);

/* Delete an entry. This is an entry_expiry_visit_fn.
 * @return OK; ERR_CLOSED if the entry stays, because the request has reached
 * ENTRY_EXPIRY_BYTES_MAX. */
enum status entry_expiry_delete(
    void *unused, struct validation *validation, struct write_set_name *entry);

#endif
