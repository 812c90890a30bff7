/*
 * Applies changes to the candidate, the unpublished next version of the image
 * (image.h), by path copying. The nodes from the root to a name are copied,
 * unless the candidate has copied them already, and the last one is modified.
 * That is at most six nodes and one path of a trie, however large the zone is.
 * Engine thread only.
 */
#include "zone/image.h"

#include "base/check.h"
#include "zone/carrier_table.h"
#include "zone/entries.h"
#include "zone/node_filter.h"
#include "zone/position.h"
#include "zone/region_layout.h"
#include "zone/tally.h"
#include "zone/trie.h"

/* The candidate's nodes from the root to a name. */
struct path {
	struct image *image;
	struct image_version *version;
	struct tn tn;
	unsigned level; /* the level of the last node; the root has level 0 */
	uint32_t ref[DIGIT_NODE_LEVELS];
	struct filter_key key; /* the name's holder and traits after the change */
};

/* Update the parent's reference after the node of this level has moved. */
static enum status
path_link(struct path *path, unsigned level)
{
	struct region *region = &path->image->region;

	for (; level > 0; level--) {
		uint32_t before = path->ref[level - 1];
		unsigned key = tn_triple(path->tn, (level - 1) * DIGIT_NODE_SPAN);
		enum status status = digit_node_put(
		    region, &path->ref[level - 1], GROUP_CHILDREN, key, path->ref[level]);
		if (status != OK)
			return status;
		if (path->ref[level - 1] == before)
			return OK;
	}
	path->version->root = path->ref[0];
	return OK;
}

/* Copy the nodes on the path for the candidate, and create missing ones. */
static enum status
path_own(struct path *path)
{
	struct region *region = &path->image->region;

	require(path->level < DIGIT_NODE_LEVELS);
	for (unsigned i = 0; i <= path->level; i++) {
		uint32_t ref = i == 0 ?
		    path->version->root :
		    digit_node_get(region_at(region, path->ref[i - 1]), GROUP_CHILDREN,
			tn_triple(path->tn, (i - 1) * DIGIT_NODE_SPAN));
		path->ref[i] = ref;
		if (ref != 0 && digit_node_is_own(region, region_at(region, ref)))
			continue;
		path->ref[i] = ref == 0 ? digit_node_create(region) : digit_node_copy(region, ref);
		if (path->ref[i] == 0)
			return ERR_FULL;
		enum status status = path_link(path, i);
		if (status != OK)
			return status;
	}
	return OK;
}

/* Return the traits (TRAIT_* in template.h) of a number, block or routing table entry.
 * @param ref the reference to its records, or 0. */
static unsigned
traits_at(const uint8_t *base, const struct tree_position *pos, uint32_t ref)
{
	if (pos->kind == POSITION_LEAF)
		return node_filter_entry_traits(base, ref);
	return node_filter_traits(base, pos->group, ref);
}

/* Update the summaries of carriers and traits (node_filter.h) in the nodes of the path. Call this
 * after path_set has replaced a name's data. */
static enum status
path_filter(struct path *path, const struct tree_position *pos, uint32_t before, uint32_t after)
{
	struct region *region = &path->image->region;
	const uint8_t *base = (const uint8_t *)path->image;
	char ocn[OCN_TEXT];

	/* Of the names in tries, the filters cover only routing table entries, because numbers_walk
	 * (walk.h) reports no others. */
	if (pos->kind == POSITION_LEAF && !entries_carrier(ocn, pos->rest))
		return OK;
	const unsigned traits = traits_at(base, pos, after);
	unsigned lost = traits_at(base, pos, before) & ~traits;
	enum status status = OK;
	for (unsigned n = path->level + 1; n > 0 && lost != 0; n--)
		lost = node_filter_clear(base, region_at(region, path->ref[n - 1]), lost);
	path->key = node_filter_key(data_holder(base, after), traits);
	for (unsigned i = 0; i <= path->level && status == OK; i++) {
		const uint32_t old = path->ref[i];
		status = node_filter_add(region, &path->ref[i], path->key);
		if (path->ref[i] != old)
			status = path_link(path, i);
	}
	return status;
}

/* Remove nodes that have become empty, but not the root. */
static enum status
path_prune(struct path *path)
{
	struct region *region = &path->image->region;
	unsigned level = path->level;

	for (; level > 0; level--) {
		if (!digit_node_is_empty(region_at(region, path->ref[level])))
			break;
		digit_node_drop(region, path->ref[level]);
		unsigned key = tn_triple(path->tn, (level - 1) * DIGIT_NODE_SPAN);
		enum status status =
		    digit_node_remove(region, &path->ref[level - 1], GROUP_CHILDREN, key);
		if (status != OK)
			return status;
	}
	return path_link(path, level);
}

static bool
counts_as_cut(const struct image *image, const struct tree_position *pos, uint32_t data)
{
	if (pos->kind == POSITION_APEX)
		return false;
	if (pos->rest.len > 0) {
		/* NS records at a wildcard do not delegate (RFC 4592 4.2). */
		struct blob label = owner_last_label(pos->rest);
		if (label.len == 1 && label.data[0] == '*')
			return false;
	}
	return data_has_cut((const uint8_t *)image, data);
}

