/* Reads a carrier's reservation of a number. */
#include "model/quote.h"

#include "base/text.h"
#include "model/attribute.h"

bool
quote_time_parse(uint64_t *out_ms, struct blob value)
{
	char text[TIME_TEXT];
	uint64_t time_ms;
	unsigned seconds = 0;

	if (value.len != TIME_TEXT - 1 ||
	    !date_parse(&time_ms, (struct blob){ value.data, DATE_LEN }))
		return false;
	for (size_t at = DATE_LEN + 1; at + 2 < value.len; at += 3) {
		unsigned field;
		if (!digits_read(&field, value.data + at, 2))
			return false;
		seconds = seconds * 60 + field;
	}
	if (seconds >= DAY_MS / 1000)
		return false;
	*out_ms = time_ms + (uint64_t)seconds * 1000;
	/* This checks the punctuation, and the range of each field. */
	return blob_is(value, time_format(text, *out_ms));
}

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
