/*
 * Handles the names inside the blocks that change hands. Such a change leaves the assigned numbers
 * and the carriers' routing tables as they are, so the main task is to give the sender these
 * warnings:
 *
 *	numbers-stay   how many assigned numbers stay with the losing carrier
 *	aging-numbers  how many aging numbers that carrier can still reinstate
 *	old-entry      which earlier entries of the gaining carrier begin to apply
 *
 * Further warnings come from route_rule.h, for the names inside. The walk also applies the rules of
 * routed_part.h and new_block.h. The engine thread calls this.
 */
#ifndef RULES_NUMBERING_REALLOCATION_H
#define RULES_NUMBERING_REALLOCATION_H

#include "rules/validation.h"

/* Walk each block that the request gives another holder. The request must be authorized by now,
 * because a block may have millions of names. @return see validation.h. */
enum status reallocation_follow(struct validation *validation);

#endif
