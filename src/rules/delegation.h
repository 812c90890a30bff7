/*
 * Rules for prefixes that are delegated to another registry (NS) or redirected
 * to another prefix (DNAME). DNS does not find the numbers below them here (RFC
 * 1034 4.3.2, RFC 6672 3.2). So nothing can be held at or below such a prefix,
 * and a prefix cannot be delegated while something below it is held. This also
 * binds the authority. The engine thread calls this.
 */
#ifndef RULES_DELEGATION_H
#define RULES_DELEGATION_H

#include "rules/validation.h"

/*
 * Check every name that the request changes, by the net effect.
 * @return see validation.h.
 */
MUST_CHECK enum status delegation_check(struct validation *validation);

/*
 * DNAME records (RFC 6672) redirect all names below their owner to another
 * name: area codes move this way. Nothing may exist below such an owner (2.4),
 * and Knot refuses a zone that has something there. This binds the authority,
 * too. The engine thread calls this.
 */

/*
 * Check every name that the request changes, by the net effect.
 * @return see validation.h.
 */
MUST_CHECK enum status dname_rule_check(struct validation *validation);

#endif
