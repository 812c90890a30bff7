/*
 * Counts, cuts and joins ranges. They are split into blocks as an address range
 * is split into CIDR prefixes.
 */
#include "model/range.h"

#include "base/check.h"

#include <string.h>

bool
range_next(struct range *range, struct subject *out)
{
	const struct tn first = range->first;
	const unsigned count = tn_count(first);
	unsigned n = count;

	if (count == 0)
		return false;
	require(count == tn_count(range->last) && tn_compare(first, range->last) <= 0);
	while (n > 1 && tn_digit(first, n - 1) == 0 &&
	    tn_compare(tn_pad(tn_prefix(first, n - 1), 9, count), range->last) <= 0)
		n--;
	*out = (struct subject){ tn_prefix(first, n), range->is_block || n < count };
	if (tn_is_prefix(out->tn, range->last)) {
		*range = (struct range){ 0 };
		return true;
	}
	while (tn_digit(first, n - 1) == 9)
		n--;
	range->first = tn_pad(tn_of_nibbles(tn_nibbles(first, n) + 1, n), 0, count);
	return true;
}

struct range
range_of_block(struct tn prefix, unsigned n_digits)
{
	require(tn_count(prefix) <= n_digits && n_digits <= TN_DIGITS_MAX);
	return (struct range){ .first = tn_pad(prefix, 0, n_digits),
		.last = tn_pad(prefix, 9, n_digits) };
}

static struct tn
advance(struct tn tn, uint64_t n)
{
	uint64_t value = tn_to_integer(tn) + n;
	uint64_t nibbles = 0;

	for (unsigned i = 0; i < tn_count(tn); i++, value /= 10)
		nibbles |= value % 10 << 4 * i;
	return tn_of_nibbles(nibbles, tn_count(tn));
}

uint64_t
range_size(struct range range)
{
	if (tn_count(range.first) == 0)
		return 0;
	return tn_to_integer(range.last) - tn_to_integer(range.first) + 1;
}

struct range
range_take(struct range *range, uint64_t n)
{
	struct range taken = *range;

	require(n > 0 && tn_count(range->first) > 0);
	if (n >= range_size(*range)) {
		*range = (struct range){ 0 };
	} else {
		taken.last = advance(taken.first, n - 1);
		range->first = advance(taken.first, n);
	}
	return taken;
}

bool
range_extend(struct range *range, struct subject next)
{
	if (range->is_block || next.is_block || tn_count(range->last) != tn_count(next.tn) ||
	    tn_to_integer(range->last) + 1 != tn_to_integer(next.tn))
		return false;
	range->last = next.tn;
	return true;
}

char *
range_format(char out[RANGE_TEXT], struct range range)
{
	subject_format(out, (struct subject){ range.first, range.is_block });
	if (range_size(range) > 1) {
		const size_t len = strlen(out);
		out[len] = out[len + 1] = '.';
		tn_format(out + len + 2, range.last);
	}
	return out;
}
