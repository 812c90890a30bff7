/*
 * The private side of image.h: what lies in the region, and the data of names.
 *
 *	struct image (at offset 0) --> current, candidate: struct image_version
 *	                           --> oldest -> next -> ... -> current
 *
 *	version -- root ----> struct decimal (decimal.h)
 *	        -- apex ----> data of the apex
 *	        -- retired -> blocks to free when nobody reads it any more
 *
 * A reference to data is 0 if there are none.
 */
#ifndef ZONE_REGION_LAYOUT_H
#define ZONE_REGION_LAYOUT_H

#include "base/arena.h"
#include "zone/holdings.h"
#include "zone/image.h"
#include "zone/region.h"
#include "zone/template.h"

#include <stdint.h>

/* Raise this when the bytes of an image change their meaning. */
enum { IMAGE_LAYOUT = 6 };

struct image_version {
	uint32_t self; /* reference to itself, which leads to the start of the
		        * region */
	uint32_t root;
	uint64_t slot;
	uint32_t serial;
	uint32_t apex;
	uint64_t numbers;
	uint64_t names;
	uint64_t records;
	/* bit n: a pool with a prefix of n digits has or had digits= */
	uint32_t pool_lengths;
	/* used by the engine thread only: */
	uint32_t next;
	struct ref_list retired;
};

struct image {
	struct region region; /* first, so that both have the same address */
	struct intern intern;
	struct holdings holdings;
	uint32_t current;
	uint32_t candidate; /* 0: none is open */
	uint32_t oldest;
	struct arena scratch; /* for one call; not part of the image */
};

/* The start of the region in which a version lies. */
static inline const uint8_t *
version_base(const struct image_version *version)
{
	return (const uint8_t *)version - (size_t)version->self * REGION_UNIT;
}

/*
 * The template of a name's data.
 * @param values out: the values for it, or NULL if the name has none.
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

/* The same as one value. @param data 0 gives an empty one. */
static inline struct image_data
data_at(const uint8_t *base, uint32_t data)
{
	struct image_data out = { .template = NULL };

	if (data != 0)
		out.template = data_template(base, data, &out.values);
	return out;
}

/* The OCN_LEN characters of the ocn= in the data; NULL if they have none. */
static inline const char *
data_holder(const uint8_t *base, uint32_t data)
{
	const uint8_t *values = NULL;

	if (data == 0)
		return NULL;
	uint32_t ref = data_template(base, data, &values)->holding;
	const struct holding *holding = ref_at(base, ref);
	return ref == 0 ? NULL : holding->ocn;
}

/* Whether the data have NS or DNAME: DNS looks for names below elsewhere. */
static inline bool
data_has_cut(const uint8_t *base, uint32_t data)
{
	const uint8_t *values = NULL;

	return data != 0 &&
	    (data_template(base, data, &values)->flags & TEMPLATE_HAS_CUT) != 0;
}

/*
 * Store the records of a name for the candidate.
 * @param tn the name's number, or empty.
 * @return OK; ERR_MALFORMED; ERR_FULL.
 */
MUST_CHECK enum status data_create(struct image *image, uint32_t *out,
    struct blob rrsets, struct tn tn);

/* Drop data from the candidate; older versions may still show them. */
void data_retire(struct image *image, uint32_t data);

/* Free data that no version shows. */
void data_drop(struct image *image, uint32_t data);

/* Undo data_create when the candidate is aborted. region_abort frees the
 * memory. */
void data_undo(struct image *image, uint32_t data);

/* Bytes of the block with a name's values; 0 if there is none. */
size_t data_len(const uint8_t *base, uint32_t data);

/*
 * Write the records in the shared encoding.
 * @param tn begins with the number of the name.
 * @return in arena; empty if the data are.
 */
struct blob data_expand(struct image_data data, struct tn tn,
    struct arena *arena);

struct place;

/*
 * Replace the records at a place of the candidate.
 * @param rrsets may be empty: the name stays, with an empty template. Only the
 * overlay of rewind.c has such names.
 * @return OK; ERR_MALFORMED; ERR_FULL.
 */
MUST_CHECK enum status image_put(struct image *image, const struct place *place,
    struct blob rrsets);

#endif
