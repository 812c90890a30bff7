/*
 * Maintains and reads the tallies, which count the numbers of each carrier and of each range
 * (tally.h). A range is a pool or an allocated block. Changes go to the candidate, the unpublished
 * next version of the image (image.h).
 *
 * How a number counts depends only on its own records and on the names at its prefixes. So before a
 * name changes, the numbers at and below its prefix are subtracted from their tallies, and
 * afterwards they are added again. That is usually one number. Blocks further down are skipped,
 * because nothing outside a block affects how its numbers count.
 */
#include "zone/tally.h"

#include "base/check.h"
#include "model/numbering.h"
#include "zone/position.h"
#include "zone/trie.h"

#include <string.h>

enum {
	MARK_POOL = '!',
	MARK_BLOCK = '*',
	MARK_CARRIER = 'c',
	KEY_MAX = 1 + OCN_MAX, /* bytes */
	/* A range has this in place of a reference to its tally until its first number is counted.
	 * Most blocks of a country never have a number, and so need no memory for a tally. */
	NO_TALLY = 1,
};
_Static_assert((int)KEY_MAX > (int)TN_DIGITS_MAX, "a range's key fits");

/* Where a prefix lies in the numbering plan: in which range and block, and whether a shorter name
 * already takes up its space (enum tally_cover). This decides how the numbers below it count. */
struct place {
	struct tn range; /* the innermost range; empty if there is none */
	bool is_block;
	const struct template *block; /* the innermost block, or NULL */
	enum tally_cover cover;
	struct tn block_prefix;
	struct tn outer;              /* the range around `range` */
	enum tally_cover outer_cover; /* the cover of `range` in `outer` */
};

/* A depth-first pass over the numbers at and below a prefix. */
struct pass {
	const struct image_version *version;
	bool enters_blocks;
	void (*visit)(void *arg, const struct place *place, unsigned digits,
	    const struct template *number); /* may be NULL */
	void *arg;
};

static struct blob
range_key(char out[KEY_MAX], struct tn prefix, bool is_block)
{
	const size_t len = tn_digits(out, prefix);

	out[len] = is_block ? MARK_BLOCK : MARK_POOL;
	return (struct blob){ (const uint8_t *)out, len + 1 };
}

static struct blob
carrier_key(char out[KEY_MAX], struct blob ocn)
{
	require(ocn.len <= OCN_MAX);
	out[0] = MARK_CARRIER;
	memcpy(out + 1, ocn.data, ocn.len);
	return (struct blob){ (const uint8_t *)out, 1 + ocn.len };
}

static size_t
tally_len(struct blob key)
{
	return key.data[key.len - 1] == MARK_POOL ? sizeof(struct pool_tally) :
						    sizeof(struct tally);
}

static inline const struct leaf *
find_pool(const struct image_version *version, struct tn tn, unsigned n)
{
	char key[KEY_MAX];

	if ((version->pool_lengths >> n & 1) == 0)
		return NULL;
	return trie_get(
	    version_base(version), version->tallies, range_key(key, tn_prefix(tn, n), false));
}

/* Return the template of a name that matters for the tallies: a number that is not an extension, or
 * a block that is an allocation. For any other data, return NULL. */
static inline const struct template *
counted_template(const uint8_t *base, uint32_t data, bool is_block)
{
	const struct template *template = data_at(base, data).template;

	if (template == NULL || (template->flags & TEMPLATE_IS_EXTENSION) != 0)
		return NULL;
	if (is_block && (template->flags & TEMPLATE_IS_ALLOCATION) == 0)
		return NULL;
	return template;
}

/* --- passes */

/* Make the range at a prefix the innermost one of a place.
 * @param block the template of the block, or NULL if the range is a pool. */
static void
enter_range(struct place *place, struct tn prefix, const struct template *block)
{
	place->outer = place->range;
	place->outer_cover = place->cover;
	place->range = prefix;
	place->cover = COVER_NONE;
	place->is_block = block != NULL;
	if (block != NULL) {
		place->block = block;
		place->block_prefix = prefix;
	}
}

