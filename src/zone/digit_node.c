/*
 * Reads and modifies a single node of the digit trie. digit_node.h describes the node's layout and
 * its five groups of references. patch.c maintains the path of nodes above it.
 */
#include "zone/digit_node.h"

#include "base/check.h"

#include <string.h>

enum { NODE_UNITS_MAX = 1400 }; /* 8-byte words; enough for a node whose groups are all full */

_Static_assert(sizeof(struct digit_node) / 8 + 3 * (NEAR_WORDS + 112 / 2) +
	    2 * (FAR_WORDS + RANK_WORDS + 1000 / 2) + WIDE_WORDS <=
	NODE_UNITS_MAX,
    "largest node");

static unsigned
sparse_keys_units(unsigned count)
{
	return (count + 3) / 4;
}

static unsigned
group_units(enum group group, unsigned count)
{
	unsigned refs = (count + 1) / 2;

	if (count == 0)
		return 0;
	if (group < GROUP_FAR)
		return NEAR_WORDS + refs;
	if (count <= SPARSE_MAX)
		return sparse_keys_units(count) + refs;
	return FAR_WORDS + RANK_WORDS + refs;
}

static bool
is_sparse(enum group group, unsigned count)
{
	return group >= GROUP_FAR && count <= SPARSE_MAX;
}

static uint64_t *
group_words(struct digit_node *node, enum group group)
{
	return (uint64_t *)(void *)node + node->at[group];
}

static unsigned
group_n_words(enum group group)
{
	return group < GROUP_FAR ? NEAR_WORDS : FAR_WORDS;
}

static unsigned
group_n_keys(enum group group)
{
	if (group >= GROUP_FAR)
		return GROUP_ENTRIES_MAX;
	return group == GROUP_NEAR ? KEY_SELF : KEY_SELF + 1;
}

static const uint64_t *
const_words(const struct digit_node *node, enum group group)
{
	return (const uint64_t *)(const void *)node + node->at[group];
}

/* Whether the group has any key in the range from `first` to `last`, inclusive. */
static bool
has_key_in(const struct digit_node *node, enum group group, unsigned first, unsigned last)
{
	unsigned count = node->count[group];

	if (count == 0)
		return false;
	const uint64_t *words = const_words(node, group);
	if (is_sparse(group, count)) {
		const uint16_t *keys = (const uint16_t *)words;
		for (unsigned i = 0; i < count; i++)
			if (keys[i] >= first && keys[i] <= last)
				return true;
		return false;
	}
	for (unsigned w = first / 64; w <= last / 64; w++) {
		uint64_t mask = ~(uint64_t)0;
		if (w == first / 64)
			mask &= ~(uint64_t)0 << (first % 64);
		if (w == last / 64)
			mask &= ~(uint64_t)0 >> (63 - last % 64);
		if ((words[w] & mask) != 0)
			return true;
	}
	return false;
}

static bool
has_near_key_in(const struct digit_node *node, unsigned first, unsigned last)
{
	return has_key_in(node, GROUP_NEAR, first, last) ||
	    has_key_in(node, GROUP_WILDCARDS, first, last) ||
	    has_key_in(node, GROUP_TRIES, first, last);
}

static bool
has_far_key_in(const struct digit_node *node, unsigned first, unsigned last)
{
	return has_key_in(node, GROUP_CHILDREN, first, last) ||
	    has_key_in(node, GROUP_FAR, first, last);
}

bool
digit_node_exists(const struct digit_node *node, unsigned depth, unsigned digits)
{
	if (depth == 3)
		return has_far_key_in(node, digits, digits);
	if (depth == 2)
		return has_near_key_in(node, 10 + digits, 10 + digits) ||
		    has_far_key_in(node, digits * 10, digits * 10 + 9);
	return has_near_key_in(node, digits, digits) ||
	    has_near_key_in(node, 10 + digits * 10, 19 + digits * 10) ||
	    has_far_key_in(node, digits * 100, digits * 100 + 99);
}

/* Divide the keys from `first` on into ten consecutive ranges of `width` keys each.
 * @return a mask in which bit d is set if the group has a key in range d. */
