/*
 * A number scan finds the carrier's assigned numbers. In step with it, a sweep passes over all that
 * lies between them: blocks, the prefixes that have values, aging numbers, and the numbers in the
 * carrier's blocks. Whatever space those leave in such a block is free.
 *
 * As in replica/service/utilization.c, space is measured in numbers of 15 digits. The position of a
 * number or prefix is its digits, padded with zeros to that length. An area is all numbers with one
 * prefix. Areas are nested, so the sweep keeps a stack. The free numbers of an area that lie in no
 * inner one all have the same values, which are looked up once.
 */
#include "api/numbers/stock_census.h"

#include "api/numbers/own_prefixes.h"
#include "base/check.h"
#include "replica/service/utilization.h"

#include <string.h>

enum { POLL_STEPS = 4096 }; /* names between two tests whether the call is canceled */

struct block {
	struct tn prefix;   /* empty for the numbers outside all blocks */
	const char *holder; /* "" if there is none */
	bool is_own;
	bool contains_prefix; /* its prefix, taken as a number, lies inside it */
	unsigned digits;      /* the least length of its numbers, or 0 */
	/* Free space that has not made up a whole number yet, as where lengths vary. Keeping it
	 * lets the parts add up to the block's row in the plain report. */
	int64_t spare;
	struct block *outer;
};

struct area {
	struct tn prefix;
	uint64_t end;        /* the position after its last number */
	struct block *block; /* the innermost one around it, which may be `entered` */
	struct block entered;
	enum { FREE_UNKNOWN, FREE_SELECTED, FREE_SKIPPED } verdict;
	struct stock_part free; /* describes its free numbers, if they are selected */
};

/* A walk over the image, with one name of lookahead. */
struct lane {
	struct numbers_walk walk;
	struct image_number next;
	bool has_next;
};

struct census {
	struct number_scan *scan;
	const struct stock_query *query;
	struct blob ocn;
	struct tn after;        /* the numbers up to this one are left out */
	bool has_public_values; /* a name or a condition needs the public records */
	struct holder_source source;
	struct image_states states;
	struct arena arena; /* for one look-up */
	struct lane blocks;
	struct lane aging;
	struct lane inside; /* the numbers in one of the carrier's outermost blocks */
	uint64_t inside_end;
	struct own_prefixes prefixes;
	size_t next_prefix;
	uint64_t position; /* the space before it has been counted */
	size_t n_steps;
	struct area stack[TN_DIGITS_MAX + 1];
	struct area *top;
};

static uint64_t
position_of(struct tn tn)
{
	return tn_to_integer(tn) * numbering_space(tn_count(tn));
}

static uint64_t
end_of(struct tn tn)
{
	return (tn_to_integer(tn) + 1) * numbering_space(tn_count(tn));
}

/* Return the number of n digits that has a position in its space. */
static struct tn
number_at(uint64_t position, unsigned n)
{
	uint64_t rest = position / numbering_space(n);
	uint64_t nibbles = 0;

	for (unsigned i = 0; i < n; i++, rest /= 10)
		nibbles |= rest % 10 << 4 * i;
	return tn_of_nibbles(nibbles, n);
}

static struct tn
longer_of(struct tn a, struct tn b)
{
	return tn_count(a) >= tn_count(b) ? a : b;
}

static enum status
take_step(struct census *census)
{
	struct http_call *call = census->scan->call;

	if (++census->n_steps % POLL_STEPS != 0)
		return OK;
	return http_is_canceled(call) ? ERR_CLOSED : http_list_poll(call);
}

/* --- values */

/* What decides the private values of a number, or the labels of a prefix. */
struct private_facts {
	struct tn tn;
	struct blob whois;
	bool skips_table;
};

/* Find a value without the image. A public one counts as not set. */
static struct blob
private_value(
    struct census *census, const struct condition *name, const struct private_facts *facts)
{
	if (name->kind == CONDITION_HOLDER)
		return census->ocn;
	if (!condition_is_private(name))
		return (struct blob){ .len = 0 };
	struct blob value = condition_value_in(name, facts->whois, &census->arena);
	if (name->kind != CONDITION_LABEL || facts->skips_table)
		return value;
	for (const struct private_row *row = NULL; value.len == 0 &&
	    (row = private_table_next_above(&census->scan->table, census->ocn, facts->tn, row)) !=
		NULL;)
		value = condition_value_in(name, row->labels, &census->arena);
	return value;
}

