/*
 * Computes the utilization report in one walk over the image. Pools and blocks
 * are nested ranges, so those that enclose the current number form a stack. A
 * number counts in the innermost range, and a range adds its counts to its
 * parent when the walk leaves it. The store then supplies the last holders of
 * aging numbers, and the events supply the growth.
 *
 * Numbers differ in length, and a short one occupies the space of many long
 * ones. So "space" is measured in numbers of 15 digits, and converted at the
 * end.
 */
#include "replica/service/utilization.h"

#include "base/check.h"
#include "base/xalloc.h"
#include "dns/rdata.h"
#include "model/aging.h"
#include "rules/holder.h"
#include "zone/walk.h"

#include <stdlib.h>
#include <string.h>

enum {
	/* a pool and a block of each length, the prefix, and the whole zone */
	DEPTH_MAX = 2 * TN_DIGITS_MAX + 2,
};

/* A pool, a block, or the prefix of the report. */
struct range {
	struct utilization_row row;
	unsigned digits; /* of the longest numbers that its pool allows, or 0 */
	bool is_open;    /* it is an open pool, or lies in one */
	bool is_shown;
	/* the innermost block that it is, or lies in: */
	bool has_block;
	bool is_aging;
	bool is_reserved;
	char holder[OCN_TEXT];
	/* while the walk is inside it: */
	size_t at;          /* its index among the shown rows */
	unsigned longest;   /* digits of the longest number so far */
	struct tn last;     /* the last number that occupied space */
	bool is_extension;  /* it extends a number that has its space */
	uint64_t occupied;  /* space of numbers and blocks in it */
	uint64_t in_blocks; /* space without records in blocks with a holder */
	uint64_t aging_space;    /* the same in aging blocks */
	uint64_t reserved_space; /* and in reserved ones */
};

struct utilization {
	const struct image_version *version;
	const struct utilization_query *query;
	const struct utilization_sink *sink;
	struct arena arena;   /* for carriers */
	struct arena scratch; /* for the records of one name */
	struct range *pools;  /* in dialling order */
	size_t n_pools;
	size_t next_pool; /* the first one that the walk has not reached */
	struct range stack[DEPTH_MAX];
	struct range *subtree;
	struct utilization_row *rows; /* of shown ranges, in dialling order */
	size_t n_rows;
	uint32_t lengths; /* bit n: a pool has a prefix of n digits */
	struct utilization_row **carriers; /* sorted by OCN */
	size_t n_carriers;
	struct utilization_row nobody; /* counts that have no carrier */
	unsigned n_entries;            /* whose events were read */
};

/* Make space for one more item in an array of n items. */
static void *
grow(void *items, size_t n, size_t item_len)
{
	if ((n & (n - 1)) == 0)
		items = xrealloc(items, (2 * n + 1) * item_len);
	return items;
}

/* The space of a number or prefix with this many digits. */
static uint64_t
space_of(unsigned digits)
{
	uint64_t space = 1;

	for (; digits < TN_DIGITS_MAX; digits++)
		space *= 10;
	return space;
}

/* The statistics of a carrier. @param ocn "": nobody. */
static uint64_t *
carrier_stats(struct utilization *utilization, const char *ocn)
{
	const size_t n = utilization->n_carriers;
	const size_t item_len = sizeof(struct utilization_row *);
	struct utilization_row **rows = utilization->carriers;
	size_t at = 0;

	if (ocn[0] == '\0')
		return utilization->nobody.stats;
	for (size_t high = n; at < high;) {
		const size_t middle = at + (high - at) / 2;
		const int order = strcmp(rows[middle]->ocn, ocn);
		if (order == 0)
			return rows[middle]->stats;
		if (order < 0)
			at = middle + 1;
		else
			high = middle;
	}
	rows = utilization->carriers = grow(rows, n, item_len);
	memmove(rows + at + 1, rows + at, (n - at) * item_len);
	utilization->n_carriers++;
	rows[at] = arena_alloc(&utilization->arena, sizeof **rows);
	rows[at]->kind = UTILIZATION_CARRIER;
	ocn_copy(rows[at]->ocn, blob_of_text(ocn));
	return rows[at]->stats;
}

/* The explicit records of a name. They are valid until the next call. */
static struct blob
records_of(struct utilization *utilization, struct owner owner)
{
	struct node node;

	arena_reset(&utilization->scratch);
	image_get(utilization->version, owner_blob(&owner),
	    &utilization->scratch, &node);
	return node.rrsets;
}

/* --- ranges */

static int
compare_ranges(const void *left, const void *right)
{
	const struct utilization_row *a = &((const struct range *)left)->row;
	const struct utilization_row *b = &((const struct range *)right)->row;
	int order = tn_compare(a->prefix, b->prefix);

	return order != 0 ? order : (int)a->kind - (int)b->kind;
}

