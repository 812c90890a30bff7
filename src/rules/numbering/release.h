/*
 * Releases and reinstates numbers and blocks (doc/reference/update.md). The engine thread
 * calls this.
 */
#ifndef RULES_NUMBERING_RELEASE_H
#define RULES_NUMBERING_RELEASE_H

#include "rules/numbering/holder.h"
#include "rules/validation.h"

/*
 * Release a number or block: `status=released`.
 *
 * - A number ages with its records, extensions, PIN and whois data
 *   (aging_rule.h). If its pool has aging=0, they are deleted at once.
 * - An allocation is withdrawn, which needs force if it routes calls. Its
 *   unassigned numbers follow the allocation around it, or else age. Its
 *   assignments stay, and so do its carrier's entries until it is free
 *   (entry_expiry.h).
 * - An extension is removed. At any other prefix, the holder's entry is removed.
 *
 * Names with other labels below a number (_sip._tcp.N) or below a block's own
 * name (*.P) belong to it and are deleted with it.
 *
 * If a carrier releases a name that it did not hold, nothing below the name is removed. The records
 * at the name may come from this request; carrier_check validates them.
 * @param name of kind NAME_NUMBER or NAME_BLOCK.
 * @return see validation.h.
 */
MUST_CHECK enum status release_apply(struct validation *validation, struct write_set_name *name);

/*
 * Remove a number or block with its private data, without aging:
 * `status=returned`. Only the authority may do this. Unless a carrier's block around the name takes
 * it back, this needs force, a sync or a sheet. A name without records is left alone.
 * @return see validation.h.
 */
MUST_CHECK enum status release_return(struct validation *validation, struct write_set_name *name);

/* Reinstate a released name: `status=reinstated`. Its last holder and the
 * authority may do so while it ages. @return see validation.h. */
MUST_CHECK enum status release_reinstate(
    struct validation *validation, struct write_set_name *name);

/*
 * Before a name is allocated again, erase it if it is aging only because its allocation was undone.
 * This lets its last holder or the authority correct a mistake at once. Other carriers are refused.
 * Any other name is left alone, and so is a number that the request ports by an order, a PIN or a
 * port code.
 * @return see validation.h.
 */
MUST_CHECK enum status release_clear_undone(
    struct validation *validation, struct write_set_name *name);

/* Age a name until a given day: the authority imports `aging-until=DATE` from
 * the zone of another registry. @return see validation.h. */
MUST_CHECK enum status release_import_aging(
    struct validation *validation, struct write_set_name *name, struct blob date);

/*
 * End the aging period, for a delete of `aging-until=DATE`. This deletes all data of the name. It
 * does nothing if the date does not match. The leader sends the delete on that day, and the
 * authority may force it earlier.
 *
 * If a block has more entries than one request can delete, the block goes on aging with today's
 * date, so that the leader sends another delete.
 * @param at index of the change.
 * @return see validation.h.
 */
MUST_CHECK enum status release_end_aging(
    struct validation *validation, struct write_set_name *name, size_t at, struct blob date);

/*
 * Call visit for each name that belongs to `name` (see release_apply), and that has or had explicit
 * records.
 * @return see validation.h.
 */
MUST_CHECK enum status release_each_below(struct validation *validation,
    struct write_set_name *name,
    void (*visit)(struct validation *validation, struct write_set_name *below));

/* Remove a name with all its data and extensions, unconditionally.
 * @return see validation.h. */
MUST_CHECK enum status release_remove(struct validation *validation, struct write_set_name *name);

#define RELEASE_BLOCK_ERROR "a carrier cannot withdraw or reinstate a block: ask the authority"

/*
 * Refuse a carrier's attempt to end or revive an allocation. With that right, a carrier could
 * overrule the authority, and a stolen key could hand working numbers to the block around them.
 * @return ERR_REFUSED.
 */
MUST_CHECK enum status release_refuse_block(
    struct validation *validation, const struct write_set_name *block);

#endif
