/* Finds the record that says whose quota a name counts against (account.h), and
 * hides it from clients. */
#include "model/account.h"

#include "dns/rdata.h"
#include "model/attribute.h"
#include "model/rrset.h"

bool
account_find(struct blob *ocn, struct blob rrsets)
{
	struct rrset rrset;
	struct blob rdata;

	if (rrset_only(rrsets, TYPE_ACCOUNT_RECORD, ocn) == OK)
		return ocn_is_valid(*ocn);
	if (!rrset_find(rrsets, TYPE_TXT, &rrset))
		return false;
	while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
		if (attribute_is(rdata, ATTRIBUTE_OCN, ocn))
			return ocn_is_valid(*ocn);
	}
	return false;
}

struct blob
account_hide(struct blob rrsets)
{
	struct blob rest = rrsets;
	size_t len = 0; /* of the preceding RRsets */
	struct rrset rrset;

	while (rrset_next(&rest, &rrset)) {
		if (rrset.type == TYPE_ACCOUNT_RECORD)
			return (struct blob){ rrsets.data, len };
		len = rrsets.len - rest.len;
	}
	return rrsets;
}
