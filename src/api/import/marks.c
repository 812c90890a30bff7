/* Compares the route and lrn of a row with those of its assignment or entry. */
#include "api/import/marks.h"

#include "dns/rdata.h"
#include "rules/numbering/entry_rule.h"
#include "rules/numbering/list_rule.h"

/* The routing value that a change sets or deletes, or 0. */
static unsigned
routing_changed(const struct request_rr *rr)
{
	if (rr->rclass == CLASS_IN)
		return routing_of(rr->type, rr->rdata);
	if (blob_is(rr->rdata, "\3lrn"))
		return ROUTING_LRN;
	return blob_is(rr->rdata, "\5route") ? ROUTING_ROUTE : 0;
}

/* The routing values for which the file has a column. */
static unsigned
routing_columns(const struct import *import)
{
	return (import->csv.has_lrn ? ROUTING_LRN : 0u) |
	    (import->csv.has_route ? ROUTING_ROUTE : 0u);
}

/* The routing values that a row sets. */
static unsigned
routing_filled(const struct import *import, const struct row *row)
{
	const unsigned columns = routing_columns(import);
	unsigned filled = 0;

	/* backwards, because a row begins with its carrier */
	for (size_t i = row->n; i-- > 0 && filled != columns;) {
		if (row->records[i].rr.rclass == CLASS_IN)
			filled |= routing_changed(&row->records[i].rr) & columns;
	}
	return filled;
}

bool
marks_are_current(
    const struct import *import, const struct row *row, unsigned marked, bool is_listed)
{
	const unsigned filled = routing_filled(import, row);

	/* an empty cell removes a marked value, and a filled one marks its value */
	return (marked & routing_columns(import) & ~filled) == 0 &&
	    (!is_listed || (filled & ~marked) == 0);
}

/* The records that the values of a row are added to. */
static struct blob
find_stored(struct planner *planner, const struct target *target)
{
	if (target->subject.is_block) {
		const struct owner entry = entry_owner(target->subject.tn, target->ocn);
		return planner_records(planner, owner_blob(&entry));
	}
	if (target_is_taken(target)) /* a port ends its values */
		return (struct blob){ .len = 0 };
	if (blob_equal(released_holder(planner, target->subject, &target->state), target->ocn))
		return released_records(planner, target->subject, &target->state);
	return target->state.records;
}

/* Take the changes of some routing values out of a step.
 * @return whether one of them would have set another value than the stored one. */
static bool
spare(struct row *step, unsigned spared, struct blob stored)
{
	unsigned filled = 0;
	unsigned equal = 0;
	struct rrset rrset;
	size_t n = 0;

	for (size_t i = 0; i < step->n; i++) {
		const struct request_rr *rr = &step->records[i].rr;
		const unsigned routing = routing_changed(rr) & spared;
		if (routing == 0) {
			step->records[n++] = step->records[i];
		} else if (rr->rclass == CLASS_IN) {
			filled |= routing;
			if (rrset_find(stored, rr->type, &rrset) &&
			    rrset_has_rdata(&rrset, rr->rdata))
				equal |= routing;
		}
	}
	step->n = n;
	return filled != equal;
}

static void
report_kept(struct import *import, const struct row *row, struct blob list)
{
	struct reason why = { "it is not in this list" };

	if (import->options.is_sheet)
		reason_set(&why, "that comes from the list '%.*s'", (int)list.len,
		    (const char *)list.data);
	import->counts[EFFECT_REFUSED]++; /* the rest of the row still counts as done */
	import_report(import, LINE_DIFFERENCE, row, row->at, "kept",
	    "it keeps its route or lrn, because %s: correct the row, or apply it with `take_over`",
	    why.text);
}

static bool
adds_entry_value(const struct row *step)
{
	for (size_t i = 0; i < step->n; i++) {
		const struct request_rr *rr = &step->records[i].rr;
		if (rr->rclass == CLASS_IN && entry_is_value(rr->type, rr->rdata))
			return true;
	}
	return false;
}

void
marks_apply(struct planner *planner, struct row *step, const struct target *target, bool joins)
{
	struct import *import = planner->import;
	const bool is_block = target->subject.is_block;

	/* reservations and extensions have no marks */
	if (target->ocn.len == 0 || target_is_extensions(target))
		return;
	const struct blob records = find_stored(planner, target);
	const struct numbering stored = numbering_in(records, is_block);
	/* the marks are those of another list */
	const bool is_foreign =
	    list_is_synced(stored.list) && !blob_is(stored.list, import->options.list);
	if (!joins) {
		unsigned spared = routing_in(records) & ~(is_foreign ? 0u : stored.marked);
		if (import->options.is_sheet)
			spared = is_foreign && !planner_has_ended(planner, stored.list) ?
			    stored.marked :
			    0;
		if (spare(step, spared, records))
			report_kept(import, &target->row, stored.list);
		if (is_foreign || import->options.is_sheet)
			return;
	}
	const unsigned empty = routing_columns(import) & ~routing_filled(import, &target->row);
	step_unset_routing(planner, step, stored.marked & empty);
	if (is_block && adds_entry_value(step)) {
		const struct owner entry = entry_owner(target->subject.tn, target->ocn);
		row_add_attribute(step, &planner->arena, owner_blob(&entry), ROW_TTL,
		    ATTRIBUTE_LIST, blob_of_text(import->options.list));
	}
}
