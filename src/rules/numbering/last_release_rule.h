/*
 * Maintains the date on which each number or block was last released (model/last_release.h).
 * Functions return as described in validation.h. The engine thread calls this.
 */
#ifndef RULES_NUMBERING_LAST_RELEASE_RULE_H
#define RULES_NUMBERING_LAST_RELEASE_RULE_H

#include "rules/validation.h"

/* Record that an assignment or allocation is released today. A block gets no date if the block
 * around it belongs to the same carrier. Routing table entries and the extensions of a number never
 * get one, because a carrier can create any number of them. */
enum status last_release_rule_note(struct validation *validation, struct write_set_name *name);

/* If a new assignment or allocation lies in a block that was released earlier, give it a copy of
 * that block's release date. */
enum status last_release_rule_apply(struct validation *validation);

#endif