/* Set the values of a part from private facts. @return whether these meet the conditions. */
static bool
select_privately(struct stock_part *part, struct census *census, struct private_facts facts)
{
	const struct conditions *conditions = &census->scan->conditions;

	for (size_t i = 0; i < conditions->n; i++) {
		const struct condition *condition = &conditions->items[i];
		if (!blob_equal(private_value(census, condition, &facts), condition->value))
			return false;
	}
	for (size_t i = 0; i < census->query->n_names; i++)
		part->values[i] = private_value(census, &census->query->names[i], &facts);
	return true;
}

/* --- free numbers */

/* Look up the values of an area's free numbers, by the one at the census's position. */
static enum status
describe_free(struct census *census, struct area *area)
{
	const struct private_row *row =
	    private_table_find(&census->scan->table, census->ocn, area->prefix);
	const unsigned digits = area->block->digits;
	struct holder_view view = { .subject = { area->prefix, digits == 0 } };

	if (digits > tn_count(area->prefix))
		view.subject.tn = number_at(census->position, digits);
	else if (row != NULL && row->reserved_for.len > 0)
		view.subject.is_block = false;
	view.state = image_states_find(&census->states, view.subject);
	area->verdict = FREE_SKIPPED;
	if (view.state.status != NUMBER_ALLOCATED)
		return OK;
	arena_reset(&census->arena);
	if (census->has_public_values) {
		const struct owner owner = numbers_owner(view.subject.tn, view.subject.is_block);
		image_get_answer(
		    census->scan->version, owner_blob(&owner), &census->arena, &view.answer);
	}
	const enum status status = holder_view_complete(&view, census->scan->holder,
	    (struct blob){ .len = 0 }, &census->source, &census->arena);
	if (status != OK || !conditions_hold(&census->scan->conditions, &view, &census->arena))
		return status;
	area->verdict = FREE_SELECTED;
	area->free = (struct stock_part){ .block = area->block->prefix,
		.status = view.reserved_for.len > 0 ? NUMBER_RESERVED : NUMBER_ALLOCATED };
	if (!stock_query_wants(census->query, area->free.status)) {
		area->verdict = FREE_SKIPPED;
		return OK;
	}
	for (size_t i = 0; i < census->query->n_names; i++)
		area->free.values[i] = arena_copy_blob(&census->scan->call->arena,
		    condition_value(&census->query->names[i], &view, &census->arena));
	return OK;
}

static enum status
refuse_unknown_length(struct census *census, const struct block *block)
{
	char text[TN_TEXT_MAX];

	reason_set(&census->scan->reason,
	    "the numbers of %s* have no known length, and so cannot be listed: the authority must "
	    "give that block its digits",
	    tn_format(text, block->prefix));
	return ERR_BAD_VALUE;
}

/* Count the space from the census's position up to `end`, which is free and in one area. */
static enum status
count_span(struct census *census, struct area *area, uint64_t end)
{
	const enum status status = area->verdict == FREE_UNKNOWN ? describe_free(census, area) : OK;
	struct stock_part *part = &area->free;
	struct block *block = area->block;
	const uint64_t unit = numbering_space(block->digits);

	if (status != OK || area->verdict == FREE_SKIPPED)
		return status;
	block->spare += (int64_t)(end - census->position);
	if (part->status == NUMBER_RESERVED) {
		area->verdict = FREE_SKIPPED;
		part->numbers = (struct range){ area->prefix, area->prefix, false };
		part->n = 1;
	} else if (block->digits == 0) {
		if (census->query->lists_numbers)
			return refuse_unknown_length(census, block);
		area->verdict = FREE_SKIPPED;
		part->n = UTILIZATION_UNKNOWN;
	} else if (census->query->lists_numbers) {
		const uint64_t first = (census->position + unit - 1) / unit;
		part->n = end / unit > first ? end / unit - first : 0;
		part->numbers.first = number_at(first * unit, block->digits);
		part->numbers.last = number_at((first + part->n - 1) * unit, block->digits);
	} else {
		part->n = block->spare > 0 ? (uint64_t)block->spare / unit : 0;
	}
	block->spare = block->digits == 0 ? 0 : block->spare - (int64_t)(part->n * unit);
	return part->n > 0 ? census->query->visit(census->query->arg, part) : OK;
}

