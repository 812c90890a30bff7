/*
 * How many digits the numbers at a place have, as the innermost pool around it
 * says (pool_rule.h). It decides whether a number has extensions.
 *
 * The search tries only prefix lengths that some pool has, so it is cheap
 * enough to run for every number. It sees the request's own changes of pools
 * only after draft_encode_all. The engine thread calls this.
 */
#ifndef JUDGE_LENGTHS_H
#define JUDGE_LENGTHS_H

#include "e164/tn.h"
#include "judge/draft.h"
#include "record/attribute.h"
#include "record/request.h"

#include <stdbool.h>
#include <stdint.h>

/* Set draft->pool_lengths, for the pools that exist and those that the request
 * names. Call it before the other functions. */
void lengths_begin(struct draft *draft, const struct request *request);

/*
 * Get the name of the pool with this prefix, which may have no records. It is
 * faster than draft_get if the last call for this length had the same prefix.
 * @return as draft_get.
 */
MUST_CHECK enum status lengths_pool(struct draft_name **out,
    struct draft *draft, struct tn prefix);

/*
 * Find the digits of numbers that begin with a prefix.
 * @param out .most is 0 if no pool says it.
 * @return OK; ERR_IO or ERR_DAMAGED if the view failed.
 */
MUST_CHECK enum status lengths_find(struct digits_range *out,
    struct draft *draft, struct tn prefix);

/*
 * Find the prefixes of a number that are long enough to be numbers themselves.
 * @param out bit n is set for the first n digits. No bit is set where no pool
 * has digits=.
 * @return as lengths_find.
 */
MUST_CHECK enum status lengths_of_numbers(uint32_t *out, struct draft *draft,
    struct tn tn);

#endif
