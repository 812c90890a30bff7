/*
 * Keeps a subscriber's secrets from passing to the next subscriber of a number. If a clerk writes
 * Bob's name over Ann's, Ann's PIN would otherwise read Bob's address and port his number.
 *
 * A request gives a number to somebody else if it replaces assignee=, and either the two names do
 * not match (model/subscriber_name.h) or it gives the number another route of its own. Such a
 * request must replace, repeat or remove the PIN, the port code, the contacts, the location, the
 * caller name, the number's own routes and labels, its suspension and its extensions. The
 * rule does not erase those itself, because a wrong guess would void a real PIN.
 *
 * Removing the name ends nothing, because a disconnected subscriber needs the PIN to leave. From
 * cluster version 2, it leaves a mark for as long as that PIN lasts: a TXT record at
 * N._unnamed._registry, with two bytes of the name's hash. Any other name that follows is then
 * somebody else's.
 *
 * The sender can say with _force that the subscriber is the same. Port orders, syncs and undos are
 * exempt. The engine thread calls this.
 */
#ifndef RULES_ACCESS_SUCCESSOR_RULE_H
#define RULES_ACCESS_SUCCESSOR_RULE_H

#include "rules/validation.h"

/* Refuse a new subscriber who would inherit from the last one. Call this after pin_rule_settle,
 * which voids port codes. @return see validation.h. */
MUST_CHECK enum status successor_rule_apply(struct validation *validation);

/* Remove the mark of a PIN that is replaced or becomes void.
 * @param pin the private name that stores it.
 * @return see validation.h. */
MUST_CHECK enum status successor_rule_forget(
    struct validation *validation, const struct write_set_name *pin);

#endif
