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
 * Check that no extension with records lives by a number that is to be
 * released.
 * @param holder of the number, which somebody holds.
 * @return see judgement.h.
 */
MUST_CHECK enum status release_rule_check_number(struct judgement *judgement,
    struct draft_name *number, const struct holder *holder);

/*
 * Check that nobody lives by a block that is to be released, and that it routes
 * no calls unless the client insists.
 * @param holder of the block, which somebody holds.
 * @return see judgement.h.
 */
MUST_CHECK enum status release_rule_check(struct judgement *judgement,
    struct draft_name *block, const struct holder *holder);

#endif
