/*
 * A sheet is a file with everything that one carrier holds, which a nightly job may import. That
 * job must not disconnect a customer whom a colleague has added or rerouted by hand. So the rules
 * flag such a number, extension or routing table entry (is_edited in model/numbering.h), and the
 * importer asks before it releases or reroutes a flagged name. A sheet's row clears the flag.
 *
 * The engine thread calls this.
 */
#ifndef RULES_NUMBERING_SHEET_RULE_H
#define RULES_NUMBERING_SHEET_RULE_H

#include "rules/validation.h"

/*
 * Return the flag is_edited that a name has after the request. Call this only for a name that is in
 * no list afterwards, and that is not ported, because the flag of a list's name has another
 * meaning.
 * @param old the name's numbering record before the request.
 * @param is_new whether the request assigns or reinstates the name.
 */
bool sheet_rule_is_edited(struct validation *validation, const struct write_set_name *name,
    const struct numbering *old, bool is_new);

/* Like sheet_rule_is_edited, for a ported number. The port counts if an order routes the number. */
bool sheet_rule_is_port_edited(
    const struct validation *validation, const struct write_set_name *name);

/* Like sheet_rule_is_edited, for a number that the request releases. A job must not reconnect a
 * leaver whose row is still in the sheet. */
bool sheet_rule_is_release_edited(const struct validation *validation);

#endif
