/*
 * The earlier records of changed names go into a small image of their own, the
 * overlay. A name that had none gets an empty template there. The earlier state
 * is the overlay, and the version wherever the overlay has nothing.
 *
 * The comparison descends both states at once, each with its inheritance
 * (inheritance.h). It enters a prefix only if the overlay has something there,
 * or if the two heritages differ. It compares a prefix and its '*' on the way
 * back up, because only then is it known whether anything was below them.
 */
#include "zone/rewind.h"

#include "base/check.h"
#include "dns/tn.h"
#include "zone/decimal.h"
#include "zone/inheritance.h"
#include "zone/place.h"
#include "zone/region_layout.h"
#include "zone/trie.h"

#include <stdlib.h>
#include <string.h>

enum { STEPS_MAX = 4096 }; /* between two pauses; a name takes about four */

enum side { BEFORE, AFTER, SIDES };

/* What is compared next at a prefix. */
enum stage {
	STAGE_TRIE,
	STAGE_DIGITS,
	STAGE_ASTERISK,
	STAGE_NUMBER,
	STAGE_DONE
};

/* A prefix in one of the two states. */
struct prefix {
	struct written written;
	struct inheritance around;
	struct inheritance inner;
	bool has_child; /* before: as far as the comparison has come */
};

struct level {
	const struct decimal *node;         /* of the version, or NULL */
	const struct decimal *overlay_node; /* the same in the overlay */
	struct prefix sides[SIDES];
	enum stage stage;
	const struct leaf *leaf; /* the next one in the overlay's trie */
	unsigned digits;         /* bit d: it is still to be entered */
};

struct rewind {
	const struct image_version *version;
	struct image *overlay; /* its candidate stays open */
	uint32_t holder;       /* as in struct template; 0: any */
	bool is_comparing;
	unsigned n_steps;
	struct tn tn; /* the current prefix */
	struct image_node nodes[SIDES];
	struct level levels[TN_DIGITS_MAX + 1];
};

struct rewind *
rewind_create(const struct image_version *version, size_t cap,
    const char *holder)
{
	/* malloc: pages that the overlay does not touch take no memory */
	struct rewind *rewind = malloc(sizeof *rewind + cap);

	if (rewind == NULL)
		return NULL;
	*rewind = (struct rewind){ .version = version };
	if (holder != NULL)
		memcpy(&rewind->holder, holder, OCN_LEN);
	if (image_create(&rewind->overlay, rewind + 1, cap) != OK) {
		free(rewind);
		return NULL;
	}
	image_begin(rewind->overlay);
	return rewind;
}

void
rewind_destroy(struct rewind *rewind)
{
	if (rewind != NULL)
		image_destroy(rewind->overlay);
	free(rewind);
}

size_t
rewind_bytes(const struct rewind *rewind)
{
	return image_usage(rewind->overlay).reserved;
}

/* The earlier data of a name. @param ref in the overlay. */
static struct image_data
data_before(const struct rewind *rewind, uint32_t ref, struct image_data now)
{
	if (ref == 0)
		return now;
	struct image_data data;
	data.template = data_template((const uint8_t *)rewind->overlay, ref,
	    &data.values);
	return data.template->n_rrsets > 0 ? data : (struct image_data){ 0 };
}

static struct image_data
place_before(const struct rewind *rewind, const struct place *place)
{
	return data_before(rewind,
	    place_data(image_candidate(rewind->overlay), place),
	    data_at(version_base(rewind->version),
		place_data(rewind->version, place)));
}

/* --- taking changes back */

static enum status
take_back(struct rewind *rewind, const struct name_change *change)
{
	struct arena *scratch = &rewind->overlay->scratch;
	struct place place;
	struct blob rrsets;

	arena_reset(scratch);
	place_of(&place, change->owner);
	if (rrsets_patch(scratch, &rrsets,
		data_expand(place_before(rewind, &place), place.tn, scratch),
		change->added, change->removed) != OK)
		return ERR_DIVERGED;
	return image_put(rewind->overlay, &place, rrsets);
}

enum status
rewind_change(struct rewind *rewind, const struct name_change *change)
{
	struct blob value;
	struct owner asterisk;

	require(!rewind->is_comparing);
	enum status status = take_back(rewind, change);
	if (status != OK || !owner_is_at_or_below(change->owner, pool_top))
		return status;
	const struct name_class class = name_classify(change->owner);
	if (class.kind != NAME_POOL ||
	    (!attribute_in(change->removed, ATTRIBUTE_DIGITS, &value) &&
		!attribute_in(change->added, ATTRIBUTE_DIGITS, &value)))
		return OK;
	/* The pool's digits= affects all below its prefix. An entry there leads
	 * the comparison to it. */
	asterisk.len = (uint8_t)e164_name_write(asterisk.bytes, class.tn);
	ensure(owner_push(&asterisk, "*", 1) == OK);
	return take_back(rewind,
	    &(struct name_change){ .owner = owner_blob(&asterisk) });
}

/* --- comparing */

/* Whether the stacks of the two states have the same records in a range. */
static bool
is_same_range(const struct rewind *rewind, struct inheritance before,
    struct inheritance after)
{
	const size_t n = (size_t)(after.end - after.first);

