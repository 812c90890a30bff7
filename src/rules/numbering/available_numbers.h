/*
 * Search for available numbers and blocks (RFC 8396 3.2). A number is available
 * if its innermost pool is open, it has no records, and it is below neither a
 * held number or block nor a delegation. A block is available if all its
 * numbers are.
 *
 * The search takes only one step to skip a held block, or 1,000 consecutive numbers that all have
 * records. So its cost depends on the names that precede the results, not on the size of the pool.
 * For example:
 *
 *	pool 12015   names  ...0001 ...0002 ...003* ...0040
 *	available, 11 digits:  ...0000, ...0003 to ...0029, then ...0041, ...
 *
 * Where lengths vary, it finds the shortest numbers unless the caller gives a
 * length. Any thread may call this.
 */
#ifndef RULES_NUMBERING_AVAILABLE_NUMBERS_H
#define RULES_NUMBERING_AVAILABLE_NUMBERS_H

#include "base/arena.h"
#include "base/reason.h"
#include "base/status.h"
#include "dns/name.h"
#include "dns/tn.h"
#include "model/range.h"
#include "model/view.h"

#include <stdbool.h>
#include <stddef.h>

enum {
	AVAILABLE_NUMBERS_MAX = 10000, /* numbers that one search returns */
	AVAILABLE_RUN_MAX = 1000,      /* numbers */
	AVAILABLE_PATTERN_MAX = 31,    /* characters */
};

/* How many of the free numbers with a prefix have the values that a client wants. */
enum available_share { SHARE_NONE, SHARE_SOME, SHARE_ALL };

struct available_numbers_query {
	struct tn prefix; /* the digits with which the results must begin */
	/* The length of the numbers, 1 to 15, or 0 for the length of each pool or allocation. */
	unsigned digits;
	size_t count; /* numbers wanted, 1 to AVAILABLE_NUMBERS_MAX */
	/* To find blocks, the count of numbers in each: 10, 100, 1000 or 10000. The results are
	 * then the blocks' prefixes. To find single numbers, 0 or 1. In the holder's blocks, any
	 * other size up to AVAILABLE_RUN_MAX finds runs of consecutive numbers, and the results are
	 * their first numbers. A run begins at a multiple of the largest power of ten within its
	 * size. */
	unsigned size;
	/* A pattern that must match all digits of a result, or NULL. '?' stands for one digit, and
	 * '*' for any sequence of digits. A capital letter is like '?', but equal letters stand for
	 * equal digits. */
	const char *pattern;
	/* A carrier's OCN, or NULL. If `prefix` is in a block of this carrier, the search finds
	 * that block's unused numbers: those that are not assigned, aging or in a port order. It
	 * also skips the longer prefixes for which the carrier's routing table has an entry. */
	const char *holder;
	/* Whether the holder has reserved a number that begins with these digits, in which case
	 * they are no result. This pointer may be NULL. */
	bool (*has_reservation)(void *arg, struct tn prefix);
	/* Whether the holder may have a block below a prefix. If this pointer is set, and no
	 * pool is open at, around or below `prefix`, the search visits the holder's blocks below
	 * it. */
	bool (*may_have_block)(void *arg, struct tn prefix);
	/* Which of the holder's free numbers with a prefix and a length have the wanted values. If
	 * this pointer is set, only the holder's blocks are searched, even if a pool is open. */
	enum available_share (*find_share)(void *arg, struct tn prefix, unsigned digits);
	void *arg;
	/* Find whatever nobody holds, as the authority can allocate it: also where no pool is open,
	 * and in blocks of any size. `holder` must then be NULL. */
	bool ignores_pools;
	struct tn after;  /* to continue a search, its `last`; otherwise empty */
	size_t steps_max; /* limits the search, in steps of about a microsecond; 0 for no limit */
};

struct available_numbers {
	struct tn *numbers; /* in the arena, in dialing order */
	size_t n;
	/* Where the search stopped, because of `count` or `steps_max`. This is empty if the search
	 * has covered the whole prefix. */
	struct tn last;
	bool is_in_own_blocks; /* the holder's blocks have been searched, and not the pools */
};

/* Whether the results for a size are the prefixes of blocks. */
static inline bool
available_size_is_block(unsigned size)
{
	return size == 10 || size == 100 || size == 1000 || size == 10000;
}

/* Return the numbers for which a result stands. @param size as in the query. */
struct range available_numbers_of(struct tn result, unsigned size);

/*
 * Find the lowest available numbers or blocks.
 * @param arena holds *out.
 * @param work a scratch arena; it is reset.
 * @param reason out: the error text.
 * @return OK if there is a result, or if the search can continue from out->last; ERR_NOT_FOUND if
 * nothing is available; ERR_BAD_VALUE if the query is out of range; an error of the view.
 */
enum status available_numbers_find(struct available_numbers *out, struct arena *arena,
    struct arena *work, const struct view *view, const struct available_numbers_query *query,
    struct reason *reason);

#endif
