/*
 * Sends a whole zone by walking one version of the image, the in-memory zone (zone/image.h). RRsets
 * are copied from the image directly into the message.
 */
#include "nameserver/xfr/axfr.h"

#include "base/check.h"
#include "model/rrset.h"

void
axfr_init(struct axfr *axfr, const struct image_version *version, const struct zone_soa *soa,
    struct arena *arena)
{
	const struct blob apex = { .data = NULL };

	*axfr = (struct axfr){ .version = version, .soa = *soa, .arena = arena };
	image_walk_begin(&axfr->walk, version, WALK_SERVED, apex, apex);
	ensure(image_find_exact(version, apex, &axfr->walk.node));
}

/* Go to the next RRset, except for the apex's SOA. @return false at the end of the zone. */
static bool
next_rrset(struct axfr *axfr)
{
	do {
		while (!image_rrset_next(&axfr->walk.node, &axfr->cursor, &axfr->rrset)) {
			axfr->has_ended = !image_walk_next(&axfr->walk);
			if (axfr->has_ended)
				return false;
			axfr->cursor = 0;
		}
	} while (axfr->walk.owner.len == 0 && axfr->rrset.type == TYPE_SOA);
	axfr->has_rrset = true;
	return true;
}

/*
 * Write the records in `rrsets` that have the type of the current RRset, except those that have
 * been sent already.
 * @param n in and out: counts the records of the RRset, sent or skipped, across calls.
 * @return false if the message is full.
 */
static bool
put_records(
    struct axfr *axfr, struct pack *pack, struct blob owner, struct blob rrsets, unsigned *n)
{
	struct rrset rrset;
	struct blob rdata;

	if (!rrset_find(rrsets, axfr->rrset.type, &rrset))
		return true;
	while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
		if ((*n)++ < axfr->n_sent)
			continue;
		if (!pack_record(pack, owner, rrset.type, axfr->rrset.ttl, rdata))
			return false;
		axfr->n_sent++;
	}
	return true;
}

/* Write the rest of the current RRset record by record, so that it can span messages. The name's
 * own records come first, and then those that it inherits. */
static bool
put_one_by_one(struct axfr *axfr, struct pack *pack)
{
	const struct blob owner = owner_blob(&axfr->walk.owner);
	struct node node;
	unsigned n = 0;

	arena_reset(axfr->arena);
	image_node_read(&axfr->walk.node, axfr->arena, &node);
	if (!put_records(axfr, pack, owner, node.rrsets, &n))
		return false;
	if (!put_records(axfr, pack, owner, node.inherited, &n))
		return false;
	axfr->n_sent = 0;
	return true;
}

enum fill
axfr_fill(struct axfr *axfr, struct pack *pack)
{
	if (!axfr->is_begun) {
		if (!pack_soa(pack, &axfr->soa, image_serial(axfr->version)))
			return FILL_FAILED;
		axfr->is_begun = true;
	}
	while (!axfr->has_ended && (axfr->has_rrset || next_rrset(axfr))) {
		bool is_whole = axfr->n_sent == 0;
		bool is_written =
		    is_whole && pack_rrset(pack, owner_blob(&axfr->walk.owner), &axfr->rrset);
		/* If the RRset does not fit, end the message, provided that the message has more
		 * than one record. A single record could be the SOA, which alone would tell an IXFR
		 * client that nothing has changed. */
		if (!is_written && pack->n_records > 1 && is_whole)
			return FILL_FULL;
		if (!is_written && !put_one_by_one(axfr, pack))
			return pack->n_records > 0 ? FILL_FULL : FILL_FAILED;
		axfr->has_rrset = false;
	}
	if (!pack_soa(pack, &axfr->soa, image_serial(axfr->version)))
		return FILL_FULL;
	return FILL_DONE;
}
