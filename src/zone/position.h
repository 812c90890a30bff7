/*
 * The position of a name in the tree. Its leading digits select a
 * digit node and a key in it; any remaining labels select a leaf of a trie.
 *
 *	owner               digits  group, digits in the node      rest
 *	(apex)              0       the version's apex
 *	1.2.0.1             4       NEAR, 1 of the node at 3       -
 *	1.2.0.1.5.6         6       FAR of the node at 3           -
 *	1.2.0.1.*           4       WILDCARDS, 1 of the node at 3  -
 *	1.2.0.1._tcp._sip   4       TRIES, 1 of the node at 3      _tcp._sip
 *	_ocn.1510           0       TRIES of the root node         _ocn.1510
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

enum position_kind { POSITION_APEX, POSITION_SLOT, POSITION_LEAF };

struct tree_position {
	enum position_kind kind;
	struct tn tn;
	unsigned digits;  /* in tn */
	struct blob rest; /* the owner after its digits */
	unsigned level;   /* of the node, whose prefix has 3 * level digits */
	enum group group;
	unsigned key;
};

/* Whether the labels begin with '*'. */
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

/* The node of a level along the digits of tn, or NULL. */
const struct digit_node *position_node(
    const struct image_version *version, struct tn tn, unsigned level);

/* The data at a position; 0: none. */
uint32_t position_data(const struct image_version *version, const struct tree_position *pos);

/*
 * Helpers for descending one digit at a time. The prefix is the first n digits
 * of tn. Its node is the one that holds its children; NULL if there is none.
 */

/* The node of a prefix. @param above that of its parent. */
static inline const struct digit_node *
prefix_node(const uint8_t *base, const struct digit_node *above, struct tn tn, unsigned n)
{
	if (above == NULL || n % DIGIT_NODE_SPAN != 0)
		return above;
	uint32_t ref = digit_node_get(above, GROUP_CHILDREN, tn_triple(tn, n - DIGIT_NODE_SPAN));
	return ref != 0 ? ref_at(base, ref) : NULL;
}

/* The data at a prefix; 0: none. @param above the node of its parent. */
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

/* What a prefix has in WILDCARDS or TRIES of its node; 0: nothing. */
static inline uint32_t
prefix_get(const struct digit_node *node, enum group group, struct tn tn, unsigned n)
{
	const unsigned depth = n % DIGIT_NODE_SPAN;

	if (node == NULL || node->count[group] == 0)
		return 0;
	return digit_node_get(node, group, near_key(tn, n - depth, depth));
}

/* Find the shortest stored number that adds only zeros to a prefix, at most SHORTENED_MAX.
 * @param node that of the prefix. @return its data; 0: none, or a block lies between them. */
uint32_t prefix_full_number(const uint8_t *base, const struct digit_node *node, struct tn prefix);

/* Bit d is set if the prefix that is longer by digit d exists. */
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
