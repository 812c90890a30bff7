/* The record of sweep.h. */
#include "registry/sweep.h"

#include "record/rrset.h"

#include <string.h>

enum { LAYOUT = 1, HEAD_LEN = 2 };

const struct blob sweep_owner = { (const uint8_t *)"\11_registry\6_sweep", 17 };

struct blob
sweep_encode(struct arena *arena, const struct sweep *sweep)
{
	size_t len = HEAD_LEN + (size_t)sweep->last.len;
	uint8_t *rdata = arena_alloc(arena, len);

	rdata[0] = LAYOUT;
	rdata[1] = sweep->top.len;
	memcpy(rdata + HEAD_LEN, sweep->last.bytes, sweep->last.len);
	return (struct blob){ rdata, len };
}

bool
sweep_read(struct sweep *out, struct blob rrsets)
{
	struct blob rdata;

	if (rrset_only(rrsets, TYPE_SWEEP_RECORD, &rdata) != OK ||
	    rdata.len < HEAD_LEN || rdata.data[0] != LAYOUT)
		return false;
	const struct blob last = { rdata.data + HEAD_LEN,
		rdata.len - HEAD_LEN };
	const struct blob top = { last.data, rdata.data[1] };
	if (top.len > last.len || !owner_is_valid(last) || !owner_is_valid(top))
		return false;
	owner_set(&out->top, top);
	owner_set(&out->last, last);
	return true;
}
