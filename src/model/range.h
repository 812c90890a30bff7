/*
 * A range, "+12015550130..+12015550152", stands for each number from the first to the last. The
 * state has no ranges. A range in a numbering plan is stored as the fewest blocks that cover it,
 * and any other range as single numbers. phone/spelling.h parses ranges.
 */
#ifndef MODEL_RANGE_H
#define MODEL_RANGE_H

#include "model/subject.h"

enum {
	RANGE_NUMBERS_MAX = 1000,         /* the most that one call changes, all or none */
	RANGE_TEXT = 2 * TN_TEXT_MAX + 1, /* bytes, including the NUL */
};

/* The ends have the same length, and first is not above last. They are equal
 * for a single number or block. */
struct range {
	struct tn first; /* without digits: the range is empty */
	struct tn last;
	bool is_block; /* the ends are prefixes */
};

/*
 * Remove the largest possible block from the start of a range, or else its first number. Repeated
 * calls give the fewest blocks and numbers that cover the range.
 * @return false: the range is empty.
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
