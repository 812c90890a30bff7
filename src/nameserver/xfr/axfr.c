/*
 * Walks through a version of the zone. RRsets go from the image straight into
 * the message.
 */
#include "nameserver/xfr/axfr.h"

#include "base/check.h"
#include "model/rrset.h"

void
full_init(struct full *full, const struct image_version *version,
    const struct zone_soa *soa, const struct selection *selection,
    struct arena *arena)
{
	const struct blob apex = { .data = NULL };

	*full = (struct full){ .version = version,
		.soa = *soa,
		.arena = arena,
		.is_list = selection->holder[0] != '\0' };
	if (full->is_list) {
		numbers_begin(&full->list, version, selection);
		return;
	}
	image_walk_begin(&full->walk, version, WALK_SERVED, apex, apex);
	ensure(image_find_exact(version, apex, &full->walk.node));
}

/* Go to the next name. @return false: there is none, or the walk pauses. */
static bool
take_name(struct full *full)
{
	struct image_number number;

	if (!full->is_list) {
		full->has_ended = !image_walk_next(&full->walk);
		return !full->has_ended;
	}
	enum numbers_result result = numbers_next(&full->list, &number);
	full->has_ended = result == NUMBERS_END;
	if (result != NUMBERS_FOUND)
		return false;
	full->walk.owner = numbers_owner(number.tn, number.is_block);
	return image_find_exact(full->version, owner_blob(&full->walk.owner),
	    &full->walk.node);
}

/* Go to the next RRset, except for the apex's SOA. @return as take_name. */
static bool
take_rrset(struct full *full)
{
	do {
		while (!image_rrset_next(&full->walk.node, &full->cursor,
		    &full->rrset)) {
			if (!take_name(full))
				return false;
			full->cursor = 0;
		}
	} while (full->walk.owner.len == 0 && full->rrset.type == TYPE_SOA);
	full->has_rrset = true;
	return true;
}

/* Write the records of the current RRset that are among rrsets.
 * @param n in, out: how many of its records came before these. */
static bool
put_records(struct full *full, struct pack *pack, struct blob owner,
    struct blob rrsets, unsigned *n)
{
	struct rrset rrset;
	struct blob rdata;

	if (!rrset_find(rrsets, full->rrset.type, &rrset))
		return true;
	while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
		if ((*n)++ < full->n_sent)
			continue;
		if (!pack_record(pack, owner, rrset.type,
			full->is_apart ? rrset.ttl : full->rrset.ttl, rdata))
			return false;
		full->n_sent++;
	}
	return true;
}

/* Write the rest of an RRset record by record: own ones, then inherited
 * ones. */
static bool
put_one_by_one(struct full *full, struct pack *pack)
{
	struct owner owner = full->walk.owner;
	struct node node;
	unsigned n = 0;

	arena_reset(full->arena);
	image_node_read(&full->walk.node, full->arena, &node);
	if (!put_records(full, pack, owner_blob(&owner), node.rrsets, &n))
		return false;
	if (full->is_apart && owner_push(&owner, "_inherited", 10) != OK)
		never("the name of a number is short");
	if (!put_records(full, pack, owner_blob(&owner), node.inherited, &n))
		return false;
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
	while (!full->has_ended && (full->has_rrset || take_rrset(full))) {
		bool is_whole = full->n_sent == 0 && !full->is_apart;
		bool is_written = is_whole &&
		    pack_rrset(pack, owner_blob(&full->walk.owner),
			&full->rrset);
		/* do not send an SOA alone: in IXFR it means "no changes" */
		if (!is_written && pack->n_records > 1 && is_whole)
			return FILL_FULL;
		if (!is_written && !put_one_by_one(full, pack))
			return pack->n_records > 0 ? FILL_FULL : FILL_FAILED;
		full->has_rrset = false;
	}
	if (!full->has_ended)
		return FILL_LATER;
	if (!pack_soa(pack, &full->soa, image_serial(full->version)))
		return FILL_FULL;
	return FILL_DONE;
}
