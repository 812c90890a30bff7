/*
 * Says what the numbers, blocks and entries in and below a digit node may be, so
 * that a walk can skip the node (walk.h). The bits of digit_node.filter:
 *
 *	0..55   a Bloom filter of their carriers
 *	56..62  their traits (template.h)
 *	63      DIGIT_NODE_WIDE
 *
 * Ports bring most carriers into every exchange, which would set all 56 bits.
 * So a node with many children becomes wide: it ends in a second Bloom filter
 * of 1,024 bits. The bits of a carrier that has left stay set. The traits are
 * exact, because numbers begin and end their aging all the time.
 *
 * Any thread may read a filter. The engine thread modifies those of the
 * candidate.
 */
#ifndef ZONE_NODE_FILTER_H
#define ZONE_NODE_FILTER_H

#include "zone/digit_node.h"

enum { FILTER_TRAITS_SHIFT = 56 };

/* A carrier and traits, in the form of the filters. */
struct filter_key {
	uint64_t bits; /* of digit_node.filter */
	uint64_t hash; /* of the carrier; 0: none */
};

/* Make a key. @param ocn may be NULL or "". */
struct filter_key node_filter_key(const char *ocn, unsigned traits);

/* Whether the node may have names of that carrier, and names with each of those
 * traits. */
bool node_filter_has(const struct digit_node *node, struct filter_key key);

/* The traits of a name's data, of all entries in a trie, or of all names in a
 * child. A trie has those of its entries. @param ref or 0. */
unsigned node_filter_traits(const uint8_t *base, enum group group, uint32_t ref);

/* The traits of an entry's data, with TRAIT_BLOCK and TRAIT_ENTRY. @param ref or 0. */
unsigned node_filter_entry_traits(const uint8_t *base, uint32_t ref);

/* Note a name in or below a node.
 * @param ref in, out: the node, as it may move. @return OK; ERR_FULL. */
MUST_CHECK enum status node_filter_add(struct region *region, uint32_t *ref, struct filter_key key);

/* Clear those of the traits that nothing in the node has any longer.
 * @return the cleared ones. */
unsigned node_filter_clear(const uint8_t *base, struct digit_node *node, unsigned traits);

#endif
