/* Makes the transfers of signed.h. */
#include "nameserver/xfr/signed.h"

#include "base/check.h"
#include "model/rollover_schedule.h"
#include "zone/chain.h"
#include "zone/nsec.h"

/* Finds the earlier zone cuts and next names among the listed names. */

/* Whether a name with these records hides those below it. */
static bool
hides(struct blob owner, struct blob rrsets)
{
	return rrsets_have_cut(rrsets) && chain_may_hide(owner);
}

static const struct diff_name *
find(const struct earlier *earlier, struct blob owner)
{
	size_t low = 0;
	size_t high = earlier->diff->n_sorted;

	while (low < high) {
		size_t middle = low + (high - low) / 2;
		int order = chain_compare(earlier->zone.apex,
		    earlier->diff->sorted[middle]->owner, owner);
		if (order == 0)
			return earlier->diff->sorted[middle];
		if (order < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return NULL;
}

bool
earlier_has(const struct earlier *earlier, struct blob owner)
{
	return find(earlier, owner) != NULL;
}

static bool
was_hidden(const struct earlier *earlier, struct blob owner)
{
	const size_t prefix_len = owner.len -
	    owner_below_apex(owner, earlier->zone.apex->n_digits).len;

	if (!earlier->diff->has_other_cuts || owner.len == 0)
		return chain_is_hidden(earlier->version, owner);
	for (owner = owner_parent(owner); owner.len > prefix_len;
	     owner = owner_parent(owner)) {
		const struct diff_name *above = find(earlier, owner);
		if (above != NULL ? hides(owner, above->before) :
				    chain_is_cut(earlier->version, owner))
			return true;
	}
	return false;
}

/* The next name was the next listed one that existed, or one before that in the
 * version that is not listed. */
static void
find_next(const struct earlier *earlier, size_t i, bool is_cut,
    struct owner *out)
{
	const struct dname *apex = earlier->zone.apex;
	const struct blob owner = earlier->diff->sorted[i]->owner;
	const struct diff_name *listed = NULL;
	struct blob last_new = owner;

	while (listed == NULL && ++i < earlier->diff->n_sorted) {
		const struct diff_name *name = earlier->diff->sorted[i];
		if (name->before.len > 0 &&
		    !(is_cut && owner_is_at_or_below(name->owner, owner)))
			listed = name;
		else if (name->after.len > 0)
			last_new = name->owner;
	}
	/* The name before each new one is listed, so no other lies between. */
	if (is_cut || earlier->diff->has_other_cuts ||
	    chain_is_hidden(earlier->version, last_new))
		last_new = owner;
	chain_next(earlier->version, apex, last_new, is_cut, out);
	while (out->len > 0 &&
	    (listed == NULL ||
		chain_compare(apex, owner_blob(out), listed->owner) < 0)) {
		if (!earlier_has(earlier, owner_blob(out)))
			return;
		const struct owner new = *out;
		chain_next(earlier->version, apex, owner_blob(&new), false,
		    out);
	}
	if (listed != NULL)
		owner_set(out, listed->owner);
}

void
earlier_describe(const struct earlier *earlier, size_t i,
    struct signed_name *out, struct owner *next)
{
	require(i < earlier->diff->n_sorted);
	const struct diff_name *name = earlier->diff->sorted[i];

	*out = (struct signed_name){ .owner = name->owner,
		.rrsets = name->before };
	if (name->before.len == 0)
		return;
	out->is_cut = hides(name->owner, name->before);
	out->is_hidden = was_hidden(earlier, name->owner);
	if (out->is_hidden)
		return;
	find_next(earlier, i, out->is_cut, next);
	out->next = owner_blob(next);
}

/* A batch ends at the first of these limits: some milliseconds of work. */
enum {
	BATCH_SIGNATURES = 512,
	BATCH_BYTES = 1024 * 1024,
	BATCH_LOOKS = 8192, /* at names, also at those that are passed */
};

static uint32_t
ttl_of_nsec(const struct zone_soa *soa)
{
	return nsec_ttl(soa->ttl, (struct blob){ soa->rdata, soa->len });
}

void
signed_init(struct signed_xfr *xfr, const struct xfr_config *config,
    const struct zone_soa *soa)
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
	/* other threads may still write signatures */
	(void)signer_end(xfr->signer, &xfr->jobs);
	arena_fini(&xfr->ahead_arena);
	arena_fini(&xfr->arena);
}

bool
signed_since(struct signed_xfr *xfr, const struct diff *diff, uint32_t serial)
{
	const struct signing *old = &diff->signing;
	const struct signing *new = &xfr->zone.signing;

	xfr->earlier_soa = xfr->soa;
	(void)zone_soa_read(&xfr->earlier_soa, diff->apex_before);
	/* what differs at all names: the TTL of NSEC, the turns of buckets */
	if (ttl_of_nsec(&xfr->earlier_soa) != xfr->zone.nsec_ttl)
		return false;
	for (unsigned bucket = 0; bucket < SIGNING_ROUND; bucket++) {
		uint32_t turn = rollover_turn(new, bucket);
		xfr->is_turned[bucket] = turn != rollover_turn(old, bucket) ||
		    memcmp(rollover_key(old, turn)->public,
			rollover_key(new, turn)->public,
			SIGNING_PUBLIC_LEN) != 0;
		xfr->n_turned += xfr->is_turned[bucket];
	}
	if (xfr->n_turned >= SIGNING_ROUND / 2)
		return false;
	xfr->earlier = (struct earlier){ xfr->version, diff, xfr->zone };
	xfr->earlier.zone.signing = *old;
	xfr->earlier.zone.serial = serial;
	return true;
}

static bool
is_incremental(const struct signed_xfr *xfr)
{
	return xfr->earlier.diff != NULL;
}

/* --- a pass */

/* Describe a name as the version has it. @param next space for out->next. */
static void
describe(struct signed_xfr *xfr, struct blob owner, struct signed_name *out,
    struct owner *next)
{
	struct node node;

	image_get_served(xfr->version, owner, &xfr->arena, &node);
	*out = (struct signed_name){ .owner = owner,
		.rrsets = node_served(&xfr->arena, &node),
		.is_cut = chain_is_cut(xfr->version, owner),
		.is_hidden = chain_is_hidden(xfr->version, owner) };
	if (out->rrsets.len == 0 || out->is_hidden)
		return;
	chain_next(xfr->version, xfr->zone.apex, owner, out->is_cut, next);
	out->next = owner_blob(next);
}

/* Move the walk on by one look. @return true: it is at a name of the pass. */
static bool
walk(struct signed_xfr *xfr)
{
	const struct blob apex = { .data = NULL };

	if (!xfr->is_walking) {
		xfr->is_walking = true;
		image_walk_begin(&xfr->walk, xfr->version, WALK_SERVED, apex,
		    apex);
		xfr->is_walked = is_incremental(xfr) && xfr->n_turned == 0;
		return !is_incremental(xfr); /* else the apex is listed */
	}
	if (!image_walk_next(&xfr->walk)) {
		xfr->is_walked = true;
		return false;
	}
	const struct blob owner = owner_blob(&xfr->walk.owner);
	if (!is_incremental(xfr))
		return true;
	if (xfr->is_turned[rollover_bucket(owner)])
		return !earlier_has(&xfr->earlier, owner);
	/* all below the label in which the cell ends have the same bucket */
	size_t len = 0;
	while (len < owner.len && len < ROLLOVER_CELL)
		len += 1u + owner.data[len];
	if (len >= ROLLOVER_CELL && len < OWNER_MAX) {
		struct owner after = xfr->walk.owner;
		owner_pass(&after, len);
		image_walk_begin(&xfr->walk, xfr->version, WALK_SERVED, apex,
		    owner_blob(&after));
	}
	return false;
}

/* Look at the next name of the pass. @return its records to be sent. */
static struct signed_record *
look(struct signed_xfr *xfr)
{
	struct signed_name before;
	struct signed_name now;
	struct owner nexts[2];

	if (is_incremental(xfr) &&
	    xfr->n_listed < xfr->earlier.diff->n_sorted) {
		earlier_describe(&xfr->earlier, xfr->n_listed++, &before,
		    &nexts[0]);
		describe(xfr, before.owner, &now, &nexts[1]);
	} else if (walk(xfr)) {
		const struct blob owner = arena_copy_blob(&xfr->arena,
		    owner_blob(&xfr->walk.owner));
		describe(xfr, owner, &now, &nexts[1]);
		before = now;
	} else {
		return NULL;
	}
	struct signed_record *new = signed_name_list(&xfr->arena, &xfr->zone,
	    &now);
	if (!is_incremental(xfr))
		return new;
	struct signed_record *old = signed_name_list(&xfr->arena,
	    &xfr->earlier.zone, &before);
	return xfr->stage == SIGNED_REMOVED ? signed_name_subtract(old, new) :
					      signed_name_subtract(new, old);
}

/* Give the n RRSIGs of a batch their rdata. @return jobs that complete it. */
static struct sign_batch
list_jobs(struct signed_xfr *xfr, struct signed_record *batch, size_t n)
{
	struct sign_job *jobs = arena_alloc(&xfr->arena, n * sizeof *jobs);
	struct sign_job *job = jobs;
	const struct signature_cache *cache = xfr->signer->cache;

	for (struct signed_record *record = batch; record != NULL;
	     record = record->next) {
		if (record->key == NULL)
			continue;
		const struct blob front = rrsig_front(record->data,
		    xfr->zone.apex);
		uint8_t *rdata = arena_alloc(&xfr->arena,
		    front.len + RRSIG_SIGNATURE);
		memcpy(rdata, front.data, front.len);
		*job++ = (struct sign_job){ .key = record->key,
			.data = record->data,
			.signature = rdata + front.len };
		record->data = (struct blob){ rdata,
			front.len + RRSIG_SIGNATURE };
	}
	/* The next secondary wants the same signatures. But those of a large
	 * zone would only drive out the ones that queries need. */
	bool keeps = is_incremental(xfr) ||
	    image_records(xfr->version) < cache->n_sets * SIGNATURE_WAYS / 2;
	return (struct sign_batch){ .jobs = jobs, .n = n, .keeps = keeps };
}

/* Make a batch, which may be empty. It goes ahead, and the one that was ahead
 * is ready to be sent. @return false: a signature cannot be made. */
static bool
advance(struct signed_xfr *xfr)
{
	struct signed_record *new = NULL;
	struct signed_record **end = &new;
	size_t n_signatures = 0;

	require(xfr->batch == NULL);
	arena_reset(&xfr->arena);
	for (unsigned n = 0; n < BATCH_LOOKS && !xfr->is_walked &&
	     n_signatures < BATCH_SIGNATURES && xfr->arena.total < BATCH_BYTES;
	     n++) {
		for (*end = look(xfr); *end != NULL; end = &(*end)->next)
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

/* Go on with the pass. @return FILL_DONE at its end. */
static enum fill
fill_pass(struct signed_xfr *xfr, struct pack *pack)
{
	if (xfr->batch == NULL && !advance(xfr))
		return FILL_FAILED;
	for (; xfr->batch != NULL; xfr->batch = xfr->batch->next) {
		const struct signed_record *record = xfr->batch;
		if (!pack_record(pack, record->owner, record->type, record->ttl,
			record->data))
			return pack->n_records > 0 ? FILL_FULL : FILL_FAILED;
	}
	if (!xfr->is_walked || xfr->ahead != NULL)
		return FILL_LATER;
	xfr->n_listed = 0;
	xfr->is_walking = false;
	xfr->is_walked = false;
	return FILL_DONE;
}

/* Write the records of the stage. @return FILL_DONE if that is all of them. */
static enum fill
fill_stage(struct signed_xfr *xfr, struct pack *pack)
{
	if (xfr->stage == SIGNED_REMOVED || xfr->stage == SIGNED_ADDED)
		return fill_pass(xfr, pack);
	bool is_written = xfr->stage == SIGNED_OLD ?
	    pack_soa(pack, &xfr->earlier_soa, xfr->earlier.zone.serial) :
	    pack_soa(pack, &xfr->soa, xfr->zone.serial);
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
