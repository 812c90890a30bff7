/*
 * PATRICIA tries (Morrison 1968), which index the names that have labels other than digits. Each
 * prefix of digits with such names below it has one trie. A name's key is the part of its owner
 * form (dns/name.h) that follows the prefix. A look-up needs about log n steps and one comparison.
 * The tallies (tally.h) and the carriers' defaults (carrier_table.h) are in tries too.
 *
 *	root -> fork: bit 4 -- 0 -> leaf "03 ns1"
 *	                    \- 1 -> fork: bit 19 ...
 *
 * Keys are compared as if a 0 byte followed them. No label has length 0, so with that byte no key
 * is a prefix of another, and the leaves are in owner order. A name's key begins with the keys of
 * the names above it. So the closest encloser of a name is the longest run of leading labels that
 * it shares with any key in the trie.
 *
 * References to leaves have REF_MARK set. Any thread may read; the engine
 * thread writes.
 */
#ifndef ZONE_TRIE_H
#define ZONE_TRIE_H

#include "base/bytes.h"
#include "base/status.h"
#include "zone/region.h"

#include <stdint.h>

struct fork {
	uint32_t generation_low;
	uint16_t generation_high;
	/* The index of the key bit that selects the child. All keys below the fork agree in the
	 * bits before it. */
	uint16_t bit;
	uint32_t child[2];
};

struct leaf {
	uint32_t data;
	uint8_t len;
	uint8_t key[];
};

enum {
	LEAF_HEAD = 5,      /* bytes before the key */
	TRIE_BITS = 8 * 256 /* maximum depth */
};

/*
 * Find the leaf with this key, or NULL.
 * @param root the reference to the trie, or 0 if the trie is empty.
 */
const struct leaf *trie_get(const uint8_t *base, uint32_t root, struct blob key);

/*
 * Find the longest part of a name that exists in the trie, with records or as an empty
 * non-terminal.
 * @param exact out: the leaf if key itself is in the trie, else NULL.
 * @return the length in bytes of that part, which consists of the first labels of key.
 */
size_t trie_encloser(
    const uint8_t *base, uint32_t root, struct blob key, const struct leaf **exact);

/*
 * Find the first leaf after key, or NULL. An empty key finds the first leaf of the trie.
 */
const struct leaf *trie_next(const uint8_t *base, uint32_t root, struct blob key);

/* Find the last leaf before key, or NULL. @param key must not be empty. */
const struct leaf *trie_previous(const uint8_t *base, uint32_t root, struct blob key);

/*
 * Add a key, or replace its data.
 * @param root in, out: the reference to the trie, which may change; 0 for an empty trie.
 * @return OK, or ERR_FULL if the region has no space.
 */
enum status trie_put(struct region *region, uint32_t *root, struct blob key, uint32_t data);

/*
 * Remove a key that is in the trie.
 * @param root in, out: the reference to the trie, which becomes 0 if this was the last key.
 * @return OK, or ERR_FULL if the region has no space.
 */
enum status trie_remove(struct region *region, uint32_t *root, struct blob key);

static inline struct blob
leaf_key(const struct leaf *leaf)
{
	return (struct blob){ .data = leaf->key, .len = leaf->len };
}

#endif