/*
 * Go down one digit, to the first n digits of tn. Update the place, and visit the number there if
 * there is one.
 * @param node in: the node of the prefix of n - 1 digits; out: that of n digits (position.h).
 */
static void
step(const struct pass *pass, struct place *place, const struct digit_node **node, struct tn tn,
    unsigned n)
{
	const uint8_t *base = version_base(pass->version);
	const struct template *number = counted_template(base, prefix_number(*node, tn, n), false);

	*node = prefix_node(base, *node, tn, n);
	const struct template *block =
	    counted_template(base, prefix_get(*node, GROUP_WILDCARDS, tn, n), true);
	const bool has_prefix = block != NULL &&
	    lengths_enclose_prefix(
		(struct digits_range){ block->min, block->max }, tn_prefix(tn, n));

	if (find_pool(pass->version, tn, n) != NULL)
		enter_range(place, tn_prefix(tn, n), NULL);
	if (has_prefix)
		enter_range(place, tn_prefix(tn, n), block);
	/* Inside a block, a name without a holder is just one of the block's unassigned numbers,
	 * and does not count. */
	if (number != NULL && (number->holder != 0 || place->block == NULL)) {
		if (pass->visit != NULL)
			pass->visit(pass->arg, place, n, number);
		if (place->cover == COVER_NONE)
			place->cover = number->holder != 0 ? COVER_NUMBER : COVER_AUTHORITY;
	}
	if (block != NULL && !has_prefix)
		enter_range(place, tn_prefix(tn, n), block);
}

/* Find the place that applies below the first n digits of tn. @return the node of that prefix. */
static const struct digit_node *
find_place(struct place *out, const struct image_version *version, struct tn tn, unsigned n)
{
	const struct pass pass = { .version = version };
	const struct digit_node *node = position_node(version, tn, 0);

	*out = (struct place){ .block = NULL };
	for (unsigned i = 1; i <= n; i++)
		step(&pass, out, &node, tn, i);
	return node;
}

/*
 * Visit the numbers at and below tn, depth first.
 * @param place, node the place and the digit node of tn without its last digit.
 * @param enters_block whether to go on below tn if a block is there. For blocks further down,
 * pass->enters_blocks decides.
 */
static void
pass_from(const struct pass *pass, struct place place, const struct digit_node *node, struct tn tn,
    bool enters_block)
{
	const unsigned n = tn_count(tn);

	step(pass, &place, &node, tn, n);
	if (place.is_block && tn_count(place.range) == n && !enters_block)
		return;
	for (unsigned digits = prefix_digits(node, tn, n); digits != 0; digits &= digits - 1) {
		struct tn longer = tn;
		ensure(tn_push(&longer, (unsigned)__builtin_ctz(digits)));
		pass_from(pass, place, node, longer, pass->enters_blocks);
	}
}

/* Count a number that is assigned, aging or reserved. @param sign 1 or -1. */
static void
add_status(struct tally *tally, const struct place *place, const struct template *number, int sign)
{
	const char *block_holder = "";

	if (place->block != NULL)
		block_holder = template_holder(place->block);
	if (number->holder > TEMPLATE_NOBODY) {
		tally->n_assigned += (uint32_t)sign;
		if (numbering_is_ported(blob_of_text(template_holder(number)),
			blob_of_text(block_holder), (number->flags & TEMPLATE_OTHER_ORIGIN) != 0))
			tally->n_ported += (uint32_t)sign;
	} else if ((template_traits(number) & TRAIT_AGING) != 0) {
		tally->n_aging += (uint32_t)sign;
	} else {
		tally->n_reserved += (uint32_t)sign;
	}
}

/*
 * Count a name in the tally of its range.
 * @param tally if the range is a pool, this must be the first member of a pool_tally.
 * @param sign 1, or -1 to subtract the name.
 */
static void
add_to_range(struct tally *tally, const struct place *place, unsigned digits,
    const struct template *number, int sign)
{
	struct pool_tally *pool = (struct pool_tally *)tally;
	const uint64_t space = (uint64_t)sign * numbering_space(digits);

	if (number->holder != 0)
		add_status(tally, place, number, sign);
	if (place->cover != COVER_NONE)
		return;
	if (number->holder == 0) {
		ensure(!place->is_block);
		pool->authority_space += space;
		return;
	}
	tally->space += space;
	if (!place->is_block)
		pool->n_of_length[digits] += (uint32_t)sign;
}

