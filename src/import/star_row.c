/* Compares a row such as +49305550123* with the number +49305550123. star_row.h explains why. */
#include "import/star_row.h"

#include "import/marks.h"
#include "rules/numbering/entry_rule.h"
#include "zone/walk.h"

/* Look up a number or block with its row. @return false unless it has a row that sets a route. */
static bool
find_routed_row(struct target *out, struct planner *planner, struct subject subject)
{
	const struct owner owner = numbers_owner(subject.tn, subject.is_block);
	struct row row;

	if (!import_find_row(planner->import, &planner->arena, &row, owner_blob(&owner)) ||
	    (marks_filled(planner->import, &row) & ROUTING_ROUTE) == 0)
		return false;
	target_find(out, planner, &row);
	return true;
}

bool
star_row_routes_extensions(struct planner *planner, struct tn tn)
{
	struct target number;
	struct target prefix;

	if (!find_routed_row(&number, planner, (struct subject){ tn, false }) ||
	    !find_routed_row(&prefix, planner, (struct subject){ tn, true }) ||
	    prefix.state.stored.kind != NUMBERING_ENTRY ||
	    lengths_enclose_prefix(row_lengths(&prefix.row), tn))
		return false;
	struct digits_range digits = number.row.digits;
	if (digits.max == 0)
		digits = target_is_stored(&number) &&
			!csv_has_column(&planner->import->csv, CSV_DIGITS) ?
		    number.state.stored.digits :
		    lengths_of_number(tn, number.state.digits);
	return digits.max > tn_count(tn) &&
	    (marks_contradict(&number.row, ROUTING_ROUTE, number.state.records) ||
		marks_contradict(&prefix.row, ROUTING_ROUTE, prefix.state.entry));
}

bool
star_row_check_edge(struct planner *planner, const struct target *block)
{
	const struct owner entry = entry_owner(block->subject.tn, block->ocn);
	const struct row *row = &block->row;
	char number[TN_TEXT_MAX];
	bool has_value = false;
	struct reason why;

	for (size_t i = 0; i < row->n; i++) {
		const struct request_rr *rr = &row->records[i].rr;
		has_value |= rr->rclass == CLASS_IN && entry_is_value(rr->type, rr->rdata);
	}
	if (!has_value || target_is_stored(block) ||
	    planner_records(planner, owner_blob(&entry)).len > 0)
		return true;
	tn_format(number, block->subject.tn);
	reason_set(&why,
	    "%s is assigned, so the values of this range would reach only its extensions: "
	    "leave it out of the range, and give it a row of its own",
	    number);
	import_refuse(planner->import, row, row->at, ERROR_CODE_OVERLAP, why.text);
	return false;
}
