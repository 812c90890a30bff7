/*
 * Release of numbers and blocks, and the way back (doc/update.md). The engine
 * thread calls this.
 */
#ifndef RULES_RELEASE_H
#define RULES_RELEASE_H

#include "rules/holder.h"
#include "rules/validation.h"

/*
 * Whether a number or block may be released. It may not while other numbers of
 * its holder depend on it: they would lose their route, or be left with a PIN
 * and no holder. The engine thread calls this.
 */

/*
 * Check that no number depends on a block or number that is to be released, and
 * that a block routes no calls unless the client insists.
 * @param holder of the name, which somebody holds.
 * @return see validation.h.
 */
MUST_CHECK enum status release_rule_check(struct validation *validation,
    struct write_set_name *name, const struct holder *holder);

/*
 * Release a number or block: `status=released`. It rests, with its records, PIN
 * and whois data (rules/aging_rule.h), or they go at once if its pool has
 * aging=0. A smaller block in a block of its holder does not rest, as the
 * larger one answers there again.
 *
 * Names with other labels below a number belong to it (_sip._tcp.N), and names
 * below a block's own name (*.P) to the block. They go with it. Longer numbers
 * and smaller blocks do not belong to it and stay, whoever holds them.
 *
 * If a carrier did not hold the name, nothing below it is removed. What stands
 * at the name may be from this request; carrier_check decides about it.
 * @param name of kind NAME_NUMBER or NAME_BLOCK.
 * @return see validation.h.
 */
MUST_CHECK enum status release_apply(struct validation *validation,
    struct write_set_name *name);

/* Take a released name back: `status=reinstated`. Its last holder and the
 * authority may do so while it rests. @return see validation.h. */
MUST_CHECK enum status release_reinstate(struct validation *validation,
    struct write_set_name *name);

/* Let a name rest until a day: the authority imports `aging-until=DATE` from
 * the zone of another registry. @return see validation.h. */
MUST_CHECK enum status release_import_aging(struct validation *validation,
    struct write_set_name *name, struct blob date);

/*
 * End a rest: a delete of `aging-until=DATE`. All data of the name go. Does
 * nothing if the name does not rest until that day. The leader does so on that
 * day; the authority may do so before, if it insists.
 * @param at index of the change.
 * @return see validation.h.
 */
MUST_CHECK enum status release_end_aging(struct validation *validation,
    struct write_set_name *name, size_t at, struct blob date);

/*
 * Call visit for each name that belongs to `name`, as above, and has or had
 * explicit records.
 * @return see validation.h.
 */
MUST_CHECK enum status release_each_below(struct validation *validation,
    struct write_set_name *name,
    void (*visit)(struct validation *validation, struct write_set_name *below));

#endif
