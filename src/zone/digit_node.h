/*
 * Digit nodes: a radix-1000 trie over the digits of numbers. A node represents a prefix of 0, 3, 6,
 * 9, 12 or 15 digits, and holds the names that are up to three digits longer. It has five groups of
 * references, which are offsets into the image's heap (region.h). The "data" of a name are its
 * records in compressed form.
 *
 *	group      keys                           refers to
 *	NEAR       0..9 one digit more, 10..109   data of the name
 *	           two digits more
 *	WILDCARDS  as NEAR, and 110 for the       data of the '*' below the name
 *	           node's own prefix
 *	TRIES      as WILDCARDS                   trie of names with other
 *	                                          labels below it (trie.h)
 *	FAR        0..999 three digits more       data of the name
 *	CHILDREN   as FAR                         node, never an empty one
 *
 * In the node for +120, for example, +1201 has the NEAR key 1, +12015 has the NEAR key 10 + 15, and
 * +120155 has the FAR key 155. A node is laid out like this:
 *
 *	head | group | group | ...    in this order, each of whole 8-byte
 *	                              words; an empty group has none
 *
 *	NEAR, WILDCARDS, TRIES   2 words of bitmap, references by rank
 *	FAR, CHILDREN up to 16   keys ascending (16 bits), references
 *	         more            16 words of bitmap, 16 ranks (16 bits),
 *	                         references
 *
 * A FAR or CHILDREN group with up to 16 keys is called sparse. In a bitmap, the rank of a key is
 * the number of bits set before its own, and so the index of its reference. 1,000 numbers below one
 * prefix occupy 40 + 160 + 4,000 bytes, and testing a few words shows whether any name begins with
 * a prefix that is one or two digits longer than the node's.
 *
 * Any thread may read a node. The engine thread modifies it only while it is
 * private to the candidate, the unpublished next version (image.h).
 */
#ifndef ZONE_DIGIT_NODE_H
#define ZONE_DIGIT_NODE_H

#include "base/status.h"
#include "dns/tn.h"
#include "zone/region.h"

#include <stdbool.h>
#include <stdint.h>

enum group { GROUP_NEAR, GROUP_WILDCARDS, GROUP_TRIES, GROUP_FAR, GROUP_CHILDREN, GROUP_COUNT };

enum {
	DIGIT_NODE_SPAN = 3,   /* digits for each level */
	DIGIT_NODE_LEVELS = 6, /* nodes on the longest path */
	KEY_SELF = 110,        /* the node's own prefix, in WILDCARDS and TRIES */
	SPARSE_MAX = 16,       /* a FAR or CHILDREN group with more keys gets a bitmap */
	GROUP_ENTRIES_MAX = 1000,
	NEAR_WORDS = 2,
	FAR_WORDS = 16,
	RANK_WORDS = FAR_WORDS * 2 / 8, /* words for the ranks */
	WIDE_WORDS = 16,
};

/* This bit of digit_node.filter says that a wide filter follows the last group. That is a Bloom
 * filter of WIDE_WORDS words, for the carriers in and below the node (node_filter.h). */
#define DIGIT_NODE_WIDE (UINT64_C(1) << 63)

/*
 * Invariants, checked by digit_node_check_invariants:
 *
 * 1. The groups follow the head without gaps, and the last one ends at `end`,
 *    or at the wide filter. The size of a group follows from its count.
 * 2. Every key is within the range of its group.
 * 3. The keys of a sparse group are strictly ascending.
 * 4. A bitmap has count[group] bits set, and ranks[w] is the number of bits set
 *    in its words before word w.
 */
struct digit_node {
	uint32_t generation_low;
	uint16_t generation_high;
	uint16_t count[GROUP_COUNT];
	uint16_t at[GROUP_COUNT]; /* offset of each group in words */
	uint16_t end;             /* length of the node in words */
	/* The number of delegations in this node's groups and tries, not counting its children. */
	uint32_t cuts;
	uint64_t filter; /* the carriers and traits in and below the node (node_filter.h) */
};

_Static_assert(sizeof(struct digit_node) == 40, "layout");

/* Count the bits that are set. This avoids the compiler's builtin, which is a function call unless
 * the build targets a specific CPU. */
static inline unsigned
bits_count(uint64_t v)
{
	v -= (v >> 1) & 0x5555555555555555u;
	v = (v & 0x3333333333333333u) + ((v >> 2) & 0x3333333333333333u);
	v = (v + (v >> 4)) & 0x0f0f0f0f0f0f0f0fu;
	return (unsigned)((v * 0x0101010101010101u) >> 56);
}

/* Digits i, i+1 and i+2 of a number as 0..999. */
static inline unsigned
tn_triple(struct tn tn, unsigned i)
{
	unsigned v = (unsigned)(tn.packed >> (48 - 4 * i)) & 0xfffu;

	return (v >> 8) * 100 + ((v >> 4) & 15u) * 10 + (v & 15u);
}

/*
 * Return the key that a prefix of tn has in NEAR, WILDCARDS or TRIES.
 * @param used the length of the node's own prefix, in digits.
 * @param depth how many digits longer the prefix of tn is, 0 to 2.
 */
static inline unsigned
near_key(struct tn tn, unsigned used, unsigned depth)
{
	if (depth == 0)
		return KEY_SELF;
	if (depth == 1)
		return tn_digit(tn, used);
	return 10 + tn_digit(tn, used) * 10 + tn_digit(tn, used + 1);
}

