/*
 * Keeps the dates of model/last_release.h. Functions return as described in validation.h.
 * The engine thread calls this.
 */
#ifndef RULES_NUMBERING_LAST_RELEASE_RULE_H
#define RULES_NUMBERING_LAST_RELEASE_RULE_H

#include "rules/validation.h"

/* Record that an assignment or allocation ends today, unless its carrier's block around it takes
 * a block's place. Entries and extensions get no date: a carrier can make any count of them. */
MUST_CHECK enum status last_release_rule_note(
    struct validation *validation, struct write_set_name *name);

/* Give each new assignment and allocation the date that has counted for its numbers so far. */
MUST_CHECK enum status last_release_rule_apply(struct validation *validation);

#endif
