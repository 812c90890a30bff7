/*
 * Computes the utilization report in one walk over the image. Pools and blocks
 * are nested ranges, so those that enclose the current number form a stack. A
 * number counts in the innermost range, and a range adds its counts to its
 * parent when the walk leaves it. The store then supplies the last holders of
 * aging numbers, and the events supply the growth.
 *
 * Numbers differ in length, and a short one occupies the space of many long
 * ones. So "space" is measured in numbers of 15 digits, and converted when
 * the walk leaves a range whose length is known.
 */
#include "replica/service/utilization.h"

#include "base/check.h"
#include "base/xalloc.h"
#include "dns/rdata.h"
#include "model/aging.h"
#include "nameserver/image_states.h"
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
	unsigned digits; /* the least length of its numbers, or 0 */
	bool is_shown;
	bool has_block; /* it is a block, or lies in one */
	/* of its numbers that have no records: */
	enum number_status status;
	char holder[OCN_TEXT];
	/* while the walk is inside it: */
	size_t at;            /* its index among the shown rows */
	unsigned longest;     /* digits of the longest number so far */
	struct tn last;       /* the last number that occupied space */
	bool is_covered;      /* it lies below a number that has its space */
	uint64_t occupied;    /* space of the numbers and ranges in it */
	uint64_t available;   /* space of available numbers */
	uint64_t unallocated; /* and of unallocated ones */
	uint64_t uncounted[UTILIZATION_STATUSES]; /* space of unknown length */
};

