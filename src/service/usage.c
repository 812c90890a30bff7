/*
 * One walk over the image counts all numbers. Pools and blocks are ranges that
 * lie inside each other, so those around the current number are a stack. A
 * number counts in the innermost one, and a range adds its counts to the one
 * around it when the walk leaves it. The store then tells who held the aging
 * numbers, and the events tell the ports.
 *
 * Numbers differ in length, and a short one takes the place of many long ones.
 * So "space" is measured in numbers of 15 digits, and converted at the end.
 */
#include "service/usage.h"

#include "base/check.h"
#include "base/xalloc.h"
#include "dns/rdata.h"
#include "judge/holder.h"
#include "registry/aging.h"

#include <stdlib.h>
#include <string.h>

enum {
	OCNS = 36 * 36 * 36 * 36,
	/* a pool and a block of each length, the prefix, and the whole zone */
	DEPTH_MAX = 2 * TN_DIGITS_MAX + 2,
};

/* A pool, a block, or the prefix of the report. */
struct range {
	struct usage_row row;
	unsigned digits; /* of the longest numbers that its pool allows, or 0 */
	bool is_open;    /* it is an open pool, or lies in one */
	bool is_shown;
	/* about the innermost block that it is, or lies in: */
	bool has_block;
	bool is_aging;
	char holder[OCN_TEXT];
	/* while the walk is inside it: */
	size_t at;           /* its place among the shown rows */
	unsigned longest;    /* digits of the longest number so far */
	struct tn last;      /* the last number that took space */
	bool is_extension;   /* it begins with a number, which took its space */
	uint64_t taken;      /* space of numbers and blocks in it */
	uint64_t in_blocks;  /* space without records in blocks with a holder */
	uint64_t aging_space; /* the same in blocks that rest */
};

struct census {
	const struct image_version *version;
	const struct usage_order *order;
	const struct usage_sink *sink;
	struct arena arena;   /* for carriers */
	struct arena scratch; /* for the records of one name */
	struct range *pools;  /* in dialling order */
	size_t n_pools;
	size_t next_pool; /* the first one that the walk has not reached */
	struct range stack[DEPTH_MAX];
	struct range *top;
	struct usage_row *rows; /* of shown ranges, in dialling order */
	size_t n_rows;
	uint32_t lengths;            /* bit n: a row has a prefix of n digits */
	struct usage_row **carriers; /* OCNS of them, by OCN; most are NULL */
	struct usage_row nobody;     /* takes the counts without a carrier */
	unsigned n_parts;            /* whose events were read */
};

/* Make room for one more in an array of n items. */
static void *
grow(void *items, size_t n, size_t item_len)
{
	if ((n & (n - 1)) == 0)
		items = xrealloc(items, (2 * n + 1) * item_len);
	return items;
}

/* The space of a number or prefix of so many digits. */
static uint64_t
space_of(unsigned digits)
{
	uint64_t space = 1;

	for (; digits < TN_DIGITS_MAX; digits++)
		space *= 10;
	return space;
}

/* The figures of a carrier. @param ocn OCN_LEN characters, or "". */
static uint64_t *
carrier_figures(struct census *census, const char *ocn)
{
	size_t at = 0;

	for (size_t i = 0; i < OCN_LEN; i++) {
		if (ocn[i] >= '0' && ocn[i] <= '9')
			at = at * 36 + (size_t)(ocn[i] - '0');
		else if (ocn[i] >= 'A' && ocn[i] <= 'Z')
			at = at * 36 + (size_t)(ocn[i] - 'A') + 10;
		else
			return census->nobody.figures;
	}
	struct usage_row **row = &census->carriers[at];
	if (*row == NULL) {
		*row = arena_alloc(&census->arena, sizeof **row);
		(*row)->kind = USAGE_CARRIER;
		memcpy((*row)->ocn, ocn, OCN_LEN);
	}
	return (*row)->figures;
}

/* The explicit records of a name. They are valid until the next call. */
static struct blob
records_of(struct census *census, struct owner owner)
{
	struct node node;

	arena_reset(&census->scratch);
	image_get(census->version, owner_blob(&owner), &census->scratch, &node);
	return node.rrsets;
}

/* --- ranges */

static int
compare_ranges(const void *left, const void *right)
{
	const struct usage_row *a = &((const struct range *)left)->row;
	const struct usage_row *b = &((const struct range *)right)->row;
	int order = tn_compare(a->prefix, b->prefix);

	return order != 0 ? order : (int)a->kind - (int)b->kind;
}

