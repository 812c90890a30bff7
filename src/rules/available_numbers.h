/*
 * Numbers that may be allocated now (RFC 8396 3.2): they are in an open pool,
 * have no records, and are not below a number or block with a holder, nor below
 * a delegation.
 *
 * The search walks the names that exist, so its time depends on the names
 * before the numbers found, and not on the size of the pool.
 *
 *	pool 12015   names  ...0001 ...0002 ...003* ...0040
 *	free, of 11 digits:  ...0000, then ...0041, ...
 *
 * If the caller does not say how many digits the numbers have, the numbers in
 * the pool show it, or those near it. Any thread may call this.
 */
#ifndef RULES_AVAILABLE_NUMBERS_H
#define RULES_AVAILABLE_NUMBERS_H

#include "base/arena.h"
#include "base/reason.h"
#include "base/status.h"
#include "dns/name.h"
#include "dns/tn.h"
#include "model/view.h"

#include <stdbool.h>
#include <stddef.h>

enum {
	AVAILABLE_NUMBERS_MAX = 10000, /* numbers that one search returns */
	AVAILABLE_POOLS_MAX = 1000,    /* open pools that one search looks at */
	AVAILABLE_SAMPLE_NAMES =
	    1000, /* names that it reads to see how long numbers
				   * are */
};

struct available_numbers_query {
	struct tn prefix; /* with which the numbers begin */
	unsigned digits;  /* of the numbers, 1 to 15; 0: as usual in each
			   * pool */
	size_t count; /* at most so many numbers, 1 to AVAILABLE_NUMBERS_MAX */
};

struct available_numbers {
	struct tn *numbers; /* in the arena, in dialling order */
	size_t n;
	const struct tn *pools; /* or the prefix, if it is inside of one */
	size_t n_pools;         /* open ones that were searched */
	/* The length that a sample of the only pool has shown, or 0. A later
	 * search in that pool is quicker with it. */
	unsigned sampled_digits;
	bool is_cut; /* more than AVAILABLE_POOLS_MAX open pools begin with the
		      * prefix, so others may have free numbers, too */
};

/*
 * Find free numbers, the lowest ones of each pool.
 * @param arena holds *out.
 * @param work a second arena, reset on the way.
 * @param reason out: why there is none, for the user.
 * @return OK with at least one number; ERR_NOT_FOUND; ERR_BAD_VALUE if the
 * query is out of range; ERR_IO or ERR_CORRUPT if the view failed.
 */
MUST_CHECK enum status available_numbers_find(struct available_numbers *out,
    struct arena *arena, struct arena *work, const struct view *view,
    const struct available_numbers_query *query, struct reason *reason);

#endif
