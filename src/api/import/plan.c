/*
 * Plans an ordinary import: first the rows that set something, a block before
 * its numbers; then the deletions, a block after its numbers. The order of the
 * lines in the file does not matter.
 *
 * The rules decide what the caller may do. This file only adds which ports the
 * file asks for, so that an old file does not undo newer ports.
 */
#include "api/import/planner.h"

#include "nameserver/image_view.h"
#include "rules/import_check.h"
#include "rules/pool_rule.h"

static void
refuse_holder(struct import *import, const struct row *row, struct position at,
    struct blob holder, struct blob ocn)
{
	char name[NAME_TEXT_MAX];
	struct reason why;

	reason_set(&why,
	    "%s is held by %.*s, not %.*s: to change that, write %.*s into a "
	    "column 'from', or use --take-over",
	    owner_describe(name, row->name, &import->apex), (int)holder.len,
	    (const char *)holder.data, (int)ocn.len, (const char *)ocn.data,
	    (int)holder.len, (const char *)holder.data);
	import_refuse(import, row, at, ERROR_CODE_NOT_HOLDER, why.text);
}

/* Whether the file says who holds this block. Other carriers' numbers inside it
 * are then no mistake. */
static bool
is_held_by_file(struct planner *planner, const struct write_set_name *block)
{
	struct row row;
	struct blob ocn;

	return import_find_row(planner->import, &planner->arena, &row,
		   block->owner) &&
	    row_ocn(&row, &ocn) != NULL;
}

/* Whether a row of the authority may skip the sandbox, as most rows of a port
 * list do. */
static bool
is_certain(struct planner *planner, const struct row *row)
{
	const struct import *import = planner->import;
	const struct owner whois = owner_join(whois_subtree, row->name);
	struct vacancy vacancy;
	bool has_whois = false;

	if (import->has_deletes || import->options.is_raw ||
	    import->call->is_dry_run ||
	    vacancy_find(&vacancy, &planner->write_set,
		planner_name(planner, row->name)) != OK ||
	    !vacancy.is_vacant)
		return false;
	for (size_t i = 0; i < row->n; i++) {
		if (!vacancy_accepts(&row->records[i].rr))
			return false;
		has_whois |= row->records[i].rr.owner.len != row->name.len;
	}
	return !has_whois ||
	    planner_records(planner, owner_blob(&whois)).len == 0;
}

/* Plan the authority's row that names the holder of a number or block. */
static void
plan_holder(struct planner *planner, struct row *row, enum effect effect)
{
	const struct import_options *options = &planner->import->options;
	const struct holder holder = planner_holder(planner, row->name);
	bool skips_sandbox = is_certain(planner, row);
	struct blob ocn;
	const struct position at = row_ocn(row, &ocn)->at;

	if (holder.ocn.len > 0 && !holder_is(&holder, ocn)) {
		if (options->takes_over || holder_is(&holder, row->from)) {
			effect = EFFECT_PORT;
		} else if (holder.is_own ||
		    (!options->is_raw &&
			!is_held_by_file(planner, holder.by))) {
			refuse_holder(planner->import, row, at, holder.ocn,
			    ocn);
			return;
		}
		step_port_from(planner, row, row->name, holder.ocn);
	}
	if (skips_sandbox)
		planner_add(planner, row, effect);
	else
		planner_try(planner, row, effect);
}

/* Whether a row would give values to a number without a holder. The rules let
 * the authority do that, but it has more likely forgotten the column. */
static bool
lacks_holder(struct planner *planner, const struct row *row)
{
	const struct import_options *options = &planner->import->options;

	return !options->is_raw && !options->forces && !row_reserves(row) &&
	    planner_holder(planner, row->name).by == NULL;
}

