/*
 * Adds up the counts that the in-memory zone keeps for each pool and block (zone/tally.h). Pools
 * and blocks are nested ranges, so a walk over them keeps a stack. A range's counts first cover
 * only the numbers that are in no nested range. When the walk leaves a range, its counts are added
 * to those of its parent. A block's row then leaves out its inner blocks again, so that each number
 * counts in one block.
 *
 * Numbers differ in length, and a short one occupies the space of many long ones. So "space" is
 * measured in numbers of 15 digits: a 13-digit number has a space of 100. Space is converted to
 * counts when the walk leaves a range in which the length of the numbers is known.
 */
#include "replica/service/utilization.h"

#include "base/check.h"
#include "base/xalloc.h"
#include "nameserver/image_states.h"
#include "zone/tally.h"

#include <string.h>

enum {
	/* The stack may hold a pool and a block of each length, the report's prefix, and the whole
	 * zone. */
	DEPTH_MAX = 2 * TN_DIGITS_MAX + 2,
};

/* The part of a range's figures that lies in the blocks inside it. */
struct inner_blocks {
	uint64_t counts[UTILIZATION_STATUSES];
	uint64_t uncounted[UTILIZATION_STATUSES];
	uint64_t n_ported;
};

/* A pool, a block, or the prefix of the report. */
struct range {
	struct utilization_row row;
	unsigned digits; /* the least length of its numbers, or 0 */
	bool is_shown;
	/* The status and the holder of those numbers in the range that have no records. */
	enum number_status status;
	char holder[OCN_TEXT];
	/* The remaining fields are working data for the time that the walk is inside the range. */
	size_t at;        /* its index among the shown rows */
	unsigned longest; /* digits of the longest number so far */
	/* Whether a shorter number, or a name of the authority, is a prefix of this range. If so,
	 * the range's space is already counted as occupied. */
	bool is_covered;
	uint64_t occupied;    /* space of the numbers and ranges in it */
	uint64_t available;   /* space of available numbers */
	uint64_t unallocated; /* space of unallocated numbers */
	/*
	 * Space that is not yet converted to counts, because the length of its numbers is unknown.
	 */
	uint64_t uncounted[UTILIZATION_STATUSES];
	struct inner_blocks inner;
};

struct utilization {
	const struct utilization_query *query;
	struct image_states states;
	struct range stack[DEPTH_MAX];
	struct range *top;
	struct utilization_rows rows; /* the result: a row per shown range, or per carrier */
	bool shows_part;              /* see is_part_of_block */
	unsigned n_open;              /* shown ranges on the stack */
};

/* Insert an empty row. */
static struct utilization_row *
insert_row(struct utilization_rows *rows, size_t at)
{
	const size_t n = rows->n++;

	rows->at = xgrow(rows->at, &rows->cap, rows->n, sizeof *rows->at);
	memmove(rows->at + at + 1, rows->at + at, (n - at) * sizeof *rows->at);
	return memset(rows->at + at, 0, sizeof *rows->at);
}

static void
add_count(uint64_t *sum, uint64_t n)
{
	if (n == UTILIZATION_UNKNOWN)
		*sum = n;
	else if (*sum != UTILIZATION_UNKNOWN)
		*sum += n;
}

void
utilization_count(struct utilization_row *row, enum number_status status, uint64_t n)
{
	add_count(&row->counts[status], n);
	add_count(&row->size, n);
}

struct utilization_row *
utilization_add(
    struct utilization_rows *carriers, const char *ocn, enum number_status status, uint64_t n)
{
	size_t at = 0;

	for (size_t high = carriers->n; at < high;) {
		const size_t middle = at + (high - at) / 2;
		if (strcmp(carriers->at[middle].ocn, ocn) < 0)
			at = middle + 1;
		else
			high = middle;
	}
	if (at == carriers->n || strcmp(carriers->at[at].ocn, ocn) != 0)
		ocn_copy(insert_row(carriers, at)->ocn, blob_of_text(ocn));
	struct utilization_row *row = &carriers->at[at];
	row->kind = UTILIZATION_CARRIER;
	utilization_count(row, status, n);
	return row;
}

/* --- entering a range */

static struct number_state
state_at(struct utilization *utilization, struct tn prefix)
{
	return image_states_find(&utilization->states, (struct subject){ prefix, true });
}

/* Determine whether a range is a pool, a block or the report's prefix, and find the status of its
 * numbers that have no records. */
