/*
 * Sends a diff in two passes over its names: removed records, then added ones.
 */
#include "nameserver/xfr/ixfr.h"

#include "model/rrset.h"

/* Write the removed or the added records, depending on the stage, starting where the last message
 * ended. @return false if the message is full. */
static bool
put_names(struct ixfr *ixfr, struct pack *pack)
{
	struct rrset rrset;
	struct blob rdata;

	for (; ixfr->at != NULL; ixfr->at = ixfr->at->next) {
		const struct blob owner = ixfr->at->owner;
		unsigned n = 0;
		for (struct blob rest = ixfr->stage == STAGE_REMOVED ? ixfr->at->before :
								       ixfr->at->after;
		    rrset_next(&rest, &rrset);) {
			if (owner.len == 0 && rrset.type == TYPE_SOA)
				continue;
			while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
				if (n++ < ixfr->n_sent)
					continue;
				if (!pack_record(pack, owner, rrset.type, rrset.ttl, rdata))
					return false;
				ixfr->n_sent++;
			}
		}
		ixfr->n_sent = 0;
	}
	return true;
}

/* Write the SOA or the records of a stage. @return false if the message is full. */
static bool
put_stage(struct ixfr *ixfr, struct pack *pack)
{
	struct zone_soa old = *ixfr->soa;

	if (ixfr->stage == STAGE_REMOVED || ixfr->stage == STAGE_ADDED)
		return put_names(ixfr, pack);
	ixfr->at = ixfr->diff->names;
	if (ixfr->stage != STAGE_OLD)
		return pack_soa(pack, ixfr->soa, ixfr->to_serial);
	(void)zone_soa_read(&old, ixfr->diff->apex_before);
	return pack_soa(pack, &old, ixfr->from_serial);
}

enum fill
ixfr_fill(struct ixfr *ixfr, struct pack *pack)
{
	for (;; ixfr->stage++) {
		if (!put_stage(ixfr, pack))
			return pack->n_records > 0 ? FILL_FULL : FILL_FAILED;
		if (ixfr->stage == STAGE_END)
			return FILL_DONE;
	}
}
