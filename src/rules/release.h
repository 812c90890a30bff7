/*
 * Releases and reinstates numbers and blocks (doc/update.md). The engine thread
 * calls this.
 */
#ifndef RULES_RELEASE_H
#define RULES_RELEASE_H

#include "rules/holder.h"
#include "rules/validation.h"

/*
 * Check that a number or block may be released. No other number of its holder
 * may depend on it, because that number would lose its route or be left with a
 * PIN and no holder. A block that routes calls can be released only with force.
 * @param holder of the name; it must have one.
 * @return see validation.h.
 */
MUST_CHECK enum status release_rule_check(struct validation *validation,
    struct write_set_name *name, const struct holder *holder);

/*
 * Release a number or block: `status=released`. It ages with its records, PIN
 * and whois data (aging_rule.h); if its pool has aging=0, they are deleted at
 * once. A smaller block inside a block of the same holder does not age, because
 * the larger block covers it again.
 *
 * Names with other labels below a number (_sip._tcp.N) or below a block's own
 * name (*.P) belong to it and are deleted with it. Longer numbers and smaller
 * blocks remain, whoever holds them.
 *
 * If a carrier did not hold the name, nothing below it is removed. The records
 * at the name may come from this request; carrier_check validates them.
 * @param name of kind NAME_NUMBER or NAME_BLOCK.
 * @return see validation.h.
 */
MUST_CHECK enum status release_apply(struct validation *validation,
    struct write_set_name *name);

/*
 * Remove a number or block with its private data, without aging:
 * `status=returned`. Its donor gets it if it has one (donor_rule.h). The names
 * inside it stay. Only the authority may do this, and it needs force unless a
 * block or a donor takes the name back. A name without records is left alone.
 * @return see validation.h.
 */
MUST_CHECK enum status release_return(struct validation *validation,
    struct write_set_name *name);

/* Remove the whois data and PINs of the numbers that have lost their holder to
 * a return or a reservation. The net effect of the request counts.
 * @return see validation.h. */
MUST_CHECK enum status release_orphans(struct validation *validation);

/* Reinstate a released name: `status=reinstated`. Its last holder and the
 * authority may do so while it ages. @return see validation.h. */
MUST_CHECK enum status release_reinstate(struct validation *validation,
    struct write_set_name *name);

/* Age a name until a given day: the authority imports `aging-until=DATE` from
 * the zone of another registry. @return see validation.h. */
MUST_CHECK enum status release_import_aging(struct validation *validation,
    struct write_set_name *name, struct blob date);

/*
 * End the aging period: a delete of `aging-until=DATE`. This deletes all data
 * of the name, and does nothing if the date does not match. The leader does it
 * on that day; the authority may force it earlier.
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