	return (size_t)(before.end - before.first) == n &&
	    memcmp(rewind->nodes[BEFORE].data + before.first,
		rewind->nodes[AFTER].data + after.first,
		n * sizeof(struct image_data)) == 0;
}

/* Whether the names below a prefix inherit the same in both states. */
static bool
is_same_below(const struct rewind *rewind, const struct level *level)
{
	const struct prefix *a = &level->sides[BEFORE];
	const struct prefix *b = &level->sides[AFTER];

	return is_same_range(rewind, a->inner, b->inner) &&
	    a->inner.holder == b->inner.holder &&
	    a->inner.is_cut == b->inner.is_cut &&
	    a->written.digits.min == b->written.digits.min &&
	    a->written.digits.max == b->written.digits.max;
}

/* Whether a trie of the version has a name that no change has touched. */
static bool
has_unchanged(const struct rewind *rewind, uint32_t trie, uint32_t changed)
{
	const uint8_t *base = version_base(rewind->version);
	const struct leaf *leaf = trie_next(base, trie,
	    (struct blob){ .data = NULL });

	while (leaf != NULL &&
	    trie_get((const uint8_t *)rewind->overlay, changed,
		leaf_key(leaf)) != NULL)
		leaf = trie_next(base, trie, leaf_key(leaf));
	return leaf != NULL;
}

/* Read what is below the current prefix, and list what is to be compared. */
static void
open_level(struct rewind *rewind, struct level *level)
{
	const struct tn tn = rewind->tn;
	const unsigned n = tn_count(tn);
	struct prefix *before = &level->sides[BEFORE];
	struct prefix *after = &level->sides[AFTER];

	after->written.block = data_at(version_base(rewind->version),
	    prefix_get(level->node, GROUP_WILDCARDS, tn, n));
	before->written.block = data_before(rewind,
	    prefix_get(level->overlay_node, GROUP_WILDCARDS, tn, n),
	    after->written.block);
	for (enum side side = 0; side < SIDES; side++) {
		struct prefix *prefix = &level->sides[side];
		prefix->inner = inheritance_asterisk(prefix->around,
		    &rewind->nodes[side], &prefix->written, n);
	}
	const unsigned digits = prefix_digits(level->node, tn, n);
	const uint32_t trie = prefix_get(level->node, GROUP_TRIES, tn, n);
	const uint32_t changed = prefix_get(level->overlay_node, GROUP_TRIES,
	    tn, n);
	level->stage = STAGE_TRIE;
	level->leaf = trie_next((const uint8_t *)rewind->overlay, changed,
	    (struct blob){ .data = NULL });
	level->digits = prefix_digits(level->overlay_node, tn, n);
	if (!is_same_below(rewind, level))
		level->digits |= digits;
	after->has_child = after->written.block.template != NULL ||
	    digits != 0 || trie != 0;
	before->has_child = before->written.block.template != NULL ||
	    (digits & ~level->digits) != 0 ||
	    has_unchanged(rewind, trie, changed);
}

/* Go down to the prefix that is one digit longer. */
static void
descend(struct rewind *rewind, unsigned digit)
{
	const uint8_t *base = version_base(rewind->version);
	const struct image_version *overlay = image_candidate(rewind->overlay);
	const struct level *above = &rewind->levels[tn_count(rewind->tn)];

	ensure(tn_push(&rewind->tn, digit));
	const struct tn tn = rewind->tn;
	const unsigned n = tn_count(tn);
	struct level *level = &rewind->levels[n];
	struct written *before = &level->sides[BEFORE].written;
	struct written *after = &level->sides[AFTER].written;
	level->node = prefix_node(base, above->node, tn, n);
	level->overlay_node = prefix_node(version_base(overlay),
	    above->overlay_node, tn, n);
	after->number = data_at(base, prefix_number(above->node, tn, n));
	before->number = data_before(rewind,
	    prefix_number(above->overlay_node, tn, n), after->number);
	for (enum side side = 0; side < SIDES; side++) {
		level->sides[side].around = above->sides[side].inner;
		level->sides[side].written.digits = above->sides[side]
							.written.digits;
	}
	if (((rewind->version->pool_lengths | overlay->pool_lengths) >> n &
		1) != 0) {
		const struct owner pool = pool_owner(tn);
		struct place place;
		place_of(&place, owner_blob(&pool));
		pool_digits_set(&before->digits, place_before(rewind, &place));
		pool_digits_set(&after->digits,
		    place_pool(rewind->version, tn));
	}
	open_level(rewind, level);
}

static bool
exists(const struct prefix *prefix)
{
	return prefix->has_child || prefix->written.number.template != NULL;
}

/* Let the nodes show the current prefix, or its '*', in both states. */
static void
show_prefix(struct rewind *rewind, const struct level *level, bool is_asterisk)
{
	const unsigned n = tn_count(rewind->tn);

	for (enum side side = 0; side < SIDES; side++) {
		const struct prefix *prefix = &level->sides[side];
		struct image_node *node = &rewind->nodes[side];
		if (!exists(prefix))
			node->first = node->end;
		else if (is_asterisk)
			(void)inheritance_asterisk(prefix->around, node,
			    &prefix->written, n);
		else
			(void)inheritance_number(prefix->around, node,
			    &prefix->written, n);
	}
}

