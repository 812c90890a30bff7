/* Reads and writes the record of the cluster version. */
#include "model/version.h"

#include "dns/rdata.h"
#include "model/private_type.h"
#include "model/rrset.h"

const struct blob version_owner = { (const uint8_t *)"\11_registry\10_version", 19 };

struct request_rr
version_change(struct arena *arena, uint8_t version)
{
	return (struct request_rr){ .owner = version_owner,
		.type = TYPE_CLUSTER_VERSION,
		.rclass = CLASS_IN,
		.rdata = { arena_copy(arena, &version, 1), 1 } };
}

uint8_t
version_read(struct blob rrsets)
{
	struct blob rdata;

	if (rrsets.len == 0)
		return VERSION_FIRST;
	if (rrset_only(rrsets, TYPE_CLUSTER_VERSION, &rdata) != OK || rdata.len != 1)
		return 0;
	return rdata.data[0];
}

enum status
version_check(uint64_t version, const char *what, struct reason *reason)
{
	if (version < VERSION_FIRST) {
		reason_set(reason, "%.200s is corrupt: it has no cluster version", what);
		return ERR_CORRUPT;
	}
	if (version <= VERSION_MAX)
		return OK;
	reason_set(reason,
	    "%.200s needs cluster version %llu, but e164d %s supports only up to version %d: "
	    "install a newer release",
	    what, (unsigned long long)version, PACKAGE_VERSION, VERSION_MAX);
	return ERR_NEWER;
}
