/*
 * Splits a range into blocks and numbers, as an address range is split into
 * CIDR prefixes.
 */
#include "model/range.h"

#include "base/check.h"

static struct tn
pad(struct tn tn, unsigned digit, unsigned count)
{
	while (tn_count(tn) < count)
		(void)tn_push(&tn, digit);
	return tn;
}

bool
range_next(struct range *range, struct subject *out)
{
	const struct tn first = range->first;
	const unsigned count = tn_count(first);
	unsigned n = count;

	if (count == 0)
		return false;
	require(count == tn_count(range->last) &&
	    tn_compare(first, range->last) <= 0);
	while (n > 1 && tn_digit(first, n - 1) == 0 &&
	    tn_compare(pad(tn_prefix(first, n - 1), 9, count), range->last) <=
		0)
		n--;
	*out = (struct subject){ tn_prefix(first, n),
		range->is_block || n < count };
	if (tn_is_prefix(out->tn, range->last)) {
		*range = (struct range){ 0 };
		return true;
	}
	while (tn_digit(first, n - 1) == 9)
		n--;
	range->first = pad(tn_of_nibbles(tn_nibbles(first, n) + 1, n), 0,
	    count);
	return true;
}