static struct range *
add_pool(struct census *census, enum usage_kind kind, struct tn prefix)
{
	census->pools = grow(census->pools, census->n_pools,
	    sizeof *census->pools);
	struct range *pool = &census->pools[census->n_pools++];
	*pool = (struct range){ .row = { .kind = kind, .prefix = prefix } };
	return pool;
}

/* List all pools, and the prefix of the report as if it were one. */
static void
find_pools(struct census *census)
{
	const struct tn prefix = census->order->selection.prefix;
	struct owner at = { .len = 0 };

	while (image_next_below(census->version, pool_top, owner_blob(&at),
	    &at)) {
		const struct name_class class = name_classify(owner_blob(&at));
		if (class.kind != NAME_POOL)
			continue;
		struct range *pool = add_pool(census, USAGE_POOL, class.tn);
		const struct blob records = records_of(census, at);
		struct digits_range digits;
		struct blob value;
		if (attribute_in(records, ATTRIBUTE_DIGITS, &value) &&
		    pool_digits_read(&digits, value))
			pool->digits = digits.most;
		pool->is_open = attribute_in(records, ATTRIBUTE_POOL, &value) &&
		    pool_is_open(value);
		pool->is_shown = pool->is_open &&
		    tn_is_prefix(prefix, class.tn);
	}
	if (tn_count(prefix) > 0)
		(void)add_pool(census, USAGE_RANGE, prefix);
	if (census->n_pools > 0)
		qsort(census->pools, census->n_pools, sizeof *census->pools,
		    compare_ranges);
}

static bool
extends_last(const struct range *range, struct tn tn)
{
	return tn_count(range->last) > 0 && tn_is_prefix(range->last, tn);
}

static void
enter_range(struct census *census, const struct range *new)
{
	const struct range *around = census->top;
	struct range *range = ++census->top;

	ensure(range < census->stack + DEPTH_MAX);
	*range = *new;
	range->is_extension = extends_last(around, range->row.prefix);
	range->is_open |= around->is_open;
	if (range->digits == 0)
		range->digits = around->digits;
	if (!range->has_block) {
		range->has_block = around->has_block;
		range->is_aging = around->is_aging;
		memcpy(range->holder, around->holder, OCN_TEXT);
	}
	if (range->row.kind == USAGE_RANGE)
		range->is_shown = !around->is_shown &&
		    (range->is_open || range->has_block);
	if (!range->is_shown)
		return;
	census->rows = grow(census->rows, census->n_rows, sizeof *census->rows);
	range->at = census->n_rows++;
	census->lengths |= 1u << tn_count(range->row.prefix);
}

/* Make the row of a range. @param blank its space that nothing in it takes. */
static void
fill_row(struct census *census, const struct range *range, uint64_t blank)
{
	const unsigned digits = range->digits != 0 ? range->digits :
						     range->longest;
	const unsigned len = tn_count(range->row.prefix);
	const uint64_t unit = space_of(digits);
	struct usage_row *row = &census->rows[range->at];
	uint64_t *of_holder = carrier_figures(census, range->row.ocn);

	*row = range->row;
	if (digits < len) {
		row->figures[FIGURE_SIZE] = USAGE_UNKNOWN;
		row->figures[FIGURE_IN_BLOCKS] = USAGE_UNKNOWN;
		row->figures[FIGURE_FREE] = USAGE_UNKNOWN;
		of_holder[FIGURE_FREE] = USAGE_UNKNOWN;
		return;
	}
	row->figures[FIGURE_SIZE] = space_of(len) / unit;
	row->figures[FIGURE_IN_BLOCKS] = range->in_blocks / unit;
	row->figures[FIGURE_AGING] += range->aging_space / unit;
	if (range->is_aging)
		row->figures[FIGURE_AGING] += blank / unit;
	else if (range->has_block && row->kind != USAGE_BLOCK)
		row->figures[FIGURE_IN_BLOCKS] += blank / unit;
	else
		row->figures[FIGURE_FREE] = blank / unit;
	if (of_holder[FIGURE_FREE] != USAGE_UNKNOWN)
		of_holder[FIGURE_FREE] += row->figures[FIGURE_FREE];
}

static void
leave_range(struct census *census)
{
	const struct range *range = census->top--;
	struct range *around = census->top;
	const uint64_t blank = space_of(tn_count(range->row.prefix)) -
	    range->taken;

	if (range->is_shown)
		fill_row(census, range, blank);
	for (size_t i = 0; i < FIGURE_COUNT; i++)
		around->row.figures[i] += range->row.figures[i];
	if (range->is_extension)
		return;
	if (around->longest < range->longest)
		around->longest = range->longest;
	around->taken += range->taken;
	around->in_blocks += range->in_blocks;
	around->aging_space += range->aging_space;
	if (range->row.kind != USAGE_BLOCK)
		return;
	around->taken += blank;
	if (range->is_aging)
		around->aging_space += blank;
	else
		around->in_blocks += blank;
}

