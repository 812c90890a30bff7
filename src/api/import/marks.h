/*
 * A route or lrn that a sync writes is marked (rules/numbering/list_rule.h). A sync removes only
 * marked values, and outside its list it replaces no others. A sheet leaves marked values alone.
 * The values of a block's row are in its carrier's entry. All functions run on the import's thread.
 */
#ifndef API_IMPORT_MARKS_H
#define API_IMPORT_MARKS_H

#include "api/import/step.h"

/* Whether a row leaves the marks of a name as they are, given that the name has its values.
 * @param is_listed the name is in the file's list. */
bool marks_are_current(
    const struct import *import, const struct row *row, unsigned marked, bool is_listed);

/*
 * Apply those rules to the step of a row, which has the row's records. If it spares a value that
 * differs from its cell, report the row as kept.
 * @param joins the number or block is in the file's list after this step.
 */
void marks_apply(
    struct planner *planner, struct row *step, const struct target *target, bool joins);

#endif
