/* Checks the names of labels, and the values of reserved-until= and suspended=. */
#include "model/stock_syntax.h"

#include "base/text.h"
#include "dns/name.h"
#include "model/route_template.h"

bool
label_name_is_valid(struct blob name)
{
	for (size_t i = 0; i < name.len; i++) {
		const uint8_t c = dns_lower(name.data[i]);
		if ((c < 'a' || c > 'z') && (c < '0' || c > '9') && c != '-' && c != '_')
			return false;
	}
	return name.len <= LABEL_NAME_MAX && name.len > 3 && dns_equal(name.data, "my-", 3);
}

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
suspension_is_valid(struct blob value)
{
	return blob_is(value, "yes") || route_template_fits_all(value);
}