/* --- changes */

struct update {
	struct image *image;
	int sign;
	/* The changed name is a pool, so the carriers' tallies cannot change. */
	bool is_pool;
	/* The range of the last number and its tally, cached because neighbors share them. */
	struct tn range;
	bool is_block;
	struct tally *tally;
	/* The same for its carrier, which template.usage identifies. */
	uint32_t usage;
	struct tally *carrier;
};

void
tally_enable(struct image *image)
{
	require(image_current(image)->names == 0 && image->candidate == 0);
	image->has_tallies = true;
}

/*
 * Return the tally at a key for modification. It is copied or created first, unless the candidate
 * has done so already.
 * @return NULL if the region is full.
 */
static struct tally *
own_tally(struct image *image, struct blob key)
{
	struct region *region = &image->region;
	struct image_version *version = region_at(region, image->candidate);
	const struct leaf *leaf = trie_get((const uint8_t *)image, version->tallies, key);
	const uint32_t old = leaf != NULL ? leaf->data : NO_TALLY;
	struct tally *tally = region_at(region, old);
	const size_t len = tally_len(key);

	if (old != NO_TALLY && tally->generation == region->generation)
		return tally;
	const uint32_t made = region->is_full ? 0 : region_alloc(region, len);
	if (made == 0 || trie_put(region, &version->tallies, key, made) != OK)
		return NULL;
	tally = memset(region_at(region, made), 0, len);
	if (old != NO_TALLY) {
		memcpy(tally, region_at(region, old), len);
		region_retire(region, old, len);
	}
	tally->generation = region->generation;
	return tally;
}

static void
update_number(void *arg, const struct place *place, unsigned digits, const struct template *number)
{
	struct update *update = arg;
	char key[KEY_MAX];

	if (place->range.packed != update->range.packed || place->is_block != update->is_block) {
		update->range = place->range;
		update->is_block = place->is_block;
		update->tally = NULL;
		if (tn_count(place->range) > 0)
			update->tally =
			    own_tally(update->image, range_key(key, place->range, place->is_block));
	}
	if (update->tally != NULL)
		add_to_range(update->tally, place, digits, number, update->sign);
	if (update->is_pool || number->holder <= TEMPLATE_NOBODY)
		return;
	if (number->usage != update->usage) {
		const struct blob ocn = blob_of_text(template_holder(number));
		update->usage = number->usage;
		update->carrier = own_tally(update->image, carrier_key(key, ocn));
	}
	if (update->carrier != NULL)
		add_status(update->carrier, place, number, update->sign);
}

/* Return the digits of a number, block or pool. The result is empty for any other name. */
static struct tn
prefix_at(const struct tree_position *pos)
{
	if (pos->kind == POSITION_SLOT)
		return pos->tn;
	if (pos->kind == POSITION_LEAF && pos->digits == 0) {
		const struct name_class class = name_classify(pos->rest);
		if (class.kind == NAME_POOL)
			return class.tn;
	}
	return (struct tn){ 0 };
}

static void
update_from(struct image *image, const struct tree_position *pos, int sign)
{
	const struct tn tn = prefix_at(pos);
	struct update update = {
		.image = image, .sign = sign, .is_pool = pos->kind == POSITION_LEAF
	};
	const struct pass pass = {
		.version = image_candidate(image), .visit = update_number, .arg = &update
	};
	struct place place;

	const struct digit_node *node = find_place(&place, pass.version, tn, tn_count(tn) - 1);
	/* If a number changes, also recount the block that has the same digits. The number may lie
	 * inside that block, and then takes up the space of all the block's other numbers. */
	pass_from(&pass, place, node, tn, !update.is_pool);
}

