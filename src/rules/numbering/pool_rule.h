/*
 * A pool defines which numbers and blocks carriers may allocate. The authority
 * writes it at <prefix>._pool, and it covers everything that begins with the
 * prefix:
 *
 *	pool=open        carriers may allocate numbers
 *	digits=10-13     numbers have 10 to 13 digits; digits=11 is 11-11
 *	block=7          the prefix of a carrier's block has 7 digits or more
 *	aging=45         the aging period, in days (aging_rule.h)
 *	consent=24       hours until silence confirms a port order
 *
 * The innermost pool decides whether allocation is open. For each other
 * attribute, the longest prefix that has it wins. The length limits keep one
 * block, or one short number, from occupying a whole pool. The engine thread
 * calls this.
 */
#ifndef RULES_NUMBERING_POOL_RULE_H
#define RULES_NUMBERING_POOL_RULE_H

#include "dns/tn.h"
#include "model/attribute.h"
#include "model/request.h"
#include "rules/validation.h"
#include "rules/write_set.h"

#include <stdbool.h>
#include <stdint.h>

/*
 * The pool_lookup_ functions probe only prefix lengths that some pool has, so
 * they are cheap enough to run for every number.
 */

/* Find the lengths of the prefixes of pools: bit n stands for n digits. */
uint32_t pool_lookup_lengths(struct write_set *write_set);

/*
 * Get the name of the pool with this prefix, which may have no records. It is
 * faster than write_set_get if the last call for this length had the same
 * prefix.
 * @return as write_set_get.
 */
MUST_CHECK enum status pool_lookup_name(
    struct write_set_name **out, struct write_set *write_set, struct tn prefix);

/*
 * Find the length of the numbers that begin with a prefix.
 * @param out max is 0 if no pool defines it.
 * @return OK; ERR_IO or ERR_CORRUPT if the view failed.
 */
MUST_CHECK enum status pool_lookup_digits(
    struct digits_range *out, struct write_set *write_set, struct tn prefix);

/*
 * Find the innermost pool of a prefix.
 * @param out has no digits if there is none, or it is closed.
 * @return as pool_lookup_digits.
 */
MUST_CHECK enum status pool_lookup_open(
    struct tn *out, struct write_set *write_set, struct tn prefix);

enum { BLOCK_DIGITS_DEFAULT = 7 }; /* if no pool has block= */

/*
 * Check that a carrier may allocate a name that nobody held: it is in an open
 * pool, and covers no more numbers than the pool allows.
 * @param name of kind NAME_NUMBER or NAME_BLOCK.
 * @return see validation.h.
 */
MUST_CHECK enum status pool_rule_allocate(
    struct validation *validation, struct write_set_name *name);

/*
 * Check that the request leaves no open pool without digits=, its own or that
 * of an enclosing pool. Otherwise a carrier could allocate a mistyped number.
 * The prefix must fit into that length.
 * Looks at the pools that it writes, and inside those whose digits= changes.
 * @return see validation.h; OK if the authority forces the request.
 */
MUST_CHECK enum status pool_rule_check_pools(struct validation *validation);

/* Find the aging period of a number or block, in days; 0: it is available as
 * soon as it is released. @return see validation.h. */
MUST_CHECK enum status pool_rule_aging(unsigned *days, struct validation *validation, struct tn tn);

/* Find the hours after which silence confirms the port of a number;
 * 0: never. @return see validation.h. */
MUST_CHECK enum status pool_rule_consent(
    unsigned *hours, struct validation *validation, struct write_set_name *name);

#endif
