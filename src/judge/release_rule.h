/*
 * Whether a number or block may be released. It may not while other numbers of
 * its holder depend on it: they would lose their route, or be left with a PIN
 * and no holder. The engine thread calls this.
 */
#ifndef JUDGE_RELEASE_RULE_H
#define JUDGE_RELEASE_RULE_H

#include "judge/holder.h"
#include "judge/judgement.h"

/*
 * Check that no number depends on a block or number that is to be released, and
 * that a block routes no calls unless the client insists.
 * @param holder of the name, which somebody holds.
 * @return see judgement.h.
 */
MUST_CHECK enum status release_rule_check(struct judgement *judgement,
    struct draft_name *name, const struct holder *holder);

#endif