static unsigned
ranges_in(const struct digit_node *node, enum group group, unsigned first, unsigned width)
{
	const unsigned count = node->count[group];
	const uint64_t *words = const_words(node, group);
	unsigned out = 0;

	if (count == 0)
		return 0;
	if (is_sparse(group, count)) {
		const uint16_t *keys = (const uint16_t *)words;
		for (unsigned i = 0; i < count; i++) {
			if (keys[i] - first < 10 * width)
				out |= 1u << (keys[i] - first) / width;
		}
	} else if (width == 1) {
		uint64_t bits = words[first / 64] >> first % 64;
		if (first % 64 > 64 - 10)
			bits |= words[first / 64 + 1] << (64 - first % 64);
		out = (unsigned)bits & 0x3ffu;
	} else {
		for (unsigned d = 0; d < 10; d++, first += width)
			out |= (unsigned)has_key_in(node, group, first, first + width - 1) << d;
	}
	return out;
}

/* How many three-digit keys share their first depth + 1 digits. */
static unsigned
keys_per_digit(unsigned depth)
{
	if (depth == 0)
		return 100;
	return depth == 1 ? 10 : 1;
}

unsigned
digit_node_digits(const struct digit_node *node, unsigned depth, unsigned digits)
{
	const unsigned width = keys_per_digit(depth);
	unsigned out = 0;

	for (enum group group = 0; group < GROUP_COUNT; group++) {
		if (node->count[group] == 0)
			continue;
		if (group >= GROUP_FAR)
			out |= ranges_in(node, group, digits * 10 * width, width);
		else if (depth == 0)
			out |= ranges_in(node, group, 0, 1) | ranges_in(node, group, 10, 10);
		else if (depth == 1)
			out |= ranges_in(node, group, 10 + digits * 10, 1);
	}
	return out;
}

bool
digit_node_is_empty(const struct digit_node *node)
{
	for (enum group g = 0; g < GROUP_COUNT; g++)
		if (node->count[g] != 0)
			return false;
	return true;
}

bool
digit_node_is_own(const struct region *region, const struct digit_node *node)
{
	return ((uint64_t)node->generation_high << 32 | node->generation_low) == region->generation;
}

static void
stamp(const struct region *region, struct digit_node *node)
{
	node->generation_low = (uint32_t)region->generation;
	node->generation_high = (uint16_t)(region->generation >> 32);
}

uint32_t
digit_node_create(struct region *region)
{
	uint32_t ref = region_alloc(region, sizeof(struct digit_node));

	if (ref == 0)
		return 0;
	struct digit_node *node = region_at(region, ref);
	memset(node, 0, sizeof *node);
	stamp(region, node);
	node->end = sizeof *node / 8;
	for (enum group g = 0; g < GROUP_COUNT; g++)
		node->at[g] = node->end;
	return ref;
}

uint32_t
digit_node_copy(struct region *region, uint32_t ref)
{
	const struct digit_node *old = region_at(region, ref);
	size_t bytes = (size_t)old->end * 8;

	require(!digit_node_is_own(region, old));
	uint32_t new_ref = region_alloc(region, bytes);
	if (new_ref == 0)
		return 0;
	struct digit_node *node = region_at(region, new_ref);
	memcpy(node, old, bytes);
	stamp(region, node);
	region_retire(region, ref, bytes);
	return new_ref;
}

void
digit_node_drop(struct region *region, uint32_t ref)
{
	const struct digit_node *node = region_at(region, ref);
	size_t bytes = (size_t)node->end * 8;

	require(digit_node_is_empty(node));
	if (digit_node_is_own(region, node))
		region_free_own(region, ref, bytes);
	else
		region_retire(region, ref, bytes);
}

static unsigned
groups_end(const struct digit_node *node)
{
	if ((node->filter & DIGIT_NODE_WIDE) != 0)
		return (unsigned)node->end - WIDE_WORDS;
	return node->end;
}

/* Resize a group and move the groups after it. The node's block must be large
 * enough. */
