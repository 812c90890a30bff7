/* Orders and checks the rows that "adopt" stored records: they give a first holder (a carrier) to
 * names that have records but no holder yet. See adoption.h. "Lengths" say how many digits numbers
 * may have, and so whether a number can have extensions. */
#include "import/adoption.h"

#include "zone/walk.h"

/* Advance to the next number or wildcard below a prefix that has records but no holder.
 * @param at empty at first. */
static bool
next_holderless(struct owner *at, struct planner *planner, struct tn prefix)
{
	const struct view *view = &planner->sandbox.view;
	const struct owner top = numbers_owner(prefix, false);

	while (view->next_below(view->arg, owner_blob(&top), owner_blob(at), at)) {
		const struct blob name = owner_blob(at);
		if (!name_is_subject(name_classify(name).kind))
			continue;
		if (numbering_is_holderless(planner_records(planner, name)))
			return true;
		/* the names below an allocation or assignment have its holder */
		owner_subtree_end(at, numbers_owner(subject_at(name).tn, false).len);
	}
	return false;
}

static bool
has_holderless_below(struct planner *planner, struct tn prefix)
{
	struct owner at = { .len = 0 };

	return next_holderless(&at, planner, prefix);
}

/* Whether a row gives a first holder to stored records at or below its name. This is false for a
 * zone file, whose rows contain the records themselves and so cannot lose them. */
static bool
adopts(struct planner *planner, const struct target *target)
{
	const struct number_state *state = &target->state;

	if (planner->import->options.is_raw || target->ocn.len == 0 || state->holder.len > 0 ||
	    state->stored.kind != NUMBERING_NONE)
		return false;
	return state->records.len > 0 || has_holderless_below(planner, target->subject.tn);
}

/* Return the lengths that a row states, or else those of the nearest enclosing row that states any.
 * If there are none, max is 0. */
static struct digits_range
find_stated_lengths(struct planner *planner, const struct target *target)
{
	uint64_t around[TN_DIGITS_MAX];
	struct digits_range digits = row_lengths(&target->row);

	if (!planner->import->has_allocations)
		return digits;
	const unsigned n = subject_index_around(&planner->import->names, target->subject, around);
	for (unsigned i = 0; i < n && digits.max == 0; i++) {
		const struct row row =
		    planner_row(planner, (struct subject_entry){ .value = around[i] });
		digits = row_lengths(&row);
	}
	return digits;
}

/* Whether a row is a number whose lengths will allow extensions. */
static bool
is_main_number(struct planner *planner, const struct target *target)
{
	if (target->subject.is_block)
		return false;
	struct digits_range digits = find_stated_lengths(planner, target);
	if (digits.max == 0)
		digits = target->state.digits;
	return lengths_of_number(target->subject.tn, digits).max > tn_count(target->subject.tn);
}

bool
adoption_precedes_block(struct planner *planner, const struct target *target)
{
	const struct subject subject = target->subject;

	if (!planner->import->has_allocations || target->row.from.len > 0 || target->is_future ||
	    !adopts(planner, target) ||
	    !planner_file_allocates(planner, subject, &target->state, NULL))
		return false;
	return !planner_file_allocates(planner, subject, &target->state, &target->ocn) ||
	    (!subject.is_block && has_holderless_below(planner, subject.tn));
}

/* Read a row, and look up its number or block.
 * @return false if the row is a deletion or has another kind of name, or if the import has
 * ended. */
static bool
find_target(struct target *out, struct planner *planner, struct subject_entry name)
{
	if (!planner_next_row(planner))
		return false;
	const struct row row = planner_row(planner, name);
	if (row.is_delete || !name_is_subject(name_classify(row.name).kind))
		return false;
	target_find(out, planner, &row);
	return true;
}

/* Return the first position, from i on, whose name does not begin with `prefix`. */
static size_t
skip_prefix(const struct subject_index *names, size_t i, struct tn prefix)
{
	while (i < names->n && tn_is_prefix(prefix, subject_of_key(names->entries[i].key).tn))
		i++;
	return i;
}

void
adoption_find_early(struct subject_index *early, struct planner *planner)
{
	const struct subject_index *names = &planner->import->names;
	struct subject_index found = { .n = 0 };
	/* Rows before this position in `names` lie inside a block that adopts records. */
	size_t block_end = 0;
	struct target target;

	for (size_t i = 0; i < names->n;) {
		const bool is_in_block = i < block_end;
		const struct subject_entry name = names->entries[i++];
		if ((!is_in_block && !subject_key_is_block(name.key)) ||
		    !find_target(&target, planner, name) || !adopts(planner, &target))
			continue;
		if (!is_in_block)
			block_end = skip_prefix(names, i, target.subject.tn);
		else if (adoption_precedes_block(planner, &target) &&
		    !subject_index_has_entry(early, name))
			subject_index_add(&found, name);
		if (is_main_number(planner, &target))
			i = skip_prefix(names, i, target.subject.tn);
	}
	for (size_t i = 0; i < found.n; i++)
		subject_index_add(early, found.entries[i]);
	subject_index_sort(early);
	subject_index_clear(&found);
}

struct digits_range
adoption_lengths(struct planner *planner, const struct target *target)
{
	if (target->subject.is_block || import_is_by_carrier(planner->import) ||
	    !adoption_precedes_block(planner, target))
		return (struct digits_range){ 0, 0 };
	return find_stated_lengths(planner, target);
}

bool
adoption_check_extensions(struct planner *planner, const struct target *target)
{
	struct import *import = planner->import;
	char number[SUBJECT_TEXT];
	char extension[SUBJECT_TEXT];
	struct reason why;
	struct blob ocn;
	struct row row;

	if (target->state.holder.len > 0 || !is_main_number(planner, target) ||
	    !adopts(planner, target))
		return true;
	for (struct owner at = { .len = 0 }; next_holderless(&at, planner, target->subject.tn);) {
		/* The extension needs a row with a carrier and without lengths. A sync (the import
		 * of a complete list) cannot have such a row, because it treats every prefix as a
		 * block. */
		if (!import_is_sync(import) &&
		    import_find_row(import, &planner->arena, &row, owner_blob(&at)) &&
		    row_ocn(&row, &ocn) != NULL && row_lengths(&row).max == 0)
			continue;
		reason_set(&why,
		    "%s: its extension %s has records but no holder: %sgive the number and each "
		    "extension a row with the carrier, and leave the extensions' 'digits' empty",
		    subject_format(number, target->subject),
		    subject_format(extension, subject_at(owner_blob(&at))),
		    import_is_sync(import) ? "first, in an ordinary import, " : "");
		import_refuse(import, &target->row, target->row.at, ERROR_CODE_OVERLAP, why.text);
		return false;
	}
	return true;
}
