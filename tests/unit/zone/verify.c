/*
 * Nodes are valid, tries are in order, counts are
 * right, and no reference leaves the region.
 *
 * If the version is current and no candidate is open, the region's books are
 * checked as well: each unit has exactly one use (in a version, kept for an
 * older one, in a table or list, or free), and each template has as many users
 * as it says. The engine thread calls this.
 */
#include "unit/zone/verify.h"

#include "zone/carrier_table.h"
#include "zone/digit_node.h"
#include "zone/tally.h"
#include "zone/trie.h"
#include "zone/position.h"
#include "zone/region_layout.h"

#include <string.h>

struct checker {
	const struct image *image;
	const struct image_version *version;
	const uint8_t *base;
	uint32_t top;
	struct reason *reason;
	bool is_bad;
	bool is_accounting;
	uint8_t *used;      /* uses of each unit */
	uint32_t *refcount; /* of the template at each unit */
	uint64_t *bytes;    /* of the carrier at each unit */
	uint64_t all_bytes;
	uint64_t numbers;
	uint64_t names;
	uint64_t records;
};

static void
bad(struct checker *c, const char *what, uint32_t ref)
{
	if (!c->is_bad)
		reason_set(c->reason, "image: %s at unit %u of %u", what,
		    (unsigned)(ref & ~REF_MARK), (unsigned)c->top);
	c->is_bad = true;
}

/* Note that a block is in use. It must be inside the region, and have no other
 * use. */
static bool
claim(struct checker *c, uint32_t ref, size_t bytes, const char *what)
{
	uint32_t units = region_class_units(region_class(bytes));
	uint32_t start = ref & ~REF_MARK;

	if (start == 0 || start >= c->top || units > c->top - start) {
		bad(c, what, ref);
		return false;
	}
	for (uint32_t i = 0; c->is_accounting && i < units; i++) {
		if (c->used[start + i]++ != 0) {
			bad(c, what, ref);
			return false;
		}
	}
	return true;
}

/* Count memory for the carrier of a template. */
static void
count_bytes(struct checker *c, uint32_t form, size_t len)
{
	const struct template *template = ref_at(c->base, form);

	if (template->usage >= c->top) {
		bad(c, "carrier out of the region", form);
		return;
	}
	c->bytes[template->usage] += len;
	c->all_bytes += len;
}

static void
check_data(struct checker *c, uint32_t ref)
{
	uint32_t start = ref;

	if (start == 0 || start >= c->top) {
		bad(c, "data out of the region", ref);
		return;
	}
	uint32_t template = *(const uint32_t *)ref_at(c->base, ref);
	if (template >= c->top) {
		bad(c, "template out of the region", ref);
		return;
	}
	size_t len = data_len(c->base, ref);
	if (len > 0 && !claim(c, ref, len, "data"))
		return;
	if (!c->is_accounting)
		return;
	uint32_t form = template == 0 ? start : template;
	c->refcount[form]++;
	count_bytes(c, form, USAGE_NAME_BYTES + len);
}

static void
check_name(struct checker *c, uint32_t ref, bool is_number)
{
	const uint8_t *values = NULL;

	check_data(c, ref);
	if (c->is_bad)
		return;
	template_check_invariants(c->base, data_template(c->base, ref, &values));
	c->names++;
	c->records += data_template(c->base, ref, &values)->n_records;
	if (is_number)
		c->numbers++;
}

static bool
is_wild(const struct leaf *leaf)
{
	struct blob label = owner_last_label(leaf_key(leaf));

	return label.len == 1 && label.data[0] == '*';
}

static void
check_leaf(struct checker *c, uint32_t root, uint32_t ref, const struct leaf **last, uint32_t *cuts)
{
	const struct leaf *leaf = ref_at(c->base, ref);

	if (!claim(c, ref, LEAF_HEAD + (size_t)leaf->len, "leaf"))
		return;
	if (!owner_is_valid(leaf_key(leaf)))
		bad(c, "leaf key", ref);
	else if (trie_get(c->base, root, leaf_key(leaf)) != leaf)
		bad(c, "leaf not found by its key", ref);
	else if (*last != NULL && owner_compare(leaf_key(*last), leaf_key(leaf)) >= 0)
		bad(c, "leaf out of order", ref);
	*last = leaf;
	check_name(c, leaf->data, false);
	if (!c->is_bad && !is_wild(leaf) && data_has_cut(c->base, leaf->data))
		++*cuts;
}

/*
 * Check a trie.
 * @return its delegations.
 */