static void
resize(struct digit_node *node, enum group group, unsigned units)
{
	unsigned next = group + 1 < GROUP_COUNT ? node->at[group + 1] : groups_end(node);
	uint64_t *words = (uint64_t *)(void *)node;

	memmove(words + node->at[group] + units, words + next, (size_t)(node->end - next) * 8);
	unsigned old = next - node->at[group];
	for (enum group g = group + 1; g < GROUP_COUNT; g++)
		node->at[g] = (uint16_t)(node->at[g] - old + units);
	node->end = (uint16_t)(node->end - old + units);
	ensure(node->end <= NODE_UNITS_MAX);
}

/* Prepare a node to have a size of `units` words. If that needs another size class, move the node
 * to a new block. Its contents stay the same. */
static enum status
refit(struct region *region, uint32_t *ref, unsigned units)
{
	const struct digit_node *node = region_at(region, *ref);
	size_t bytes = (size_t)node->end * 8;
	size_t new_bytes = (size_t)units * 8;

	if (region_class(bytes) == region_class(new_bytes))
		return OK;
	uint32_t new_ref = region_alloc(region, new_bytes);
	if (new_ref == 0)
		return ERR_FULL;
	memcpy(region_at(region, new_ref), node, bytes < new_bytes ? bytes : new_bytes);
	region_free_own(region, *ref, bytes);
	*ref = new_ref;
	return OK;
}

enum status
digit_node_widen(struct region *region, uint32_t *ref, const uint64_t filter[WIDE_WORDS])
{
	struct digit_node *node = region_at(region, *ref);
	const unsigned end = node->end;

	require(digit_node_is_own(region, node) && groups_end(node) == end);
	enum status status = refit(region, ref, end + WIDE_WORDS);
	if (status != OK)
		return status;
	node = region_at(region, *ref);
	memcpy((uint64_t *)(void *)node + end, filter, WIDE_WORDS * sizeof *filter);
	node->end = (uint16_t)(end + WIDE_WORDS);
	node->filter |= DIGIT_NODE_WIDE;
	return OK;
}

/* The keys and references of a small group, unpacked so that they are easy to edit. */
struct entries {
	unsigned n;
	uint16_t key[SPARSE_MAX + 1];
	uint32_t value[SPARSE_MAX + 1];
};

static void
unpack(const struct digit_node *node, enum group group, struct entries *out)
{
	unsigned key = 0;

	out->n = 0;
	while (out->n <= SPARSE_MAX &&
	    digit_node_entry(node, group, out->n, &key, &out->value[out->n]))
		out->key[out->n++] = (uint16_t)key;
}

static void
pack(struct digit_node *node, enum group group, const struct entries *in)
{
	uint64_t *words = group_words(node, group);

	if (is_sparse(group, in->n)) {
		unsigned units = sparse_keys_units(in->n);
		memset(words, 0, (size_t)units * 8);
		memcpy(words, in->key, in->n * sizeof in->key[0]);
		words += units;
	} else {
		memset(words, 0, (FAR_WORDS + RANK_WORDS) * sizeof *words);
		uint16_t *ranks = (uint16_t *)(words + FAR_WORDS);
		for (unsigned i = 0; i < in->n; i++) {
			unsigned word = in->key[i] / 64;
			words[word] |= (uint64_t)1 << (in->key[i] % 64);
			for (unsigned w = word + 1; w < FAR_WORDS; w++)
				ranks[w]++;
		}
		words += FAR_WORDS + RANK_WORDS;
	}
	memcpy(words, in->value, in->n * sizeof in->value[0]);
}

/* Return the array of references of a group that has a bitmap.
 * @param rank out: the index at which the key's reference is, or would be inserted. */
static uint32_t *
bitmap_refs(struct digit_node *node, enum group group, unsigned key, unsigned *rank)
{
	uint64_t *words = group_words(node, group);
	uint64_t below = ((uint64_t)1 << (key % 64)) - 1;

	*rank = bits_count(words[key / 64] & below);
	if (group < GROUP_FAR) {
		if (key >= 64)
			*rank += bits_count(words[0]);
		return (uint32_t *)(words + NEAR_WORDS);
	}
	*rank += ((const uint16_t *)(words + FAR_WORDS))[key / 64];
	return (uint32_t *)(words + FAR_WORDS + RANK_WORDS);
}

