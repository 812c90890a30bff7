/*
 * Changes that follow from those of the request, and rules between the records
 * of a number or block. The engine thread calls this.
 */
#ifndef RULES_IMPLIED_CHANGES_H
#define RULES_IMPLIED_CHANGES_H

#include "rules/validation.h"

/*
 * Editing a number never cuts off its calls by accident.
 *
 * An own NAPTR overrides an inherited one with the same order and preference
 * (zone/emit.c), and most NAPTR records in the field are written with 100 10.
 * So an sms:tel record at a number could silently hide the call route of its
 * block. A request that writes such a record is refused, unless the client
 * insists or takes a change back.
 *
 * A change of the block is never refused for this reason: its cost must not
 * depend on the numbers inside.
 */

/*
 * Check the numbers and blocks whose NAPTR records the request has changed, or
 * whose own route it has removed, after write_set_encode_all. The engine
 * thread calls this.
 * @return see validation.h.
 */
MUST_CHECK enum status route_rule_check(struct validation *validation);

/*
 * Look after every number and block that the request changed. All its changes
 * are applied by then, so the net effect counts.
 *
 * - lrn= has a NAPTR record (model/lrn.h), which comes, changes and goes with
 *   it.
 * - A number inside a block that gets records gets the block's ocn=, unless it
 *   is delegated or an alias. So does a smaller block that a carrier makes.
 * - The NAPTR records of a name must fit together (naptr_check_set).
 *
 * @return see validation.h.
 */
MUST_CHECK enum status implied_changes_apply(struct validation *validation);

#endif
