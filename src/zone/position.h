/*
 * The position of a name in the tree of the image (image.h). The name's leading digits select a
 * digit node (digit_node.h) and a key in that node. Any remaining labels, other than a lone '*',
 * select a leaf of a trie (trie.h). The examples are in owner form, so 1.2.0.1 is the number +1201.
 *
 *	owner               digits  group, key and node            rest
 *	(apex)              0       the version's apex
 *	1.2.0.1             4       NEAR, 1, the node for 120      -
 *	1.2.0.1.5.6         6       FAR, 156, the node for 120     -
 *	1.2.0.1.*           4       WILDCARDS, 1, the node for 120 -
 *	1.2.0.1._tcp._sip   4       TRIES, 1, the node for 120     _tcp._sip
 *	_ocn.1510           0       TRIES, KEY_SELF, the root      _ocn.1510
 *
 * Digits after the 15th count as other labels. Any thread may call this.
 */
#ifndef ZONE_POSITION_H
#define ZONE_POSITION_H

#include "base/bytes.h"
#include "dns/tn.h"
#include "zone/digit_node.h"
#include "zone/region_layout.h"

#include <stdbool.h>
#include <stdint.h>

/* A name is the apex, a number or wildcard that has a key of its own in a digit node
 * (POSITION_SLOT), or a name in a trie (POSITION_LEAF). */
enum position_kind { POSITION_APEX, POSITION_SLOT, POSITION_LEAF };

struct tree_position {
	enum position_kind kind;
	struct tn tn;
	unsigned digits;  /* the number of digits in tn */
	struct blob rest; /* the owner after its digits */
	unsigned level;   /* the name's node is that for the first 3 * level digits */
	enum group group;
	unsigned key;
};

/* Whether the first of the labels is '*'. */
static inline bool
starts_with_asterisk(struct blob rest)
{
	return rest.len >= 2 && rest.data[0] == 1 && rest.data[1] == '*';
}

static inline bool
is_asterisk(struct blob rest)
{
	return rest.len == 2 && starts_with_asterisk(rest);
}

/* Find where a name belongs, whether it exists or not. */
void position_of(struct tree_position *out, struct blob owner);

/* Return the node for the first 3 * level digits of tn, or NULL if there is none. */
const struct digit_node *position_node(
    const struct image_version *version, struct tn tn, unsigned level);

/* Return the reference to the data of the name at a position, or 0 if the name has no records. */
uint32_t position_data(const struct image_version *version, const struct tree_position *pos);

/*
 * The following functions descend one digit at a time. In each of them, the prefix is the first n
 * digits of tn. The node of a prefix is the digit node that holds the names directly below it, or
 * NULL if there is none. For example, the prefixes 120, 1201 and 12015 all have the node for 120.
 */

/* Return the node of a prefix. @param above the node of the prefix that is one digit shorter. */
static inline const struct digit_node *
prefix_node(const uint8_t *base, const struct digit_node *above, struct tn tn, unsigned n)
{
	if (above == NULL || n % DIGIT_NODE_SPAN != 0)
		return above;
	uint32_t ref = digit_node_get(above, GROUP_CHILDREN, tn_triple(tn, n - DIGIT_NODE_SPAN));
	return ref != 0 ? ref_at(base, ref) : NULL;
}

/* Return the reference to the data of the name that consists of the prefix, or 0.
 * @param above the node of the prefix that is one digit shorter. */
static inline uint32_t
prefix_number(const struct digit_node *above, struct tn tn, unsigned n)
{
	const unsigned depth = n % DIGIT_NODE_SPAN;

	if (above == NULL)
		return 0;
	if (depth == 0)
		return digit_node_get(above, GROUP_FAR, tn_triple(tn, n - DIGIT_NODE_SPAN));
	return digit_node_get(above, GROUP_NEAR, near_key(tn, n - depth, depth));
}

/*
 * Return the data of the '*' below a prefix (GROUP_WILDCARDS) or the root of its trie
 * (GROUP_TRIES), or 0 if it has none.
 * @param node the node of the prefix.
 */
static inline uint32_t
prefix_get(const struct digit_node *node, enum group group, struct tn tn, unsigned n)
{
	const unsigned depth = n % DIGIT_NODE_SPAN;

	if (node == NULL || node->count[group] == 0)
		return 0;
	return digit_node_get(node, group, near_key(tn, n - depth, depth));
}

/*
 * Find the shortest stored number that consists of a prefix and 1 to SHORTENED_MAX zeros. In some
 * countries, callers may omit those zeros, so that the prefix stands for that number
 * (inheritance.h).
 * @param node the node of the prefix.
 * @return the number's data; 0 if there is no such number, or if a block is stored at a longer
 * prefix on the way to it.
 */
uint32_t prefix_full_number(const uint8_t *base, const struct digit_node *node, struct tn prefix);

/* Return a mask in which bit d is set if the prefix exists with digit d appended. */
static inline unsigned
prefix_digits(const struct digit_node *node, struct tn tn, unsigned n)
{
	const unsigned depth = n % DIGIT_NODE_SPAN;
	const unsigned key = near_key(tn, n - depth, depth);

	if (node == NULL)
		return 0;
	if (depth == 0)
		return digit_node_digits(node, 0, 0);
	return digit_node_digits(node, depth, depth == 2 ? key - 10 : key);
}

/* The number at a position; empty if the name is not a number. */
static inline struct tn
position_number(const struct tree_position *pos)
{
	return pos->kind == POSITION_SLOT && pos->rest.len == 0 ? pos->tn : (struct tn){ 0 };
}

#endif