/* Count the free numbers before a position, and leave the areas that end there or earlier. */
static enum status
count_free(struct census *census, uint64_t end)
{
	for (;; census->top--) {
		struct area *area = census->top;
		const uint64_t stop = area->end < end ? area->end : end;
		enum status status = OK;
		if (census->position < stop && area->block->is_own)
			status = count_span(census, area, stop);
		if (census->position < stop)
			census->position = stop;
		if (status != OK || area->end > end)
			return status;
	}
}

/* --- the sweep */

static void
lane_advance(struct lane *lane)
{
	lane->has_next = numbers_find_next(&lane->walk, &lane->next);
}

static void
lane_begin(struct lane *lane, const struct census *census, struct selection selection)
{
	numbers_begin(&lane->walk, census->scan->version, &selection);
	lane_advance(lane);
}

/* Make a block the innermost one of its area, which is the top of the stack. */
static void
enter_block(struct census *census, const struct image_number *name)
{
	const struct digits_range lengths = { name->template->min, name->template->max };
	struct area *area = census->top;
	struct block *block = &area->entered;

	*block = (struct block){ .prefix = name->tn,
		.holder = name->holder != NULL ? name->holder : "",
		.contains_prefix = lengths_enclose_prefix(lengths, name->tn),
		.digits = lengths.min,
		.outer = area->block };
	block->is_own = blob_is(census->ocn, block->holder);
	area->block = block;
	if (!block->is_own)
		return;
	if (block->digits == 0)
		block->digits =
		    image_states_find(&census->states, (struct subject){ name->tn, true })
			.digits.min;
	if (block->digits != 0 && block->digits < tn_count(name->tn))
		block->digits = tn_count(name->tn);
	if (area->end <= census->inside_end || area->end <= census->position)
		return;
	census->inside_end = area->end;
	lane_begin(&census->inside, census,
	    (struct selection){
		.prefix = longer_of(name->tn, census->scan->prefix), .from = census->after });
}

/* Visit a part without numbers for the labels of the innermost area, if it has a wanted one. */
static enum status
visit_empty(struct census *census)
{
	const struct area *area = census->top;
	const struct private_facts facts = { .tn = longer_of(area->prefix, census->scan->prefix) };
	struct stock_part part = { .status = NUMBER_ALLOCATED, .block = area->block->prefix };

	if (!area->block->is_own || census->has_public_values ||
	    !select_privately(&part, census, facts))
		return OK;
	for (size_t i = 0; i < census->query->n_names; i++) {
		if (part.values[i].len > 0)
			return census->query->visit(census->query->arg, &part);
	}
	return OK;
}

/* Enter the area of a prefix. @param name the block that is stored there, or NULL. */
static enum status
enter_area(struct census *census, struct tn prefix, const struct image_number *name)
{
	const enum status status = count_free(census, position_of(prefix));
	struct area *outer = census->top;

	if (status != OK || outer->prefix.packed == prefix.packed)
		return status;
	ensure(tn_count(outer->prefix) < tn_count(prefix));
	*++census->top =
	    (struct area){ .prefix = prefix, .end = end_of(prefix), .block = outer->block };
	if (name != NULL && (name->template->flags & TEMPLATE_IS_ALLOCATION) != 0)
		enter_block(census, name);
	return census->query->has_empty_parts ? visit_empty(census) : OK;
}

/* Count the free numbers before a number, and pass over its space. */
static enum status
pass_number(struct census *census, struct tn number)
{
	const uint64_t start = position_of(number);
	const uint64_t end = start + numbering_space(tn_count(number));
	const enum status status = count_free(census, start);

	if (census->position < end)
		census->position = end;
	return status;
}

/* Return the innermost block around the number that the sweep has reached. */
static const struct block *
block_around(const struct census *census, struct tn number)
{
	const struct block *block = census->top->block;

	if (block->prefix.packed == number.packed && !block->contains_prefix)
		return block->outer;
	return block;
}

/* Begin the part for the number that the sweep has reached. */
static struct stock_part
part_of_number(const struct census *census, struct tn number, enum number_status status)
{
	const struct block *block = block_around(census, number);

	return (struct stock_part){ .status = status,
		.n = 1,
		.numbers = { number, number, false },
		.block = block->is_own ? block->prefix : (struct tn){ 0 } };
}

