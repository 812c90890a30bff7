/* Parses the records of last releases. */
#include "model/last_release.h"

#include "base/text.h"
#include "model/rrset.h"

const struct blob last_release_subtree = { (const uint8_t *)"\11_registry\11_released", 20 };

struct blob
last_release_date(struct blob rrsets)
{
	struct blob date;

	if (rrset_only(rrsets, TYPE_LAST_RELEASE, &date) != OK || !date_is_valid(date))
		return (struct blob){ .len = 0 };
	return date;
}

uint16_t
last_release_lengths(struct blob rrsets)
{
	struct blob rdata;

	if (rrset_only(rrsets, TYPE_LAST_RELEASE, &rdata) != OK || rdata.len != 2)
		return 0;
	return get_u16(rdata.data);
}