static void
describe_range(struct range *out, struct utilization *utilization, const struct tally_range *found)
{
	*out = (struct range){ .row.kind = UTILIZATION_BLOCK,
		.row.prefix = found->prefix,
		.digits = found->digits,
		.is_shown = true,
		.status = NUMBER_ALLOCATED };
	if (found->is_block) {
		ocn_copy(out->holder, blob_of_text(found->holder));
		memcpy(out->row.ocn, out->holder, OCN_TEXT);
	}
	/* Avoid the look-up below if possible. It takes many times as long as the rest of the work
	 * on a range. */
	if (out->holder[0] != '\0' && out->digits != 0)
		return;
	const struct number_state state = state_at(utilization, found->prefix);
	out->digits = state.digits.min;
	out->status = state.status;
	if (found->is_block)
		return;
	out->status = tn_count(state.pool) > 0 ? NUMBER_AVAILABLE : NUMBER_UNALLOCATED;
	if (found->holder != NULL) {
		out->status = state_at(utilization, found->block).status;
		ocn_copy(out->holder, blob_of_text(found->holder));
	}
	if (utilization->shows_part && tn_compare(found->prefix, utilization->query->prefix) == 0) {
		out->row.kind = UTILIZATION_RANGE;
		out->is_shown = out->holder[0] != '\0';
		memcpy(out->row.ocn, out->holder, OCN_TEXT);
		return;
	}
	out->row.kind = UTILIZATION_POOL;
	out->is_shown = tn_compare(state.pool, found->prefix) == 0;
	if (!out->is_shown && tn_compare(found->prefix, utilization->query->prefix) == 0) {
		out->row.kind = UTILIZATION_RANGE;
		out->is_shown = out->status != NUMBER_UNALLOCATED;
	}
}

static void
enter_range(struct utilization *utilization, const struct tally_range *found)
{
	const struct utilization_query *query = utilization->query;
	const struct tally *numbers = &found->tally.numbers;
	struct range *range = ++utilization->top;
	struct utilization_row *row = &range->row;

	ensure(range < utilization->stack + DEPTH_MAX);
	describe_range(range, utilization, found);
	row->counts[NUMBER_ASSIGNED] = numbers->n_assigned;
	row->counts[NUMBER_AGING] = numbers->n_aging;
	row->counts[NUMBER_RESERVED] = numbers->n_reserved;
	row->n_ported = numbers->n_ported;
	if (range->status == NUMBER_AVAILABLE)
		range->unallocated = found->tally.authority_space;
	range->occupied = numbers->space + range->unallocated;
	if (found->is_block && numbers->space > 0)
		range->longest = range->digits;
	for (unsigned n = 1; !found->is_block && n <= TN_DIGITS_MAX; n++) {
		if (found->tally.n_of_length[n] > 0)
			range->longest = n;
	}
	range->is_covered = found->cover == COVER_NUMBER;
	/* Names that the numbering authority keeps without a holder, such as delegations, take up
	 * space only inside an open pool. */
	if (found->cover == COVER_AUTHORITY)
		range->is_covered = tn_count(state_at(utilization, found->outer).pool) > 0;
	const enum utilization_kind kind = row->ocn[0] != '\0' ? UTILIZATION_BLOCK : row->kind;
	range->is_shown = range->is_shown && (query->kinds >> kind & 1) != 0 &&
	    utilization->rows.n < query->limit &&
	    (query->ocn[0] == '\0' || strcmp(row->ocn, query->ocn) == 0);
	if (range->is_shown) {
		range->at = utilization->rows.n;
		(void)insert_row(&utilization->rows, range->at);
		utilization->n_open++;
	}
}

/* --- leaving a range */

static void
sum_size(struct utilization_row *row)
{
	for (size_t i = 0; i < UTILIZATION_STATUSES; i++) {
		if (i != NUMBER_INVALID && i != NUMBER_UNALLOCATED)
			add_count(&row->size, row->counts[i]);
	}
}

/* Count the numbers of a range that have no records. */
static void
count_blank(struct utilization *utilization, struct range *range)
{
	const unsigned len = tn_count(range->row.prefix);
	const unsigned digits = range->digits != 0 ? range->digits : range->longest;
	const uint64_t unit = numbering_space(digits > len ? digits : len);
	const uint64_t blank = numbering_space(len) - range->occupied;

	range->uncounted[range->status] += blank;
	if (range->status == NUMBER_AVAILABLE)
		range->available += blank;
	else if (range->status == NUMBER_UNALLOCATED)
		range->unallocated += blank;
	if (utilization->query->kinds == 1 << UTILIZATION_CARRIER && range->holder[0] != '\0')
		(void)utilization_add(&utilization->rows, range->holder, NUMBER_ALLOCATED,
		    digits == 0 ? UTILIZATION_UNKNOWN : blank / unit);
	for (size_t i = 0; i < UTILIZATION_STATUSES && digits != 0; i++) {
		range->row.counts[i] += range->uncounted[i] / unit;
		range->inner.counts[i] += range->inner.uncounted[i] / unit;
		range->uncounted[i] = range->inner.uncounted[i] = 0;
	}
}

