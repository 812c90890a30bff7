/*
 * Slots are the numbered positions in the cluster's log of changes. A gap is a run of slots that
 * were skipped when a backup was restored, or by `e164ctl recover`. A client that knows one of
 * these slots has seen history that is now lost. The log cannot show gaps forever, because its
 * entries expire and a backup contains none. So each gap is also stored as a record at
 * _gaps._registry:
 *
 *	0  8  the last slot before the gap
 *	8  8  the first slot after it
 *
 * Any thread may call these functions.
 */
#ifndef MODEL_SLOT_GAP_H
#define MODEL_SLOT_GAP_H

#include "base/arena.h"
#include "model/private_type.h"
#include "model/request.h"

enum { SLOT_GAP_LEN = 16 }; /* bytes of a record */

struct slot_gap {
	uint64_t before;
	uint64_t after;
};

extern const struct blob slot_gap_owner;

/* The change that records a gap. @param arena holds its data. */
struct request_rr slot_gap_change(struct arena *arena, struct slot_gap gap);

/* Find the gap around a slot in the records at slot_gap_owner.
 * @return false if the slot was not skipped. */
bool slot_gap_find(struct slot_gap *out, struct blob rrsets, uint64_t slot);

#endif
