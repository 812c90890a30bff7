/*
 * Compares a row with the present state of the row's number or block (target.h).
 *
 * A name's holder is the carrier that serves it. "Lengths" say how many digits the numbers of a
 * block may have. A "main number" is one that has extensions. A released name "ages", which keeps
 * it out of use for a while.
 */
#include "import/target.h"

#include "base/check.h"
#include "base/text.h"
#include "model/aging.h"
#include "rules/numbering/holder.h"
#include "rules/numbering/import_check.h"
#include "rules/numbering/numbering_rule.h"
#include "zone/walk.h"

#include <inttypes.h>

void
target_find(struct target *out, struct planner *planner, const struct row *row)
{
	out->row = *row;
	out->subject = subject_of(row->name);
	out->is_future = planner_is_future(planner, row);
	planner_state(&out->state, planner, out->subject);
	/* A row may state lengths that the enclosing allocation lacks, such as 11-15 for
	 * +49305550123 in a block of 13 digits. Until the row is applied, such a name is invalid
	 * and has no holder. Treat it as held by the allocation's carrier. */
	const unsigned least = out->state.digits.min;
	const bool is_main_number = tn_count(out->subject.tn) < least && row->digits.max >= least;
	if ((out->subject.is_block || is_main_number) && out->state.status == NUMBER_INVALID &&
	    out->state.allocation.is_block)
		out->state.holder = out->state.allocated_to;
	(void)row_ocn(row, &out->ocn);
}

void
target_find_stored(struct target *out, struct planner *planner, struct subject subject)
{
	const struct owner owner = subject_owner(subject, "", "");
	const struct row row = { .name = arena_copy_blob(&planner->arena, owner_blob(&owner)) };

	target_find(out, planner, &row);
}

void
target_give_to(struct planner *planner, struct target *target, struct blob ocn)
{
	const struct row given = target->row;
	struct row *row = &target->row;

	require(target->ocn.len == 0);
	target->ocn = ocn;
	row->n = row->cap = 0;
	row_add_attribute(row, &planner->arena, row->name, ROW_TTL, ATTRIBUTE_OCN, ocn);
	for (size_t i = 0; i < given.n; i++)
		row_add(row, &planner->arena, given.records[i].rr, given.records[i].at);
}

bool
target_is_stored(const struct target *target)
{
	const enum numbering_kind kind = target->state.stored.kind;

	return (kind == NUMBERING_ALLOCATION || kind == NUMBERING_ASSIGNMENT) &&
	    target->state.status != NUMBER_AGING;
}

bool
target_is_extensions(const struct target *target)
{
	const unsigned n_digits = tn_count(target->subject.tn);

	return target->subject.is_block && target->state.status == NUMBER_ASSIGNED &&
	    (tn_count(target->state.assignment) < n_digits ||
		!lengths_enclose_prefix(row_lengths(&target->row), target->subject.tn));
}

bool
target_is_number_entry(const struct target *target)
{
	const struct number_state *state = &target->state;
	const struct digits_range digits = target->row.digits;
	const unsigned n_digits = tn_count(target->subject.tn);
	const unsigned longest = lengths_of_number(target->subject.tn, state->digits).max;

	return target->subject.is_block && target->row.range_digits == 0 &&
	    digits.min == n_digits && state->digits.min <= n_digits &&
	    (digits.max == state->digits.max || digits.max == longest) && digits.max > n_digits &&
	    (state->stored.kind == NUMBERING_ENTRY ||
		(state->stored.kind == NUMBERING_NONE && state->status == NUMBER_ALLOCATED));
}

bool
target_is_taken(const struct target *target)
{
	return target->ocn.len > 0 && target->state.holder.len > 0 &&
	    !blob_equal(target->ocn, target->state.holder);
}

/* Whether a prefix contains a held block, as +1201* may contain +1201555*. A block that the file
 * reserves with immediate effect does not count. */
