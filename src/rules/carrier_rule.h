/*
 * Rules for changes by carriers. The authority is bound by none of them. A
 * number or block is judged by what the request as a whole makes of it:
 *
 *	holder before   ocn= after   allowed if
 *	this carrier    its own      always. A name that was not there before
 *	                             must not begin with another's number
 *	this carrier    none         the name was released, and nothing is left
 *	nobody          its own      allocation: the number is in an open pool,
 *	                             nothing is there, and nothing of others
 *	                             overlaps it
 *	another         its own      port: its PIN or port code was shown, or
 *	                             that of the block around it
 *
 * A successor counts as the carrier that it follows, too. holder.h says who
 * holds a name. Another carrier's number above the name, and its number or
 * block below the name, overlap it. So does a number below it at which the
 * authority keeps records. What the authority says at a block without ocn=
 * (location=) keeps nobody away.
 *
 * doc/update.md explains the rules to carriers. The engine thread calls this.
 */
#ifndef RULES_CARRIER_RULE_H
#define RULES_CARRIER_RULE_H

#include "rules/validation.h"

/*
 * Check that a client may test a name below w in a prerequisite: it must be the
 * carrier that holds the number or block. The holder is public, so a refusal
 * reveals nothing.
 * @param at index of the prerequisite.
 * @return see validation.h.
 */
MUST_CHECK enum status carrier_may_test(struct validation *validation,
    size_t at);

/*
 * Before the changes are applied, check each name by itself: carriers write at
 * such names, and a block is not another's. Work below a block is done only
 * after this.
 * @return see validation.h; OK for the authority.
 */
MUST_CHECK enum status carrier_permit(struct validation *validation);

/*
 * After the changes are applied, check the holder, pool and block rules of each
 * name that the request changes.
 * @return see validation.h; OK for the authority.
 */
MUST_CHECK enum status carrier_check(struct validation *validation);

/*
 * Refuse if others hold something above or below a number or block that nobody
 * holds. @return see validation.h.
 */
MUST_CHECK enum status carrier_check_overlap(struct validation *validation,
    struct write_set_name *name);

#endif
