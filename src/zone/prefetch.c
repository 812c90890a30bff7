/*
 * Prefetching for a batch of look-ups. In a large image each look-up waits for
 * a chain of cache and TLB misses:
 *
 *	node -> reference -> node ... -> reference -> data -> template
 *
 * Each step runs for the whole batch before the next one, so that the misses of different look-ups
 * overlap. Prefetching the records of number blocks as well gained nothing, because a country's
 * blocks have few distinct sets of records.
 *
 * Any thread may call this.
 */
#include "zone/prefetch.h"

#include "zone/digit_node.h"
#include "zone/region_layout.h"

enum {
	/* The size of a cache line in bytes. The other constants say how many lines to prefetch. */
	CACHE_LINE = 64,
	/* For an inner node: its head, a few wildcards, and the bitmap and ranks of its
	 * children. */
	INNER_LINES = 5,
	/* For the last node on the path: its head and bitmap, or all of it if it is small. */
	LAST_LINES = 2,
	/* For a name's data, which may straddle two lines even if they have only a few values. */
	DATA_LINES = 2,
	/* For a template: enough for a name with a route and some attributes. */
	TEMPLATE_LINES = 4,
};

static void
fetch(const void *p, unsigned lines)
{
	for (unsigned i = 0; p != NULL && i < lines; i++)
		__builtin_prefetch((const uint8_t *)p + i * CACHE_LINE);
}

/* Return the length of the prefix of the last node on a number's path. */
static unsigned
last_node_digits(struct tn tn)
{
	return (tn_count(tn) - 1) / DIGIT_NODE_SPAN * DIGIT_NODE_SPAN;
}

/* Whether the look-up is at a node, and its number lies further down. */
static bool
goes_deeper(const struct image_prefetch *p, unsigned used)
{
	return p->at != NULL && used + DIGIT_NODE_SPAN < tn_count(p->number);
}

/* Descend one level from the nodes with a prefix of `used` digits.
 * @return false if no look-up went further. */
static bool
descend(const uint8_t *base, struct image_prefetch *batch, size_t n, unsigned used)
{
	struct image_prefetch *const end = batch + n;
	struct image_prefetch *p;
	bool has_moved = false;

	for (p = batch; p < end; p++) {
		if (!goes_deeper(p, used))
			continue;
		p->at = digit_node_find(p->at, GROUP_CHILDREN, tn_triple(p->number, used));
		fetch(p->at, 1);
	}
	for (p = batch; p < end; p++) {
		if (!goes_deeper(p, used))
			continue;
		p->at = ref_at(base, *(const uint32_t *)p->at);
		if (goes_deeper(p, used + DIGIT_NODE_SPAN))
			fetch(p->at, INNER_LINES);
		else
			fetch(p->at, LAST_LINES);
		has_moved = true;
	}
	return has_moved;
}

/* The address of the reference to a number's data in its last node, or NULL. */
static const uint32_t *
find_data(const struct digit_node *node, struct tn tn)
{
	unsigned used = last_node_digits(tn);
	unsigned left = tn_count(tn) - used;

	if (left == DIGIT_NODE_SPAN)
		return digit_node_find(node, GROUP_FAR, tn_triple(tn, used));
	return digit_node_find(node, GROUP_NEAR, near_key(tn, used, left));
}

void
image_prefetch(const struct image_version *version, struct image_prefetch *batch, size_t n)
{
	const uint8_t *base = version_base(version);
	const void *root = version->root != 0 ? ref_at(base, version->root) : NULL;
	struct image_prefetch *const end = batch + n;
	struct image_prefetch *p;

	for (p = batch; p < end; p++)
		p->at = tn_count(p->number) > 0 ? root : NULL;
	for (unsigned used = 0; descend(base, batch, n, used);)
		used += DIGIT_NODE_SPAN;
	for (p = batch; p < end; p++) {
		if (p->at != NULL)
			p->at = find_data(p->at, p->number);
		fetch(p->at, 1);
	}
	for (p = batch; p < end; p++) {
		if (p->at != NULL)
			p->at = ref_at(base, *(const uint32_t *)p->at);
		fetch(p->at, DATA_LINES);
	}
	for (p = batch; p < end; p++) {
		/* The first word of the data refers to their template. If it is 0, the data are the
		 * template itself. */
		const uint32_t *template = p->at;
		if (template != NULL)
			fetch(*template != 0 ? ref_at(base, *template) : p->at, TEMPLATE_LINES);
	}
}