static bool
has_held_block(struct planner *planner, struct tn prefix)
{
	const struct view *view = &planner->sandbox.view;
	const struct owner top = subject_owner((struct subject){ .tn = prefix }, "", "");
	struct owner at = { .len = 0 };
	struct blob ocn;
	struct row row;

	while (view->next_below(view->arg, owner_blob(&top), owner_blob(&at), &at)) {
		const struct blob name = owner_blob(&at);
		if (!subject_at(name).is_block ||
		    !attribute_in(planner_records(planner, name), ATTRIBUTE_OCN, &ocn))
			continue;
		if (!import_find_row(planner->import, &planner->arena, &row, name) ||
		    !row_reserves(&row) || planner_is_future(planner, &row))
			return true;
	}
	return false;
}

bool
target_waits(struct planner *planner, const struct target *target)
{
	const struct number_state *state = &target->state;

	return target->is_future &&
	    (state->holder.len > 0 ||
		(target->subject.is_block && has_held_block(planner, target->subject.tn)) ||
		(state->records.len == 0 &&
		    planner_file_allocates(planner, target->subject, state, NULL)));
}

void
target_report_waiting(struct planner *planner, const struct target *target, const struct row *dated)
{
	struct import *import = planner->import;
	struct reason more = { "" };
	char number[SUBJECT_TEXT];
	uint64_t since_ms;

	/* Normally only a dry run warns of a waiting row. If its carrier is new, every run warns,
	 * because an operator must add that carrier before the row is due. */
	const bool is_new_carrier = planner_creates(planner, target->ocn);
	if (!import_count_not_due(import) && !is_new_carrier)
		return;
	const struct blob date = row_since(&since_ms, dated);
	if (dated->at.line != target->row.at.line)
		reason_set(&more, ", the date in line %" PRIu64, dated->at.line);
	else if (is_new_carrier)
		reason_set(&more,
		    "; %.*s is a new carrier: add it with its default route before then",
		    (int)target->ocn.len, (const char *)target->ocn.data);
	import_warn(import, &target->row, WARNING_CODE_NOT_DUE,
	    "the change of %s waits until %.*s%s", subject_format(number, target->subject),
	    (int)date.len, (const char *)date.data, more.text);
}

enum effect
target_effect(const struct target *target)
{
	if (target->state.records.len == 0 || target->state.status == NUMBER_AGING)
		return EFFECT_ADD;
	return target_is_taken(target) ? EFFECT_PORT : EFFECT_CHANGE;
}

struct blob
released_records(struct planner *planner, struct subject subject, const struct number_state *state)
{
	struct owner saved;

	if (state->status != NUMBER_AGING || !date_is_valid(state->aging_until))
		return (struct blob){ .len = 0 };
	const struct owner name = subject_owner(subject, "", "");
	aging_owner(&saved, owner_blob(&name), state->aging_until);
	return planner_records(planner, owner_blob(&saved));
}

struct blob
released_holder(struct planner *planner, struct subject subject, const struct number_state *state)
{
	struct blob ocn = { .len = 0 };

	(void)attribute_in(released_records(planner, subject, state), ATTRIBUTE_OCN, &ocn);
	return ocn;
}

/* Describe the holder of a name, or the reason why there is no holder. */
static void
describe_holder(struct reason *out, const struct number_state *state)
{
	char digits[DIGITS_RANGE_TEXT];

	if (state->holder.len > 0)
		reason_set(out, "is held by %.*s", (int)state->holder.len,
		    (const char *)state->holder.data);
	else if (state->status == NUMBER_AGING)
		reason_set(out, "is aging until %.*s", (int)state->aging_until.len,
		    (const char *)state->aging_until.data);
	else if (state->status == NUMBER_INVALID && state->digits.max != 0)
		reason_set(out, "has no holder (numbers there have %s digits)",
		    digits_range_format(digits, state->digits));
	else
		reason_set(out, "is %s", number_status_name(state->status));
}

bool
target_leaves_last_holder(struct planner *planner, const struct target *target)
{
	const struct row *row = &target->row;
	const struct number_state *state = &target->state;
	struct blob gaining = target->ocn;

	if (row->is_delete)
		gaining = state->allocation.is_block ? state->allocated_to : blob_of_text("");
	if (import_is_by_carrier(planner->import) ||
	    planner->import->options.kind == IMPORT_RELABELING || target->subject.is_block ||
	    target->is_future || state->block_holder.len == 0)
		return false;
	return row->from.len > 0 && gaining.len > 0 && !blob_equal(gaining, row->from) &&
	    blob_equal(row->from, released_holder(planner, target->subject, state));
}

