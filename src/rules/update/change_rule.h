/*
 * The input checks for a single record that a request adds. A record that could harm the programs
 * that read it, such as a URI with control codes, is always refused. At a number, block, routing
 * table entry, carrier, pool or whois name, the record's type must also be allowed, and attributes
 * and NAPTR records must be valid; the authority can override these checks with force. The engine
 * thread calls this.
 *
 * A new version of e164d may make these checks stricter, so they apply only to new values.
 * Otherwise an upgrade would fail open port orders, and each import that repeats a stored value.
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
enum status change_rule_check(
    struct validation *validation, struct write_set_name *name, size_t at, struct blob stored);

/*
 * Whether an added record counts as new, so that the input checks apply to it. It does not if the
 * name already had the record before the request. Nor does it if the request carries out a stored
 * port order, whose records were checked when the order was placed.
 */
bool change_rule_is_new(const struct validation *validation, const struct write_set_name *name,
    uint16_t type, struct blob rdata);

#endif
