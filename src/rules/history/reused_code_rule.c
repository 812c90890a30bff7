/* Looks up the carrier of each name that an undo reverts in the history (reused_code_rule.h). */
#include "rules/history/reused_code_rule.h"

#include "model/account.h"
#include "rules/history/undo_restore.h"

#include <string.h>

/* Find the carrier whose records a name gets back. @return false if there is none. */
static bool
find_earlier_carrier(char out[OCN_TEXT], const struct undone *undone)
{
	struct blob ocn = blob_of_text(write_set_class(undone->name)->ocn);

	if (undone->subject->result != REVERTED || undone->node.rrsets.len == 0 ||
	    (ocn.len == 0 && !account_find(&ocn, undone->node.rrsets)))
		return false;
	ocn_copy(out, ocn);
	return true;
}

enum status
reused_code_rule_check(struct validation *validation)
{
	const struct history_view *history = &validation->env->history;
	struct undo *undo = validation->undo;
	char known[OCN_TEXT] = ""; /* the carrier that was looked up last */
	char ocn[OCN_TEXT];
	bool is_reused = false;
	enum status status = OK;

	if (undo == NULL || undo->n_slots == 0 || history->is_code_reused == NULL)
		return OK;
	for (const struct undone *at = undo->names; at != NULL && status == OK; at = at->next) {
		if (!find_earlier_carrier(ocn, at))
			continue;
		if (strcmp(ocn, known) != 0 &&
		    history->is_code_reused(history->arg, &is_reused, ocn, undo->slots[0].slot) !=
			OK)
			return undo_refuse(undo, "the store cannot be read now: try again later");
		memcpy(known, ocn, sizeof known);
		if (is_reused)
			status = validation_violation(validation, at->name->change, ERROR_CODE_UNDO,
			    at->subject->name->owner,
			    "%s has been removed and added again since, and would get the data of "
			    "the earlier carrier with that code",
			    ocn);
	}
	return status;
}
