/*
 * An assignment moves with all the names below it, which are its extensions. So no other number or
 * block in use may lie inside it, or one port would take both. These functions check that, once
 * numbering_rule.h has decided what each name is. They return as described in validation.h. The
 * engine thread calls this.
 */
#ifndef RULES_NUMBERING_NESTING_RULE_H
#define RULES_NUMBERING_NESTING_RULE_H

#include "rules/numbering/holder.h"

/* Check that a new assignment or allocation is not inside an assignment, and that a new assignment
 * has neither of them inside it. A new assignment must also not take the calls of a longer prefix
 * for which its block's carrier has an entry. */
MUST_CHECK enum status nesting_rule_check_name(
    struct validation *validation, struct write_set_name *name);

/* Visit the numbers that are aging because of an undo, and that overlap `number`: either they would
 * be its extensions, or it would be one of theirs. */
MUST_CHECK enum status nesting_each_undone_overlap(struct validation *validation,
    struct write_set_name *number,
    enum status (*visit)(struct validation *validation, struct write_set_name *undone));

/* After the request is authorized: check the nesting of its new assignments and allocations, and
 * that each new allocation has a length. */
MUST_CHECK enum status nesting_rule_check(struct validation *validation);

/* After reallocation_follow: check that no extension is left without its
 * assignment. Force does not overrule this. */
MUST_CHECK enum status nesting_rule_check_dependents(struct validation *validation);

/* Visit the extensions that an assignment had before the request. */
MUST_CHECK enum status nesting_each_extension(struct validation *validation,
    struct write_set_name *number,
    enum status (*visit)(struct validation *validation, struct write_set_name *extension,
	struct write_set_name *number));

#endif