/* Go on to a number: enter the pools up to it, and leave all ranges that it is
 * not in. @param tn empty: go to the end. */
static void
go_to(struct census *census, struct tn tn)
{
	for (; census->next_pool < census->n_pools; census->next_pool++) {
		const struct range *pool = &census->pools[census->next_pool];
		if (tn_count(tn) > 0 && tn_compare(pool->row.prefix, tn) > 0)
			break;
		while (!tn_is_prefix(census->top->row.prefix, pool->row.prefix))
			leave_range(census);
		enter_range(census, pool);
	}
	while (!tn_is_prefix(census->top->row.prefix, tn))
		leave_range(census);
}

/* --- the image */

/* Enter the block at a prefix, if one is there that has a holder or rests. */
static void
count_block(struct census *census, struct tn tn)
{
	const struct blob records = records_of(census, numbers_owner(tn, true));
	struct range block = { .row = { .kind = USAGE_BLOCK, .prefix = tn },
		.is_shown = tn_is_prefix(census->order->selection.prefix, tn),
		.has_block = true };
	struct blob value;

	if (attribute_in(records, ATTRIBUTE_OCN, &value) && ocn_is_valid(value))
		memcpy(block.holder, value.data, OCN_LEN);
	else if (attribute_in(records, ATTRIBUTE_AGING_UNTIL, &value))
		block.is_aging = true;
	else
		return;
	memcpy(block.row.ocn, block.holder, OCN_TEXT);
	go_to(census, tn);
	enter_range(census, &block);
}

static void
count_number(struct census *census, const struct image_number *number)
{
	struct blob date;

	go_to(census, number->tn);
	struct range *range = census->top;
	if (!extends_last(range, number->tn)) {
		range->last = number->tn;
		range->taken += space_of(tn_count(number->tn));
		if (range->longest < tn_count(number->tn))
			range->longest = tn_count(number->tn);
	}
	if (number->holder == NULL &&
	    attribute_in(records_of(census, numbers_owner(number->tn, false)),
		ATTRIBUTE_AGING_UNTIL, &date)) {
		range->row.figures[FIGURE_AGING]++;
		return;
	}
	const char *holder = number->holder != NULL ? number->holder :
						      range->holder;
	uint64_t *of_holder = carrier_figures(census, holder);
	range->row.figures[FIGURE_IN_USE]++;
	of_holder[FIGURE_IN_USE]++;
	if (range->has_block && memcmp(holder, range->holder, OCN_LEN) != 0) {
		range->row.figures[FIGURE_FOREIGN]++;
		of_holder[FIGURE_FOREIGN]++;
	}
}

static enum status
count_image(struct census *census)
{
	const struct selection all = { "", census->order->selection.prefix };
	struct image_number number;
	struct numbers_walk walk;
	enum numbers_result result;

	find_pools(census);
	if (census->order->is_for_pools && census->n_pools == 0)
		return OK;
	for (unsigned n = 1; n < tn_count(all.prefix); n++)
		count_block(census, tn_prefix(all.prefix, n));
	numbers_begin(&walk, census->version, &all);
	while ((result = numbers_next(&walk, &number)) != NUMBERS_END) {
		if (result == NUMBERS_FOUND && number.is_block)
			count_block(census, number.tn);
		else if (result == NUMBERS_FOUND)
			count_number(census, &number);
		else if (census->sink->is_over(census->sink->arg))
			return ERR_CLOSED;
	}
	go_to(census, (struct tn){ 0 });
	return OK;
}

/* --- rests and ports */