static struct range *
add_pool(struct utilization *utilization, enum utilization_kind kind,
    struct tn prefix)
{
	utilization->pools = grow(utilization->pools, utilization->n_pools,
	    sizeof *utilization->pools);
	struct range *pool = &utilization->pools[utilization->n_pools++];
	*pool = (struct range){ .row = { .kind = kind, .prefix = prefix } };
	return pool;
}

/* List all pools, and the prefix of the report as if it were one. */
static void
find_pools(struct utilization *utilization)
{
	const struct tn prefix = utilization->query->prefix;
	struct owner at = { .len = 0 };

	while (image_next_below(utilization->version, pool_subtree,
	    owner_blob(&at), &at)) {
		const struct name_class class = name_classify(owner_blob(&at));
		if (class.kind != NAME_POOL)
			continue;
		struct range *pool = add_pool(utilization, UTILIZATION_POOL,
		    class.tn);
		const struct blob records = records_of(utilization, at);
		struct digits_range digits;
		struct blob value;
		if (attribute_in(records, ATTRIBUTE_DIGITS, &value) &&
		    pool_digits_read(&digits, value))
			pool->digits = digits.max;
		pool->is_open = attribute_in(records, ATTRIBUTE_POOL, &value) &&
		    pool_is_open(value);
		pool->is_shown = pool->is_open &&
		    tn_is_prefix(prefix, class.tn);
	}
	if (tn_count(prefix) > 0)
		(void)add_pool(utilization, UTILIZATION_RANGE, prefix);
	if (utilization->n_pools > 0)
		qsort(utilization->pools, utilization->n_pools,
		    sizeof *utilization->pools, compare_ranges);
}

static bool
extends_last(const struct range *range, struct tn tn)
{
	return tn_count(range->last) > 0 && tn_is_prefix(range->last, tn);
}

static void
enter_range(struct utilization *utilization, const struct range *new)
{
	const struct range *parent = utilization->subtree;
	struct range *range = ++utilization->subtree;

	ensure(range < utilization->stack + DEPTH_MAX);
	*range = *new;
	range->is_extension = extends_last(parent, range->row.prefix);
	range->is_open |= parent->is_open;
	if (range->digits == 0)
		range->digits = parent->digits;
	if (!range->has_block) {
		range->has_block = parent->has_block;
		range->is_aging = parent->is_aging;
		range->is_reserved = parent->is_reserved;
		memcpy(range->holder, parent->holder, OCN_TEXT);
	}
	if (range->row.kind == UTILIZATION_RANGE)
		range->is_shown = !parent->is_shown &&
		    (range->is_open || range->has_block);
	if (!range->is_shown)
		return;
	utilization->rows = grow(utilization->rows, utilization->n_rows,
	    sizeof *utilization->rows);
	range->at = utilization->n_rows++;
	if (range->row.kind != UTILIZATION_BLOCK)
		utilization->lengths |= 1u << tn_count(range->row.prefix);
}

/* Make the row of a range. @param blank its unoccupied space. */
static void
fill_row(struct utilization *utilization, const struct range *range,
    uint64_t blank)
{
	const unsigned digits = range->digits != 0 ? range->digits :
						     range->longest;
	const unsigned len = tn_count(range->row.prefix);
	const uint64_t unit = space_of(digits);
	struct utilization_row *row = &utilization->rows[range->at];
	uint64_t *of_holder = carrier_stats(utilization, range->row.ocn);

	*row = range->row;
	if (digits < len) {
		row->stats[STAT_SIZE] = UTILIZATION_UNKNOWN;
		row->stats[STAT_IN_BLOCKS] = UTILIZATION_UNKNOWN;
		row->stats[STAT_AVAILABLE] = UTILIZATION_UNKNOWN;
		of_holder[STAT_AVAILABLE] = UTILIZATION_UNKNOWN;
		return;
	}
	row->stats[STAT_SIZE] = space_of(len) / unit;
	row->stats[STAT_IN_BLOCKS] = range->in_blocks / unit;
	row->stats[STAT_AGING] += range->aging_space / unit;
	row->stats[STAT_RESERVED] += range->reserved_space / unit;
	if (range->is_aging)
		row->stats[STAT_AGING] += blank / unit;
	else if (range->is_reserved)
		row->stats[STAT_RESERVED] += blank / unit;
	else if (range->has_block && row->kind != UTILIZATION_BLOCK)
		row->stats[STAT_IN_BLOCKS] += blank / unit;
	else
		row->stats[STAT_AVAILABLE] = blank / unit;
	if (of_holder[STAT_AVAILABLE] != UTILIZATION_UNKNOWN)
		of_holder[STAT_AVAILABLE] += row->stats[STAT_AVAILABLE];
}