static uint32_t
check_trie(struct checker *c, uint32_t root)
{
	uint32_t stack[TRIE_BITS];
	unsigned depth = 1;
	uint32_t cuts = 0;
	const struct leaf *last = NULL;

	stack[0] = root;
	while (depth > 0 && !c->is_bad) {
		uint32_t ref = stack[--depth];
		if ((ref & REF_MARK) != 0) {
			check_leaf(c, root, ref, &last, &cuts);
			continue;
		}
		if (!claim(c, ref, sizeof(struct fork), "fork"))
			break;
		const struct fork *fork = ref_at(c->base, ref);
		if (depth + 2 > TRIE_BITS) {
			bad(c, "trie too deep", ref);
			break;
		}
		stack[depth++] = fork->child[1];
		stack[depth++] = fork->child[0];
	}
	return cuts;
}

/* Check a part of the table of carriers. OCNs are short, and so is the
 * recursion. */
static void
check_carriers(struct checker *c, uint32_t ref)
{
	const struct leaf *leaf = ref_at(c->base, ref);
	const struct fork *fork = ref_at(c->base, ref);

	if ((ref & REF_MARK) != 0) {
		if (claim(c, ref, LEAF_HEAD + (size_t)leaf->len, "leaf"))
			claim(c, leaf->data, sizeof(struct carrier_defaults), "defaults");
	} else if (claim(c, ref, sizeof *fork, "fork")) {
		check_carriers(c, fork->child[0]);
		check_carriers(c, fork->child[1]);
	}
}

/* Likewise for the tallies. A range that never had numbers refers to 1. */
static void
check_tallies(struct checker *c, uint32_t ref)
{
	const struct leaf *leaf = ref_at(c->base, ref);
	const struct fork *fork = ref_at(c->base, ref);

	if ((ref & REF_MARK) != 0) {
		size_t len = sizeof(struct tally);
		if (leaf->key[leaf->len - 1] == '!')
			len = sizeof(struct pool_tally);
		if (claim(c, ref, LEAF_HEAD + (size_t)leaf->len, "leaf") && leaf->data != 1)
			claim(c, leaf->data, len, "tally");
	} else if (claim(c, ref, sizeof *fork, "fork")) {
		check_tallies(c, fork->child[0]);
		check_tallies(c, fork->child[1]);
	}
}

static void check_node(struct checker *c, uint32_t ref, unsigned level);

/*
 * Check what a node refers to at one key.
 * @return delegations there.
 */
static uint32_t
check_entry(struct checker *c, enum group group, uint32_t value, unsigned level)
{
	bool is_number = group == GROUP_NEAR || group == GROUP_FAR;

	if (group == GROUP_CHILDREN)
		check_node(c, value, level + 1);
	else if (group == GROUP_TRIES)
		return check_trie(c, value);
	else
		check_name(c, value, is_number);
	return !c->is_bad && is_number && data_has_cut(c->base, value);
}

/* Check a node and what is below it. The recursion is at most DIGIT_NODE_LEVELS
 * deep. */
static void
check_node(struct checker *c, uint32_t ref, unsigned level)
{
	const struct digit_node *node = ref_at(c->base, ref);
	uint32_t cuts = 0;

	if (level >= DIGIT_NODE_LEVELS) {
		bad(c, "node too deep", ref);
		return;
	}
	digit_node_check_invariants(node);
	if (level > 0 && digit_node_is_empty(node)) {
		bad(c, "empty node", ref);
		return;
	}
	if (!claim(c, ref, (size_t)node->end * 8, "node"))
		return;
	for (enum group g = 0; g < GROUP_COUNT; g++) {
		unsigned key = 0;
		uint32_t value = 0;
		for (unsigned i = 0; !c->is_bad && digit_node_entry(node, g, i, &key, &value);
		    i++) {
			if (digit_node_get(node, g, key) != value)
				bad(c, "entry not found by its key", ref);
			else
				cuts += check_entry(c, g, value, level);
		}
	}
	if (!c->is_bad && cuts != node->cuts)
		bad(c, "count of delegations", ref);
}

static void
check_list(struct checker *c, const struct ref_list *refs)
{
	const struct region *region = &c->image->region;
	struct ref_entry entry = { 0 };
	uint32_t chunk = 0;

	while (!c->is_bad && ref_list_next(region, refs, &entry)) {
		if (entry.chunk != chunk)
			claim(c, entry.chunk, REF_LIST_BYTES, "list");
		chunk = entry.chunk;
		if (entry.kind == REF_DATA)
			check_data(c, entry.ref);
		else
			claim(c, entry.ref, (size_t)region_class_units(entry.class) * REGION_UNIT,
			    "retired block");
	}
}

static void
check_versions(struct checker *c)
{
	uint32_t ref = c->image->oldest;

	while (!c->is_bad) {
		const struct image_version *version = ref_at(c->base, ref);
		if (!claim(c, ref, sizeof *version, "version"))
			return;
		check_list(c, &version->retired);
		if (ref == c->image->current)
			return;
		ref = version->next;
	}
}

