/* Plans the step that returns a number to its carrier, with that carrier's values (give_back.h). */
#include "import/give_back.h"

#include "import/lost_values.h"
#include "import/subscriber_row.h"

/* Whether the row, or else the number, has another name than the subscriber who lost the number,
 * and the import does not say that both are the same. */
static bool
has_other_name(struct planner *planner, const struct row *row, const struct transaction *taking)
{
	const struct owner whois = owner_join(whois_subtree, row->name);
	const struct name_change *change = transaction_change_of(taking, owner_blob(&whois));
	struct blob name = { .len = 0 };
	struct blob lost;

	if (planner->import->options.subscriber == SUBSCRIBER_SAME || change == NULL ||
	    !attribute_in(change->removed, ATTRIBUTE_ASSIGNEE, &lost))
		return false;
	(void)subscriber_row_name(&name, row);
	if (name.len == 0)
		(void)attribute_in(
		    planner_records(planner, owner_blob(&whois)), ATTRIBUTE_ASSIGNEE, &name);
	return name.len > 0 && !subscriber_names_equal(name, lost);
}

bool
give_back_plan(
    struct takings *takings, const struct target *number, struct intent intent, enum effect effect)
{
	struct planner *planner = takings->planner;
	struct import *import = planner->import;
	char text[SUBJECT_TEXT];
	struct reason why;

	const struct transaction *taking = takings_find(takings, number->subject.tn, number->ocn);
	if (taking == NULL)
		return false;
	/* A dry run sends nothing, and should show the list that the number has in the end. */
	intent.joins_list &= import->call->is_dry_run;
	intent.leaves_list = !intent.joins_list;
	struct row step = step_of_row(planner, number, intent);
	if (!lost_values_add(&step, &planner->arena, taking))
		return false;
	if (has_other_name(planner, &number->row, taking)) {
		reason_set(&why, "they were those of a subscriber with another name");
	} else if (planner_offer(planner, &step, effect, &why)) {
		import->n_given_back++;
		return true;
	}
	/* A value may also be refused today, such as a certificate that has expired. That must not
	 * keep the number from its carrier. */
	import_warn(import, &number->row, WARNING_CODE_NOT_GIVEN_BACK,
	    "%s returns to %.*s without its earlier values: %s",
	    subject_format(text, number->subject), (int)number->ocn.len,
	    (const char *)number->ocn.data, why.text);
	return false;
}

void
give_back_warn_of_return(struct takings *takings, const struct target *number)
{
	struct planner *planner = takings->planner;
	const struct number_state *state = &number->state;
	const struct blob home = state->allocated_to;
	struct row values = { .name = number->row.name };
	char text[SUBJECT_TEXT];
	char id[ACTION_TEXT];

	/* If the number's last holder has released it, the port was no mistake. */
	if (home.len == 0 || blob_equal(home, state->holder) || state->status == NUMBER_AGING)
		return;
	const struct transaction *taking = takings_find(takings, number->subject.tn, home);
	if (taking == NULL || !lost_values_add(&values, &planner->arena, taking))
		return;
	const struct action action = action_of(&taking->cached_reply.id);
	subject_format(text, number->subject);
	import_warn(planner->import, &number->row, WARNING_CODE_NOT_GIVEN_BACK,
	    "%s returns to %.*s without its earlier values: if it was ported by "
	    "mistake, run 'e164ctl undo %s %s --force' after this sync",
	    text, (int)home.len, (const char *)home.data, action_format(id, &action), text);
}

bool
give_back_keeps_table(struct takings *takings, const struct target *number)
{
	const struct tn tn = number->subject.tn;
	bool has_entry = false;

	if (number->subject.is_block || number->state.status != NUMBER_ALLOCATED ||
	    number->ocn.len == 0 || blob_equal(number->ocn, number->state.holder))
		return false;
	/* Hardly any carrier has an entry in another's block, so this spares most searches. */
	for (unsigned n = tn_count(number->state.block.tn); !has_entry && n <= tn_count(tn); n++) {
		const struct owner entry = entry_owner(tn_prefix(tn, n), number->ocn);
		has_entry = planner_records(takings->planner, owner_blob(&entry)).len > 0;
	}
	return has_entry && takings_has_block(takings, tn, number->ocn);
}

static void
plan_if_unassigned(void *arg, struct subject_entry name)
{
	struct takings *takings = arg;
	struct target number;

	target_find_stored(&number, takings->planner, subject_of_key(name.key));
	if (number.state.status != NUMBER_ALLOCATED)
		return;
	target_give_to(takings->planner, &number, number.state.holder);
	(void)give_back_plan(takings, &number, (struct intent){ .erases = false }, EFFECT_CHANGE);
}

void
give_back_in_blocks(struct takings *takings, const struct subject_index *blocks)
{
	struct planner *planner = takings->planner;
	struct subject_index numbers = { .n = 0 };
	struct number_state state;

	for (size_t i = 0; i < blocks->n && planner_next_row(planner); i++) {
		const struct subject block = subject_of_key(blocks->entries[i].key);
		planner_state(&state, planner, block);
		if (state.allocated_to.len > 0)
			takings_list(&numbers, takings, block.tn, state.allocated_to);
	}
	subject_index_sort(&numbers);
	planner_visit(planner, &numbers, OUTER_FIRST, plan_if_unassigned, takings);
	subject_index_clear(&numbers);
}
