/*
 * The structures that make up the image (image.h), as they are laid out in its
 * heap, the region (region.h). Also declares the functions for a name's data,
 * the compressed form of its records (node_data.c).
 *
 *	struct image (at offset 0) --> current, candidate: struct image_version
 *	                           --> oldest -> next -> ... -> current
 *
 *	version -- root ----> struct digit_node (digit_node.h)
 *	        -- apex ----> data of the apex
 *	        -- carriers > their defaults (carrier_table.h)
 *	        -- tallies -> numbers by range and carrier (tally.h)
 *	        -- retired -> blocks to free when it is released
 *
 * A reference to data is 0 if the name has no records.
 */
#ifndef ZONE_REGION_LAYOUT_H
#define ZONE_REGION_LAYOUT_H

#include "base/arena.h"
#include "zone/carrier_usage.h"
#include "zone/image.h"
#include "zone/region.h"
#include "zone/template.h"

#include <stdint.h>

/* The format of the image is frozen until 2.0, because a secondary saves it to its disk
 * (secondary/copy_file.h). After a change, each upgraded secondary would answer nothing until it
 * had fetched the whole zone again. The format includes the size of struct arena, and the hash
 * functions of the image's tables. */
enum { IMAGE_LAYOUT = 12 };

struct image_version {
	uint32_t self; /* reference to itself, for version_base */
	uint32_t root;
	uint64_t slot;
	uint32_t serial;
	uint32_t apex;
	uint64_t numbers;
	uint64_t names;
	uint64_t records;
	uint32_t carriers; /* 0: no carrier has defaults */
	uint32_t tallies;
	uint32_t pool_lengths; /* bit n: a pool has or had n digits */
	/* used by the engine thread only: */
	uint32_t next;
	struct ref_list retired;
};

/*
 * Invariants, checked by image_check_invariants:
 *
 * 1. A candidate exists only while the region is open. An open region lacks
 *    one only if it had no space for it.
 * 2. `next` leads from `oldest` to `current`, and slots never decrease on the
 *    way. Each version's `self` refers to it.
 * 3. The current version has no successor and no retired blocks.
 * 4. In the current version, numbers <= names.
 * 5. The candidate may not modify the root of the current version.
 * 6. Memory is charged to usage_table exactly if there are templates, and there
 *    are templates if there are names.
 *
 * For the path of each change, checked in patch.c:
 *
 * 7. Its nodes are private to the candidate, and only the root may be empty.
 * 8. Their filters contain the holder and the traits of the name.
 *
 * V2 and V3 in doc/internals/invariants.md need a walk of the whole region, so only the
 * tests check them (tests/unit/zone/verify.c).
 */
struct image {
	struct region region; /* first, so that both have the same address */
	struct intern intern;
	struct usage_table usage_table;
	uint32_t current;
	uint32_t candidate; /* 0: none is open */
	uint32_t oldest;
	bool has_tallies;
	struct arena scratch; /* for one call; not part of the image */
};

/* Assert the invariants of struct image, of its region and of its root node, in
 * constant time. Engine thread only. */
void image_check_invariants(const struct image *image);

/* The start of the region that contains a version. */
static inline const uint8_t *
version_base(const struct image_version *version)
{
	return (const uint8_t *)version - (size_t)version->self * REGION_UNIT;
}

/*
 * Return the template of a name's data.
 * @param data must not be 0.
 * @param values out: the name's values for that template, or NULL if it has none.
 */
static inline const struct template *
data_template(const uint8_t *base, uint32_t data, const uint8_t **values)
{
	const uint32_t *block = ref_at(base, data);

	if (block[0] == 0) {
		*values = NULL;
		return (const struct template *)(const void *)block;
	}
	*values = (const uint8_t *)(block + 1);
	return ref_at(base, block[0]);
}

/* Return the template and the values of a name's data. The result is empty if data is 0. */
static inline struct image_data
data_at(const uint8_t *base, uint32_t data)
{
	struct image_data out = { .template = NULL };

	if (data != 0)
		out.template = data_template(base, data, &out.values);
	return out;
}

/* The value of the ocn= in the data; NULL if they have none. */
static inline const char *
data_holder(const uint8_t *base, uint32_t data)
{
	const uint8_t *values = NULL;

	if (data == 0)
		return NULL;
	uint32_t ref = data_template(base, data, &values)->usage;
	const struct carrier_usage *usage = ref_at(base, ref);
	return ref == 0 ? NULL : usage->ocn;
}

/* Whether the data have NS records, which delegate the names below. */
static inline bool
data_has_cut(const uint8_t *base, uint32_t data)
{
	const uint8_t *values = NULL;

	return data != 0 && (data_template(base, data, &values)->flags & TEMPLATE_HAS_CUT) != 0;
}

/*
 * Store the records of a name for the candidate.
 * @param out the reference to the new data.
 * @param tn the name's number, or empty if the name is not a number.
 * @return OK; ERR_MALFORMED if rrsets is not in the encoding of model/rrset.h; ERR_FULL if the
 * region has no space.
 */
MUST_CHECK enum status data_create(
    struct image *image, uint32_t *out, struct blob rrsets, struct tn tn);

/* Remove data from the candidate; older versions may still use them. */
void data_retire(struct image *image, uint32_t data);

/* Free data that no version uses. */
void data_drop(struct image *image, uint32_t data);

/* Undo data_create when the candidate is aborted. region_abort frees the
 * memory. */
void data_undo(struct image *image, uint32_t data);

/* Bytes of the block with a name's values; 0 if there is none. */
size_t data_len(const uint8_t *base, uint32_t data);

/*
 * Expand a name's data into records in the encoding of model/rrset.h.
 * @param tn must begin with the number of the name.
 * @return the records, allocated in arena; empty if data is empty.
 */
struct blob data_expand(struct image_data data, struct tn tn, struct arena *arena);

/* Like data_expand, but omit the numbering record, which is never served. */
struct blob data_expand_served(struct image_data data, struct tn tn, struct arena *arena);

struct tree_position;

/*
 * Replace the records of a name in the candidate.
 * @param rrsets may be empty. The name then stays in the image, with an empty template. Only the
 * overlay of rewind.c has such names.
 * @return as data_create.
 */
MUST_CHECK enum status image_put(
    struct image *image, const struct tree_position *pos, struct blob rrsets);

#endif
