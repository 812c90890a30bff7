/* Names and parses the marks of pools that have run low. */
#include "model/low_pool.h"

#include "dns/rdata.h"
#include "model/rrset.h"

static const char subtree[] = "\11_registry\4_low";

struct owner
low_pool_owner(struct tn prefix)
{
	char digits[TN_DIGITS_MAX + 1];
	size_t n = tn_digits(digits, prefix);

	return owner_child(blob_of_text(subtree), digits, n);
}

bool
low_pool_read(struct tn *prefix, struct blob *n_available, struct blob owner, struct blob rrsets)
{
	struct blob rdata;

	if (owner.len == 0 || !blob_is(owner_parent(owner), subtree) ||
	    rrset_only(rrsets, TYPE_TXT, &rdata) != OK || rdata.len == 0 ||
	    rdata.data[0] != rdata.len - 1)
		return false;
	*n_available = (struct blob){ rdata.data + 1, rdata.len - 1 };
	struct blob label = owner_last_label(owner);
	*prefix = (struct tn){ 0 };
	for (size_t i = 0; i < label.len; i++) {
		if (label.data[i] < '0' || label.data[i] > '9' ||
		    !tn_push(prefix, label.data[i] - '0'))
			return false;
	}
	return true;
}
