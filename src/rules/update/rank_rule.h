/*
 * The value `route` is the NAPTR record with order 100 and preference 10. A name may have further
 * call routes, from a zone file or an UPDATE, and callers try them by rank (RFC 6116 3.3). So a
 * change of the route also decides about them: a new route gets the calls or is refused, a
 * new backup_route rings second or is refused, and backups end with the route. The engine thread
 * calls this.
 */
#ifndef RULES_UPDATE_RANK_RULE_H
#define RULES_UPDATE_RANK_RULE_H

#include "rules/validation.h"

/* Apply that to each written name, once the values of prefixes are in their entries.
 * @return see validation.h. */
MUST_CHECK enum status rank_rule_apply(struct validation *validation);

#endif