static void
leave_range(struct utilization *utilization)
{
	const struct range *range = utilization->subtree--;
	struct range *parent = utilization->subtree;
	const uint64_t blank = space_of(tn_count(range->row.prefix)) -
	    range->occupied;

	if (range->is_shown)
		fill_row(utilization, range, blank);
	for (size_t i = 0; i < STAT_COUNT; i++)
		parent->row.stats[i] += range->row.stats[i];
	if (range->is_extension)
		return;
	if (parent->longest < range->longest)
		parent->longest = range->longest;
	parent->occupied += range->occupied;
	parent->in_blocks += range->in_blocks;
	parent->aging_space += range->aging_space;
	parent->reserved_space += range->reserved_space;
	if (range->row.kind != UTILIZATION_BLOCK)
		return;
	parent->occupied += blank;
	if (range->is_aging)
		parent->aging_space += blank;
	else if (range->is_reserved)
		parent->reserved_space += blank;
	else
		parent->in_blocks += blank;
}

/* Advance to a number: enter the pools up to it, and leave all ranges that do
 * not contain it.
 * @param tn empty: advance to the end. */
static void
go_to(struct utilization *utilization, struct tn tn)
{
	for (; utilization->next_pool < utilization->n_pools;
	     utilization->next_pool++) {
		const struct range *pool = &utilization
						->pools[utilization->next_pool];
		if (tn_count(tn) > 0 && tn_compare(pool->row.prefix, tn) > 0)
			break;
		while (!tn_is_prefix(utilization->subtree->row.prefix,
		    pool->row.prefix))
			leave_range(utilization);
		enter_range(utilization, pool);
	}
	while (!tn_is_prefix(utilization->subtree->row.prefix, tn))
		leave_range(utilization);
}

/* --- the image */

/* Enter the block at a prefix, if it is held, aging or reserved. */
static void
count_block(struct utilization *utilization, struct tn tn)
{
	const struct blob records = records_of(utilization,
	    numbers_owner(tn, true));
	struct range block = { .row = { .kind = UTILIZATION_BLOCK,
				   .prefix = tn },
		.is_shown = tn_is_prefix(utilization->query->prefix, tn),
		.has_block = true };
	struct blob value;

	if (attribute_in(records, ATTRIBUTE_OCN, &value) && ocn_is_valid(value))
		ocn_copy(block.holder, value);
	else if (attribute_in(records, ATTRIBUTE_AGING_UNTIL, &value))
		block.is_aging = true;
	else if (attribute_in(records, ATTRIBUTE_RESERVED, &value))
		block.is_reserved = true;
	else
		return;
	memcpy(block.row.ocn, block.holder, OCN_TEXT);
	go_to(utilization, tn);
	enter_range(utilization, &block);
}

static void
count_number(struct utilization *utilization, const struct image_number *number)
{
	struct blob value;

	go_to(utilization, number->tn);
	struct range *range = utilization->subtree;
	if (!extends_last(range, number->tn)) {
		range->last = number->tn;
		range->occupied += space_of(tn_count(number->tn));
		if (range->longest < tn_count(number->tn))
			range->longest = tn_count(number->tn);
	}
	if (number->holder == NULL) {
		const struct blob records = records_of(utilization,
		    numbers_owner(number->tn, false));
		const bool is_aging = attribute_in(records,
		    ATTRIBUTE_AGING_UNTIL, &value);
		if (is_aging || range->is_reserved ||
		    attribute_in(records, ATTRIBUTE_RESERVED, &value)) {
			range->row
			    .stats[is_aging ? STAT_AGING : STAT_RESERVED]++;
			return;
		}
	}
	const char *holder = number->holder != NULL ? number->holder :
						      range->holder;
	uint64_t *of_holder = carrier_stats(utilization, holder);
	range->row.stats[STAT_IN_USE]++;
	of_holder[STAT_IN_USE]++;
	if (range->has_block && !range->is_reserved ?
		strcmp(holder, range->holder) != 0 :
		number->has_other_origin) {
		range->row.stats[STAT_FOREIGN]++;
		of_holder[STAT_FOREIGN]++;
	}
}

static enum status
count_image(struct utilization *utilization)
{
	const struct selection all = { .prefix = utilization->query->prefix };
	struct image_number number;
	struct numbers_walk walk;
	enum numbers_result result;

	find_pools(utilization);
	if (utilization->query->is_for_pools && utilization->n_pools == 0)
		return OK;
	for (unsigned n = 1; n < tn_count(all.prefix); n++)
		count_block(utilization, tn_prefix(all.prefix, n));
	numbers_begin(&walk, utilization->version, &all);
	while ((result = numbers_next(&walk, &number)) != NUMBERS_END) {
		if (result == NUMBERS_FOUND && number.is_block)
			count_block(utilization, number.tn);
		else if (result == NUMBERS_FOUND)
			count_number(utilization, &number);
		else if (utilization->sink->is_over(utilization->sink->arg))
			return ERR_CLOSED;
	}
	go_to(utilization, (struct tn){ 0 });
	return OK;
}

