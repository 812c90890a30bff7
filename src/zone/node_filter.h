/*
 * A filter summarizes the numbers, blocks and routing table entries in and below a digit node
 * (digit_node.h). It records their carriers and their traits, which are rare properties such as
 * being locked or reserved. An iteration over the zone (walk.h) can thus skip a node that has
 * nothing of interest. The bits of digit_node.filter are:
 *
 *	0..55   a Bloom filter of their carriers
 *	56..62  their traits (template.h)
 *	63      DIGIT_NODE_WIDE
 *
 * Because numbers are ported, most carriers have some below every exchange's prefix, which would
 * set all 56 bits. So a node with many children becomes wide: it ends in a second Bloom filter of
 * 1,024 bits. A carrier's bits stay set after its last name has left the node. The bits of the
 * traits are kept exact, because numbers begin and end their aging all the time.
 *
 * Any thread may read a filter. The engine thread modifies those of the candidate, the unpublished
 * next version of the image (image.h).
 */
#ifndef ZONE_NODE_FILTER_H
#define ZONE_NODE_FILTER_H

#include "zone/digit_node.h"

enum { FILTER_TRAITS_SHIFT = 56 };

/* A carrier and traits, in the form of the filters. */
struct filter_key {
	uint64_t bits; /* the bits that the key sets in digit_node.filter */
	uint64_t hash; /* the hash of the carrier's OCN, or 0 if there is no carrier */
};

/* Make the key for a carrier and a set of traits. @param ocn NULL or "" for no carrier. */
struct filter_key node_filter_key(const char *ocn, unsigned traits);

/* Whether a node may have names of the key's carrier, and names with each of the key's traits. */
bool node_filter_has(const struct digit_node *node, struct filter_key key);

/*
 * Return the traits behind one reference of a digit node. Depending on the group, they are those of
 * one name, of all routing table entries in a trie, or of all names in and below a child node.
 * @param ref if it is 0, the result is 0.
 */
unsigned node_filter_traits(const uint8_t *base, enum group group, uint32_t ref);

/* Return the traits of a routing table entry, which always include TRAIT_BLOCK and TRAIT_ENTRY.
 * @param ref the reference to the entry's records. If it is 0, the result is 0. */
unsigned node_filter_entry_traits(const uint8_t *base, uint32_t ref);

/*
 * Add the carrier and traits of a name to the filter of a node that it is in or below.
 * @param ref in, out: the reference to the node, which may change if the node becomes wide.
 * @return OK, or ERR_FULL if the region has no space.
 */
enum status node_filter_add(struct region *region, uint32_t *ref, struct filter_key key);

/* Clear from a node's filter each of the given traits that no name in or below the node still has.
 * @return the traits that were cleared. */
unsigned node_filter_clear(const uint8_t *base, struct digit_node *node, unsigned traits);

#endif
