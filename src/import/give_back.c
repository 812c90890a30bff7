/* Plans the step that returns a number to its carrier, with that carrier's values (give_back.h). */
#include "import/give_back.h"

#include "import/lost_values.h"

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
	if (planner_offer(planner, &step, effect, &why)) {
		import->n_given_back++;
		return true;
	}
	/* A value may be refused today, such as a certificate that has expired. That must not keep
	 * the number from its carrier. */
	import_warn(import, &number->row, WARNING_CODE_NOT_GIVEN_BACK,
	    "%s returns to %.*s without its earlier values: %s",
	    subject_format(text, number->subject), (int)number->ocn.len,
	    (const char *)number->ocn.data, why.text);
	return false;
}
