/* Compares the blocks of a file with the stored blocks and numbers inside them. */
#include "import/inner_blocks.h"

#include "base/check.h"
#include "nameserver/image_view.h"
#include "rules/numbering/holder.h"
#include "zone/template.h"
#include "zone/walk.h"

/* Collect the stored blocks and routing table entries that begin with a prefix and have no row. */
static void
find_inner(struct subject_index *out, const struct planner *planner, struct tn prefix)
{
	const struct import *import = planner->import;
	struct selection names = { .prefix = prefix, .trait = TRAIT_BLOCK, .has_entries = true };
	struct numbers_walk walk;
	struct image_number found;
	uint64_t offset;

	if (import_is_by_carrier(import))
		ocn_copy(names.holder, blob_of_text(import->call->actor.ocn));
	numbers_begin(&walk, planner->sandbox.base, &names);
	while (numbers_find_next(&walk, &found)) {
		const uint64_t key = subject_key((struct subject){ found.tn, found.is_block });
		if (found.is_block && !subject_index_find(&import->names, key, &offset))
			subject_index_add(out, (struct subject_entry){ .key = key });
	}
}

/* Append to `out` the names of the file's columns in which the records `outer` and `inner` both
 * have a value, but not the same one. Each name is preceded by a space. */
static void
find_overrides(
    struct reason *out, const struct import *import, struct blob outer, struct blob inner)
{
	json_t *outer_values = import->values_of(outer);
	json_t *inner_values = import->values_of(inner);
	const char *name;
	json_t *value;

	json_object_foreach(inner_values, name, value)
	{
		const json_t *outer_value = json_object_get(outer_values, name);
		const struct reason before = *out;
		if (outer_value != NULL && !json_equal(value, outer_value) &&
		    csv_has_value(&import->csv, name))
			reason_set(out, "%s %s", before.text, name);
	}
	json_decref(inner_values);
	json_decref(outer_values);
}

/* Whether the import gives a block a new route or lrn, which a name inside it overrides. */
static bool
misses_new_routing(
    struct planner *planner, struct subject block, struct blob now, struct blob inner)
{
	static const char *const names[] = { "route", "lrn" };
	const struct import *import = planner->import;
	struct number_state before;
	struct image_view view;
	bool misses = false;

	image_view_init(&view, planner->sandbox.base);
	ensure(number_state_find(&before, number_reader_make(&planner->arena, &view.view), block) ==
	    OK);
	json_t *old = import->values_of(before.records);
	json_t *new = import->values_of(now);
	json_t *inner_values = import->values_of(inner);
	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
		const json_t *requested = json_object_get(new, names[i]);
		const json_t *kept = json_object_get(inner_values, names[i]);
		misses |= requested != NULL && kept != NULL && !json_equal(requested, kept) &&
		    !json_equal(requested, json_object_get(old, names[i])) &&
		    csv_has_value(&import->csv, names[i]);
	}
	json_decref(inner_values);
	json_decref(new);
	json_decref(old);
	return misses;
}

static void
check_inner(struct planner *planner, struct subject subject)
{
	struct import *import = planner->import;
	struct reason names = { "" };
	uint64_t around[TN_DIGITS_MAX];
	char text[SUBJECT_TEXT];
	struct number_state outer;
	struct number_state inner;

	if (subject_index_around(&import->names, subject, around) == 0)
		return;
	const struct row row = planner_row(planner, (struct subject_entry){ .value = around[0] });
	if (planner_is_future(planner, &row))
		return;
	planner_state(&outer, planner, subject_of(row.name));
	planner_state(&inner, planner, subject);
	subject_format(text, subject);
	if (inner.status == NUMBER_AGING && outer.holder.len > 0)
		import_warn(import, &row, WARNING_CODE_INNER_BLOCK,
		    "%s lies inside this row, but is aging: to route it, reinstate it and import "
		    "again",
		    text);
	/* A row such as +1201555* is not meant for the routing table entries inside it, so they
	 * draw no warning. A range is meant for all its numbers. */
	if (row.is_delete || !blob_equal(inner.holder, outer.holder) ||
	    (row.range_digits == 0 && inner.stored.kind != NUMBERING_ALLOCATION))
		return;
	find_overrides(&names, import, outer.records, inner.records);
	if (names.text[0] == '\0')
		return;
	import_warn(import, &row, WARNING_CODE_INNER_BLOCK,
	    "%s lies inside this row, but keeps its own values: to make it follow the row, "
	    "unset its%s",
	    text, names.text);
	/* This error does not name the inner block, because it is listed only once for each line of
	 * the file. The warning above names each block. */
	if (row.range_digits > 0 && !import->options.forces &&
	    misses_new_routing(planner, subject_of(row.name), outer.records, inner.records))
		import_refuse(import, &row, row.at, ERROR_CODE_FORMAT,
		    "the new route or lrn would miss the blocks inside this range that have their "
		    "own: give each a row, or unset its value");
}

void
inner_blocks_check(struct planner *planner)
{
	const struct subject_index *names = &planner->import->names;
	struct subject_index inner = { .n = 0 };
	struct tn outermost = { 0 };

	for (size_t i = 0; i < names->n; i++) {
		if (!subject_key_is_block(names->entries[i].key))
			continue;
		const struct tn prefix = subject_of_key(names->entries[i].key).tn;
		if (tn_count(outermost) > 0 && tn_is_prefix(outermost, prefix))
			continue;
		outermost = prefix;
		if (!planner_next_row(planner))
			break;
		find_inner(&inner, planner, prefix);
	}
	for (size_t i = 0; i < inner.n && planner_next_row(planner); i++)
		check_inner(planner, subject_of_key(inner.entries[i].key));
	subject_index_clear(&inner);
}