/* Count a number that is not the carrier's, if it lies in one of the carrier's blocks. */
static enum status
count_foreign(struct census *census, struct tn number, enum number_status status)
{
	struct stock_part part = part_of_number(census, number, status);

	part.is_ported = status == NUMBER_ASSIGNED;
	if (!census->query->fills_blocks || tn_count(part.block) == 0 ||
	    !stock_query_wants(census->query, status) ||
	    !select_privately(&part, census, (struct private_facts){ .tn = number }))
		return OK;
	return census->query->visit(census->query->arg, &part);
}

/* Whether a name is a number that is assigned, aging or reserved. Only the first kind has a
 * `holder`. */
static bool
is_counted(const struct image_number *name)
{
	return !name->is_block && !name->is_extension && template_holder(name->template) != NULL;
}

static bool
is_aging(const struct image_number *name)
{
	return name->holder == NULL && (template_traits(name->template) & TRAIT_AGING) != 0;
}

/* Pass a name in one of the carrier's blocks. The scan counts the carrier's assigned numbers, and
 * the aging ones have a lane of their own. */
static enum status
pass_inside(struct census *census, const struct image_number *name)
{
	if (!is_counted(name) || is_aging(name))
		return OK;
	const enum status status = pass_number(census, name->tn);
	if (status != OK || !census->query->fills_blocks)
		return status;
	if (name->holder == NULL)
		return count_foreign(census, name->tn, NUMBER_RESERVED);
	if (blob_is(census->ocn, name->holder))
		return OK;
	return count_foreign(census, name->tn, NUMBER_ASSIGNED);
}

/* Pass a name that may be aging. Only the store knows which carrier has released it. */
static enum status
pass_aging(struct census *census, const struct image_number *name)
{
	const struct owner owner = subject_owner((struct subject){ .tn = name->tn }, "", "w");
	struct whois whois;

	if (!is_counted(name) || !is_aging(name) || name->tn.packed == census->after.packed)
		return OK;
	enum status status = pass_number(census, name->tn);
	if (!stock_query_wants(census->query, NUMBER_AGING))
		return status;
	arena_reset(&census->arena);
	if (status == OK)
		status =
		    whois_find(&whois, &census->arena, &census->source.whois, owner_blob(&owner));
	if (status != OK)
		return status;
	if (!blob_is(census->ocn, whois.holder))
		return count_foreign(census, name->tn, NUMBER_AGING);
	struct stock_part part = part_of_number(census, name->tn, NUMBER_AGING);
	if (!select_privately(
		&part, census, (struct private_facts){ name->tn, whois.rrsets, false }))
		return OK;
	return census->query->visit(census->query->arg, &part);
}

/* Let a lane take the lead if its next name comes no later than *first. */
static void
compete(struct lane **leader, struct tn *first, struct lane *lane)
{
	if (lane->has_next && tn_compare(lane->next.tn, *first) <= 0) {
		*leader = lane;
		*first = lane->next.tn;
	}
}

/* Pass everything up to and including the digits `last`. Among equal digits, a block comes first,
 * then a prefix with values, and then a number. */
static enum status
sweep(struct census *census, struct tn last)
{
	const struct own_prefixes *prefixes = &census->prefixes;
	enum status status;

	while ((status = take_step(census)) == OK) {
		struct lane *lane = NULL;
		struct tn first = last;
		compete(&lane, &first, &census->inside);
		compete(&lane, &first, &census->aging);
		const bool has_prefix = census->next_prefix < prefixes->n &&
		    tn_compare(prefixes->at[census->next_prefix], first) <= 0;
		if (has_prefix)
			first = prefixes->at[census->next_prefix];
		compete(&lane, &first, &census->blocks);
		if (lane != &census->blocks && has_prefix) {
			census->next_prefix++;
			status = enter_area(census, first, NULL);
		} else if (lane != NULL) {
			const struct image_number name = lane->next;
			lane_advance(lane);
			if (lane == &census->blocks)
				status = enter_area(census, first, &name);
			else if (lane == &census->aging)
				status = pass_aging(census, &name);
			else
				status = pass_inside(census, &name);
		} else {
			break;
		}
		if (status != OK)
			break;
	}
	return status;
}

/* --- assigned numbers */

static enum status
reach_number(struct census *census, struct tn number)
{
	const enum status status = sweep(census, number);

	return status == OK ? pass_number(census, number) : status;
}

