/*
 * Releases and reinstates numbers and blocks (doc/reference/update.md). The engine thread calls
 * this.
 *
 * A released name normally ages: it is held back for a while, and can be reinstated. An entry holds
 * a carrier's routing values for one prefix. A sync and a sheet are imports of a complete file,
 * which also remove what the file lacks.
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
 * - An allocation is withdrawn, which needs force if it routes calls. Its unassigned numbers go to
 *   the allocation around it, or age if there is none. Its assigned numbers stay. Its carrier's
 *   entries stay until the block's aging ends (entry_expiry.h).
 * - An extension is removed. At any other prefix, the holder's entry is removed.
 *
 * Some names belong to the released name, and are deleted with it. For a number N, these are the
 * names below it that are not longer numbers, such as _sip._tcp.N. For a block, they are the names
 * below its wildcard.
 *
 * If a carrier releases a name that it did not hold before the request, only that name is cleared,
 * and nothing below it. This is not refused here, because the same request may have written the
 * name's records. carrier_check judges the net effect later.
 * @param name of kind NAME_NUMBER or NAME_BLOCK.
 * @return see validation.h.
 */
enum status release_apply(struct validation *validation, struct write_set_name *name);

/*
 * Remove a number or block with its private data, without aging: `status=returned`. Only the
 * authority may do this. The name normally goes back to the carrier's block around it. If there is
 * no such block, the request must be forced, or be part of an import. A name without
 * records is left alone.
 * @return see validation.h.
 */
enum status release_return(struct validation *validation, struct write_set_name *name);

/* Reinstate a released name: `status=reinstated`. Its last holder and the
 * authority may do so while it ages. @return see validation.h. */
enum status release_reinstate(struct validation *validation, struct write_set_name *name);

/*
 * Call this before a name is allocated again. If the name is aging only because its allocation was
 * undone, this erases it, so that its last holder or the authority can correct a mistake at once.
 * Other carriers are refused.
 *
 * This does nothing to any other name, or to a number that the request ports by an order, a PIN or
 * a port code.
 * @return see validation.h.
 */
enum status release_clear_undone(struct validation *validation, struct write_set_name *name);

/* Let a name age until a given day. This is for the authority, when it imports `aging-until=DATE`
 * from the zone of another registry. @return see validation.h. */
enum status release_import_aging(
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
enum status release_end_aging(
    struct validation *validation, struct write_set_name *name, size_t at, struct blob date);

/*
 * Call visit for each name that belongs to `name` (see release_apply), and that has or had explicit
 * records.
 * @return see validation.h.
 */
enum status release_each_below(struct validation *validation, struct write_set_name *name,
    void (*visit)(struct validation *validation, struct write_set_name *below));

/* Like release_each_below, but return one name at a time, and NULL at the end.
 * @param at in, out: the position, which is empty at first. */
enum status release_next_below(struct write_set_name **out, struct validation *validation,
    struct write_set_name *name, struct owner *at);

/* Remove a name with all its data and extensions, unconditionally.
 * @return see validation.h. */
enum status release_remove(struct validation *validation, struct write_set_name *name);

/*
 * Refuse an edit without force that withdraws a block which routes calls. Nearly every withdrawal
 * does, and force lifts the other guards too. So call this after them, and the client hears of the
 * graver harm first.
 * @return see validation.h.
 */
enum status release_check_routed(struct validation *validation);

#define RELEASE_BLOCK_ERROR "a carrier cannot withdraw or reinstate a block: ask the authority"

/*
 * Refuse a carrier's attempt to end or revive an allocation. With that right, a carrier could
 * overrule the authority, and a stolen key could hand working numbers to the block around them.
 * @return ERR_REFUSED.
 */
enum status release_refuse_block(struct validation *validation, const struct write_set_name *block);

#endif
