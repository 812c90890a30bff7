/*
 * Counts how pools, blocks and carriers use their numbers ('e164ctl help report' explains the
 * statistics). A pool is a prefix for which the numbering authority has set rules, and a block is a
 * prefix that is allocated to a carrier. Counting visits every pool and block, so run it on a
 * worker thread.
 */
#ifndef REPLICA_SERVICE_UTILIZATION_H
#define REPLICA_SERVICE_UTILIZATION_H

#include "rules/numbering/number_state.h"
#include "zone/image.h"

enum utilization_kind {
	UTILIZATION_POOL,
	UTILIZATION_RANGE, /* the requested prefix, inside a pool or block */
	UTILIZATION_BLOCK, /* without the blocks inside it */
	UTILIZATION_CARRIER,
	UTILIZATION_NUMBER, /* only in the reports by value */
};

enum { UTILIZATION_STATUSES = NUMBER_ASSIGNED + 1 };

/* The value of a statistic that cannot be computed, because the length of the
 * numbers is unknown. */
#define UTILIZATION_UNKNOWN UINT64_MAX

struct utilization_row {
	enum utilization_kind kind;
	struct tn prefix;
	char ocn[OCN_TEXT];                    /* the carrier, or the holder of the block; or "" */
	uint64_t counts[UTILIZATION_STATUSES]; /* by enum number_status */
	/* This is the sum of `counts`, without the invalid and unallocated numbers. */
	uint64_t size;
	uint64_t n_ported;
	/* The share of a pool that is available. Numbers are weighted by length: a 10-digit number
	 * counts as much as the ten 11-digit numbers that it rules out. */
	unsigned available_percent;
};

/* The caller frees `at`. */
struct utilization_rows {
	struct utilization_row *at;
	size_t n;
	size_t cap;
};

struct utilization_query {
	struct tn prefix;     /* only rows at or below this prefix; may be empty */
	struct subject after; /* only rows after this pool or block, if it is set */
	unsigned kinds;       /* a bit for each enum utilization_kind */
	const char *ocn;      /* only this carrier's blocks, or "" for all rows */
	size_t limit;         /* the maximum number of rows */
};

/* Count pools and blocks. @return their rows, in dialing order. */
struct utilization_rows utilization_of_ranges(
    const struct image_version *version, const struct utilization_query *query);

/*
 * Count the carriers' assigned and allocated numbers. Aging numbers are not counted, because the
 * in-memory zone does not record who released them.
 * @param prefix count only the numbers with this prefix; it may be empty.
 * @return the carriers' rows, sorted by OCN.
 */
struct utilization_rows utilization_of_carriers(
    const struct image_version *version, struct tn prefix);

/* Add numbers to a row's count for their status, and to its size.
 * @param n may be UTILIZATION_UNKNOWN. */
void utilization_count(struct utilization_row *row, enum number_status status, uint64_t n);

/* Add numbers to the row of a carrier, creating the row if necessary.
 * @return that row, valid until the next call. */
struct utilization_row *utilization_add(
    struct utilization_rows *carriers, const char *ocn, enum number_status status, uint64_t n);

#endif