static void
check_free(struct checker *c)
{
	const struct region *region = &c->image->region;
	uint64_t units = 0;

	for (unsigned class = 0; class < REGION_CLASSES; class ++) {
		uint32_t ref = region->free[class];
		while (ref != 0 && !c->is_bad) {
			uint32_t n = region_class_units(class);
			claim(c, ref, (size_t)n * REGION_UNIT, "free block");
			units += n;
			ref = *(const uint32_t *)ref_at(c->base, ref);
		}
		if (region->own_free[class] != 0)
			bad(c, "own_free block", region->own_free[class]);
	}
	if (!c->is_bad && units != region->free_units)
		bad(c, "count of free units", 0);
}

static void
check_templates(struct checker *c)
{
	const struct image *image = c->image;
	const struct intern *intern = &image->intern;
	uint32_t n = 0;

	for (unsigned i = 0; i < INTERN_SEGMENTS; i++) {
		size_t buckets = i == 0 ? INTERN_FIRST : 128u << i;
		if (intern->segment[i] != 0)
			claim(c, intern->segment[i], buckets * sizeof(uint32_t),
			    "segment of templates");
	}
	for (uint32_t i = 0; !c->is_bad && i < intern->buckets; i++) {
		uint32_t ref = intern_bucket(intern, &image->region, i);
		while (ref != 0 && !c->is_bad) {
			const struct template *template = ref_at(c->base, ref);
			n++;
			claim(c, ref, TEMPLATE_HEAD + (size_t)template->len, "template");
			if (!c->is_bad && template->refcount != c->refcount[ref])
				bad(c, "count of users of template", ref);
			if (!c->is_bad)
				count_bytes(c, ref, TEMPLATE_HEAD + (size_t)template->len);
			ref = template->next;
		}
	}
	if (!c->is_bad && n != intern->templates)
		bad(c, "count of templates", 0);
}

/* Check the counts of the carriers, after everything was counted. */
static void
check_usage_table(struct checker *c)
{
	const struct usage_table *usage_table = &c->image->usage_table;

	for (unsigned i = 0; i < USAGE_BUCKETS; i++) {
		uint32_t ref = usage_table->buckets[i];
		while (ref != 0 && !c->is_bad) {
			const struct carrier_usage *usage = ref_at(c->base, ref);
			claim(c, ref, sizeof *usage, "carrier");
			if (!c->is_bad && usage->bytes != c->bytes[ref])
				bad(c, "count of a carrier's bytes", ref);
			ref = usage->next;
		}
	}
	if (!c->is_bad && usage_table->bytes != c->all_bytes)
		bad(c, "count of all carriers' bytes", 0);
}

static void
account(struct checker *c)
{
	const struct region *region = &c->image->region;
	uint32_t head = (uint32_t)((sizeof *c->image + 7) / REGION_UNIT);

	check_versions(c);
	check_free(c);
	check_templates(c);
	check_usage_table(c);
	if (!c->is_bad && (region->log.first != 0 || region->retired.first != 0))
		bad(c, "list of a closed candidate", region->log.first);
	for (uint32_t i = head; !c->is_bad && i < c->top; i++)
		if (c->used[i] == 0)
			bad(c, "unit without use", i);
}

enum status
image_verify(const struct image *image, const struct image_version *version, struct reason *reason)
{
	struct arena arena;
	struct checker c = {
		.image = image,
		.version = version,
		.base = version_base(version),
		.top = image->region.top,
		.reason = reason,
		.is_accounting = version == image_current(image) && image->region.is_open == 0,
	};

	arena_init(&arena);
	if (c.is_accounting) {
		c.used = arena_alloc(&arena, c.top);
		c.refcount = arena_alloc(&arena, c.top * sizeof *c.refcount);
		c.bytes = arena_alloc(&arena, c.top * sizeof *c.bytes);
	}
	if (c.base != (const uint8_t *)image)
		bad(&c, "version of another image", version->self);
	if (!c.is_bad && version->apex != 0)
		check_name(&c, version->apex, false);
	if (!c.is_bad && version->carriers != 0)
		check_carriers(&c, version->carriers);
	if (!c.is_bad && version->tallies != 0)
		check_tallies(&c, version->tallies);
	if (!c.is_bad && version->root != 0)
		check_node(&c, version->root, 0);
	if (!c.is_bad &&
	    (c.names != version->names || c.numbers != version->numbers ||
		c.records != version->records))
		bad(&c, "counts of names, numbers, records", version->self);
	if (!c.is_bad && c.is_accounting)
		account(&c);
	arena_fini(&arena);
	return c.is_bad ? ERR_CORRUPT : OK;
}
