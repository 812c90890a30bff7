/*
 * Switches send the calls for a routing number (LRN) to the carrier of the LRN's block. So a block
 * must not leave its carrier while that carrier's numbers use an LRN in it. No index leads from a
 * block to those numbers, so this rule searches the carrier's names. The carrier's default LRN
 * needs no search, and route_rule.h checks it. The engine thread calls this.
 */
#ifndef RULES_NUMBERING_LRN_USE_RULE_H
#define RULES_NUMBERING_LRN_USE_RULE_H

#include "rules/validation.h"

/*
 * Refuse the authority's edit if it takes such a block from a carrier, or if the search cannot
 * finish in about half a second. A forced edit gets a warning instead. An undo makes no search. An
 * import has many requests, so its planner searches once instead (import/foreign_lrns.h). Call this
 * after write_set_encode_all.
 * @return see validation.h.
 */
enum status lrn_use_rule_check(struct validation *validation);

#endif