/* The first row whose prefix is not before tn. */
static size_t
first_row(const struct census *census, struct tn tn)
{
	size_t low = 0;
	size_t high = census->n_rows;

	while (low < high) {
		size_t middle = low + (high - low) / 2;
		if (tn_compare(census->rows[middle].prefix, tn) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

/* Count a aging number for its last holder. */
static enum status
count_aging(void *arg, struct blob owner, const struct node *node)
{
	struct census *census = arg;
	struct owner subject;
	struct blob date;
	struct blob ocn;

	if (!aging_read(&subject, &date, owner) ||
	    !attribute_in(node->rrsets, ATTRIBUTE_OCN, &ocn) ||
	    !ocn_is_valid(ocn))
		return OK;
	const struct name_class class = name_classify(owner_blob(&subject));
	if (class.kind == NAME_NUMBER &&
	    tn_is_prefix(census->order->selection.prefix, class.tn))
		carrier_figures(census,
		    (const char *)ocn.data)[FIGURE_AGING]++;
	return OK;
}

static void
count_port(struct census *census, const struct history_event *port)
{
	carrier_figures(census, port->to)[FIGURE_PORTED_IN]++;
	carrier_figures(census, port->from)[FIGURE_PORTED_OUT]++;
	for (unsigned n = 1; n <= tn_count(port->number); n++) {
		if ((census->lengths >> n & 1) == 0)
			continue;
		const struct tn prefix = tn_prefix(port->number, n);
		for (size_t i = first_row(census, prefix); i < census->n_rows;
		     i++) {
			struct usage_row *row = &census->rows[i];
			const bool counts_all = row->kind != USAGE_BLOCK;
			if (tn_compare(row->prefix, prefix) != 0)
				break;
			if (counts_all || strcmp(row->ocn, port->to) == 0)
				row->figures[FIGURE_PORTED_IN]++;
			if (counts_all || strcmp(row->ocn, port->from) == 0)
				row->figures[FIGURE_PORTED_OUT]++;
		}
	}
}

static bool
count_ports(void *arg, const struct history_entry *entry)
{
	struct census *census = arg;
	const struct usage_order *order = census->order;
	struct event_reader events;
	struct history_event event;

	if (entry->slot > image_slot(census->version))
		return false;
	events_begin(&events, entry->events);
	while (entry->time_ms >= order->since_ms &&
	    events_next(&events, &event)) {
		if (event.kind != EVENT_PORTED)
			events_skip_alike(&events);
		else if (tn_is_prefix(order->selection.prefix, event.number))
			count_port(census, &event);
	}
	return ++census->n_parts % NUMBERS_STEP != 0 ||
	    !census->sink->is_over(census->sink->arg);
}

/* --- the rows */

static enum status
put_row(const struct census *census, struct usage_row *row)
{
	const char *holder = census->order->selection.holder;
	uint64_t *figures = row->figures;

	if (holder[0] != '\0' && strcmp(holder, row->ocn) != 0)
		return OK;
	if (row->kind == USAGE_CARRIER)
		figures[FIGURE_SIZE] = figures[FIGURE_FREE] == USAGE_UNKNOWN ?
		    USAGE_UNKNOWN :
		    figures[FIGURE_IN_USE] + figures[FIGURE_AGING] +
			figures[FIGURE_FREE];
	return census->sink->put(census->sink->arg, row);
}

enum status
usage_report(struct service *service, const struct image_version *version,
    const struct usage_order *order, const struct usage_sink *sink,
    struct reason *reason)
{
	struct census census = { .version = version,
		.order = order,
		.sink = sink,
		.carriers = xcalloc(OCNS, sizeof(struct usage_row *)) };

	census.top = census.stack;
	arena_init(&census.arena);
	arena_init(&census.scratch);
	/* a carrier that was asked for gets a row even without numbers */
	(void)carrier_figures(&census, order->selection.holder);
	enum status status = count_image(&census);
	if (status == OK && !order->is_for_pools)
		status = service_walk(service, aging_top, count_aging, &census,
		    reason);
	if (status == OK && !order->is_for_pools)
		status = service_events_after(service, order->after_slot,
		    count_ports, &census);
	if (status == OK && sink->is_over(sink->arg))
		status = ERR_CLOSED;
	for (size_t i = 0; i < census.n_rows && status == OK; i++)
		status = put_row(&census, &census.rows[i]);
	for (size_t i = 0; i < OCNS && !order->is_for_pools && status == OK;
	     i++) {
		if (census.carriers[i] != NULL)
			status = put_row(&census, census.carriers[i]);
	}
	arena_fini(&census.scratch);
	arena_fini(&census.arena);
	free(census.carriers);
	free(census.rows);
	free(census.pools);
	return status;
}

void
usage_row_write(struct writer *w, const struct usage_row *row)
{
	write_u8(w, (uint8_t)row->kind);
	write_u64(w, row->prefix.packed);
	write_bytes(w, row->ocn, OCN_LEN);
	for (size_t i = 0; i < FIGURE_COUNT; i++)
		write_u64(w, row->figures[i]);
}

bool
usage_row_read(struct reader *r, struct usage_row *out)
{
	*out = (struct usage_row){ .kind = read_u8(r) };
	out->prefix.packed = read_u64(r);
	for (size_t i = 0; i < OCN_LEN; i++)
		out->ocn[i] = (char)read_u8(r);
	for (size_t i = 0; i < FIGURE_COUNT; i++)
		out->figures[i] = read_u64(r);
	return !r->bad && out->kind < USAGE_KINDS;
}