/* Add or remove the key of a range. Its numbers must have been subtracted already. */
static enum status
set_range(struct image *image, struct tn prefix, bool is_block, bool exists)
{
	struct region *region = &image->region;
	struct image_version *version = region_at(region, image->candidate);
	char space[KEY_MAX];
	const struct blob key = range_key(space, prefix, is_block);
	const struct leaf *leaf = trie_get((const uint8_t *)image, version->tallies, key);

	if (!is_block)
		version->pool_lengths |= 1u << tn_count(prefix);
	if (exists == (leaf != NULL))
		return OK;
	if (exists)
		return trie_put(region, &version->tallies, key, NO_TALLY);
	if (leaf->data != NO_TALLY)
		region_retire(region, leaf->data, tally_len(key));
	return trie_remove(region, &version->tallies, key);
}

static bool
is_counted_the_same(const struct template *a, const struct template *b)
{
	if (a == NULL || b == NULL)
		return a == b;
	return a->usage == b->usage && (a->holder == 0) == (b->holder == 0) && a->min == b->min &&
	    a->max == b->max && ((a->flags ^ b->flags) & TEMPLATE_OTHER_ORIGIN) == 0 &&
	    ((template_traits(a) ^ template_traits(b)) & TRAIT_AGING) == 0;
}

bool
tally_begin_change(
    struct image *image, const struct tree_position *pos, uint32_t before, uint32_t after)
{
	const uint8_t *base = (const uint8_t *)image;
	const bool is_block = is_asterisk(pos->rest);
	const struct tn prefix = prefix_at(pos);

	if (!image->has_tallies || tn_count(prefix) == 0)
		return false;
	if (pos->kind == POSITION_LEAF && before != 0 && after != 0)
		return false;
	if (pos->kind == POSITION_SLOT &&
	    is_counted_the_same(
		counted_template(base, before, is_block), counted_template(base, after, is_block)))
		return false;
	/* For a new number without longer prefixes below it, there is nothing to subtract. */
	const unsigned n = tn_count(prefix);
	if (before != 0 || pos->rest.len > 0 ||
	    prefix_digits(
		position_node(image_candidate(image), prefix, n / DIGIT_NODE_SPAN), prefix, n) != 0)
		update_from(image, pos, -1);
	return true;
}

void
tally_end_change(struct image *image, const struct tree_position *pos, uint32_t after)
{
	const bool is_block = is_asterisk(pos->rest);
	const struct tn prefix = prefix_at(pos);
	enum status status = OK;

	if (pos->kind == POSITION_LEAF)
		status = set_range(image, prefix, false, after != 0);
	else if (is_block)
		status = set_range(image, prefix, true,
		    counted_template((const uint8_t *)image, after, true) != NULL);
	if (status == OK)
		update_from(image, pos, 1);
}

/* --- reading */

static void
read_tally(struct pool_tally *out, const uint8_t *base, const struct leaf *leaf)
{
	if (leaf->data != NO_TALLY)
		memcpy(out, ref_at(base, leaf->data), tally_len(leaf_key(leaf)));
}

/*
 * Fill in the members of a range that describe the block and the range around it.
 * @return the digit node of the range's prefix if the range is a block. For a pool, it is the node
 * of that prefix without its last digit.
 */
static const struct digit_node *
locate(struct tally_range *range, struct place *place, const struct image_version *version)
{
	const unsigned n = tn_count(range->prefix);
	const struct digit_node *node =
	    find_place(place, version, range->prefix, range->is_block ? n : n - 1);

	if (!range->is_block)
		enter_range(place, range->prefix, NULL);
	ensure(place->is_block == range->is_block);
	range->outer = place->outer;
	range->cover = place->outer_cover;
	if (place->block != NULL) {
		range->block = place->block_prefix;
		range->holder = template_holder(place->block);
		range->digits = place->block->min;
	}
	return node;
}

bool
tally_next(const struct image_version *version, struct tally_range *range)
{
	const uint8_t *base = version_base(version);
	char key[KEY_MAX];
	struct place place;

	const struct leaf *leaf =
	    trie_next(base, version->tallies, range_key(key, range->prefix, range->is_block));
	if (leaf == NULL || leaf->key[0] == MARK_CARRIER)
		return false;
	const unsigned n = leaf->len - 1u;
	*range = (struct tally_range){ .is_block = leaf->key[n] == MARK_BLOCK };
	for (unsigned i = 0; i < n; i++)
		ensure(tn_push(&range->prefix, (unsigned)(leaf->key[i] - '0')));
	read_tally(&range->tally, base, leaf);
	(void)locate(range, &place, version);
	return true;
}

