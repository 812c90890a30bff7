/*
 * Rules for prefixes that are delegated to another registry (NS). A query for a number below such a
 * prefix gets a referral, and never this registry's records (RFC 1034 4.3.2). So no carrier can
 * hold a number or block at or below a delegated prefix, and a prefix cannot be delegated while
 * something below it is held. Not even the authority can override this. The engine thread calls
 * this.
 */
#ifndef RULES_UPDATE_DELEGATION_H
#define RULES_UPDATE_DELEGATION_H

#include "rules/validation.h"

/*
 * Check every name that the request changes. Call this after all changes are applied, because only
 * their net effect counts.
 * @return see validation.h.
 */
enum status delegation_check(struct validation *validation);

#endif
