/*
 * The authority's changes are checked like everyone's: a mistyped OCN, or a
 * number taken from the wrong carrier, misroutes calls whoever made the
 * mistake. With the prerequisite _force it insists, and gets warnings instead.
 *
 * Beside the rules for values and lengths, these hold for it alone, as it
 * may give numbers to anybody:
 *
 *	a number or block that somebody holds   name the holder, by the
 *	goes to another carrier                 prerequisite _has or _force
 *	the new holder, or a successor          has a record at <ocn>._ocn
 *
 * The engine thread calls this.
 */
#ifndef RULES_AUTHORITY_RULE_H
#define RULES_AUTHORITY_RULE_H

#include "rules/validation.h"

/*
 * Check each name that the request writes.
 * @return see validation.h; OK for carriers.
 */
MUST_CHECK enum status authority_check(struct validation *validation);

#endif