struct utilization {
	const struct image_version *version;
	const struct utilization_query *query;
	const struct utilization_sink *sink;
	struct arena arena; /* for carriers */
	struct image_states states;
	struct range *pools; /* in dialling order */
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

static void
add_count(uint64_t *sum, uint64_t n)
{
	if (n == UTILIZATION_UNKNOWN)
		*sum = n;
	else if (*sum != UTILIZATION_UNKNOWN)
		*sum += n;
}

/* The row of a carrier. @param ocn "": nobody. */
static struct utilization_row *
carrier_row(struct utilization *utilization, const char *ocn)
{
	const size_t n = utilization->n_carriers;
	const size_t item_len = sizeof(struct utilization_row *);
	struct utilization_row **rows = utilization->carriers;
	size_t at = 0;

	if (ocn[0] == '\0')
		return &utilization->nobody;
	for (size_t high = n; at < high;) {
		const size_t middle = at + (high - at) / 2;
		const int order = strcmp(rows[middle]->ocn, ocn);
		if (order == 0)
			return rows[middle];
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
	return rows[at];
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

static void
add_pool(struct utilization *utilization, enum utilization_kind kind,
    struct tn prefix)
{
	const struct number_state state = image_states_find(&utilization
								 ->states,
	    (struct subject){ prefix, true });
	const bool is_open = tn_count(state.pool) > 0;

	utilization->pools = grow(utilization->pools, utilization->n_pools,
	    sizeof *utilization->pools);
	utilization->pools[utilization->n_pools++] = (struct range){
		.row = { .kind = kind, .prefix = prefix },
		.digits = state.digits.min,
		.status = is_open ? NUMBER_AVAILABLE : NUMBER_UNALLOCATED,
		.is_shown = tn_compare(state.pool, prefix) == 0 &&
		    tn_is_prefix(utilization->query->prefix, prefix),
	};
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
		if (class.kind == NAME_POOL)
			add_pool(utilization, UTILIZATION_POOL, class.tn);
	}
	if (tn_count(prefix) > 0)
		add_pool(utilization, UTILIZATION_RANGE, prefix);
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
	range->is_covered = extends_last(parent, range->row.prefix);
	if (!range->has_block && parent->has_block) {
		range->has_block = true;
		range->status = parent->status;
		memcpy(range->holder, parent->holder, OCN_TEXT);
	}
	if (range->row.kind == UTILIZATION_RANGE)
		range->is_shown = !parent->is_shown &&
		    range->status != NUMBER_UNALLOCATED;
	if (!range->is_shown)
		return;
	utilization->rows = grow(utilization->rows, utilization->n_rows,
	    sizeof *utilization->rows);
	range->at = utilization->n_rows++;
	if (range->row.kind != UTILIZATION_BLOCK)
		utilization->lengths |= 1u << tn_count(range->row.prefix);
}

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
	const unsigned digits = range->digits != 0 ? range->digits :
						     range->longest;
	const uint64_t unit = space_of(digits > len ? digits : len);
	const uint64_t blank = space_of(len) - range->occupied;

	range->uncounted[range->status] += blank;
	if (range->status == NUMBER_AVAILABLE)
		range->available += blank;
	else if (range->status == NUMBER_UNALLOCATED)
		range->unallocated += blank;
	if (tn_is_prefix(utilization->query->prefix, range->row.prefix))
		add_count(&carrier_row(utilization, range->holder)
			       ->counts[NUMBER_ALLOCATED],
		    digits == 0 ? UTILIZATION_UNKNOWN : blank / unit);
	for (size_t i = 0; i < UTILIZATION_STATUSES && digits != 0; i++) {
		range->row.counts[i] += range->uncounted[i] / unit;
		range->uncounted[i] = 0;
	}
}

static void
fill_row(struct utilization_row *row, const struct range *range)
{
	const uint64_t space = space_of(tn_count(range->row.prefix)) -
	    range->unallocated;

	*row = range->row;
	for (size_t i = 0; i < UTILIZATION_STATUSES; i++) {
		if (range->uncounted[i] > 0)
			row->counts[i] = UTILIZATION_UNKNOWN;
	}
	sum_size(row);
	if (space > 0)
		row->available_percent = (unsigned)(range->available * 100 /
		    space);
}

static void
leave_range(struct utilization *utilization)
{
	struct range *range = utilization->subtree--;
	struct range *parent = utilization->subtree;

	if (!range->is_covered)
		count_blank(utilization, range);
	if (range->is_shown)
		fill_row(&utilization->rows[range->at], range);
	for (size_t i = 0; i < UTILIZATION_STATUSES; i++) {
		parent->row.counts[i] += range->row.counts[i];
		parent->uncounted[i] += range->uncounted[i];
	}
	parent->row.n_ported += range->row.n_ported;
	if (range->is_covered)
		return;
	if (parent->longest < range->longest)
		parent->longest = range->longest;
	parent->occupied += space_of(tn_count(range->row.prefix));
	parent->available += range->available;
	parent->unallocated += range->unallocated;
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

/* Enter the block at a prefix, if it is an allocation. */
static void
count_block(struct utilization *utilization, struct tn tn)
{
	const struct number_state state = image_states_find(&utilization
								 ->states,
	    (struct subject){ tn, true });
	struct range block = { .row = { .kind = UTILIZATION_BLOCK,
				   .prefix = tn },
		.digits = state.digits.min,
		.is_shown = tn_is_prefix(utilization->query->prefix, tn),
		.has_block = true,
		.status = state.status };

	if (state.stored.kind != NUMBERING_ALLOCATION)
		return;
	if (ocn_is_valid(state.holder))
		ocn_copy(block.holder, state.holder);
	memcpy(block.row.ocn, block.holder, OCN_TEXT);
	go_to(utilization, tn);
	enter_range(utilization, &block);
}

/* Take the space of a number, or of a delegated prefix, from its range.
 * @return that space. */
static uint64_t
occupy(struct range *range, struct tn tn)
{
	if (extends_last(range, tn))
		return 0;
	range->last = tn;
	range->occupied += space_of(tn_count(tn));
	return space_of(tn_count(tn));
}

static void
count_number(struct utilization *utilization, const struct image_number *number)
{
	enum number_status status = NUMBER_ASSIGNED;

	if (number->is_extension)
		return;
	go_to(utilization, number->tn);
	struct range *range = utilization->subtree;
	if (number->holder != NULL) {
		/* The walk has all the facts of an assignment. Looking each one
		 * up would take many times as long. */
		struct utilization_row *carrier = carrier_row(utilization,
		    number->holder);
		const bool is_ported =
		    numbering_is_ported(blob_of_text(number->holder),
			blob_of_text(range->holder), number->has_other_origin);
		carrier->counts[status]++;
		carrier->n_ported += is_ported;
		range->row.n_ported += is_ported;
	} else {
		const struct number_state state =
		    image_states_find(&utilization->states,
			(struct subject){ .tn = number->tn });
		status = state.status;
		if (state.stored.kind == NUMBERING_NONE) {
			if (range->status == NUMBER_AVAILABLE &&
			    (status == NUMBER_UNALLOCATED ||
				image_is_delegated(utilization->version,
				    number->tn)))
				range->unallocated += occupy(range, number->tn);
			return;
		}
	}
	range->row.counts[status]++;
	if (occupy(range, number->tn) > 0 &&
	    range->longest < tn_count(number->tn))
		range->longest = tn_count(number->tn);
}

/* The walk finds N before N*, but that block may have N. So a number waits
 * until the next name is known. @param waiting in, out; no digits: none. */
static void
count_name(struct utilization *utilization, struct image_number *waiting,
    const struct image_number *next)
{
	bool is_around = false;

	if (next->is_block && tn_compare(next->tn, waiting->tn) == 0) {
		const struct number_state block =
		    image_states_find(&utilization->states,
			(struct subject){ next->tn, true });
		is_around = numbering_has_prefix(&block.stored,
		    tn_count(next->tn));
	}
	if (is_around)
		count_block(utilization, next->tn);
	if (tn_count(waiting->tn) > 0)
		count_number(utilization, waiting);
	waiting->tn = (struct tn){ 0 };
	if (!next->is_block)
		*waiting = *next;
	else if (!is_around)
		count_block(utilization, next->tn);
}

static enum status
count_image(struct utilization *utilization)
{
	const struct selection all = { .prefix = utilization->query->prefix };
	struct image_number waiting = { .is_block = false };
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
		if (result == NUMBERS_FOUND)
			count_name(utilization, &waiting, &number);
		else if (utilization->sink->is_over(utilization->sink->arg))
			return ERR_CLOSED;
	}
	if (tn_count(waiting.tn) > 0)
		count_number(utilization, &waiting);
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
		carrier_row(utilization, ocn_copy(text, ocn))
		    ->counts[NUMBER_AGING]++;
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
			const uint64_t size = row->size;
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
	if (row->kind == UTILIZATION_CARRIER)
		sum_size(row);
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
	image_states_init(&utilization.states, version);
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
	image_states_fini(&utilization.states);
	arena_fini(&utilization.arena);
	free(utilization.carriers);
	free(utilization.rows);
	free(utilization.pools);
	return status;
}
