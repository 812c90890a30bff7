/*
 * Copy-on-write PATRICIA tries. A change copies the forks from the root down to
 * it, unless the candidate (the next version, image.h) has copied them already.
 * The engine thread writes; any thread may read.
 */
#include "zone/trie.h"

#include "base/check.h"

#include <string.h>

static bool
is_leaf(uint32_t ref)
{
	return (ref & REF_MARK) != 0;
}

static unsigned
key_bit(struct blob key, unsigned bit)
{
	unsigned at = bit / 8;

	return at < key.len ? (unsigned)key.data[at] >> (7 - bit % 8) & 1u : 0;
}

/* Return a leaf whose key has the longest prefix in common with `key`. The trie must not be
 * empty. */
static const struct leaf *
nearest(const uint8_t *base, uint32_t root, struct blob key)
{
	while (!is_leaf(root)) {
		const struct fork *fork = ref_at(base, root);
		root = fork->child[key_bit(key, fork->bit)];
	}
	return ref_at(base, root);
}

/* The first bit in which two different keys differ. */
static unsigned
first_difference(struct blob a, struct blob b)
{
	size_t n = blob_common_len(a, b);
	unsigned x = n < a.len ? a.data[n] : 0;
	unsigned y = n < b.len ? b.data[n] : 0;

	ensure(x != y);
	return (unsigned)n * 8 + (unsigned)__builtin_clz(x ^ y) - 24;
}

static bool
key_equal(const struct leaf *leaf, struct blob key)
{
	return leaf->len == key.len && memcmp(leaf->key, key.data, key.len) == 0;
}

const struct leaf *
trie_get(const uint8_t *base, uint32_t root, struct blob key)
{
	if (root == 0)
		return NULL;
	const struct leaf *leaf = nearest(base, root, key);
	return key_equal(leaf, key) ? leaf : NULL;
}

size_t
trie_encloser(const uint8_t *base, uint32_t root, struct blob key, const struct leaf **exact)
{
	size_t len = 0;

	*exact = NULL;
	if (root == 0)
		return 0;
	const struct leaf *leaf = nearest(base, root, key);
	size_t common = blob_common_len(leaf_key(leaf), key);
	while (len < common && len + 1 + key.data[len] <= common)
		len += 1 + (size_t)key.data[len];
	if (common == key.len && leaf->len == key.len)
		*exact = leaf;
	return len;
}

/* Return the first leaf of a trie if side is 0, or the last if it is 1; NULL if the trie is
 * empty. */
static const struct leaf *
edge_leaf(const uint8_t *base, uint32_t root, unsigned side)
{
	while (root != 0 && !is_leaf(root))
		root = ((const struct fork *)ref_at(base, root))->child[side];
	return root == 0 ? NULL : ref_at(base, root);
}

/* Return the first leaf after key if direction is 1, or the last leaf before key if it is 0; NULL
 * if there is none. */
static const struct leaf *
neighbor(const uint8_t *base, uint32_t root, struct blob key, unsigned direction)
{
	const struct leaf *leaf = nearest(base, root, key);
	bool is_same = key_equal(leaf, key);
	unsigned differs = is_same ? TRIE_BITS : first_difference(leaf_key(leaf), key);
	uint32_t beyond = 0; /* the nearest subtree so far in the direction of the search */

	while (!is_leaf(root)) {
		const struct fork *fork = ref_at(base, root);
		if (fork->bit > differs)
			break;
		unsigned side = key_bit(key, fork->bit);
		if (side != direction)
			beyond = fork->child[direction];
		root = fork->child[side];
	}
	/* All leaves below root first differ from key in the same bit, so they are all on the same
	 * side of key. */
	if (!is_same && key_bit(key, differs) != direction)
		beyond = root;
	return edge_leaf(base, beyond, 1 - direction);
}

const struct leaf *
trie_next(const uint8_t *base, uint32_t root, struct blob key)
{
	if (root == 0 || key.len == 0)
		return edge_leaf(base, root, 0);
	return neighbor(base, root, key, 1);
}

const struct leaf *
trie_previous(const uint8_t *base, uint32_t root, struct blob key)
{
	require(key.len > 0);
	return root == 0 ? NULL : neighbor(base, root, key, 0);
}

static void
stamp(const struct region *region, struct fork *fork)
{
	fork->generation_low = (uint32_t)region->generation;
	fork->generation_high = (uint16_t)(region->generation >> 32);
}

