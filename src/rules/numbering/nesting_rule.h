/*
 * When an assigned number is ported, all the longer numbers that begin with it move along as its
 * extensions. So no other assigned number or allocated block may lie inside it, or one port would
 * take both. These functions check that, once numbering_rule.h has decided what each name is. They
 * return as described in validation.h. The engine thread calls this.
 */
#ifndef RULES_NUMBERING_NESTING_RULE_H
#define RULES_NUMBERING_NESTING_RULE_H

#include "rules/numbering/holder.h"

/* Check that a new assignment or allocation does not lie inside an assigned number. For a new
 * assignment, also check that nothing is in use inside it: no other assignment, no allocation, and
 * no longer prefix in the routing table of its block's carrier. */
enum status nesting_rule_check_name(struct validation *validation, struct write_set_name *name);

/* Visit the numbers that are aging because of an undo, and that overlap `number`: either they would
 * be its extensions, or it would be one of theirs. */
enum status nesting_each_undone_overlap(struct validation *validation,
    struct write_set_name *number,
    enum status (*visit)(struct validation *validation, struct write_set_name *undone));

/* After the request is authorized: check the nesting of its new assignments and allocations, and
 * that each new allocation knows the length of its numbers. */
enum status nesting_rule_check(struct validation *validation);

/* Check that no extension is left without the assigned number that it extends. Call this after
 * reallocation_follow. Force does not overrule this. */
enum status nesting_rule_check_dependents(struct validation *validation);

/* Visit the extensions that an assignment had before the request. */
enum status nesting_each_extension(struct validation *validation, struct write_set_name *number,
    enum status (*visit)(struct validation *validation, struct write_set_name *extension,
	struct write_set_name *number));

/* Like nesting_each_extension, but return one extension at a time, and NULL at the end.
 * @param at in, out: the position, which is empty at first. */
enum status nesting_next_extension(struct write_set_name **out, struct validation *validation,
    struct write_set_name *number, struct owner *at);

#endif