static void
fill_row(struct utilization_row *row, const struct range *range)
{
	const uint64_t space = numbering_space(tn_count(range->row.prefix)) - range->unallocated;
	struct inner_blocks omitted = { .n_ported = 0 };

	*row = range->row;
	if (row->kind == UTILIZATION_BLOCK || row->ocn[0] != '\0')
		omitted = range->inner;
	row->n_ported -= omitted.n_ported;
	for (size_t i = 0; i < UTILIZATION_STATUSES; i++) {
		row->counts[i] -= omitted.counts[i];
		if (range->uncounted[i] > omitted.uncounted[i])
			row->counts[i] = UTILIZATION_UNKNOWN;
	}
	sum_size(row);
	if (space > 0)
		row->available_percent = (unsigned)(range->available * 100 / space);
}

static void
leave_range(struct utilization *utilization)
{
	struct range *range = utilization->top--;
	struct range *parent = utilization->top;
	const bool is_block = range->row.kind == UTILIZATION_BLOCK;

	if (!range->is_covered)
		count_blank(utilization, range);
	if (range->is_shown)
		fill_row(&utilization->rows.at[range->at], range);
	utilization->n_open -= range->is_shown;
	for (size_t i = 0; i < UTILIZATION_STATUSES; i++) {
		parent->row.counts[i] += range->row.counts[i];
		parent->uncounted[i] += range->uncounted[i];
		parent->inner.counts[i] += is_block ? range->row.counts[i] : range->inner.counts[i];
		parent->inner.uncounted[i] +=
		    is_block ? range->uncounted[i] : range->inner.uncounted[i];
	}
	parent->row.n_ported += range->row.n_ported;
	parent->inner.n_ported += is_block ? range->row.n_ported : range->inner.n_ported;
	if (range->is_covered)
		return;
	if (parent->longest < range->longest)
		parent->longest = range->longest;
	parent->occupied += numbering_space(tn_count(range->row.prefix));
	parent->available += range->available;
	parent->unallocated += range->unallocated;
}

/* --- the walk */

/* Whether the query asks for blocks and not for pools, and its prefix is a part of a block. The
 * prefix then stands in for that block: its row has the holder, and leaves out inner blocks. */
static bool
is_part_of_block(struct utilization *utilization, const struct image_version *version)
{
	const struct utilization_query *query = utilization->query;
	struct tally_range next = { .prefix = query->prefix };

	if (tn_count(query->prefix) == 0 || (query->kinds >> UTILIZATION_BLOCK & 1) == 0 ||
	    (query->ocn[0] == '\0' && query->kinds != 1 << UTILIZATION_BLOCK) ||
	    (tally_next(version, &next) && tn_compare(next.prefix, query->prefix) == 0))
		return false;
	const struct number_state state = state_at(utilization, query->prefix);
	return tn_count(state.block.tn) > 0 &&
	    (query->ocn[0] == '\0' || blob_is(state.holder, query->ocn));
}

static struct utilization_rows
walk_ranges(const struct image_version *version, const struct utilization_query *query)
{
	struct utilization utilization = { .query = query };
	struct tally_range found = { .prefix = query->prefix };

	utilization.top = utilization.stack;
	image_states_init(&utilization.states, version);
	utilization.shows_part = is_part_of_block(&utilization, version);
	if (tn_count(query->after.tn) > 0 && tn_compare(query->after.tn, query->prefix) >= 0) {
		found.prefix = query->after.tn;
		found.is_block = query->after.is_block;
	} else if (tn_count(query->prefix) > 0 &&
	    (query->ocn[0] == '\0' || utilization.shows_part)) {
		tally_of_prefix(&found, version, query->prefix);
		enter_range(&utilization, &found);
	}
	while ((utilization.rows.n < query->limit || utilization.n_open > 0) &&
	    tally_next(version, &found) && tn_is_prefix(query->prefix, found.prefix)) {
		while (!tn_is_prefix(utilization.top->row.prefix, found.prefix))
			leave_range(&utilization);
		enter_range(&utilization, &found);
	}
	while (utilization.top > utilization.stack)
		leave_range(&utilization);
	image_states_fini(&utilization.states);
	return utilization.rows;
}

struct utilization_rows
utilization_of_ranges(const struct image_version *version, const struct utilization_query *query)
{
	require(query->kinds < 1 << UTILIZATION_CARRIER);
	return walk_ranges(version, query);
}

static void
add_assigned(void *rows, const char *ocn, const struct tally *tally)
{
	struct utilization_row *row =
	    utilization_add(rows, ocn, NUMBER_ASSIGNED, tally->n_assigned);

	row->n_ported += tally->n_ported;
}

struct utilization_rows
utilization_of_carriers(const struct image_version *version, struct tn prefix)
{
	const struct utilization_query query = {
		.prefix = prefix, .kinds = 1 << UTILIZATION_CARRIER, .ocn = "", .limit = SIZE_MAX
	};
	struct utilization_rows rows = walk_ranges(version, &query);

	tally_carriers(version, prefix, add_assigned, &rows);
	return rows;
}
