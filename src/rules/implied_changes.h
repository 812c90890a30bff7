/*
 * Adds the changes that a request implies, such as the NAPTR record for an
 * lrn=, and checks the consistency of the records of a number or block. The
 * engine thread calls this.
 */
#ifndef RULES_IMPLIED_CHANGES_H
#define RULES_IMPLIED_CHANGES_H

#include "rules/validation.h"

/*
 * Editing a number must not break its call routing by accident.
 *
 * An explicit NAPTR overrides an inherited one with the same order and
 * preference (zone/emit.c), and most NAPTR records in the field use 100 10. So
 * an sms:tel record at a number could silently hide the call route of its
 * block. A request that writes such a record is refused, unless it is forced or
 * is an undo.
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
 * Complete every number and block that the request changed. All changes are
 * applied by now, so the net effect counts.
 *
 * - The NAPTR record of lrn= (model/lrn.h) is added, updated and deleted with
 *   it.
 * - A number inside a block that gets records also gets the block's ocn=,
 *   unless it is delegated or an alias. So does a smaller block that a carrier
 *   creates.
 * - Some attributes imply a reservation (reservation.h).
 * - The NAPTR records of a name must be consistent (naptr_check_set).
 *
 * @return see validation.h.
 */
MUST_CHECK enum status implied_changes_apply(struct validation *validation);

#endif
