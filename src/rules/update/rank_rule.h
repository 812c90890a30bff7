/*
 * The value `route` is the NAPTR record with order 100 and preference 10. A name may have further
 * call routes, from a zone file or an UPDATE, and callers try them by rank, that is, by order and
 * preference (RFC 6116 3.3). These rules keep the other routes from defeating a change:
 *
 * - A new route must get the calls, or the request is refused.
 * - A new backup_route must ring second, or the request is refused.
 * - Deleting the value `route` also removes its backups.
 *
 * The engine thread calls this.
 */
#ifndef RULES_UPDATE_RANK_RULE_H
#define RULES_UPDATE_RANK_RULE_H

#include "rules/validation.h"

/* Apply these rules to each written name. Call this after entry_rule_collect has moved the values
 * of prefixes into their entries. @return see validation.h. */
MUST_CHECK enum status rank_rule_apply(struct validation *validation);

#endif