static void
count_in_prefix(
    void *arg, const struct place *place, unsigned digits, const struct template *number)
{
	struct tally_range *range = arg;

	if (!place->is_block && place->range.packed == range->prefix.packed)
		add_to_range(&range->tally.numbers, place, digits, number, 1);
}

void
tally_of_prefix(struct tally_range *out, const struct image_version *version, struct tn prefix)
{
	const struct pass pass = { version, false, count_in_prefix, out };
	const struct leaf *pool = find_pool(version, prefix, tn_count(prefix));
	struct place place;

	require(tn_count(prefix) > 0);
	*out = (struct tally_range){ .prefix = prefix };
	const struct digit_node *node = locate(out, &place, version);
	if (pool != NULL)
		read_tally(&out->tally, version_base(version), pool);
	else
		pass_from(&pass, place, node, prefix, false);
}

bool
tally_is_whole_zone(const struct image_version *version, struct tn prefix)
{
	const struct digit_node *node = position_node(version, prefix, 0);

	for (unsigned n = 0; n < tn_count(prefix); n++) {
		if (n > 0 && prefix_number(node, prefix, n) != 0)
			return false;
		if (n > 0)
			node = prefix_node(version_base(version), node, prefix, n);
		if (prefix_digits(node, prefix, n) != 1u << tn_digit(prefix, n))
			return false;
	}
	return true;
}

struct carrier_visitor {
	tally_carrier_fn *visit;
	void *arg;
};

static void
count_for_carrier(
    void *arg, const struct place *place, unsigned digits, const struct template *number)
{
	const struct carrier_visitor *visitor = arg;
	struct tally tally = { .n_assigned = 0 };

	(void)digits;
	if (number->holder <= TEMPLATE_NOBODY)
		return;
	add_status(&tally, place, number, 1);
	visitor->visit(visitor->arg, template_holder(number), &tally);
}

void
tally_carriers(
    const struct image_version *version, struct tn prefix, tally_carrier_fn *visit, void *arg)
{
	const uint8_t *base = version_base(version);
	struct blob key = { &(const uint8_t){ MARK_CARRIER }, 1 };
	const struct leaf *leaf;
	char ocn[OCN_TEXT];

	if (!tally_is_whole_zone(version, prefix)) {
		const struct pass pass = { version, true, count_for_carrier,
			&(struct carrier_visitor){ visit, arg } };
		struct place place;
		const struct digit_node *node =
		    find_place(&place, version, prefix, tn_count(prefix) - 1);
		pass_from(&pass, place, node, prefix, true);
		return;
	}
	while ((leaf = trie_next(base, version->tallies, key)) != NULL) {
		const struct tally *tally = ref_at(base, leaf->data);
		key = leaf_key(leaf);
		ocn_copy(ocn, (struct blob){ key.data + 1, key.len - 1 });
		if (tally->n_assigned > 0)
			visit(arg, ocn, tally);
	}
}

static void
add_to_sum(void *arg, const char *ocn, const struct tally *tally)
{
	struct tally *sum = arg;

	(void)ocn;
	sum->n_assigned += tally->n_assigned;
	sum->n_ported += tally->n_ported;
}

struct tally
tally_of_carrier(const struct image_version *version, const char *ocn)
{
	const uint8_t *base = version_base(version);
	struct tally sum = { .n_assigned = 0 };
	char key[KEY_MAX];

	if (ocn[0] == '\0') {
		tally_carriers(version, (struct tn){ 0 }, add_to_sum, &sum);
		return sum;
	}
	const struct leaf *leaf =
	    trie_get(base, version->tallies, carrier_key(key, blob_of_text(ocn)));
	if (leaf != NULL)
		add_to_sum(&sum, ocn, ref_at(base, leaf->data));
	return sum;
}
