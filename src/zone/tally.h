/*
 * Counts the numbers of each range and carrier as the image changes, so that
 * the utilization report need not read them. A range is a pool or an
 * allocation, and a number counts only in its innermost range.
 *
 * Each version has a trie (trie.h) of tallies. Its keys sort in dialing order,
 * a pool before the block with the same prefix:
 *
 *	1201!      pool       struct pool_tally
 *	1201555*   block      struct tally
 *	c1510      carrier    struct tally, of assigned numbers only
 *
 * The engine thread writes; any thread may read a published version.
 */
#ifndef ZONE_TALLY_H
#define ZONE_TALLY_H

#include "zone/image.h"

struct tree_position;

struct tally {
	uint64_t generation; /* private */
	uint64_t space;      /* numbering_space of those that have no cover */
	uint32_t n_assigned;
	uint32_t n_ported; /* of the assigned ones */
	uint32_t n_aging;
	uint32_t n_reserved;
};

struct pool_tally {
	struct tally numbers;
	/* of delegations and the authority's other names without a holder */
	uint64_t authority_space;
	uint32_t n_of_length[TN_DIGITS_MAX + 1]; /* of those in numbers.space */
};

/* Which shorter name in the same range has the space of a prefix. */
enum tally_cover { COVER_NONE, COVER_NUMBER, COVER_AUTHORITY };

struct tally_range {
	struct tn prefix;
	bool is_block;
	/* The innermost block that it is or lies in: */
	struct tn block;
	const char *holder;      /* "": nobody; NULL: there is no block */
	unsigned digits;         /* the least length that it states, or 0 */
	struct tn outer;         /* the range around it */
	enum tally_cover cover;  /* in that range */
	struct pool_tally tally; /* a block has only `numbers` */
};

/* Receives a carrier's tally, or a part of it. */
typedef void tally_carrier_fn(void *arg, const char *ocn, const struct tally *tally);

/* Make an empty image keep tallies. Overlays do without them. */
void tally_enable(struct image *image);

/*
 * Call these around a change of the candidate, the second only if the first
 * returns true. A range that appears, disappears or changes its holder has its
 * numbers counted again. A lack of space sets region.is_full.
 * @param before, after the data of the name; 0: none.
 */
bool tally_begin_change(
    struct image *image, const struct tree_position *pos, uint32_t before, uint32_t after);
void tally_end_change(struct image *image, const struct tree_position *pos, uint32_t after);

/* Advance to the next range in dialing order.
 * @param range in: only prefix and is_block matter, and it need not exist.
 * @return false at the end. */
bool tally_next(const struct image_version *version, struct tally_range *range);

/* Get the tally of the pool at a prefix. If there is none, count the numbers
 * that such a pool would have. */
void tally_of_prefix(
    struct tally_range *out, const struct image_version *version, struct tn prefix);

/* Whether all numbers of the zone begin with a prefix. It may say no because of
 * other names. */
bool tally_is_whole_zone(const struct image_version *version, struct tn prefix);

/* Count the assigned and ported numbers of a carrier, without reading them.
 * @param ocn "": of all carriers. */
struct tally tally_of_carrier(const struct image_version *version, const char *ocn);

/* Visit the carriers that have assigned numbers.
 * @param prefix unless it is the whole zone, this reads all its numbers. */
void tally_carriers(
    const struct image_version *version, struct tn prefix, tally_carrier_fn *visit, void *arg);

#endif
