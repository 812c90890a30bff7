/*
 * Follows a change of allocations into the blocks that change hands. Such a change writes no
 * value, so there is little to do but to tell its sender:
 *
 *	numbers-stay   how many assigned numbers stay with the losing carrier
 *	aging-numbers  how many aging numbers that carrier can still reinstate
 *	old-entry      which earlier entries of the gaining carrier begin to apply
 *
 * and what route_rule.h finds at the names inside. The engine thread calls this.
 */
#ifndef RULES_NUMBERING_REALLOCATION_H
#define RULES_NUMBERING_REALLOCATION_H

#include "rules/validation.h"

/* Walk each block that the request gives another holder. The request must be authorized by now,
 * because a block may have millions of names. @return see validation.h. */
MUST_CHECK enum status reallocation_follow(struct validation *validation);

#endif
