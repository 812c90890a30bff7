/* Classifies the rows that have only labels (label_row.h). */
#include "import/label_row.h"

#include "dns/rdata.h"
#include "model/label.h"

/* Whether a change sets or deletes a label. A deletion has only the label's name. */
static bool
changes_label(const struct request_rr *rr)
{
	if (rr->rclass == CLASS_IN)
		return record_is_label(rr->type, rr->rdata);
	return rr->type == TYPE_TXT && rr->rdata.len > 0 &&
	    label_name_is_valid((struct blob){ rr->rdata.data + 1, rr->rdata.len - 1 });
}

static bool
sets_other_value(const struct row *row)
{
	struct blob ocn;

	for (size_t i = 0; i < row->n; i++) {
		const struct request_rr *rr = &row->records[i].rr;
		if (rr->rclass == CLASS_IN && !changes_label(rr) &&
		    !(rr->type == TYPE_TXT && attribute_is(rr->rdata, ATTRIBUTE_OCN, &ocn)))
			return true;
	}
	return false;
}

/* Whether the file has no column for a value other than labels. */
static bool
has_only_label_columns(const struct csv_reader *csv)
{
	for (size_t i = 0; i < csv->n_values; i++) {
		if (!value_is_label(csv->values[i].type))
			return false;
	}
	return true;
}

bool
label_row_is_bare(const struct import *import, const struct row *row)
{
	if (!import->csv.has_labels || row->is_delete || row->from.len > 0 || sets_other_value(row))
		return false;
	for (size_t i = 0; i < row->n; i++) {
		if (changes_label(&row->records[i].rr))
			return true;
	}
	/* An invoice may have a row whose cell is empty. */
	return has_only_label_columns(&import->csv);
}

bool
label_row_only_tags(const struct import *import, const struct row *row)
{
	if (!label_row_is_bare(import, row))
		return false;
	for (size_t i = 0; i < row->n; i++) {
		const struct request_rr *rr = &row->records[i].rr;
		if (rr->rclass == CLASS_IN && changes_label(rr))
			return true;
	}
	return has_only_label_columns(&import->csv);
}

bool
label_row_names_carrier(const struct import *import, const struct target *target)
{
	return target->ocn.len > 0 && csv_has_column(&import->csv, CSV_OCN);
}

bool
label_row_is_private_entry(const struct import *import, const struct target *target)
{
	const struct number_state *state = &target->state;

	if (!target->subject.is_block || !label_row_is_bare(import, &target->row) ||
	    state->records.len > 0 || state->allocated_to.len == 0 || !state->allocation.is_block ||
	    (target->ocn.len > 0 && !blob_equal(target->ocn, state->allocated_to)))
		return false;
	/* Other lengths than those of the block around it make the row a block of its own. */
	const struct digits_range digits = row_lengths(&target->row);
	return digits.max == 0 || tn_count(target->subject.tn) >= state->digits.min ||
	    (digits.min == state->digits.min && digits.max == state->digits.max);
}

bool
label_row_check_number(struct import *import, const struct target *target)
{
	const struct row *row = &target->row;
	char number[SUBJECT_TEXT];
	struct reason why;

	if (target->subject.is_block || target->state.status == NUMBER_ASSIGNED ||
	    target->state.status == NUMBER_INVALID || !label_row_is_bare(import, row) ||
	    label_row_names_carrier(import, target))
		return true;
	reason_set(&why,
	    "%s is not assigned, and labels alone assign no number: to label free numbers, write "
	    "their prefix with *; to assign it, fill a column such as 'ocn', 'route' or 'assignee'",
	    subject_format(number, target->subject));
	import_refuse(import, row, row->at, ERROR_CODE_NOT_ALLOCATED, why.text);
	return false;
}
