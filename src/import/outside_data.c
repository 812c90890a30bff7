/* Finds the stored data of a name that the columns of an import file cannot express, and that a
 * removal would therefore lose for good. See outside_data.h. */
#include "import/outside_data.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "model/port_order.h"

#include <string.h>

void
outside_data_add(json_t *words, const char *word)
{
	for (size_t i = 0; i < json_array_size(words); i++) {
		if (strcmp(json_string_value(json_array_get(words, i)), word) == 0)
			return;
	}
	json_array_append_new(words, http_string(word, strlen(word)));
}

/* Whether the API shows all records of this type as values, such as `route` or `cnam`. */
static bool
is_shown_as_value(uint16_t type)
{
	return type == TYPE_TXT || type == TYPE_NAPTR || type == TYPE_CERT || type == TYPE_LOC;
}

void
outside_data_add_records(json_t *words, const struct import *import, struct blob records)
{
	json_t *values = import->values_of(records);
	struct rrset rrset;
	struct blob text;
	const char *name;
	json_t *value;

	json_object_foreach(values, name, value)
	{
		if (!csv_has_value(&import->csv, name))
			outside_data_add(words, name);
	}
	json_decref(values);
	if (attribute_in(records, ATTRIBUTE_LOCK, &text))
		outside_data_add(words, "lock");
	if (attribute_in(records, ATTRIBUTE_FROZEN, &text))
		outside_data_add(words, "freeze");
	while (rrset_next(&records, &rrset)) {
		/* the registry writes the private types itself */
		if (!is_shown_as_value(rrset.type) && rrset.type < TYPE_PRIVATE_FIRST)
			outside_data_add(words, "other records");
	}
}

/* Whether a number or block has names below it that are removed with it, such as _sip._tcp. */
static bool
has_attached_names(struct planner *planner, struct blob name)
{
	const struct view *view = &planner->sandbox.view;
	struct owner at = { .len = 0 };

	while (view->next_below(view->arg, name, owner_blob(&at), &at)) {
		const struct blob below = owner_blob(&at);
		const struct blob child = { below.data, name.len + 1 + below.data[name.len] };
		/* skip an extension's subtree, whose names belong to that extension */
		if (name_has_numbering(name_classify(child).kind))
			owner_subtree_end(&at, child.len);
		else if (name_classify(below).kind != NAME_ENTRY)
			return true;
	}
	return false;
}

static void
add_subscriber(json_t *words, struct planner *planner, const struct target *number)
{
	const struct owner whois = owner_join(whois_subtree, number->row.name);
	const struct owner pin = owner_join(pin_subtree, number->row.name);
	const struct owner order = order_index_owner(number->subject.tn);
	const struct blob secrets = planner_records(planner, owner_blob(&pin));
	struct rrset rrset;

	outside_data_add_records(
	    words, planner->import, planner_records(planner, owner_blob(&whois)));
	if (rrset_find(secrets, TYPE_PIN_RECORD, &rrset))
		outside_data_add(words, "PIN");
	if (rrset_find(secrets, TYPE_CODE_RECORD, &rrset))
		outside_data_add(words, "port code");
	if (planner_records(planner, owner_blob(&order)).len > 0)
		outside_data_add(words, "port order");
}

/* Append a word for the way in which a name came to its carrier, such as "port", if a new row could
 * not reproduce the result. This reads the published state, because the changes planned so far may
 * already have altered the blocks around the name. */
static void
add_provenance(json_t *words, struct planner *planner, const struct target *target,
    const struct numbering *stored)
{
	const struct csv_reader *csv = &planner->import->csv;
	const struct number_state state = image_states_find(&planner->published, target->subject);
	const bool is_in_other_block =
	    state.block_holder.len > 0 && !blob_is(state.block_holder, csv->holder);

	if (stored->kind == NUMBERING_ALLOCATION && is_in_other_block)
		outside_data_add(words, "transfer");
	if (stored->kind != NUMBERING_ASSIGNMENT)
		return;
	if (state.is_ported || stored->is_by_port || is_in_other_block)
		outside_data_add(words, "port");
	else if (state.status == NUMBER_ASSIGNED && !csv_has_value(csv, "inherit") &&
	    stored->skips_table != (state.is_under_entry && !state.allocation.is_block))
		outside_data_add(words, "inherit");
}

json_t *
outside_data_of(struct planner *planner, const struct target *target)
{
	const struct number_state *state = &target->state;
	json_t *words = json_array();

	require(state->stored.kind != NUMBERING_NONE && state->stored.kind != NUMBERING_ENTRY);
	if (state->stored.is_undone) /* its allocation was undone, so it never was in service */
		return words;
	const struct blob records = state->status == NUMBER_AGING ?
	    released_records(planner, target->subject, state) :
	    planner_unpark(planner, target->row.name, planner_records(planner, target->row.name));
	const struct numbering stored = numbering_in(records, target->subject.is_block);
	outside_data_add_records(words, planner->import, records);
	if (has_attached_names(planner, target->row.name))
		outside_data_add(words, "other records");
	if (!target->subject.is_block)
		add_subscriber(words, planner, target);
	add_provenance(words, planner, target, &stored);
	return words;
}
