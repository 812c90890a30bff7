/*
 * When a carrier's network gets another OCN (carrier code), as in a merger, its calls must keep
 * going to the same places (doc/guides/carrier-changes.md). Two changes are therefore refused with
 * the error `reroutes`, unless the authority forces them:
 *
 * - Relabeling a number, which changes only its OCN, if DNS would then serve different values for
 *   it. One difference is allowed: the default routing number may stop applying because the number
 *   now has the same carrier as its block.
 * - Adding a routing table entry for a prefix that another carrier holds, if the entry would change
 *   the route or routing number of a block or number that its own carrier already has there.
 *
 * The engine thread calls this.
 */
#ifndef RULES_NUMBERING_REROUTE_RULE_H
#define RULES_NUMBERING_REROUTE_RULE_H

#include "rules/validation.h"

/* Check the written numbers and entries, once they are final. @return see validation.h. */
enum status reroute_rule_check(struct validation *validation);

#endif
