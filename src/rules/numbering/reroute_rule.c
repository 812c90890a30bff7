/*
 * Checks that moving a network to another OCN (carrier code) reroutes no calls, by comparing the
 * values that a name has before and after the request (reroute_rule.h). The engine thread calls
 * this.
 *
 * To relabel a number is to change only its OCN. An entry holds a carrier's routing values for one
 * prefix. A lineage lists the names from which a name inherits (lineage.h).
 */
#include "rules/numbering/reroute_rule.h"

#include "dns/rdata.h"
#include "rules/numbering/entry_rule.h"
#include "rules/numbering/lineage.h"
#include "rules/numbering/prefix_walk.h"
#include "rules/stock/suspension_rule.h"

/* --- relabeling */

/* Whether two lineages agree on each value that the first inherits from an entry. route=none is not
 * compared itself: only the values that it hides count. */
static bool
agree_on_entries(const struct lineage *a, const struct lineage *b, struct arena *arena)
{
	struct blob none;

	for (size_t i = 1; i < a->n; i++) {
		struct record_cursor at = record_cursor_make(a->names[i], a->moment);
		for (struct record record; record_cursor_next(&at, &record);) {
			if (record.type == TYPE_TXT &&
			    attribute_is(record.rdata, ATTRIBUTE_ROUTE, &none))
				continue;
			if (entry_is_value(record.type, record.rdata) &&
			    !lineage_serve_the_same(
				a, b, inherit_category(record.type, record.rdata), arena))
				return false;
		}
	}
	return true;
}

/* Describe, for the error text, what a relabeled number would serve differently, or return NULL. */
static const char *
find_difference(const struct lineage *before, const struct lineage *now, struct arena *arena)
{
	const bool rejoins = lineage_is_default(before, CATEGORY_LRN) && !now->is_ported &&
	    !now->is_pooled && !now->skips_table && lineage_source(now, CATEGORY_LRN) == NULL;

	if (!lineage_serve_the_same(before, now, CATEGORY_CALL_ROUTE, arena))
		return "route or backup_route";
	if (!rejoins && !lineage_serve_the_same(before, now, CATEGORY_LRN, arena))
		return "lrn";
	if (!agree_on_entries(before, now, arena) || !agree_on_entries(now, before, arena))
		return "other values";
	return NULL;
}

static enum status
check_relabeled(struct validation *validation, struct write_set_name *number)
{
	struct lineage before;
	struct lineage now;

	if (number->move != MOVE_RELABELING || number->losing.len == 0)
		return OK;
	enum status status = lineage_find(&before, &validation->write_set, number, BEFORE);
	if (status == OK)
		status = lineage_find(&now, &validation->write_set, number, NOW);
	if (status != OK)
		return status;
	const char *what = find_difference(&before, &now, validation->arena);
	if (what == NULL)
		return OK;
	return validation_violation(validation, number->change, ERROR_CODE_REROUTES, number->owner,
	    "relabeling it from %.*s to %.*s would change its %s: give both carriers equal entries "
	    "or defaults, or put the value into the row",
	    (int)before.ocn.len, (const char *)before.ocn.data, (int)now.ocn.len,
	    (const char *)now.ocn.data, what);
}

/* --- an entry that prepares a transfer */

/* Find out whether a new entry changes the route or routing number of a block or number that its
 * carrier has. */
static enum status
reroutes(bool *out, struct validation *validation, const struct write_set_name *entry,
    struct write_set_name *name)
{
	static const uint64_t categories[] = { CATEGORY_CALL_ROUTE, CATEGORY_LRN };
	const enum numbering_kind kind = numbering_of(name, NOW).kind;
	struct lineage before;
	struct lineage now;
	struct blob ocn;

	*out = false;
	if ((kind != NUMBERING_ALLOCATION && kind != NUMBERING_ASSIGNMENT) ||
	    numbering_of(name, NOW).skips_table || !attribute_before(name, ATTRIBUTE_OCN, &ocn) ||
	    !blob_is(ocn, entry->class.ocn))
		return OK;
	struct write_set_name resumed;
	enum status status = suspension_rule_peek(&name, &resumed, validation);
	if (status == OK)
		status = lineage_find(&before, &validation->write_set, name, BEFORE);
	if (status == OK)
		status = lineage_find(&now, &validation->write_set, name, NOW);
	for (size_t i = 0; i < sizeof categories / sizeof categories[0] && status == OK; i++) {
		/* Blame the entry only if the value now comes from it, or has disappeared. If the
		 * value comes from another name, the request may have changed it there on
		 * purpose. */
		const struct write_set_name *source = lineage_source(&now, categories[i]);
		*out |= (source == entry || source == NULL) &&
		    !lineage_serve_the_same(&before, &now, categories[i], validation->arena);
	}
	return status;
}

static enum status
check_entry(struct validation *validation, struct write_set_name *entry)
{
	struct write_set_name *name;
	struct prefix_walk walk;
	struct holder holder;
	bool is_rerouted = false;

	if (entry->before.rrsets.len > 0 || !write_set_has_explicit(entry))
		return OK;
	enum status status = entry_rule_block(&name, &validation->write_set, entry);
	if (status == OK)
		status = holder_find(&holder, &validation->write_set, name, NOW);
	if (status != OK || holder.ocn.len == 0 || blob_is(holder.ocn, entry->class.ocn))
		return status;
	prefix_walk_begin(&walk, validation, entry);
	while (status == OK && !is_rerouted && (name = prefix_walk_next(&walk)) != NULL) {
		if (name->class.kind != NAME_ENTRY)
			status = reroutes(&is_rerouted, validation, entry, name);
	}
	if (status == OK && is_rerouted)
		status = validation_violation(validation, entry->change, ERROR_CODE_REROUTES,
		    entry->owner,
		    "this entry would also reroute %s: give that number or block its own route and "
		    "lrn first",
		    validation_name(validation, name->owner));
	return prefix_walk_end(&walk, status);
}

enum status
reroute_rule_check(struct validation *validation)
{
	enum status status = OK;

	if (validation->import == IMPORT_RELABELING)
		status = validation_each_written(validation, check_relabeled);
	return status == OK ? validation_each_entry(validation, check_entry) : status;
}
