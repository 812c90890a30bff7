/*
 * Rules for prefixes that are delegated to another registry (NS). DNS does not
 * find the numbers below them here (RFC 1034 4.3.2). So nothing can be held at
 * or below such a prefix, and a prefix cannot be delegated while something
 * below it is held. This also binds the authority. The engine thread calls
 * this.
 */
#ifndef RULES_UPDATE_DELEGATION_H
#define RULES_UPDATE_DELEGATION_H

#include "rules/validation.h"

/*
 * Check every name that the request changes, by the net effect.
 * @return see validation.h.
 */
MUST_CHECK enum status delegation_check(struct validation *validation);

#endif
