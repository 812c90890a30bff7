/*
 * Locks on numbers and blocks, stored as TXT records.
 *
 * lock=port: the number can be ported only if the holder approves, or with a
 * port code that it issued for it, not with its PIN or the code of an enclosing
 * block. Setting the lock requires the PIN, from the subscriber or from the
 * holder on the subscriber's behalf. The holder removes it, with a key of the
 * scope `all`.
 *
 * frozen=yes: only the authority can change anything, and only the authority sets
 * and removes the lock. At <ocn>._ocn it freezes everything that the carrier
 * holds, and makes the carrier's keys read-only.
 *
 * A carrier cannot lock a number on its own, or it could keep a subscriber from
 * leaving. lock=port applies to numbers only. frozen=yes at a block covers
 * everything that its holder has inside. Only a delete of its exact text
 * removes a lock; a port does not.
 *
 * The engine thread calls this.
 */
#ifndef RULES_ACCESS_LOCK_RULE_H
#define RULES_ACCESS_LOCK_RULE_H

#include "rules/numbering/holder.h"
#include "rules/validation.h"

/*
 * Check that the client may add lock=port.
 * @param at index of the change.
 * @return see validation.h.
 */
MUST_CHECK enum status lock_rule_add(
    struct validation *validation, struct write_set_name *name, size_t at);

/* Refuse the request of a frozen carrier. @return see validation.h. */
MUST_CHECK enum status lock_rule_actor(struct validation *validation);

/* Refuse a carrier's request that gives a name to a frozen carrier. @return see validation.h. */
MUST_CHECK enum status lock_rule_recipient(
    struct validation *validation, const struct write_set_name *name, struct blob ocn);

/* Whether the record is lock= or frozen=, which no delete of a type or name removes. */
bool lock_rule_is_lock(uint16_t type, struct blob rdata);

/*
 * Check that the authority has not frozen what a request changes: numbers and
 * blocks, their whois data, PINs and port codes. The authority is refused only
 * if it tries to lift a freeze where that is inherited.
 * @return see validation.h.
 */
MUST_CHECK enum status lock_rule_check(struct validation *validation);

/* Whether a number had lock=port before the request and was not aging. */
bool lock_rule_is_port_locked(const struct write_set_name *number);

/* Whether a name itself has a lock: ATTRIBUTE_LOCK or ATTRIBUTE_FROZEN. */
bool lock_rule_has(const struct write_set_name *name, enum attribute_id lock, enum moment moment);

/* Whether a number has a lock now that it did not have before the request. */
bool lock_rule_is_added(const struct write_set_name *number);

/* The same for one of the two locks. */
bool lock_rule_adds(const struct write_set_name *number, enum attribute_id lock);

/* Refuse if the authority has frozen a number or block.
 * @param at index of the change. @return see validation.h. */
MUST_CHECK enum status lock_rule_frozen(
    struct validation *validation, size_t at, struct blob owner);

/*
 * Check that lock=port does not prevent a carrier's port. lock_rule_check has
 * refused that of a frozen number.
 * @return see validation.h.
 */
MUST_CHECK enum status lock_rule_port(
    struct validation *validation, const struct write_set_name *name);

/*
 * Refuse a carrier's request if a frozen name would get another holder, or would begin or cease to
 * belong to a number. For example, the frozen range +4930555062* would go along if its main number
 * +4930555062 were assigned, ported or released.
 *
 * This checks only the names in the write set, so call it after reallocation_follow. By then, the
 * rules have loaded all names below a number that is new or changes hands (nesting_rule.h), and
 * the frozen ones in a block that changes hands.
 * @return see validation.h.
 */
MUST_CHECK enum status lock_rule_check_inside(struct validation *validation);

/* Refuse a key of a limited scope if a number loses lock=port. The events cannot tell: a port or
 * a reinstatement that removes a lock has no event `unlocked`. @return see validation.h. */
MUST_CHECK enum status lock_rule_check_scope(struct validation *validation);

/*
 * Keep such a key's open order from removing a lock, because its port runs later with all of the
 * carrier's rights. It may not delete a lock that is set. Clients also delete one that is not, when
 * they send all values. That has no effect now, and so is not stored.
 * @param port the order's stored port; loses those deletions.
 * @return see validation.h.
 */
MUST_CHECK enum status lock_rule_limit_order(struct validation *validation, struct request *port);

#endif
