/*
 * Sends AXFR and IXFR of a signed zone, computing its RRSIG and NSEC records on
 * the fly.
 *
 * The old zone is the zone at the client's serial, and `version` is the zone that is being sent. A
 * name is listed if it is in the diff between the two (diff.h). An IXFR makes two passes over the
 * names, one for the removed records and one for the added ones. An AXFR makes only the second.
 */
#include "nameserver/xfr/signed.h"

#include "base/check.h"
#include "model/rollover_schedule.h"
#include "zone/chain.h"
#include "zone/nsec.h"

/* --- the old zone: its zone cuts and NSEC chain */

/* Whether a name with these records occludes those below it. */
static bool
occludes(struct blob owner, struct blob rrsets)
{
	return rrsets_have_cut(rrsets) && chain_may_occlude(owner);
}

static const struct diff_name *
find(const struct old_zone *old_zone, struct blob owner)
{
	size_t low = 0;
	size_t high = old_zone->diff->n_sorted;

	while (low < high) {
		size_t middle = low + (high - low) / 2;
		int order = chain_compare(
		    old_zone->zone.apex, old_zone->diff->sorted[middle]->owner, owner);
		if (order == 0)
			return old_zone->diff->sorted[middle];
		if (order < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return NULL;
}

/* Whether the diff lists a name. */
static bool
old_zone_has(const struct old_zone *old_zone, struct blob owner)
{
	return find(old_zone, owner) != NULL;
}

static bool
was_occluded(const struct old_zone *old_zone, struct blob owner)
{
	const size_t prefix_len =
	    owner.len - owner_below_apex(owner, old_zone->zone.apex->n_digits).len;

	if (!old_zone->diff->has_changed_cuts || owner.len == 0)
		return chain_is_occluded(old_zone->version, owner);
	for (owner = owner_parent(owner); owner.len > prefix_len; owner = owner_parent(owner)) {
		const struct diff_name *above = find(old_zone, owner);
		if (above != NULL ? occludes(owner, above->before) :
				    chain_is_cut(old_zone->version, owner))
			return true;
	}
	return false;
}

/* Find the name that followed the diff's name i in the old zone's NSEC chain. That is the next
 * listed name that existed in the old zone, unless an unlisted name comes before it. Unlisted names
 * are the same in both zones, so they are found in the current one. */
static void
find_next(const struct old_zone *old_zone, size_t i, bool is_cut, struct owner *out)
{
	const struct dname *apex = old_zone->zone.apex;
	const struct blob owner = old_zone->diff->sorted[i]->owner;
	const struct diff_name *listed = NULL;
	struct blob last_new = owner;

	while (listed == NULL && ++i < old_zone->diff->n_sorted) {
		const struct diff_name *name = old_zone->diff->sorted[i];
		if (name->before.len > 0 && !(is_cut && owner_is_at_or_below(name->owner, owner)))
			listed = name;
		else if (name->after.len > 0)
			last_new = name->owner;
	}
	/* The search can start at last_new. The predecessor of each new name is listed, so no
	 * unlisted name lies between `owner` and last_new. That shortcut is not taken where zone
	 * cuts are involved. */
	if (is_cut || old_zone->diff->has_changed_cuts ||
	    chain_is_occluded(old_zone->version, last_new))
		last_new = owner;
	chain_next(old_zone->version, apex, last_new, is_cut, out);
	while (out->len > 0 &&
	    (listed == NULL || chain_compare(apex, owner_blob(out), listed->owner) < 0)) {
		if (!old_zone_has(old_zone, owner_blob(out)))
			return;
		const struct owner new = *out;
		chain_next(old_zone->version, apex, owner_blob(&new), false, out);
	}
	if (listed != NULL)
		owner_set(out, listed->owner);
}

/* Describe the name diff->sorted[i] as it was in the old zone.
 * @param next a buffer for the name to which out->next will point. */
static void
old_zone_describe(
    const struct old_zone *old_zone, size_t i, struct signed_name *out, struct owner *next)
{
	require(i < old_zone->diff->n_sorted);
	const struct diff_name *name = old_zone->diff->sorted[i];

	*out = (struct signed_name){ .owner = name->owner, .rrsets = name->before };
	if (name->before.len == 0)
		return;
	out->is_cut = occludes(name->owner, name->before);
	out->is_occluded = was_occluded(old_zone, name->owner);
	if (out->is_occluded)
		return;
	find_next(old_zone, i, out->is_cut, next);
	out->next = owner_blob(next);
}

/* A batch ends when it reaches any of these limits, so that it takes only some milliseconds. */
enum {
	BATCH_SIGNATURES = 512,
	BATCH_BYTES = 1024 * 1024,
	BATCH_NAMES = 8192, /* names examined, including skipped ones */
};

static uint32_t
ttl_of_nsec(const struct zone_soa *soa)
{
	return nsec_ttl(soa->ttl, (struct blob){ soa->rdata, soa->len });
}

void
signed_init(struct signed_xfr *xfr, const struct xfr_config *config, const struct zone_soa *soa)
{
	*xfr = (struct signed_xfr){ .version = config->version,
		.signer = config->signer,
		.zone = { .apex = config->apex,
		    .signing = *config->signing,
		    .serial = image_serial(config->version),
		    .nsec_ttl = ttl_of_nsec(soa) },
		.soa = *soa };
	arena_init(&xfr->arena);
	arena_init(&xfr->ahead_arena);
}

void
signed_fini(struct signed_xfr *xfr)
{
	/* Wait for the signer's threads, which may still be writing signatures into the arenas. */
	(void)signer_end(xfr->signer, &xfr->jobs);
	arena_fini(&xfr->ahead_arena);
	arena_fini(&xfr->arena);
}

bool
signed_since(struct signed_xfr *xfr, const struct diff *diff, uint32_t serial)
{
	const struct signing *old = &diff->signing;
	const struct signing *new = &xfr->zone.signing;

	xfr->old_soa = xfr->soa;
	(void)zone_soa_read(&xfr->old_soa, diff->apex_before);
	/* Two kinds of change affect names that the diff does not list. A new NSEC TTL affects all
	 * of them, so the transfer stays an AXFR. The regular renewal of signatures affects only
	 * some names, because it works on one hash bucket of names at a time. */
	if (ttl_of_nsec(&xfr->old_soa) != xfr->zone.nsec_ttl)
		return false;
	for (unsigned bucket = 0; bucket < SIGNING_ROUND; bucket++) {
		uint32_t signed_tick = rollover_turn(new, bucket);
		xfr->is_resigned[bucket] = signed_tick != rollover_turn(old, bucket) ||
		    memcmp(rollover_key(old, signed_tick)->public,
			rollover_key(new, signed_tick)->public, SIGNING_PUBLIC_LEN) != 0;
		xfr->n_resigned += xfr->is_resigned[bucket];
	}
	if (xfr->n_resigned >= SIGNING_ROUND / 2)
		return false;
	xfr->old_zone = (struct old_zone){ xfr->version, diff, xfr->zone };
	xfr->old_zone.zone.signing = *old;
	xfr->old_zone.zone.serial = serial;
	return true;
}

static bool
is_incremental(const struct signed_xfr *xfr)
{
	return xfr->old_zone.diff != NULL;
}

/* --- a pass */

/* Describe a name as it is in the current zone.
 * @param next a buffer for the name to which out->next will point. */
static void
describe(struct signed_xfr *xfr, struct blob owner, struct signed_name *out, struct owner *next)
{
	struct node node;

	image_get_served(xfr->version, owner, &xfr->arena, &node);
	*out = (struct signed_name){ .owner = owner,
		.rrsets = node_served(&xfr->arena, &node),
		.is_cut = chain_is_cut(xfr->version, owner),
		.is_occluded = chain_is_occluded(xfr->version, owner) };
	if (out->rrsets.len == 0 || out->is_occluded)
		return;
	chain_next(xfr->version, xfr->zone.apex, owner, out->is_cut, next);
	out->next = owner_blob(next);
}

/* Advance the walk by one name. @return whether the pass must examine that name. */
static bool
walk(struct signed_xfr *xfr)
{
	const struct blob apex = { .data = NULL };

	if (!xfr->has_walk_begun) {
		xfr->has_walk_begun = true;
		image_walk_begin(&xfr->walk, xfr->version, WALK_SERVED, apex, apex);
		xfr->has_walk_ended = is_incremental(xfr) && xfr->n_resigned == 0;
		return !is_incremental(xfr); /* in an IXFR, the diff lists the apex */
	}
	if (!image_walk_next(&xfr->walk)) {
		xfr->has_walk_ended = true;
		return false;
	}
	const struct blob owner = owner_blob(&xfr->walk.owner);
	if (!is_incremental(xfr))
		return true;
	if (xfr->is_resigned[rollover_bucket(owner)])
		return !old_zone_has(&xfr->old_zone, owner);
	/* This name's bucket was not re-signed. Names that share their first ROLLOVER_CELL bytes
	 * are in the same bucket, so skip all of them. */
	size_t len = 0;
	while (len < owner.len && len < ROLLOVER_CELL)
		len += 1u + owner.data[len];
	if (len >= ROLLOVER_CELL && len < OWNER_MAX) {
		struct owner after = xfr->walk.owner;
		owner_subtree_end(&after, len);
		image_walk_begin(&xfr->walk, xfr->version, WALK_SERVED, apex, owner_blob(&after));
	}
	return false;
}

/* Examine the next name of the pass. @return its records to be sent. */
static struct signed_record *
next_records(struct signed_xfr *xfr)
{
	struct signed_name before;
	struct signed_name now;
	struct owner nexts[2];

	if (is_incremental(xfr) && xfr->n_listed < xfr->old_zone.diff->n_sorted) {
		old_zone_describe(&xfr->old_zone, xfr->n_listed++, &before, &nexts[0]);
		describe(xfr, before.owner, &now, &nexts[1]);
	} else if (walk(xfr)) {
		const struct blob owner =
		    arena_copy_blob(&xfr->arena, owner_blob(&xfr->walk.owner));
		describe(xfr, owner, &now, &nexts[1]);
		before = now;
	} else {
		return NULL;
	}
	struct signed_record *new = signed_name_list(&xfr->arena, &xfr->zone, &now);
	if (!is_incremental(xfr))
		return new;
	struct signed_record *old = signed_name_list(&xfr->arena, &xfr->old_zone.zone, &before);
	return xfr->stage == SIGNED_REMOVED ? signed_name_subtract(old, new) :
					      signed_name_subtract(new, old);
}

/* Allocate the rdata of the n RRSIGs in a batch, and fill in all but the signatures.
 * @return the signing jobs that will write the signatures. */
static struct sign_batch
list_jobs(struct signed_xfr *xfr, struct signed_record *batch, size_t n)
{
	struct sign_job *jobs = arena_alloc(&xfr->arena, n * sizeof *jobs);
	struct sign_job *job = jobs;
	const struct signature_cache *cache = xfr->signer->cache;

	for (struct signed_record *record = batch; record != NULL; record = record->next) {
		if (record->key == NULL)
			continue;
		const struct blob front = rrsig_front(record->data, xfr->zone.apex);
		uint8_t *rdata = arena_alloc(&xfr->arena, front.len + RRSIG_SIGNATURE);
		memcpy(rdata, front.data, front.len);
		*job++ = (struct sign_job){
			.key = record->key, .data = record->data, .signature = rdata + front.len
		};
		record->data = (struct blob){ rdata, front.len + RRSIG_SIGNATURE };
	}
	/* Cache the signatures, because the next secondary needs the same ones. The exception is
	 * the AXFR of a large zone, whose signatures would only evict those that queries need. */
	bool should_cache =
	    is_incremental(xfr) || image_records(xfr->version) < cache->n_sets * SIGNATURE_WAYS / 2;
	return (struct sign_batch){ .jobs = jobs, .n = n, .should_cache = should_cache };
}

/* Advance the pipeline: start signing a new batch, which may be empty, and make the previous one
 * ready to send. @return false if signing has failed. */
static bool
advance(struct signed_xfr *xfr)
{
	struct signed_record *new = NULL;
	struct signed_record **end = &new;
	size_t n_signatures = 0;

	require(xfr->batch == NULL);
	arena_reset(&xfr->arena);
	for (unsigned n = 0; n < BATCH_NAMES && !xfr->has_walk_ended &&
	    n_signatures < BATCH_SIGNATURES && xfr->arena.total < BATCH_BYTES;
	    n++) {
		for (*end = next_records(xfr); *end != NULL; end = &(*end)->next)
			n_signatures += (*end)->key != NULL;
	}
	struct sign_batch jobs = list_jobs(xfr, new, n_signatures);
	signer_look_up(xfr->signer, &jobs);
	if (!signer_end(xfr->signer, &xfr->jobs))
		return false;
	const struct arena arena = xfr->ahead_arena;
	xfr->ahead_arena = xfr->arena;
	xfr->arena = arena;
	xfr->batch = xfr->ahead;
	xfr->ahead = new;
	xfr->jobs = jobs;
	signer_begin(xfr->signer, &xfr->jobs);
	return true;
}

/* Continue the pass. @return FILL_DONE at its end. */
static enum fill
fill_pass(struct signed_xfr *xfr, struct pack *pack)
{
	if (xfr->batch == NULL && !advance(xfr))
		return FILL_FAILED;
	for (; xfr->batch != NULL; xfr->batch = xfr->batch->next) {
		const struct signed_record *record = xfr->batch;
		if (!pack_record(pack, record->owner, record->type, record->ttl, record->data))
			return pack->n_records > 0 ? FILL_FULL : FILL_FAILED;
	}
	if (!xfr->has_walk_ended || xfr->ahead != NULL)
		return FILL_LATER;
	xfr->n_listed = 0;
	xfr->has_walk_begun = false;
	xfr->has_walk_ended = false;
	return FILL_DONE;
}

/* Write the records of the current stage. @return FILL_DONE once all of them are written. */
static enum fill
fill_stage(struct signed_xfr *xfr, struct pack *pack)
{
	if (xfr->stage == SIGNED_REMOVED || xfr->stage == SIGNED_ADDED)
		return fill_pass(xfr, pack);
	bool is_written;
	if (xfr->stage == SIGNED_OLD)
		is_written = pack_soa(pack, &xfr->old_soa, xfr->old_zone.zone.serial);
	else
		is_written = pack_soa(pack, &xfr->soa, xfr->zone.serial);
	return is_written ? FILL_DONE : FILL_FULL;
}

enum fill
signed_fill(struct signed_xfr *xfr, struct pack *pack)
{
	for (;;) {
		enum fill filled = fill_stage(xfr, pack);
		if (filled != FILL_DONE || xfr->stage == SIGNED_END)
			return filled;
		if (xfr->stage == SIGNED_BEGIN && !is_incremental(xfr))
			xfr->stage = SIGNED_ADDED;
		else
			xfr->stage++;
	}
}
