/*
 * What clients see as a name's value `route` is its SIP NAPTR record with order 100 and preference
 * 10, and `backup_route` is the one with preference 20. A name may have further call routes, from a
 * zone file or an UPDATE, and callers try them by rank, that is, by order and preference (RFC 6116
 * 3.3). These rules keep the other routes from defeating a change:
 *
 * - A new `route` must be the one that callers try first, or the request is refused.
 * - A new `backup_route` must be the one that they try second, or the request is refused.
 * - Deleting the value `route` also removes its backups, the SIP records that rank after it.
 *
 * The engine thread calls this.
 */
#ifndef RULES_UPDATE_RANK_RULE_H
#define RULES_UPDATE_RANK_RULE_H

#include "rules/validation.h"

/* Apply these rules to each written name. Call this after entry_rule_collect has moved the values
 * of prefixes into their entries in the routing table. @return see validation.h. */
enum status rank_rule_apply(struct validation *validation);

#endif
