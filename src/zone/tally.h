/*
 * Counts the numbers of each range and carrier as the image changes, so that the utilization report
 * need not read them. A range is a pool (a prefix for which the authority has set rules) or an
 * allocated block, and a number counts only in its innermost range. A tally is the set of counts
 * for one range or carrier.
 *
 * Each version of the image (image.h) has a trie (trie.h) of tallies. Its keys sort in dialing
 * order, a pool before the block with the same prefix:
 *
 *	1201!      pool       struct pool_tally
 *	1201555*   block      struct tally
 *	c1510      carrier    struct tally, of assigned numbers only
 *
 * The engine thread writes to the candidate, the unpublished next version; any thread may read a
 * published version.
 */
#ifndef ZONE_TALLY_H
#define ZONE_TALLY_H

#include "zone/image.h"

struct tree_position;

struct tally {
	uint64_t generation; /* private: the candidate that made this copy (region.h) */
	/* How much of the numbering space the assigned, aging and reserved numbers take up, in
	 * units of one 15-digit number (numbering_space). A number is left out if a shorter one
	 * already covers it (enum tally_cover), so that no space counts twice. */
	uint64_t space;
	uint32_t n_assigned;
	uint32_t n_ported; /* how many of the assigned numbers are ported */
	uint32_t n_aging;
	uint32_t n_reserved;
};

struct pool_tally {
	struct tally numbers;
	/* The space taken by delegations and by the authority's other names without a holder. */
	uint64_t authority_space;
	/* Element n says how many of the numbers that count in numbers.space have n digits. */
	uint32_t n_of_length[TN_DIGITS_MAX + 1];
};

/*
 * A prefix has a cover if a shorter name in the same range already takes up its space, as the
 * number +4312345 does for +43123456. That name is either a number that is assigned, aging or
 * reserved (COVER_NUMBER), or one of the authority's names without a holder (COVER_AUTHORITY).
 */
enum tally_cover { COVER_NONE, COVER_NUMBER, COVER_AUTHORITY };

struct tally_range {
	struct tn prefix;
	bool is_block;
	/* The next three members describe the innermost block that contains the range, which may be
	 * the range itself. */
	struct tn block;
	/* The block's carrier. It is "" if the block is aging or reserved, and NULL if no block
	 * contains the range. */
	const char *holder;
	unsigned digits;         /* the block's least length of numbers, or 0 */
	struct tn outer;         /* the prefix of the range around this one */
	enum tally_cover cover;  /* the cover of `prefix` in the outer range */
	struct pool_tally tally; /* for a block, only tally.numbers is used */
};

/* Receives a carrier's tally, or a part of it. */
typedef void tally_carrier_fn(void *arg, const char *ocn, const struct tally *tally);

/* Turn tallies on for an image, which must still be empty. They are off by default, because the
 * temporary image that rewind.c builds does not need them. */
void tally_enable(struct image *image);

/*
 * Call tally_begin_change before changing a name in the candidate. If it returns true, call
 * tally_end_change after the change. When a range appears, disappears or changes its holder, its
 * numbers are counted again. If the region has no space, these functions set region.is_full.
 * @param before, after the name's data before and after the change; 0 if it has none.
 */
bool tally_begin_change(
    struct image *image, const struct tree_position *pos, uint32_t before, uint32_t after);
void tally_end_change(struct image *image, const struct tree_position *pos, uint32_t after);

/*
 * Advance to the next range in dialing order.
 * @param range in: the range after which to look, which need not exist; only its prefix and
 * is_block are read. out: the next range.
 * @return false at the end.
 */
bool tally_next(const struct image_version *version, struct tally_range *range);

/* Get the tally of the pool at a prefix. If no pool is there, count the numbers that a pool at that
 * prefix would have. */
void tally_of_prefix(
    struct tally_range *out, const struct image_version *version, struct tn prefix);

/* Whether all numbers of the zone begin with a prefix. Any other name whose digits branch off from
 * the prefix also makes the result false, as the block +44* does for the prefix +1. */
bool tally_is_whole_zone(const struct image_version *version, struct tn prefix);

/* Get the counts of a carrier's assigned and ported numbers, without reading the numbers.
 * @param ocn "" for the sum over all carriers. */
struct tally tally_of_carrier(const struct image_version *version, const char *ocn);

/*
 * Visit the carriers that have assigned numbers with a prefix. If tally_is_whole_zone holds for the
 * prefix, each carrier is visited once. Otherwise this reads all numbers with the prefix, and calls
 * `visit` for each assigned one, so the caller must add up the tallies.
 */
void tally_carriers(
    const struct image_version *version, struct tn prefix, tally_carrier_fn *visit, void *arg);

#endif
