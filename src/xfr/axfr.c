/*
 * Walks through a version of the zone. RRsets go from the image straight into
 * the message.
 */
#include "xfr/axfr.h"

#include "base/check.h"
#include "record/rrset.h"

void
full_init(struct full *full, const struct image_version *version,
    const struct zone_soa *soa, const struct selection *selection,
    struct arena *arena)
{
	struct qname apex = { .owner = { .data = NULL } };

	*full = (struct full){ .version = version,
		.soa = *soa,
		.arena = arena,
		.is_list = selection->holder[0] != '\0' };
	if (full->is_list)
		numbers_begin(&full->walk, version, selection);
	else
		ensure(image_find_glue(version, &apex, &full->node, &full->tn));
}

/* Go to the next name. @return false: there is none, or the walk pauses. */
static bool
take_name(struct full *full)
{
	struct image_number number;

	if (!full->is_list) {
		const struct owner last = full->owner;
		return image_next(full->version, owner_blob(&last),
		    &full->owner, &full->node, &full->tn);
	}
	enum numbers_result result = numbers_next(&full->walk, &number);
	full->is_pausing = result == NUMBERS_PAUSE;
	if (result != NUMBERS_FOUND)
		return false;
	full->owner = numbers_owner(number.tn, number.is_block);
	full->node = number.node;
	full->tn = number.is_block ? (struct tn){ 0 } : number.tn;
	return true;
}

/* Go to the next RRset, except for the apex's SOA. @return as take_name. */
static bool
take_rrset(struct full *full)
{
	do {
		while (full->node.ref == 0 ||
		    !image_rrset_next(full->version, full->node, &full->cursor,
			&full->rrset)) {
			if (!take_name(full))
				return false;
			full->cursor = 0;
		}
	} while (full->owner.len == 0 && full->rrset.type == TYPE_SOA);
	full->has_rrset = true;
	return true;
}

/* Write the rest of an RRset record by record: own ones, then inherited
 * ones. */
static bool
put_one_by_one(struct full *full, struct pack *pack)
{
	struct owner owner = full->owner;
	struct rrset rrset;
	struct node node;
	struct blob rdata;
	unsigned n = 0;

	arena_reset(full->arena);
	image_get(full->version, owner_blob(&owner), full->arena, &node);
	while (rrset_next(&node.rrsets, &rrset)) {
		if (rrset.type != full->rrset.type)
			continue;
		if (full->is_apart && rrset.is_inherited &&
		    owner_push(&owner, "_inherited", 10) != OK)
			never("the name of a number is short");
		while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
			if (n++ < full->n_sent)
				continue;
			if (!pack_record(pack, owner_blob(&owner), rrset.type,
				full->is_apart ? rrset.ttl : full->rrset.ttl,
				rdata))
				return false;
			full->n_sent++;
		}
	}
	full->n_sent = 0;
	return true;
}

enum fill
full_fill(struct full *full, struct pack *pack)
{
	if (!full->is_begun) {
		if (!pack_soa(pack, &full->soa, image_serial(full->version)))
			return FILL_FAILED;
		full->is_begun = true;
	}
	while (full->has_rrset || take_rrset(full)) {
		bool is_whole = full->n_sent == 0 && !full->is_apart;
		bool is_written = is_whole &&
		    pack_rrset(pack, owner_blob(&full->owner), &full->rrset,
			full->tn);
		/* do not send an SOA alone: in IXFR it means "no changes" */
		if (!is_written && pack->n_records > 1 && is_whole)
			return FILL_FULL;
		if (!is_written && !put_one_by_one(full, pack))
			return pack->n_records > 0 ? FILL_FULL : FILL_FAILED;
		full->has_rrset = false;
	}
	if (full->is_pausing)
		return FILL_LATER;
	if (!pack_soa(pack, &full->soa, image_serial(full->version)))
		return FILL_FULL;
	return FILL_DONE;
}
