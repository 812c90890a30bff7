/*
 * Parks the routes of suspended numbers and their extensions (model/suspension.h).
 *
 * No other rule knows of parking. Before a name is changed, its parked routes are put back, in both
 * its old and its new records. The rules then treat it like any number, and only after the last of
 * them are its routes parked again. So a route that is edited during a suspension gets the usual
 * checks, and suspending a number is no rerouting.
 *
 * These functions return as described in validation.h. The engine thread calls this.
 */
#ifndef RULES_STOCK_SUSPENSION_RULE_H
#define RULES_STOCK_SUSPENSION_RULE_H

#include "rules/validation.h"

/* Put back the parked routes of a number or block, if it has any. Call this before you change its
 * routes or whois data. This reads whois data only if the name is parked. */
enum status suspension_rule_unpark(struct validation *validation, struct write_set_name *name);

/*
 * Call suspension_rule_unpark for the number or block that a change is about, if the client is its
 * holder or the authority. Nobody else may learn the parked routes from a refusal or a warning.
 * @param name the name at which the change applies, of any kind.
 */
enum status suspension_rule_prepare(struct validation *validation, struct write_set_name *name);

/*
 * Like suspension_rule_unpark, for a rule that only reads a name.
 * @param name in, out: if it is parked, it is replaced by `copy`.
 */
enum status suspension_rule_peek(
    struct write_set_name **name, struct write_set_name *copy, struct validation *validation);

/*
 * Show the holder and the authority the routes that a number or block will serve once it is
 * resumed, both its own and inherited ones. Call this before the request changes anything.
 * @param served in, out: the records with which DNS answers for the name.
 */
enum status suspension_rule_reveal(
    struct blob *served, struct validation *validation, struct write_set_name *name);

/* Whether the request suspends a number that was in service. */
bool suspension_rule_begins(
    const struct validation *validation, const struct write_set_name *number);

/*
 * Park the routes of each written name that is suspended, and of its extensions. Likewise put them
 * back where the suspension has ended. An undo may have written a name in either form.
 * @param has_written out: whether any name must be encoded again.
 */
enum status suspension_rule_park(bool *has_written, struct validation *validation);

#endif
