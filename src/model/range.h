/*
 * A range, "+12015550130..+12015550152", stands for the fewest blocks and
 * numbers that cover it: +1201555013*, +1201555014*, and three numbers. The
 * state has no ranges. api/phone/spelling.h parses them.
 */
#ifndef MODEL_RANGE_H
#define MODEL_RANGE_H

#include "model/subject.h"

enum { RANGE_PARTS_MAX = 2 * 9 * TN_DIGITS_MAX };

/* The ends have the same length, and first is not above last. They are equal
 * for a single number or block. */
struct range {
	struct tn first; /* without digits: the range is empty */
	struct tn last;
	bool is_block; /* the ends are prefixes */
};

/* Remove the first block or number from a range.
 * @return false: the range is empty. */
bool range_next(struct range *range, struct subject *out);

#endif