bool
target_check_from(struct planner *planner, const struct target *target)
{
	const struct row *row = &target->row;
	const struct blob holder = target->state.holder;
	char number[SUBJECT_TEXT];

	if (row->from.len == 0 || blob_equal(holder, row->from) ||
	    (holder.len > 0 && !row->is_delete && blob_equal(holder, target->ocn)) ||
	    target_leaves_last_holder(planner, target))
		return true;
	struct reason found;
	struct reason why;
	if (target->state.status == NUMBER_INVALID && holder.len == 0 &&
	    numbering_rule_advise(&why, target->subject.tn, target->state.digits, false)) {
		import_refuse(planner->import, row, row->at, ERROR_CODE_LENGTH, why.text);
		return false;
	}
	describe_holder(&found, &target->state);
	if (target->state.status == NUMBER_INVALID && !target->subject.is_block)
		spelling_note_default_length(
		    &found, target->subject.tn, &planner->import->call->dial_plan);
	reason_set(&why, "%s %.200s, but 'from' expects %.*s: correct or remove the row",
	    subject_format(number, target->subject), found.text, (int)row->from.len,
	    (const char *)row->from.data);
	import_refuse(planner->import, row, row->at, ERROR_CODE_NOT_HOLDER, why.text);
	return false;
}

bool
target_stands_alone(struct planner *planner, const struct target *target)
{
	const struct import *import = planner->import;
	struct quote quote;

	return !import_is_by_carrier(import) && !import_rehearses_all(import) &&
	    import->options.kind != IMPORT_RELABELING && target->ocn.len > 0 &&
	    !(planner->has_orders && target->state.holder.len == 0) &&
	    import_can_skip_rules(&planner->sandbox.view, target->subject, &target->state) &&
	    !subject_index_has_inside(&import->names, target->subject.tn) &&
	    !planner_find_quote(&quote, planner, target->subject, &target->state);
}

bool
target_has_plain_values(struct planner *planner, const struct target *target)
{
	const struct row *row = &target->row;
	bool has_whois = false;

	const uint64_t local_ms = planner_local_ms(planner, target->subject.tn);
	for (size_t i = 0; i < row->n; i++) {
		if (!vacancy_accepts(&row->records[i].rr, local_ms))
			return false;
		has_whois |= row->records[i].rr.owner.len != row->name.len;
	}
	if (!has_whois)
		return true;
	const struct owner whois = owner_join(whois_subtree, row->name);
	return planner_records(planner, owner_blob(&whois)).len == 0;
}

bool
target_can_skip_sandbox(struct planner *planner, const struct target *target)
{
	return target_stands_alone(planner, target) && target_has_plain_values(planner, target);
}

/* --- lengths and sizes */

struct digits_range
target_lengths(const struct planner *planner, const struct target *target)
{
	const struct number_state *state = &target->state;
	const struct digits_range none = { 0, 0 };
	struct digits_range given = row_lengths(&target->row);

	/* A carrier cannot set lengths, but a carrier's file may repeat the stored lengths. */
	if (import_is_by_carrier(planner->import)) {
		const bool fits = given.min >= state->digits.min && given.max <= state->digits.max;
		/* In an open numbering plan, every number may have extensions up to 15 digits. An
		 * export states those lengths, but they need not be written. */
		if ((!target->subject.is_block || target_is_number_entry(target)) &&
		    given.min >= state->digits.min && given.max == TN_DIGITS_MAX &&
		    given.max == lengths_of_number(target->subject.tn, state->digits).max)
			return none;
		if (target->row.digits.max == 0)
			return fits || state->digits.max == 0 ? none : given;
		return fits && given.max == state->digits.max ? none : given;
	}
	/* A released main number that is shorter than its block's numbers is valid only with its
	 * lengths. */
	if (given.max == 0 && state->status == NUMBER_AGING && !target->subject.is_block &&
	    tn_count(target->subject.tn) < state->digits.min)
		return state->stored.digits;
	if (given.max != 0 || state->digits.max != 0 || !target->subject.is_block ||
	    target->ocn.len == 0)
		return given;
	const unsigned length = phone_only_length(target->subject.tn);
	return length > tn_count(target->subject.tn) ? (struct digits_range){ length, length } :
						       none;
}