static enum status
count_by_whois(struct number_scan *scan, const struct image_number *name, struct blob whois)
{
	struct census *census = scan->arg;
	const bool skips_table = (name->template->flags & TEMPLATE_SKIPS_TABLE) != 0;

	const enum status status = reach_number(census, name->tn);
	if (status != OK)
		return status;
	struct stock_part part = part_of_number(census, name->tn, NUMBER_ASSIGNED);
	if (!select_privately(
		&part, census, (struct private_facts){ name->tn, whois, skips_table }))
		return OK;
	part.is_ported = numbering_is_ported(census->ocn,
	    blob_of_text(block_around(census, name->tn)->holder), name->has_other_origin);
	return census->query->visit(census->query->arg, &part);
}

static enum status
count_by_view(struct number_scan *scan, const struct holder_view *item)
{
	struct census *census = scan->arg;

	if (holder_view_is_extension(item))
		return OK;
	const enum status status = reach_number(census, item->subject.tn);
	if (status != OK)
		return status;
	struct stock_part part = part_of_number(census, item->subject.tn, NUMBER_ASSIGNED);
	part.is_ported = item->state.is_ported;
	for (size_t i = 0; i < census->query->n_names; i++)
		part.values[i] = condition_value(&census->query->names[i], item, &scan->arena);
	return census->query->visit(census->query->arg, &part);
}

/* --- the census */

static bool
has_public(const struct condition *conditions, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		if (conditions[i].kind < CONDITION_HOLDER)
			return true;
	}
	return false;
}

/* Enter the blocks around the scan's prefix, and begin the lanes. */
static enum status
begin_sweep(struct census *census)
{
	const struct number_scan *scan = census->scan;
	struct lane *blocks = &census->blocks;
	enum status status = OK;

	census->top = census->stack;
	*census->top = (struct area){
		.end = UINT64_MAX, .block = &census->top->entered, .entered.holder = ""
	};
	census->position = position_of(scan->prefix);
	if (tn_count(census->after) > 0 && end_of(census->after) > census->position)
		census->position = end_of(census->after);
	for (unsigned n = 1; n < tn_count(scan->prefix) && status == OK; n++) {
		const struct tn outer = tn_prefix(scan->prefix, n);
		lane_begin(
		    blocks, census, (struct selection){ .prefix = outer, .trait = TRAIT_BLOCK });
		if (blocks->has_next && blocks->next.tn.packed == outer.packed)
			status = enter_area(census, outer, &blocks->next);
	}
	lane_begin(
	    blocks, census, (struct selection){ .prefix = scan->prefix, .trait = TRAIT_BLOCK });
	lane_begin(&census->aging, census,
	    (struct selection){
		.prefix = scan->prefix, .from = census->after, .trait = TRAIT_AGING });
	census->prefixes = own_prefixes_find(
	    &scan->call->arena, scan->version, &scan->table, scan->holder, scan->prefix);
	return status;
}

enum status
stock_census_run(struct number_scan *scan, const struct stock_query *query)
{
	struct census *census = arena_alloc(&scan->call->arena, sizeof *census);

	require(scan->holder[0] != '\0');
	census->scan = scan;
	census->query = query;
	census->ocn = blob_of_text(scan->holder);
	census->after = scan->last.tn;
	census->has_public_values = has_public(query->names, query->n_names) ||
	    has_public(scan->conditions.items, scan->conditions.n);
	census->source = holder_source_make(scan->call, scan->version, &scan->table);
	image_states_init(&census->states, scan->version);
	arena_init(&census->arena);
	scan->visit = count_by_view;
	scan->visit_whois = census->has_public_values ? NULL : count_by_whois;
	scan->skips_answer = !census->has_public_values;
	scan->arg = census;
	enum status status = begin_sweep(census);
	/* No assigned number has a reservation. */
	if (status == OK && scan->status != SCAN_QUOTED &&
	    stock_query_wants(query, NUMBER_ASSIGNED)) {
		scan->status = SCAN_ASSIGNED;
		status = number_scan_run(scan);
	}
	if (status == OK)
		status = sweep(census, tn_pad(scan->prefix, 9, TN_DIGITS_MAX));
	if (status == OK)
		status = count_free(census, end_of(scan->prefix));
	arena_fini(&census->arena);
	image_states_fini(&census->states);
	return status;
}