/* The address of the reference at a key, or NULL. */
static inline const uint32_t *
digit_node_find(const struct digit_node *node, enum group group, unsigned key)
{
	unsigned count = node->count[group];

	if (count == 0)
		return NULL;
	const uint64_t *words = (const uint64_t *)(const void *)node + node->at[group];
	uint64_t bit = (uint64_t)1 << (key & 63u);
	unsigned word = key >> 6;
	if (group < GROUP_FAR) {
		if ((words[word] & bit) == 0)
			return NULL;
		unsigned rank = bits_count(words[word] & (bit - 1));
		if (word > 0)
			rank += bits_count(words[0]);
		return &((const uint32_t *)(words + NEAR_WORDS))[rank];
	}
	if (count <= SPARSE_MAX) {
		const uint16_t *keys = (const uint16_t *)words;
		for (unsigned i = 0; i < count; i++)
			if (keys[i] == key)
				return &((const uint32_t *)(words + (count + 3) / 4))[i];
		return NULL;
	}
	if ((words[word] & bit) == 0)
		return NULL;
	const uint16_t *ranks = (const uint16_t *)(words + FAR_WORDS);
	unsigned rank = ranks[word] + bits_count(words[word] & (bit - 1));
	return &((const uint32_t *)(words + FAR_WORDS + RANK_WORDS))[rank];
}

/* Return the reference at a key, or 0 if the group lacks that key. */
static inline uint32_t
digit_node_get(const struct digit_node *node, enum group group, unsigned key)
{
	const uint32_t *ref = digit_node_find(node, group, key);

	return ref != NULL ? *ref : 0;
}

/*
 * Find out which prefixes of tn have a key in the group, which is NEAR, WILDCARDS or TRIES.
 * @param used length of the node's prefix.
 * @return a mask in which bit d, for d from 0 to 2, is set if the group has the key for the first
 * used + d digits of tn. Ignore bit d if tn has fewer digits than that.
 */
static inline unsigned
digit_node_near_path(const struct digit_node *node, enum group group, struct tn tn, unsigned used)
{
	const uint64_t *words = (const uint64_t *)(const void *)node + node->at[group];

	if (node->count[group] == 0)
		return 0;
	/* A node for 15 digits has no longer prefixes, so its only key is KEY_SELF. */
	if (used == TN_DIGITS_MAX)
		return 1;
	const unsigned one_digit_key = near_key(tn, used, 1);
	const unsigned two_digit_key = near_key(tn, used, 2);
	return (unsigned)((words[KEY_SELF / 64] >> KEY_SELF % 64 & 1) |
	    (words[0] >> one_digit_key & 1) << 1 |
	    (words[two_digit_key / 64] >> two_digit_key % 64 & 1) << 2);
}

/*
 * Whether a prefix exists, with records or as an empty non-terminal.
 * @param depth how many digits longer the prefix is than the node's own, 1 to 3.
 * @param digits the value of those extra digits: 0..9, 0..99 or 0..999.
 */
bool digit_node_exists(const struct digit_node *node, unsigned depth, unsigned digits);

/*
 * Find the children of a prefix.
 * @param depth how many digits longer the prefix is than the node's own, 0 to 2.
 * @param digits the value of those extra digits: 0, 0..9 or 0..99.
 * @return a mask in which bit d is set if the prefix exists with digit d appended.
 */
unsigned digit_node_digits(const struct digit_node *node, unsigned depth, unsigned digits);

/* Whether all groups are empty. */
bool digit_node_is_empty(const struct digit_node *node);

/* Whether the node is private to the candidate, and so may be modified. */
bool digit_node_is_own(const struct region *region, const struct digit_node *node);

/*
 * Make an empty node.
 * @return 0 if the region is full.
 */
uint32_t digit_node_create(struct region *region);

/*
 * Copy a node so that the candidate can modify it. The old node is freed once no version uses it.
 * @return 0 if the region is full.
 */
uint32_t digit_node_copy(struct region *region, uint32_t ref);

/* Free an empty node that the candidate no longer uses. */
void digit_node_drop(struct region *region, uint32_t ref);

/*
 * Set a reference in a node of the candidate.
 * @param ref in, out: the reference to the node, which changes if the node has to move.
 * @param value must not be 0.
 * @return OK, or ERR_FULL if the region has no space.
 */
enum status digit_node_put(
    struct region *region, uint32_t *ref, enum group group, unsigned key, uint32_t value);

/*
 * Append a wide filter to a node of the candidate. The node must not have one yet.
 * @param ref in, out: the reference to the node, which changes if the node has to move.
 * @return OK, or ERR_FULL if the region has no space.
 */
enum status digit_node_widen(
    struct region *region, uint32_t *ref, const uint64_t filter[WIDE_WORDS]);

/*
 * Remove a key from a node of the candidate. The key must be present.
 * @param ref in, out: the reference to the node, which changes if the node has to move.
 * @return OK, or ERR_FULL if the region has no space for the smaller node.
 */
enum status digit_node_remove(struct region *region, uint32_t *ref, enum group group, unsigned key);

/*
 * Read entry i of a group, in ascending order of keys.
 * @return false after the last.
 */
bool digit_node_entry(
    const struct digit_node *node, enum group group, unsigned i, unsigned *key, uint32_t *value);

/*
 * Read all entries of a group that is not empty.
 * @param keys out: the node->count[group] keys, in ascending order.
 * @return the array of their references, which points into the node.
 */
const uint32_t *digit_node_entries(
    const struct digit_node *node, enum group group, uint16_t keys[GROUP_ENTRIES_MAX]);

/* Assert the invariants of struct digit_node, in constant time. */
void digit_node_check_invariants(const struct digit_node *node);

#endif
