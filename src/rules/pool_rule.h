/*
 * Pools: which numbers and blocks carriers may take. The authority says it at
 * <prefix>._pool, for all that begins with the prefix:
 *
 *	pool=open        carriers may allocate numbers
 *	digits=10-13     numbers have 10 to 13 digits; digits=11 is 11-11
 *	block=7          the prefix of a carrier's block has 7 digits or more
 *	aging=45          a released number rests for so many days (rules/aging_rule.h)
 *
 * For each attribute, the longest prefix that has it decides. So one block, or
 * one number that is too short, cannot take a whole pool. The engine thread
 * calls this.
 */
#ifndef RULES_POOL_RULE_H
#define RULES_POOL_RULE_H

#include "dns/tn.h"
#include "model/attribute.h"
#include "model/request.h"
#include "rules/validation.h"
#include "rules/write_set.h"

#include <stdbool.h>
#include <stdint.h>

/*
 * How many digits the numbers at a place have, as the innermost pool around it
 * says (pool_rule.h). It decides whether a number has extensions.
 *
 * The search tries only prefix lengths that some pool has, so it is cheap
 * enough to run for every number. It sees the request's own changes of pools
 * only after write_set_encode_all. The engine thread calls this.
 */

/* Set draft->pool_lengths, for the pools that exist and those that the request
 * names. Call it before the other functions. */
void lengths_begin(struct write_set *write_set, const struct request *request);

/*
 * Get the name of the pool with this prefix, which may have no records. It is
 * faster than write_set_get if the last call for this length had the same
 * prefix.
 * @return as write_set_get.
 */
MUST_CHECK enum status lengths_pool(struct write_set_name **out,
    struct write_set *write_set, struct tn prefix);

/*
 * Find the digits of numbers that begin with a prefix.
 * @param out .most is 0 if no pool says it.
 * @return OK; ERR_IO or ERR_CORRUPT if the view failed.
 */
MUST_CHECK enum status lengths_find(struct digits_range *out,
    struct write_set *write_set, struct tn prefix);

/*
 * Find the prefixes of a number that are long enough to be numbers themselves.
 * @param out bit n is set for the first n digits. No bit is set where no pool
 * has digits=.
 * @return as lengths_find.
 */
MUST_CHECK enum status lengths_of_numbers(uint32_t *out,
    struct write_set *write_set, struct tn tn);

enum { BLOCK_DIGITS_DEFAULT = 7 }; /* if no pool has block= */

/*
 * Check that a carrier may allocate a name that nobody held: it is in an open
 * pool, and takes no more numbers than the pool allows.
 * @param name of kind NAME_NUMBER or NAME_BLOCK.
 * @return see validation.h.
 */
MUST_CHECK enum status pool_rule_allocate(struct validation *validation,
    struct write_set_name *name);

/*
 * Check that a number or block may get records, whois data, a PIN or a code: it
 * has as many digits as numbers there have. One with records stays as it is.
 * @param at index of the change.
 * @return see validation.h; OK if the authority insists.
 */
MUST_CHECK enum status pool_rule_length(struct validation *validation,
    size_t at, struct blob owner);

/* Find out whether other numbers can be inside a name: it is a block, or a
 * number with extensions. With digits=10-13 those are the numbers of 10 to 12
 * digits. @return see validation.h. */
MUST_CHECK enum status pool_rule_has_inside(bool *out,
    struct validation *validation, struct write_set_name *name);

/* Find out for how many days a number or block rests when it is released; 0: it
 * is free at once. @return see validation.h. */
MUST_CHECK enum status pool_rule_aging(unsigned *days,
    struct validation *validation, struct tn tn);

#endif
