/*
 * Pools: which numbers and blocks carriers may take. The authority says it at
 * <prefix>._pool, for all that begins with the prefix:
 *
 *	pool=open        carriers may allocate numbers
 *	digits=10-13     numbers have 10 to 13 digits; digits=11 is 11-11
 *	block=7          the prefix of a carrier's block has 7 digits or more
 *	rest=45          a released number rests for so many days (judge/rest.h)
 *
 * For each attribute, the longest prefix that has it decides. So one block, or
 * one number that is too short, cannot take a whole pool. The engine thread
 * calls this.
 */
#ifndef JUDGE_POOL_RULE_H
#define JUDGE_POOL_RULE_H

#include "judge/judgement.h"

enum { BLOCK_DIGITS_DEFAULT = 7 }; /* if no pool has block= */

/*
 * Check that a carrier may allocate a name that nobody held: it is in an open
 * pool, and takes no more numbers than the pool allows.
 * @param name of kind NAME_NUMBER or NAME_BLOCK.
 * @return see judgement.h.
 */
MUST_CHECK enum status pool_rule_allocate(struct judgement *judgement,
    struct draft_name *name);

/*
 * Check that a number or block may get records, whois data, a PIN or a code: it
 * has as many digits as numbers there have. One with records stays as it is.
 * @param at index of the change.
 * @return see judgement.h; OK if the authority insists.
 */
MUST_CHECK enum status pool_rule_length(struct judgement *judgement, size_t at,
    struct blob owner);

/* Find out whether other numbers can be inside a name: it is a block, or a
 * number with extensions. With digits=10-13 those are the numbers of 10 to 12
 * digits. @return see judgement.h. */
MUST_CHECK enum status pool_rule_has_inside(bool *out,
    struct judgement *judgement, struct draft_name *name);

/* Find out for how many days a number or block rests when it is released; 0: it
 * is free at once. @return see judgement.h. */
MUST_CHECK enum status pool_rule_rest(unsigned *days,
    struct judgement *judgement, struct tn tn);

#endif