/* Return the fork at *link for modification. It is copied first, unless the candidate has made it.
 * @return NULL if the region is full. */
static struct fork *
own_fork(struct region *region, uint32_t *link)
{
	struct fork *old = region_at(region, *link);

	require(*link != 0 && !is_leaf(*link));
	/* A fork that the candidate has made can be modified in place, because no reader sees it
	 * yet. */
	if (((uint64_t)old->generation_high << 32 | old->generation_low) == region->generation)
		return old;
	uint32_t new_ref = region_alloc(region, sizeof *old);
	if (new_ref == 0)
		return NULL;
	struct fork *fork = region_at(region, new_ref);
	*fork = *old;
	stamp(region, fork);
	region_retire(region, *link, sizeof *old);
	*link = new_ref;
	return fork;
}

static uint32_t
leaf_create(struct region *region, struct blob key, uint32_t data)
{
	require(key.len > 0 && key.len < 256);
	uint32_t ref = region_alloc(region, LEAF_HEAD + key.len);
	if (ref == 0)
		return 0;
	struct leaf *leaf = region_at(region, ref);
	leaf->data = data;
	leaf->len = (uint8_t)key.len;
	memcpy(leaf->key, key.data, key.len);
	return ref | REF_MARK;
}

static void
leaf_retire(struct region *region, uint32_t ref)
{
	const struct leaf *leaf = region_at(region, ref);

	require(is_leaf(ref));
	region_retire(region, ref, LEAF_HEAD + (size_t)leaf->len);
}

/*
 * Follow key to a leaf, or to the first fork that tests a bit after `bit`. The forks on the way are
 * copied for the candidate.
 * @return the address of the reference to that leaf or fork, or NULL if the region is full.
 */
static uint32_t *
own_path(struct region *region, uint32_t *link, struct blob key, unsigned bit)
{
	while (!is_leaf(*link)) {
		const struct fork *next = region_at(region, *link);
		if (next->bit > bit)
			break;
		struct fork *fork = own_fork(region, link);
		if (fork == NULL)
			return NULL;
		link = &fork->child[key_bit(key, fork->bit)];
	}
	return link;
}

enum status
trie_put(struct region *region, uint32_t *root, struct blob key, uint32_t data)
{
	require(data != 0); /* 0 stands for a name without data */
	uint32_t new_ref = leaf_create(region, key, data);

	if (new_ref == 0)
		return ERR_FULL;
	if (*root == 0) {
		*root = new_ref;
		return OK;
	}
	const struct leaf *near = nearest((const uint8_t *)region, *root, key);
	bool is_same = key_equal(near, key);
	unsigned bit = is_same ? TRIE_BITS : first_difference(leaf_key(near), key);
	uint32_t *link = own_path(region, root, key, bit);
	if (link == NULL)
		return ERR_FULL;
	if (is_same) {
		ensure(key_equal(region_at(region, *link), key));
		leaf_retire(region, *link);
		*link = new_ref;
		return OK;
	}
	uint32_t ref = region_alloc(region, sizeof(struct fork));
	if (ref == 0)
		return ERR_FULL;
	struct fork *fork = region_at(region, ref);
	unsigned side = key_bit(key, bit);
	ensure(bit < TRIE_BITS);
	fork->bit = (uint16_t)bit;
	fork->child[side] = new_ref;
	fork->child[1 - side] = *link;
	stamp(region, fork);
	*link = ref;
	return OK;
}

enum status
trie_remove(struct region *region, uint32_t *root, struct blob key)
{
	uint32_t *above = NULL; /* the reference to the leaf's parent */
	uint32_t *link = root;
	struct fork *fork = NULL;

	require(*root != 0);
	while (!is_leaf(*link)) {
		fork = own_fork(region, link);
		if (fork == NULL)
			return ERR_FULL;
		above = link;
		link = &fork->child[key_bit(key, fork->bit)];
	}
	require(key_equal(region_at(region, *link), key));
	leaf_retire(region, *link);
	if (above == NULL) {
		*root = 0;
		return OK;
	}
	uint32_t parent_ref = *above;
	*above = link == &fork->child[0] ? fork->child[1] : fork->child[0];
	region_free_own(region, parent_ref, sizeof *fork);
	return OK;
}
