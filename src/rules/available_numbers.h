/*
 * Search for available numbers (RFC 8396 3.2). A number is available if it is
 * in an open pool, has no records, and is below neither a held number or block
 * nor a delegation.
 *
 * The search walks the existing names, so its cost depends on the names that
 * precede the results, not on the size of the pool.
 *
 *	pool 12015   names  ...0001 ...0002 ...003* ...0040
 *	available, 11 digits:  ...0000, then ...0041, ...
 *
 * If the caller gives no number length, it is inferred from the numbers in or
 * near the pool. Any thread may call this.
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
	AVAILABLE_POOLS_MAX = 1000,    /* open pools that one search covers */
	AVAILABLE_SAMPLE_NAMES =
	    1000, /* names sampled to infer the length */
};

struct available_numbers_query {
	struct tn prefix; /* with which the numbers begin */
	/* number length, 1 to 15; 0: infer it for each pool */
	unsigned digits;
	size_t count; /* numbers wanted, 1 to AVAILABLE_NUMBERS_MAX */
};

struct available_numbers {
	struct tn *numbers; /* in the arena, in dialling order */
	size_t n;
	const struct tn *pools; /* or the prefix, if it is inside a pool */
	size_t n_pools;         /* open ones that were searched */
	/* The length inferred by sampling the only pool, or 0. Passing it to a
	 * later search of that pool saves time. */
	unsigned sampled_digits;
	/* truncated: more than AVAILABLE_POOLS_MAX open pools begin with the
	 * prefix */
	bool is_cut;
};

/*
 * Find the lowest available numbers of each pool.
 * @param arena holds *out.
 * @param work a scratch arena; it is reset.
 * @param reason out: the error text.
 * @return OK with at least one number; ERR_NOT_FOUND; ERR_BAD_VALUE if the
 * query is out of range; ERR_IO or ERR_CORRUPT if the view failed.
 */
MUST_CHECK enum status available_numbers_find(struct available_numbers *out,
    struct arena *arena, struct arena *work, const struct view *view,
    const struct available_numbers_query *query, struct reason *reason);

#endif
