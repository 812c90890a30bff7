/*
 * A range, "+12015550130..+12015550152", stands for each number from the first to the last. The
 * registry does not store ranges as such. A range from a regulator's numbering plan is stored as
 * the fewest blocks that cover it, where a block is all numbers with a prefix, such as +1201555*.
 * Any other range is stored as single numbers. phone/spelling.h parses ranges.
 */
#ifndef MODEL_RANGE_H
#define MODEL_RANGE_H

#include "model/subject.h"

enum {
	/* The most numbers that one call of the API can change. It changes all of them or none. */
	RANGE_NUMBERS_MAX = 1000,
	RANGE_TEXT = 2 * TN_TEXT_MAX + 1, /* bytes, including the NUL */
};

/* `first` and `last` have the same number of digits, and `first` is not above `last`. They are
 * equal for a single number or block. */
struct range {
	struct tn first; /* has no digits if the range is empty */
	struct tn last;
	bool is_block; /* `first` and `last` are prefixes of blocks, not numbers */
};

/*
 * Remove the largest possible block from the start of a range, or else its first number, and store
 * that in *out. Repeated calls give the fewest blocks and numbers that cover the range. For
 * example, +129..+140 gives +129, +13* and +140.
 * @return false if the range is empty.
 */
bool range_next(struct range *range, struct subject *out);

/* The numbers of one length that begin with a prefix.
 * @param n_digits the length of the numbers; at least that of the prefix. */
struct range range_of_block(struct tn prefix, unsigned n_digits);

/* Count the numbers of a range. A block counts as one. */
uint64_t range_size(struct range range);

/* Remove the first n numbers from a range that is not empty, or all if it has fewer.
 * @return the numbers that were removed. */
struct range range_take(struct range *range, uint64_t n);

/* Append a number to a range if it directly follows the last one.
 * @return whether it was appended. */
bool range_extend(struct range *range, struct subject next);

/* Write "+12015550130..+12015550152", or one number or block. @return out. */
char *range_format(char out[RANGE_TEXT], struct range range);

#endif
