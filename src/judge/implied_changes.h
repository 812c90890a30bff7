/*
 * Changes that follow from those of the request, and rules between the records
 * of a number or block. The engine thread calls this.
 */
#ifndef JUDGE_IMPLIED_CHANGES_H
#define JUDGE_IMPLIED_CHANGES_H

#include "judge/judgement.h"

/*
 * Look after every number and block that the request changed. All its changes
 * are applied by then, so the net effect counts.
 *
 * - lrn= has a NAPTR record (enum/lrn.h), which comes, changes and goes with
 *   it.
 * - A number inside a block that gets records gets the block's ocn=, unless it
 *   is delegated or an alias. So does a smaller block that a carrier makes.
 * - The NAPTR records of a name must fit together (naptr_check_set).
 *
 * @return see judgement.h.
 */
MUST_CHECK enum status implied_changes_apply(struct judgement *judgement);

#endif
