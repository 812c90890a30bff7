/*
 * The input checks for a single record that a request adds. No record may harm those who use it.
 * At a registry name, its type must be allowed, and attributes and NAPTR records must be valid;
 * the authority can force those. The engine thread calls this.
 *
 * Any release may make these checks stricter, so they apply only to new values. Otherwise an
 * upgrade would fail open port orders, and each import that repeats a stored value.
 */
#ifndef RULES_UPDATE_CHANGE_RULE_H
#define RULES_UPDATE_CHANGE_RULE_H

#include "rules/validation.h"

/*
 * Check an addition.
 * @param at index of the change.
 * @param stored its rdata as it would be stored (change_stored_form).
 * @return see validation.h.
 */
MUST_CHECK enum status change_rule_check(
    struct validation *validation, struct write_set_name *name, size_t at, struct blob stored);

/* Whether input checks apply to an added record: the name or entry did not have it before the
 * request, and it is not a value of an open order. */
bool change_rule_is_new(const struct validation *validation, const struct write_set_name *name,
    uint16_t type, struct blob rdata);

#endif
