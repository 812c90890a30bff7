/*
 * Goes over the names of a difference twice: for the records that they have
 * lost, and for those that they have gained.
 */
#include "nameserver/xfr/ixfr.h"

#include "model/rrset.h"

/* @return false: the message is full. */
static bool
put_names(struct changes *changes, struct pack *pack)
{
	struct rrset rrset;
	struct blob rdata;

	for (; changes->at != NULL; changes->at = changes->at->next) {
		const struct blob owner = changes->at->owner;
		unsigned n = 0;
		for (struct blob rest = changes->stage == STAGE_REMOVED ?
			 changes->at->before :
			 changes->at->after;
		     rrset_next(&rest, &rrset);) {
			if (owner.len == 0 && rrset.type == TYPE_SOA)
				continue;
			while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
				if (n++ < changes->n_sent)
					continue;
				if (!pack_record(pack, owner, rrset.type,
					rrset.ttl, rdata))
					return false;
				changes->n_sent++;
			}
		}
		changes->n_sent = 0;
	}
	return true;
}

/* Write the SOA or the records of a stage. @return false: the message is
 * full. */
static bool
put_stage(struct changes *changes, struct pack *pack)
{
	struct zone_soa old = *changes->soa;

	if (changes->stage == STAGE_REMOVED || changes->stage == STAGE_ADDED)
		return put_names(changes, pack);
	changes->at = changes->diff->names;
	if (changes->stage != STAGE_OLD)
		return pack_soa(pack, changes->soa, changes->to_serial);
	(void)zone_soa_read(&old, changes->diff->apex_before);
	return pack_soa(pack, &old, changes->from_serial);
}

enum fill
changes_fill(struct changes *changes, struct pack *pack)
{
	for (;; changes->stage++) {
		if (!put_stage(changes, pack))
			return pack->n_records > 0 ? FILL_FULL : FILL_FAILED;
		if (changes->stage == STAGE_END)
			return FILL_DONE;
	}
}