static void
plan_set(void *arg, struct file_name name)
{
	struct planner *planner = arg;
	struct import *import = planner->import;
	struct blob value;
	struct row row;

	(void)spool_get(&import->rows, &planner->arena, &row, &name.value);
	if (row.is_delete)
		return;
	const enum name_kind kind = name_classify(row.name).kind;
	const struct blob records = planner_records(planner, row.name);
	const enum effect effect = records.len == 0 ||
		attribute_in(records, ATTRIBUTE_AGING_UNTIL, &value) ?
	    EFFECT_ADD :
	    EFFECT_CHANGE;
	const bool is_checked = !import_is_by_carrier(import) &&
	    (kind == NAME_NUMBER || kind == NAME_BLOCK);
	if (is_checked && row_ocn(&row, &value) != NULL)
		plan_holder(planner, &row, effect);
	else if (is_checked && kind == NAME_NUMBER && records.len == 0 &&
	    lacks_holder(planner, &row))
		import_refuse(import, &row, row.at, ERROR_CODE_NOT_ALLOCATED,
		    "nobody holds it: name its carrier in a column 'ocn'");
	else
		planner_try(planner, &row, effect);
}

/* Whether a name with this holder is ported, in a view. */
static bool
is_ported(struct planner *planner, const struct view *view, struct blob owner,
    struct blob ocn)
{
	struct write_set write_set;
	struct write_set_name *name;
	struct holder around;
	struct blob donor;

	write_set_init(&write_set, &planner->arena, view, 1);
	pool_lookup_begin(&write_set, &(struct request){ .n_changes = 0 });
	return write_set_get(&name, &write_set, owner) == OK &&
	    holder_find_around(&around, &write_set, name, NOW) == OK &&
	    (attribute_now(name, ATTRIBUTE_DONOR, &donor) ||
		(around.ocn.len > 0 && !holder_is(&around, ocn)));
}

/* Whether a delete gives a name back at once, without aging. A port list also
 * deletes a number because its block has followed it to the same carrier, so
 * the state before the import counts as well.
 * @param to_any_block also to its own holder's: the number may have been listed
 * only for its routing number. */
static bool
goes_back(struct planner *planner, struct blob owner, struct blob ocn,
    bool to_any_block)
{
	struct image_view before;

	image_view_init(&before, planner->sandbox.base);
	return !import_is_by_carrier(planner->import) && ocn.len > 0 &&
	    ((to_any_block && planner_around(planner, owner).ocn.len > 0) ||
		is_ported(planner, &before.view, owner, ocn) ||
		is_ported(planner, &planner->sandbox.view, owner, ocn));
}

static void
plan_delete(void *arg, struct file_name name)
{
	struct planner *planner = arg;
	struct import *import = planner->import;
	struct row row;

	(void)spool_get(&import->rows, &planner->arena, &row, &name.value);
	if (!row.is_delete)
		return;
	const struct holder holder = planner_holder(planner, row.name);
	const bool is_other = !import_is_by_carrier(import) &&
	    row.from.len > 0 && holder.ocn.len > 0 &&
	    !holder_is(&holder, row.from);
	const bool returns = goes_back(planner, row.name, holder.ocn,
	    import->options.takes_over && !is_other);
	/* A number that is back with its donor stays there if the same port
	 * list is imported again. */
	if (planner_records(planner, row.name).len == 0 ||
	    (holder.ages && holder.is_own) ||
	    (is_other && import->options.takes_over && !returns)) {
		import_count(import, EFFECT_NONE);
	} else if (is_other && !import->options.takes_over) {
		refuse_holder(import, &row, row.at, holder.ocn, row.from);
	} else {
		step_remove(planner, &row, returns ? "returned" : "released");
		planner_try(planner, &row, EFFECT_RELEASE);
	}
}

void
import_plan(struct import *import)
{
	struct planner planner;

	planner_begin(&planner, import);
	planner_visit(&planner, &import->names, OUTER_FIRST, plan_set,
	    &planner);
	if (import->has_deletes)
		planner_visit(&planner, &import->names, INNER_FIRST,
		    plan_delete, &planner);
	planner_end(&planner);
}
