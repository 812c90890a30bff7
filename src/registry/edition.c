/* The record of edition.h. */
#include "registry/edition.h"

#include "base/check.h"
#include "dns/rdata.h"

struct blob
edition_owner(void)
{
	static const uint8_t owner[] = "\11_registry\10_edition";

	return (struct blob){ owner, sizeof owner - 1 };
}

unsigned
edition_read(struct blob rrsets)
{
	struct blob rdata;

	if (rrsets.len == 0)
		return EDITION_FIRST;
	if (rrset_only(rrsets, TYPE_EDITION_RECORD, &rdata) != OK ||
	    rdata.len != EDITION_RDATA_LEN || rdata.data[0] <= EDITION_FIRST ||
	    rdata.data[0] > EDITION_NEWEST)
		return 0;
	return rdata.data[0];
}

const char *
edition_news(unsigned edition)
{
	static const char *const news[] = {
		[2] = "a number has the route and other records of its block, "
		      "unless it says them itself; a released number rests",
		[3] = "changes say what happened to a number or key, so "
		      "carriers and users can follow it",
		[4] = "'e164ctl dnssec enable' can sign the zone",
	};

	_Static_assert(sizeof news / sizeof news[0] == EDITION_NEWEST + 1,
	    "each edition has its news");
	require(edition > EDITION_FIRST && edition <= EDITION_NEWEST);
	return news[edition];
}

void
edition_request(struct arena *arena, struct request *out, struct blob cut)
{
	static const uint8_t newest[EDITION_RDATA_LEN] = { EDITION_NEWEST };
	static const struct blob cuts[] = { { (const uint8_t *)"\1h", 2 },
		{ (const uint8_t *)"\4free", 5 } };
	struct rrset rrset = { .count = 0 };
	struct blob server;

	if (!rrset_find(cut, TYPE_NS, &rrset))
		rrset = (struct rrset){ .count = 0 };
	struct request_rr *rrs = arena_alloc(arena,
	    (2 + 2 * (size_t)rrset.count) * sizeof *rrs);
	size_t n = 0;
	rrs[n++] = (struct request_rr){ .owner = edition_owner(),
		.type = TYPE_EDITION_RECORD,
		.rclass = CLASS_ANY };
	rrs[n++] = (struct request_rr){ .owner = edition_owner(),
		.type = TYPE_EDITION_RECORD,
		.rclass = CLASS_IN,
		.rdata = { newest, sizeof newest } };
	while (rrset_next_rdata(&rrset.rdatas, &server)) {
		for (size_t i = 0; i < 2; i++)
			rrs[n++] = (struct request_rr){ .owner = cuts[i],
				.type = TYPE_NS,
				.rclass = CLASS_IN,
				.ttl = rrset.ttl,
				.rdata = server };
	}
	*out = (struct request){ .changes = rrs, .n_changes = n };
}
