/* Reads and writes the records of skipped slots. */
#include "model/slot_gap.h"

#include "dns/rdata.h"
#include "model/rrset.h"

const struct blob slot_gap_owner = { (const uint8_t *)"\11_registry\5_gaps", 16 };

struct request_rr
slot_gap_change(struct arena *arena, struct slot_gap gap)
{
	uint8_t *data = arena_alloc(arena, SLOT_GAP_LEN);

	put_u64(data, gap.before);
	put_u64(data + 8, gap.after);
	return (struct request_rr){ .owner = slot_gap_owner,
		.type = TYPE_SLOT_GAP,
		.rclass = CLASS_IN,
		.rdata = { data, SLOT_GAP_LEN } };
}

bool
slot_gap_find(struct slot_gap *out, struct blob rrsets, uint64_t slot)
{
	struct rrset rrset;
	struct blob rdata;

	if (!rrset_find(rrsets, TYPE_SLOT_GAP, &rrset))
		return false;
	while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
		struct reader r = reader_make(rdata.data, rdata.len);
		out->before = read_u64(&r);
		out->after = read_u64(&r);
		if (out->before < slot && slot < out->after)
			return true;
	}
	return false;
}