/* Set the data of a name in its own node, or remove it if data is 0. */
static enum status
path_set(struct path *path, const struct tree_position *pos, uint32_t data)
{
	struct region *region = &path->image->region;
	uint32_t *ref = &path->ref[path->level];
	uint32_t value = data;

	if (pos->kind == POSITION_LEAF) {
		value = digit_node_get(region_at(region, *ref), pos->group, pos->key);
		enum status status;
		if (data != 0)
			status = trie_put(region, &value, pos->rest, data);
		else
			status = trie_remove(region, &value, pos->rest);
		if (status != OK)
			return status;
	}
	if (value == 0)
		return digit_node_remove(region, ref, pos->group, pos->key);
	return digit_node_put(region, ref, pos->group, pos->key, value);
}

/*
 * Add a name to the version's counts.
 * @param sign 1, or -1 to subtract it.
 */
static void
count_name(struct image *image, const struct tree_position *pos, uint32_t data, int sign)
{
	struct image_version *version = region_at(&image->region, image->candidate);
	const uint8_t *values = NULL;
	uint64_t step = (uint64_t)(int64_t)sign;

	if (data == 0)
		return;
	ensure(sign > 0 || version->names > 0);
	version->names += step;
	version->records += step * data_template((const uint8_t *)image, data, &values)->n_records;
	if (tn_count(position_number(pos)) > 0)
		version->numbers += step;
}

/* If the name is a carrier's own, OCN._ocn, copy its default route and default routing number into
 * the version's table (carrier_table.h). */
static enum status
update_carrier(struct image *image, const struct tree_position *pos, uint32_t data)
{
	if (pos->digits > 0)
		return OK;
	const struct name_class class = name_classify(pos->rest);
	if (class.kind != NAME_OCN)
		return OK;
	return carrier_table_put(image, class.ocn,
	    data_expand(data_at((const uint8_t *)image, data), pos->tn, &image->scratch));
}

/* Assert invariants 7 and 8 of struct image, and those of the path's nodes. */
static void
path_check_invariants(const struct path *path)
{
	for (unsigned level = 0; level <= path->level; level++) {
		const struct digit_node *node = position_node(path->version, path->tn, level);
		if (node == NULL) /* path_prune has removed the node */
			break;
		digit_node_check_invariants(node);
		ensure(digit_node_is_own(&path->image->region, node));
		ensure(level == 0 || !digit_node_is_empty(node));
		ensure(node_filter_has(node, path->key));
	}
}

/* Replace the data of a name. `before` is 0 for a new name, and `after` is 0 to remove the name. */
static enum status
replace(struct image *image, const struct tree_position *pos, uint32_t before, uint32_t after)
{
	struct path path = { .image = image,
		.tn = pos->tn,
		.level = pos->level,
		.version = region_at(&image->region, image->candidate) };

	require(image->candidate != 0 && (before != 0 || after != 0));
	const bool is_tallied = tally_begin_change(image, pos, before, after);
	if (pos->kind == POSITION_APEX) {
		path.version->apex = after;
	} else {
		enum status status = path_own(&path);
		if (status != OK)
			return status;
		uint32_t cuts = counts_as_cut(image, pos, after) ? 1 : 0;
		cuts -= counts_as_cut(image, pos, before) ? 1 : 0;
		uint32_t own = path.ref[path.level];
		status = path_set(&path, pos, after);
		if (status == OK && path.ref[path.level] != own)
			status = path_link(&path, path.level);
		if (status == OK)
			status = path_filter(&path, pos, before, after);
		if (status != OK)
			return status;
		struct digit_node *node = region_at(&image->region, path.ref[path.level]);
		node->cuts += cuts;
		if (digit_node_is_empty(node))
			status = path_prune(&path);
		if (status == OK)
			status = update_carrier(image, pos, after);
		if (status != OK)
			return status;
		debug_check(path_check_invariants(&path));
	}
	ensure(position_data(image_candidate(image), pos) == after);
	count_name(image, pos, before, -1);
	count_name(image, pos, after, 1);
	if (is_tallied)
		tally_end_change(image, pos, after);
	if (before != 0)
		data_retire(image, before);
	return image->region.is_full ? ERR_FULL : OK;
}

enum status
image_put(struct image *image, const struct tree_position *pos, struct blob rrsets)
{
	const uint32_t old = position_data(image_candidate(image), pos);
	uint32_t data = 0;

	enum status status = data_create(image, &data, rrsets, position_number(pos));
	return status == OK ? replace(image, pos, old, data) : status;
}

enum status
image_load(struct image *image, struct blob owner, const struct node *node)
{
	struct tree_position pos;

	require(image->region.is_open && node->rrsets.len > 0);
	if (image->region.is_full)
		return ERR_FULL;
	position_of(&pos, owner);
	if (position_data(image_candidate(image), &pos) != 0)
		return ERR_EXISTS;
	enum status status = image_put(image, &pos, node->rrsets);
	arena_reset(&image->scratch);
	if (status == ERR_FULL)
		image->region.is_full = 1;
	return status;
}

static enum status
apply(struct image *image, const struct name_change *change)
{
	struct tree_position pos;
	struct blob after;

	position_of(&pos, change->owner);
	const uint32_t old = position_data(image_candidate(image), &pos);
	const struct blob before =
	    data_expand(data_at((const uint8_t *)image, old), pos.tn, &image->scratch);
	enum status status =
	    rrsets_patch(&image->scratch, &after, before, change->removed, change->added);
	if (status != OK)
		return status;
	if (after.len > 0)
		return image_put(image, &pos, after);
	return old != 0 ? replace(image, &pos, old, 0) : OK;
}

enum status
image_apply(struct image *image, const struct name_change *change)
{
	require(image->region.is_open);
	if (image->region.is_full)
		return ERR_FULL;
	enum status status = apply(image, change);
	arena_reset(&image->scratch);
	return status;
}