/* --- aging numbers and growth */

/* The first row whose prefix is not before tn. */
static size_t
first_row(const struct utilization *utilization, struct tn tn)
{
	size_t low = 0;
	size_t high = utilization->n_rows;

	while (low < high) {
		size_t middle = low + (high - low) / 2;
		if (tn_compare(utilization->rows[middle].prefix, tn) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

/* Count an aging number for its last holder. */
static enum status
count_aging(void *arg, struct blob owner, const struct node *node)
{
	struct utilization *utilization = arg;
	struct owner subject;
	struct blob date;
	struct blob ocn;
	char text[OCN_TEXT];

	if (!aging_read(&subject, &date, owner) ||
	    !attribute_in(node->rrsets, ATTRIBUTE_OCN, &ocn) ||
	    !ocn_is_valid(ocn))
		return OK;
	const struct name_class class = name_classify(owner_blob(&subject));
	if (class.kind == NAME_NUMBER &&
	    tn_is_prefix(utilization->query->prefix, class.tn))
		carrier_stats(utilization, ocn_copy(text, ocn))[STAT_AGING]++;
	return OK;
}

/* Add an allocation or release to the growth of the pools around it. */
static void
count_growth(struct utilization *utilization, const struct history_event *event,
    int sign)
{
	const unsigned len = tn_count(event->number);

	for (unsigned n = 1; n <= len; n++) {
		if ((utilization->lengths >> n & 1) == 0)
			continue;
		const struct tn prefix = tn_prefix(event->number, n);
		for (size_t i = first_row(utilization, prefix);
		     i < utilization->n_rows; i++) {
			struct utilization_row *row = &utilization->rows[i];
			const uint64_t size = row->stats[STAT_SIZE];
			if (tn_compare(row->prefix, prefix) != 0)
				break;
			if (size != UTILIZATION_UNKNOWN)
				row->growth += sign *
				    (int64_t)(event->is_block ? size /
						(space_of(n) / space_of(len)) :
								1);
		}
	}
}

/* Imports and other changes by the authority say nothing about demand. */
static bool
count_events(void *arg, const struct history_entry *entry)
{
	struct utilization *utilization = arg;
	struct event_reader events;
	struct history_event event;

	if (entry->slot > image_slot(utilization->version))
		return false;
	events_begin(&events, entry->events);
	while (entry->role == ROLE_CARRIER && events_next(&events, &event)) {
		if (history_event_was_available(&event))
			count_growth(utilization, &event, 1);
		else if (event.kind == EVENT_RELEASED && event.to[0] == '\0')
			count_growth(utilization, &event, -1);
		else
			events_skip_run(&events);
	}
	return ++utilization->n_entries % NUMBERS_STEP != 0 ||
	    !utilization->sink->is_over(utilization->sink->arg);
}

/* --- the rows */

static enum status
put_row(const struct utilization *utilization, struct utilization_row *row)
{
	uint64_t *stats = row->stats;

	if (row->kind == UTILIZATION_CARRIER)
		stats[STAT_SIZE] = stats[STAT_AVAILABLE] ==
			UTILIZATION_UNKNOWN ?
		    UTILIZATION_UNKNOWN :
		    stats[STAT_IN_USE] + stats[STAT_AGING] +
			stats[STAT_AVAILABLE];
	return utilization->sink->put(utilization->sink->arg, row);
}

enum status
utilization_report(struct service *service, const struct image_version *version,
    const struct utilization_query *query, const struct utilization_sink *sink,
    struct reason *reason)
{
	struct utilization utilization = {
		.version = version, .query = query, .sink = sink
	};

	utilization.subtree = utilization.stack;
	arena_init(&utilization.arena);
	arena_init(&utilization.scratch);
	enum status status = count_image(&utilization);
	if (status == OK && !query->is_for_pools)
		status = service_walk(service, aging_subtree, count_aging,
		    &utilization, reason);
	if (status == OK && !query->is_for_pools)
		status = service_events_since(service, query->since_ms,
		    count_events, &utilization);
	if (status == OK && sink->is_over(sink->arg))
		status = ERR_CLOSED;
	for (size_t i = 0; i < utilization.n_rows && status == OK; i++)
		status = put_row(&utilization, &utilization.rows[i]);
	for (size_t i = 0;
	     i < utilization.n_carriers && !query->is_for_pools && status == OK;
	     i++)
		status = put_row(&utilization, utilization.carriers[i]);
	arena_fini(&utilization.scratch);
	arena_fini(&utilization.arena);
	free(utilization.carriers);
	free(utilization.rows);
	free(utilization.pools);
	return status;
}
