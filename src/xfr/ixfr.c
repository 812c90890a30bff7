/*
 * Makes an incremental transfer of changesets.
 */
#include "xfr/ixfr.h"

#include "record/changeset.h"
#include "registry/signing.h"

static void
rewind_to_first(struct changes *changes)
{
	changes->slot = changes->range.from_slot;
	changes->serial = changes->range.from_serial;
	changes->serial_read = changes->range.from_serial;
	changes->difference = (struct difference){ .records = NULL };
	arena_reset(&changes->arena);
}

void
changes_init(struct changes *changes, const struct xfr_source *source,
    const struct changes_range *range, const struct zone_soa *soa)
{
	*changes = (struct changes){
		.source = source, .range = *range, .soa_last = *soa, .soa = *soa
	};
	arena_init(&changes->arena);
	rewind_to_first(changes);
}

void
changes_fini(struct changes *changes)
{
	arena_fini(&changes->arena);
}

static void
begin_step(struct changes *changes)
{
	changes->step_slots = 0;
	changes->step_bytes = 0;
}

static enum status
read_slot(struct changes *changes)
{
	struct changeset_header header;
	const struct part *parts;
	size_t n_parts;
	struct blob value;

	enum status status = changes->source->changeset(changes->source->arg,
	    changes->slot + 1, &changes->arena, &value);
	if (status != OK)
		return status;
	if (changeset_decode(&changes->arena, &header, &parts, &n_parts,
		value) != OK ||
	    header.slot != changes->slot + 1)
		return ERR_DAMAGED;
	/* The zone is not signed now, but the client's may be. */
	for (size_t i = 0; i < n_parts; i++) {
		if (part_changes_below(&parts[i], signing_owner))
			return ERR_NOT_FOUND;
	}
	changes->step_slots++;
	changes->step_bytes += value.len;
	changes->slot = header.slot;
	changes->serial_read = header.serial;
	difference_add(&changes->difference, &changes->arena, parts, n_parts);
	return OK;
}

/* Read the next difference: one serial if the range is short, else as many as
 * memory allows. @return OK; ERR_BUSY: call it again; others: a slot cannot be
 * read. */
static enum status
read_difference(struct changes *changes)
{
	const struct changes_range *range = &changes->range;
	bool is_chain = range->to_slot - range->from_slot <= XFR_CHAIN_MAX;

	while (changes->slot < range->to_slot) {
		if (changes->serial_read != changes->serial &&
		    (is_chain || changes->arena.total >= XFR_DIFFERENCE_MAX))
			break;
		if (changes->step_slots == XFR_STEP_SLOTS ||
		    changes->step_bytes >= XFR_STEP_BYTES)
			return ERR_BUSY;
		enum status status = read_slot(changes);
		if (status != OK)
			return status;
	}
	difference_settle(&changes->difference);
	return OK;
}

/* Forget the current difference. */
static void
drop_difference(struct changes *changes)
{
	changes->serial = changes->serial_read;
	changes->difference = (struct difference){ .records = NULL };
	arena_reset(&changes->arena);
}

enum status
changes_survey(struct changes *changes, uint64_t max)
{
	const struct difference_record *soa;

	begin_step(changes);
	while (changes->slot < changes->range.to_slot) {
		enum status status = read_difference(changes);
		if (status != OK)
			return status;
		soa = changes->difference.soa_removed;
		if (soa != NULL && !changes->has_soa) {
			zone_soa_set(&changes->soa, soa->ttl, soa->rdata);
			changes->has_soa = true;
		}
		changes->n_records += changes->difference.n;
		drop_difference(changes);
		if (changes->n_records > max)
			return ERR_TOO_LONG;
	}
	if (changes->serial != changes->range.to_serial)
		return ERR_DAMAGED;
	rewind_to_first(changes);
	return OK;
}

void
changes_condensed(struct changes *changes)
{
	changes->slot = changes->range.to_slot;
	changes->serial_read = changes->range.to_serial;
}

/* Write the added or the removed records, from changes->at on. @return false:
 * the message is full. */
static bool
put_records(struct changes *changes, struct pack *pack, bool is_added)
{
	for (; changes->at != NULL; changes->at = changes->at->next) {
		const struct difference_record *record = changes->at;
		if (record->is_added == is_added &&
		    !pack_record(pack, record->owner, record->type, record->ttl,
			record->rdata))
			return false;
	}
	changes->at = changes->difference.records;
	return true;
}

/* Write the SOA or the records of a stage. @return false: the message is
 * full. */
static bool
put_stage(struct changes *changes, struct pack *pack)
{
	const struct difference_record *soa = changes->difference.soa_added;

	switch (changes->stage) {
	case STAGE_BEGIN:
	case STAGE_END:
		return pack_soa(pack, &changes->soa_last,
		    changes->range.to_serial);
	case STAGE_NEXT:
		return true;
	case STAGE_OLD:
		return pack_soa(pack, &changes->soa, changes->serial);
	case STAGE_REMOVED:
		return put_records(changes, pack, false);
	case STAGE_NEW:
		if (soa != NULL)
			zone_soa_set(&changes->soa, soa->ttl, soa->rdata);
		return pack_soa(pack, &changes->soa, changes->serial_read);
	case STAGE_ADDED:
		return put_records(changes, pack, true);
	}
	return false;
}

static enum status
next_difference(struct changes *changes)
{
	if (changes->slot == changes->range.to_slot) {
		/* a condensed difference is read already, but not sent */
		changes->at = changes->difference.records;
		changes->stage = changes->serial == changes->serial_read ?
		    STAGE_END :
		    STAGE_OLD;
		return OK;
	}
	enum status status = read_difference(changes);
	if (status != OK)
		return status;
	changes->at = changes->difference.records;
	/* the last slots of the range may have no public change */
	if (changes->serial_read == changes->serial)
		drop_difference(changes);
	else
		changes->stage = STAGE_OLD;
	return OK;
}

enum fill
changes_fill(struct changes *changes, struct pack *pack)
{
	begin_step(changes);
	for (;;) {
		if (changes->stage == STAGE_NEXT) {
			enum status status = next_difference(changes);
			if (status != OK)
				return status == ERR_BUSY ? FILL_LATER :
							    FILL_FAILED;
			continue;
		}
		if (!put_stage(changes, pack))
			return pack->n_records > 0 ? FILL_FULL : FILL_FAILED;
		if (changes->stage == STAGE_END)
			return FILL_DONE;
		if (changes->stage == STAGE_ADDED)
			drop_difference(changes);
		if (changes->stage == STAGE_BEGIN ||
		    changes->stage == STAGE_ADDED)
			changes->stage = STAGE_NEXT;
		else
			changes->stage++;
	}
}
