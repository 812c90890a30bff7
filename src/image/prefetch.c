/*
 * Prefetching for a batch of look-ups. In a large image each look-up waits for
 * up to five cache misses, one after the other:
 *
 *	parent -> last node -> reference in it -> data -> template
 *
 * These loads run while earlier queries of the batch are answered: each step
 * starts one load for each of the next five numbers. A processor drops
 * prefetches if it gets those of a whole batch at once. The nodes above the
 * parents are few, so they are in the cache.
 *
 * Any thread may call this.
 */
#include "image/prefetch.h"

#include "base/check.h"
#include "image/decimal.h"
#include "image/region_layout.h"

enum {
	CACHE_LINE = 64,    /* bytes */
	NODE_LINES = 3,     /* head, keys and references of a small node */
	DATA_LINES = 2,     /* a few values may cross a line */
	TEMPLATE_LINES = 5, /* of a number with a route and some attributes */
	N_LOADS = 5,
};

static void
fetch(const void *p, unsigned lines)
{
	for (unsigned i = 0; p != NULL && i < lines; i++)
		__builtin_prefetch((const uint8_t *)p + i * CACHE_LINE);
}

/* The digits for which the last node of a number stands. */
static unsigned
last_used(struct tn tn)
{
	return (tn_count(tn) - 1) / DECIMAL_SPAN * DECIMAL_SPAN;
}

/* The next node of a number, or NULL. @param used digits of this node. */
static const struct decimal *
find_child(const uint8_t *base, const struct decimal *node, struct tn tn,
    unsigned used)
{
	uint32_t ref = decimal_get(node, GROUP_CHILDREN, tn_triple(tn, used));

	return ref != 0 ? ref_at(base, ref) : NULL;
}

/* The parent of a number's last node, or NULL. */
static const struct decimal *
find_parent(const uint8_t *base, uint32_t root, struct tn tn)
{
	if (root == 0 || tn_count(tn) <= DECIMAL_SPAN)
		return NULL;
	const struct decimal *node = ref_at(base, root);
	for (unsigned used = 0;
	     node != NULL && used + DECIMAL_SPAN < last_used(tn);
	     used += DECIMAL_SPAN)
		node = find_child(base, node, tn, used);
	return node;
}

/* Where the reference to a number's data stands in its last node, or NULL. */
static const uint32_t *
find_data(const struct decimal *node, struct tn tn)
{
	unsigned used = last_used(tn);
	unsigned left = tn_count(tn) - used;

	if (left == DECIMAL_SPAN)
		return decimal_find(node, GROUP_FAR, tn_triple(tn, used));
	return decimal_find(node, GROUP_NEAR, near_key(tn, used, left));
}

void
image_prefetch_begin(struct image_prefetch *p,
    const struct image_version *version, size_t n)
{
	require(n <= IMAGE_PREFETCH_MAX);
	p->base = version_base(version);
	p->n = n;
	p->next = 0;
	for (size_t i = 0; i < n; i++)
		p->at[i] = find_parent(p->base, version->root, p->numbers[i]);
	for (unsigned i = 0; i < N_LOADS; i++)
		image_prefetch_step(p);
}

/* Whether number i is in the batch, and may be in the image. */
static bool
is_open(const struct image_prefetch *p, size_t i)
{
	return i < p->n && p->at[i] != NULL;
}

void
image_prefetch_step(struct image_prefetch *p)
{
	size_t i = p->next++; /* wraps below 0, and is then not open */

	if (is_open(p, i))
		fetch(p->at[i], NODE_LINES);
	if (is_open(p, --i)) {
		p->at[i] = find_child(p->base, p->at[i], p->numbers[i],
		    last_used(p->numbers[i]) - DECIMAL_SPAN);
		fetch(p->at[i], NODE_LINES);
	}
	if (is_open(p, --i)) {
		p->at[i] = find_data(p->at[i], p->numbers[i]);
		fetch(p->at[i], 1);
	}
	if (is_open(p, --i)) {
		p->at[i] = ref_at(p->base, *(const uint32_t *)p->at[i]);
		fetch(p->at[i], DATA_LINES);
	}
	if (is_open(p, --i)) {
		uint32_t template = *(const uint32_t *)p->at[i];
		fetch(template != 0 ? ref_at(p->base, template) : p->at[i],
		    TEMPLATE_LINES);
	}
}