static void
ranks_add(struct digit_node *node, enum group group, unsigned key, int n)
{
	if (group < GROUP_FAR)
		return;
	uint16_t *ranks = (uint16_t *)(group_words(node, group) + FAR_WORDS);
	for (unsigned w = key / 64 + 1; w < FAR_WORDS; w++)
		ranks[w] = (uint16_t)(ranks[w] + n);
}

static bool
overwrite(struct digit_node *node, enum group group, unsigned key, uint32_t value)
{
	unsigned count = node->count[group];
	unsigned rank = 0;

	if (count == 0)
		return false;
	if (is_sparse(group, count)) {
		uint64_t *words = group_words(node, group);
		const uint16_t *keys = (const uint16_t *)words;
		while (rank < count && keys[rank] != key)
			rank++;
		if (rank == count)
			return false;
		((uint32_t *)(words + sparse_keys_units(count)))[rank] = value;
		return true;
	}
	if ((group_words(node, group)[key / 64] >> (key % 64) & 1u) == 0)
		return false;
	bitmap_refs(node, group, key, &rank)[rank] = value;
	return true;
}

static void
sparse_insert(
    struct digit_node *node, enum group group, unsigned key, uint32_t value, unsigned units)
{
	struct entries entries;

	unpack(node, group, &entries);
	ensure(entries.n <= SPARSE_MAX);
	unsigned i = entries.n++;
	for (; i > 0 && entries.key[i - 1] > key; i--) {
		entries.key[i] = entries.key[i - 1];
		entries.value[i] = entries.value[i - 1];
	}
	entries.key[i] = (uint16_t)key;
	entries.value[i] = value;
	resize(node, group, units);
	pack(node, group, &entries);
}

enum status
digit_node_put(struct region *region, uint32_t *ref, enum group group, unsigned key, uint32_t value)
{
	struct digit_node *node = region_at(region, *ref);

	require(value != 0 && digit_node_is_own(region, node));
	require(key < group_n_keys(group));
	if (overwrite(node, group, key, value))
		return OK;
	unsigned count = node->count[group];
	unsigned units = group_units(group, count + 1);
	enum status status = refit(region, ref, node->end - group_units(group, count) + units);
	if (status != OK)
		return status;
	node = region_at(region, *ref);
	if (is_sparse(group, count)) {
		sparse_insert(node, group, key, value, units);
	} else {
		resize(node, group, units);
		if (count == 0)
			memset(group_words(node, group), 0, NEAR_WORDS * sizeof(uint64_t));
		unsigned rank = 0;
		uint32_t *refs = bitmap_refs(node, group, key, &rank);
		memmove(refs + rank + 1, refs + rank, (count - rank) * sizeof *refs);
		refs[rank] = value;
		group_words(node, group)[key / 64] |= (uint64_t)1 << (key % 64);
		ranks_add(node, group, key, 1);
	}
	node->count[group]++;
	return OK;
}

static void
erase_entry(struct digit_node *node, enum group group, unsigned key, unsigned count, unsigned units)
{
	if (is_sparse(group, count) || is_sparse(group, count - 1)) {
		struct entries entries;
		unpack(node, group, &entries);
		unsigned i = 0;
		while (i < entries.n && entries.key[i] != key)
			i++;
		ensure(i < entries.n);
		entries.n--;
		for (; i < entries.n; i++) {
			entries.key[i] = entries.key[i + 1];
			entries.value[i] = entries.value[i + 1];
		}
		resize(node, group, units);
		if (entries.n > 0)
			pack(node, group, &entries);
		return;
	}
	unsigned rank = 0;
	uint32_t *refs = bitmap_refs(node, group, key, &rank);
	memmove(refs + rank, refs + rank + 1, (count - rank - 1) * sizeof *refs);
	group_words(node, group)[key / 64] &= ~((uint64_t)1 << (key % 64));
	ranks_add(node, group, key, -1);
	resize(node, group, units);
}

