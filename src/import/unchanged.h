/*
 * Recognizes rows that only repeat the stored records, so that the rules need not go through their
 * values (planner.h). Syncs, sheets and ordinary imports share this comparison. It errs on the safe
 * side: if it is in doubt, the rules decide. It runs on the import's thread.
 */
#ifndef IMPORT_UNCHANGED_H
#define IMPORT_UNCHANGED_H

#include "import/target.h"

/* Whether one of a row's changes has no net effect on the records of its owner. */
bool unchanged_by(struct blob records, const struct row *row, const struct request_rr *rr);

enum likeness {
	MAY_DIFFER, /* the step must be rehearsed */
	KEEPS_ALL,
	/* The values stay, but the step changes a flag in the number's numbering record, such as
	 * is_edited. step_of_agreement has the same effect. */
	CHANGES_FLAGS,
};

/* Find out what the step of a row would do to an assigned number and its subscriber. This reports
 * and counts nothing. Debug builds let the rules confirm each result other than MAY_DIFFER. */
enum likeness unchanged_compare(
    struct planner *planner, const struct target *target, const struct row *step);

#endif
