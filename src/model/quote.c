/* Reads a carrier's reservation of a number. */
#include "model/quote.h"

#include "model/attribute.h"

bool
quote_read(struct quote *out, struct blob rrsets)
{
	struct blob until;

	if (!attribute_in(rrsets, ATTRIBUTE_RESERVED_FOR, &out->text))
		return false;
	if (!attribute_in(rrsets, ATTRIBUTE_RESERVED_UNTIL, &until) ||
	    !quote_time_parse(&out->until_ms, until))
		out->until_ms = UINT64_MAX;
	return true;
}

bool
quote_counts(struct quote *out, struct blob rrsets, uint64_t now_ms)
{
	return quote_read(out, rrsets) && now_ms < out->until_ms;
}
