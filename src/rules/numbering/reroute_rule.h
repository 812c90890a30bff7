/*
 * The steps that move a network to another OCN (doc/guides/carrier-changes.md) must not move its
 * calls. Two changes are therefore refused with `reroutes`, unless the authority forces them:
 *
 * - a relabeling that changes any value that the number serves. Only the default routing number
 *   may end, because the number rejoins its block.
 * - a new entry at another carrier's prefix that changes the route or routing number of a block
 *   or number that the entry's carrier already has there.
 *
 * The engine thread calls this.
 */
#ifndef RULES_NUMBERING_REROUTE_RULE_H
#define RULES_NUMBERING_REROUTE_RULE_H

#include "rules/validation.h"

/* Check the written numbers and entries, once they are final. @return see validation.h. */
MUST_CHECK enum status reroute_rule_check(struct validation *validation);

#endif