/* Let the nodes show the next changed name with other labels than digits. */
static struct blob
show_leaf(struct rewind *rewind, struct level *level)
{
	const uint8_t *base = version_base(rewind->version);
	const unsigned n = tn_count(rewind->tn);
	const struct blob key = leaf_key(level->leaf);
	const struct leaf *now = trie_get(base,
	    prefix_get(level->node, GROUP_TRIES, rewind->tn, n), key);
	struct image_data data[SIDES];

	data[AFTER] = data_at(base, now != NULL ? now->data : 0);
	data[BEFORE] = data_before(rewind, level->leaf->data, data[AFTER]);
	for (enum side side = 0; side < SIDES; side++) {
		struct image_node *node = &rewind->nodes[side];
		node->first = node->end;
		if (data[side].template == NULL)
			continue;
		inheritance_alone(level->sides[side].inner, node, data[side]);
		level->sides[side].has_child = true;
	}
	level->leaf = trie_next((const uint8_t *)rewind->overlay,
	    prefix_get(level->overlay_node, GROUP_TRIES, rewind->tn, n), key);
	return key;
}

/* Whether the caller wants the name that the nodes show. */
static bool
is_wanted(const struct rewind *rewind)
{
	struct inheritance ranges[SIDES] = { { 0 } };
	bool is_held = rewind->holder == 0;

	for (enum side side = 0; side < SIDES; side++) {
		const struct image_node *node = &rewind->nodes[side];
		ranges[side].first = node->first;
		ranges[side].end = node->end;
		if (node->first < node->end && !node->is_derived &&
		    node->data[node->end - 1].template->holder ==
			rewind->holder)
			is_held = true;
	}
	/* a block may have the very records that its name derived before */
	return is_held &&
	    (!is_same_range(rewind, ranges[BEFORE], ranges[AFTER]) ||
		(ranges[AFTER].first < ranges[AFTER].end &&
		    rewind->nodes[BEFORE].is_derived !=
			rewind->nodes[AFTER].is_derived));
}

/*
 * Do one step of the comparison.
 * @param rest out: the labels below the current prefix of the name shown.
 * @return whether the nodes show a name.
 */
static bool
step(struct rewind *rewind, struct blob *rest)
{
	const unsigned n = tn_count(rewind->tn);
	struct level *level = &rewind->levels[n];

	switch (level->stage) {
	case STAGE_TRIE:
		if (level->leaf == NULL)
			break;
		*rest = show_leaf(rewind, level);
		return true;
	case STAGE_DIGITS:
		if (level->digits == 0)
			break;
		descend(rewind, (unsigned)__builtin_ctz(level->digits));
		level->digits &= level->digits - 1;
		return false;
	case STAGE_ASTERISK:
	case STAGE_NUMBER:
		*rest = blob_of_text(level->stage == STAGE_ASTERISK ? "\1*" :
								      "");
		show_prefix(rewind, level, rest->len > 0);
		level->stage++;
		return true;
	case STAGE_DONE:
		level[-1].sides[BEFORE].has_child |=
		    exists(&level->sides[BEFORE]);
		rewind->tn = tn_prefix(rewind->tn, n - 1);
		return false;
	}
	level->stage++;
	return false;
}

/* Begin the comparison at the apex, which passes nothing on. */
static void
begin(struct rewind *rewind)
{
	const struct image_version *overlay = image_candidate(rewind->overlay);
	struct level *level = &rewind->levels[0];
	struct written *after = &level->sides[AFTER].written;

	rewind->is_comparing = true;
	level->node = place_node(rewind->version, rewind->tn, 0);
	level->overlay_node = place_node(overlay, rewind->tn, 0);
	open_level(rewind, level);
	after->number = data_at(version_base(rewind->version),
	    rewind->version->apex);
	level->sides[BEFORE].written.number = data_before(rewind, overlay->apex,
	    after->number);
}

enum rewind_result
rewind_next(struct rewind *rewind, struct arena *arena, struct rewind_name *out)
{
	struct blob rest;

	if (!rewind->is_comparing)
		begin(rewind);
	while (++rewind->n_steps % STEPS_MAX != 0) {
		if (rewind->levels[0].stage == STAGE_DONE)
			return REWIND_END;
		if (!step(rewind, &rest) || !is_wanted(rewind))
			continue;
		size_t len = e164_name_write(out->owner.bytes, rewind->tn);
		memcpy(out->owner.bytes + len, rest.data, rest.len);
		out->owner.len = (uint8_t)(len + rest.len);
		rewind->nodes[BEFORE].tn = rewind->tn;
		rewind->nodes[AFTER].tn = rewind->tn;
		image_node_read(&rewind->nodes[BEFORE], arena, &out->before);
		image_node_read(&rewind->nodes[AFTER], arena, &out->after);
		return REWIND_FOUND;
	}
	return REWIND_PAUSE;
}
