/* Visits the entries of all routing tables, and finds those that an earlier sync of this list has
 * written, but for which the file no longer has a row. An entry is one carrier's values for a
 * prefix. A sync imports the current file of a list that another system maintains. */
#include "import/gone_entries.h"

#include "base/check.h"
#include "import/step.h"
#include "nameserver/image_entries.h"

/* Whether an entry's carrier still holds the block with that prefix, and the block is in the sync's
 * list. Such a block either has a row, or stays because it is frozen or waits for a date. */
static bool
has_listed_block(struct planner *planner, const struct entry_id *entry)
{
	const struct owner block = numbers_owner(entry->prefix, true);
	const struct blob records = planner_records(planner, owner_blob(&block));
	struct blob ocn;

	return attribute_in(records, ATTRIBUTE_OCN, &ocn) && blob_is(ocn, entry->ocn) &&
	    blob_is(numbering_in(records, true).list, planner->import->options.list);
}

static bool
has_row(struct planner *planner, const struct entry_id *entry)
{
	const struct owner block = numbers_owner(entry->prefix, true);
	struct row row;
	struct blob ocn;

	return import_find_row(planner->import, &planner->arena, &row, owner_blob(&block)) &&
	    row_ocn(&row, &ocn) != NULL && blob_is(ocn, entry->ocn);
}

/* Whether a name is a number that the carrier `ocn` serves outside its own blocks, and that
 * inherits from that carrier's routing table. Testing is_ported is not enough: a number that the
 * carrier took from a pool does not count as ported when no block contains it. */
static bool
is_left_behind(const struct view *view, struct arena *arena, struct blob owner, const char *ocn)
{
	struct number_state state;

	if (name_classify(owner).kind != NAME_NUMBER)
		return false;
	ensure(number_state_find(&state, number_reader_make(arena, view), subject_of(owner)) == OK);
	return state.stored.kind == NUMBERING_ASSIGNMENT &&
	    (state.is_ported || !state.allocation.is_block) && !state.stored.skips_table &&
	    blob_is(state.holder, ocn);
}

/* Whether an entry's carrier no longer holds the prefix, but still has numbers there that need the
 * entry. */
static bool
has_numbers_left_behind(struct planner *planner, const struct entry_id *entry)
{
	const struct view *view = &planner->sandbox.view;
	const struct owner top = numbers_owner(entry->prefix, false);
	struct number_state block;
	struct owner at = top;
	struct arena arena; /* there may be millions of numbers */
	bool is_found;

	planner_state(&block, planner, (struct subject){ entry->prefix, true });
	if (blob_is(block.holder, entry->ocn))
		return false;
	arena_init(&arena);
	do {
		arena_reset(&arena);
		is_found = is_left_behind(view, &arena, owner_blob(&at), entry->ocn);
	} while (!is_found && view->next_below(view->arg, owner_blob(&top), owner_blob(&at), &at));
	arena_fini(&arena);
	return is_found;
}

static void
plan_entry(struct planner *planner, const struct entry_id *entry)
{
	const struct import *import = planner->import;
	const struct owner owner = entry_owner(entry->prefix, blob_of_text(entry->ocn));
	const struct numbering stored =
	    numbering_in(planner_records(planner, owner_blob(&owner)), true);

	if (!blob_is(stored.list, import->options.list) || has_listed_block(planner, entry) ||
	    has_row(planner, entry) || has_numbers_left_behind(planner, entry))
		return;
	const struct row step = step_of_emptying(planner, owner_blob(&owner),
	    (struct emptying){ stored.marked, .other_columns = true,
		.keeps_backups = (stored.marked & ROUTING_ROUTE) == 0, .leaves_list = true });
	planner_try(planner, &step, EFFECTS);
}

/* Plan the next batch of entries, from one version of the zone.
 * @param at the last entry that was visited; this function advances it.
 * @return false if no entries are left, or the import has ended. */
static bool
plan_batch(struct planner *planner, struct entry_id *at)
{
	const struct entry_id all = { .ocn = "" };
	struct entries_walk walk;

	entries_walk_begin(&walk, planner->sandbox.base, &all, at);
	for (unsigned n = 0; n < IMPORT_BATCH_ROWS; n++) {
		if (!import_is_running(planner->import) || !entries_walk_next(&walk))
			return false;
		*at = walk.at;
		plan_entry(planner, at);
	}
	return true;
}

void
gone_entries_plan(struct planner *planner)
{
	struct entry_id at = { .ocn = "" };

	require(import_is_sync(planner->import));
	planner_begin_phase(planner);
	while (planner_next_batch(planner) && plan_batch(planner, &at))
		continue;
}