bool
target_check_length(struct planner *planner, const struct target *target)
{
	struct import *import = planner->import;
	char prefix[TN_TEXT_MAX];

	if (!target->subject.is_block || target->ocn.len == 0 || target->state.digits.max != 0 ||
	    import_is_by_carrier(import) || target_lengths(planner, target).max != 0)
		return true;
	struct reason advice = { "give it in a column 'digits'" };
	struct reason why;
	tn_format(prefix, target->subject.tn);
	if (import->options.is_raw)
		reason_set(&advice,
		    "first run 'e164ctl pool close %s --digits N', or do so for a shorter prefix",
		    prefix);
	reason_set(&why,
	    "%s*: the length of its numbers does not follow from the country: %.200s. A length "
	    "counts the country code, as in 12",
	    prefix, advice.text);
	import_refuse(import, &target->row, target->row.at, ERROR_CODE_LENGTH, why.text);
	return false;
}

static uint64_t
subtract(uint64_t a, uint64_t b)
{
	return a > b ? a - b : 0;
}

struct share
target_share(struct planner *planner, const struct target *block)
{
	const struct view *view = &planner->sandbox.view;
	const struct digits_range digits = block->state.digits;
	const struct owner top = numbers_owner(block->subject.tn, false);
	uint64_t n = numbering_size(digits, tn_count(block->subject.tn));
	uint64_t n_assigned = 0;
	struct owner at = { .len = 0 };
	struct arena arena;
	struct node node;

	require(block->subject.is_block);
	arena_init(&arena);
	while (view->next_below(view->arg, owner_blob(&top), owner_blob(&at), &at)) {
		const struct subject inner = subject_at(owner_blob(&at));
		const unsigned count = tn_count(inner.tn);
		if (count <= tn_count(block->subject.tn))
			continue;
		arena_reset(&arena);
		ensure(view->get(view->arg, owner_blob(&at), &arena, &node) == OK);
		const enum numbering_kind kind = numbering_in(node.rrsets, inner.is_block).kind;
		/* Sizes count numbers of the shortest length. With the lengths 11-13, a name of 12
		 * digits is only a part of such a number. */
		const bool counts = count <= digits.min;
		n_assigned += counts && kind == NUMBERING_ASSIGNMENT;
		if (kind != NUMBERING_ALLOCATION)
			continue;
		if (counts)
			n = subtract(n, numbering_size(digits, count));
		owner_subtree_end(&at, numbers_owner(inner.tn, false).len);
	}
	arena_fini(&arena);
	return (struct share){ n, subtract(n, n_assigned) };
}

bool
target_next_extension(struct owner *at, struct planner *planner, const struct target *number)
{
	const struct view *view = &planner->sandbox.view;
	const struct owner top = numbers_owner(number->subject.tn, false);

	if (number->state.stored.kind != NUMBERING_ASSIGNMENT)
		return false;
	while (view->next_below(view->arg, owner_blob(&top), owner_blob(at), at)) {
		const struct blob records = planner_records(planner, owner_blob(at));
		if (numbering_in(records, subject_at(owner_blob(at)).is_block).kind ==
		    NUMBERING_EXTENSION)
			return true;
	}
	return false;
}

bool
target_has_extensions(struct planner *planner, const struct target *number)
{
	struct owner at = { .len = 0 };

	return target_next_extension(&at, planner, number);
}

bool
target_check_removal(struct planner *planner, const struct target *number)
{
	const struct subject_index *rows = &planner->import->names;
	struct subject_entry name = { .key = 0 };
	char text[SUBJECT_TEXT];
	struct reason why;

	if (!subject_index_has_inside(rows, number->subject.tn))
		return true;
	for (struct owner at = { .len = 0 }; target_next_extension(&at, planner, number);) {
		if (!subject_index_find(rows, subject_key_of_owner(owner_blob(&at)), &name.value))
			continue;
		const struct row row = planner_row(planner, name);
		if (row.is_delete)
			continue;
		reason_set(&why,
		    "the row extends %s, which this file removes: if that is right, first delete "
		    "the shorter number in an import of its own",
		    subject_format(text, number->subject));
		import_refuse(planner->import, &row, row.at, ERROR_CODE_OVERLAP, why.text);
		return false;
	}
	return true;
}