enum status
digit_node_remove(struct region *region, uint32_t *ref, enum group group, unsigned key)
{
	struct digit_node *node = region_at(region, *ref);
	unsigned count = node->count[group];

	require(digit_node_is_own(region, node) && digit_node_get(node, group, key) != 0);
	unsigned units = group_units(group, count - 1);
	size_t bytes = (size_t)node->end * 8;
	size_t new_bytes = bytes - (size_t)(group_units(group, count) - units) * 8;
	uint32_t new_ref = 0;
	if (region_class(bytes) != region_class(new_bytes)) {
		new_ref = region_alloc(region, new_bytes);
		if (new_ref == 0)
			return ERR_FULL;
	}
	erase_entry(node, group, key, count, units);
	node->count[group]--;
	if (new_ref != 0) {
		memcpy(region_at(region, new_ref), node, new_bytes);
		region_free_own(region, *ref, bytes);
		*ref = new_ref;
	}
	return OK;
}

bool
digit_node_entry(
    const struct digit_node *node, enum group group, unsigned i, unsigned *key, uint32_t *value)
{
	unsigned count = node->count[group];

	if (i >= count)
		return false;
	const uint64_t *words = const_words(node, group);
	if (is_sparse(group, count)) {
		*key = ((const uint16_t *)words)[i];
		words += sparse_keys_units(count);
		*value = ((const uint32_t *)words)[i];
		return true;
	}
	unsigned left = i;
	unsigned w = 0;
	while (left >= bits_count(words[w]))
		left -= bits_count(words[w++]);
	uint64_t rest = words[w];
	for (; left > 0; left--)
		rest &= rest - 1;
	*key = w * 64 + (unsigned)__builtin_ctzll(rest);
	words += group < GROUP_FAR ? NEAR_WORDS : FAR_WORDS + RANK_WORDS;
	*value = ((const uint32_t *)words)[i];
	return true;
}

const uint32_t *
digit_node_entries(
    const struct digit_node *node, enum group group, uint16_t keys[GROUP_ENTRIES_MAX])
{
	const uint64_t *words = const_words(node, group);
	unsigned count = node->count[group];

	require(count > 0);
	if (is_sparse(group, count)) {
		memcpy(keys, words, count * sizeof *keys);
		return (const uint32_t *)(words + sparse_keys_units(count));
	}
	for (unsigned w = 0; w < group_n_words(group); w++)
		for (uint64_t rest = words[w]; rest != 0; rest &= rest - 1)
			*keys++ = (uint16_t)(w * 64 + (unsigned)__builtin_ctzll(rest));
	words += group < GROUP_FAR ? NEAR_WORDS : FAR_WORDS + RANK_WORDS;
	return (const uint32_t *)words;
}

static void
check_keys(const struct digit_node *node, enum group group)
{
	const unsigned count = node->count[group];
	const uint64_t *words = const_words(node, group);
	const unsigned limit = group_n_keys(group);

	if (is_sparse(group, count)) {
		const uint16_t *keys = (const uint16_t *)words;
		ensure(keys[count - 1] < limit);
		for (unsigned i = 1; i < count; i++)
			ensure(keys[i - 1] < keys[i]);
		return;
	}
	const uint16_t *ranks = (const uint16_t *)(words + group_n_words(group));
	const unsigned last = group_n_words(group) - 1;
	unsigned sum = 0;
	for (unsigned w = 0; w <= last; w++) {
		ensure(group < GROUP_FAR || ranks[w] == sum);
		sum += bits_count(words[w]);
	}
	ensure(sum == count);
	ensure(words[last] >> (limit - last * 64) == 0);
}

void
digit_node_check_invariants(const struct digit_node *node)
{
	unsigned at = sizeof *node / 8;

	for (enum group g = 0; g < GROUP_COUNT; g++) {
		ensure(node->at[g] == at);
		at += group_units(g, node->count[g]);
		ensure(at <= node->end);
		if (node->count[g] > 0)
			check_keys(node, g);
	}
	ensure(at == groups_end(node));
}
