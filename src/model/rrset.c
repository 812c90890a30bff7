/*
 * Reads the records of a name: iteration, lookup, and validation of bytes from
 * a disk or a peer. rrset_edit.c builds and compares them.
 */
#include "model/rrset.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "model/soa.h"

_Static_assert(RRSET_HEAD_LEN == 2 + 4 + 2, "type, TTL, count");
_Static_assert(RRSET_RECORDS_MAX <= UINT16_MAX, "the count has two bytes");

enum status
rrset_only(struct blob rrsets, uint16_t type, struct blob *rdata)
{
	struct rrset rrset;

	if (!rrset_find(rrsets, type, &rrset))
		return ERR_NOT_FOUND;
	return rrset.count == 1 && rrset_next_rdata(&rrset.rdatas, rdata) ? OK : ERR_MALFORMED;
}

bool
rrset_has_rdata(const struct rrset *rrset, struct blob rdata)
{
	struct blob rest = rrset->rdatas;
	struct blob other;

	while (rrset_next_rdata(&rest, &other)) {
		if (rdata_equal(rrset->type, rdata, other))
			return true;
	}
	return false;
}

bool
rrsets_have(struct blob rrsets, uint16_t type, struct blob rdata)
{
	struct rrset rrset;

	return rrset_find(rrsets, type, &rrset) && rrset_has_rdata(&rrset, rdata);
}

bool
rrset_is_distinct(const struct rrset *rrset)
{
	struct blob rest = rrset->rdatas;
	struct blob rdata;

	/* The caller has sorted the records, so no two have the same bytes. They can still be equal
	 * if their rdata contains names that differ only in case. */
	if (rrset->count < 2 || !rdata_has_names(rrset->type))
		return true;
	while (rrset_next_rdata(&rest, &rdata)) {
		struct rrset later = { .type = rrset->type, .rdatas = rest };
		if (rrset_has_rdata(&later, rdata))
			return false;
	}
	return true;
}

bool
rrsets_have_cut(struct blob rrsets)
{
	struct rrset rrset;

	return rrset_find(rrsets, TYPE_NS, &rrset);
}

/* Check that records are well formed, in ascending order and distinct. */
static bool
rdatas_are_valid(const struct rrset *rrset)
{
	struct blob rest = rrset->rdatas;
	struct blob last = { 0 };
	struct blob rdata;

	for (uint16_t i = 0; rrset_next_rdata(&rest, &rdata); i++) {
		if (rdata_check(rrset->type, rdata, NULL) != OK)
			return false;
		/* An SOA is stored with serial 0, and gets the zone's serial when it is read. */
		if (rrset->type == TYPE_SOA && soa_serial(rdata) != 0)
			return false;
		if (i > 0 && blob_compare(last, rdata) >= 0)
			return false;
		last = rdata;
	}
	return rrset_is_distinct(rrset);
}

enum status
rrsets_check(struct blob rrsets)
{
	struct rrset rrset;
	uint16_t last = 0; /* rdata_check refuses type 0 */
	size_t n_types = 0;

	while (rrset_next(&rrsets, &rrset)) {
		if (rrset.type <= last || rrset.ttl > TTL_MAX || rrset.count < 1 ||
		    rrset.count > RRSET_RECORDS_MAX || ++n_types > NODE_TYPES_MAX ||
		    !rdatas_are_valid(&rrset))
			return ERR_MALFORMED;
		last = rrset.type;
	}
	return rrsets.len == 0 ? OK : ERR_MALFORMED;
}

void
rrsets_check_invariants(struct blob rrsets)
{
	struct rrset rrset;
	int last_type = -1;
	size_t n_types = 0;

	while (rrset_next(&rrsets, &rrset)) {
		struct blob last = { 0 };
		struct blob rdata;

		n_types++;
		ensure(rrset.type > last_type && n_types <= NODE_TYPES_MAX);
		ensure(rrset.count >= 1 && rrset.count <= RRSET_RECORDS_MAX);
		ensure(rrset.ttl <= TTL_MAX);
		ensure(rrset_is_distinct(&rrset));
		while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
			ensure(last.data == NULL || blob_compare(last, rdata) < 0);
			ensure(rrset.type != TYPE_SOA || soa_serial(rdata) == 0);
			last = rdata;
		}
		last_type = rrset.type;
	}
	ensure(rrsets.len == 0);
}
