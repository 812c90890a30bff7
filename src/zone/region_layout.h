/*
 * The structures that make up the image (image.h), as they are laid out in its heap, the region
 * (region.h). This header also declares the functions for a name's data, the compressed form of its
 * records (node_data.c).
 *
 * A version is an immutable state of the zone. The candidate is the next version, which the engine
 * thread is still building. A reference is an offset into the region.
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

/*
 * The format of the image is frozen until 2.0, because a secondary saves it to its disk
 * (secondary/copy_file.h). If the format changed, each upgraded secondary would answer nothing
 * until it had fetched the whole zone again. The format includes the size of struct arena, and the
 * hash functions of the image's tables.
 */
enum { IMAGE_LAYOUT = 12 };

struct image_version {
	/* The reference to this struct. version_base finds the start of the region from it. */
	uint32_t self;
	uint32_t root;
	uint64_t slot;
	uint32_t serial;
	uint32_t apex;
	uint64_t numbers;
	uint64_t names;
	uint64_t records;
	/* The trie of the carriers' defaults (carrier_table.h), or 0 if no carrier has any. */
	uint32_t carriers;
	uint32_t tallies;
	/* Bit n is set if there is, or ever was, a pool whose prefix has n digits. */
	uint32_t pool_lengths;
	/* Only the engine thread uses the remaining members. */
	uint32_t next; /* the next newer version, or 0 */
	/* What this version uses but the next one does not. It is freed with this version. */
	struct ref_list retired;
};

/*
 * Invariants, checked by image_check_invariants:
 *
 * 1. A candidate exists only while region.is_open is set. The flag is set without a candidate
 *    only if the region had no space for one.
 * 2. `next` leads from `oldest` to `current`, and slots never decrease on the
 *    way. Each version's `self` refers to that version.
 * 3. The current version has no successor and no retired blocks.
 * 4. In the current version, numbers <= names.
 * 5. The candidate may not modify the root of the current version.
 * 6. usage_table.bytes is positive if and only if there are templates. If there are names, there
 *    are templates.
 *
 * patch.c checks two more invariants for the digit nodes from the root to each changed name:
 *
 * 7. No older version shares these nodes with the candidate, and only the root may be empty.
 * 8. Their filters (node_filter.h) contain the name's carrier and traits.
 *
 * V2 and V3 in doc/internals/invariants.md need a walk of the whole region, so only the
 * tests check them (tests/unit/zone/verify.c).
 */
struct image {
	struct region region; /* first, so that the image and its region share an address */
	struct intern intern;
	struct usage_table usage_table;
	uint32_t current;
	uint32_t candidate; /* 0 if none is open */
	uint32_t oldest;
	bool has_tallies;
	/* Temporary memory for the duration of one call. What it allocates is not in the region. */
	struct arena scratch;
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

/* Return the OCN in the ocn= of a name's data, or NULL if the name has no ocn=. */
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
enum status data_create(struct image *image, uint32_t *out, struct blob rrsets, struct tn tn);

/* Remove data from the candidate. They are freed once no older version can use them. */
void data_retire(struct image *image, uint32_t data);

/* Free data that no version uses. */
void data_drop(struct image *image, uint32_t data);

/* Revert the counts that data_create has changed, because the candidate is being aborted. This
 * frees no memory, since region_abort does that. */
void data_undo(struct image *image, uint32_t data);

/* Return the size in bytes of the memory block that has a name's values, or 0 if the name has no
 * values. */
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
 * @param rrsets may be empty. The name then stays in the image, with an empty template. Only
 * rewind.c does this, to note that a name had no records in an earlier state.
 * @return as data_create.
 */
enum status image_put(struct image *image, const struct tree_position *pos, struct blob rrsets);

#endif
