/*
 * Locks on numbers and blocks, stored as TXT records.
 *
 * A number with lock=port can be ported only with its holder's forced approval, or with a port code
 * that the holder has issued. The PIN is not enough. Setting the lock requires the PIN, from the
 * subscriber or from the holder on the subscriber's behalf. The holder removes the lock, with a key
 * of the scope `all`.
 *
 * A name with frozen=yes can be changed only by the authority, and only the authority sets and
 * removes this lock. At a carrier's own name, <ocn>._ocn, it freezes everything that the carrier
 * holds, and makes the carrier's keys read-only.
 *
 * A carrier cannot lock a number on its own, or it could keep a subscriber from leaving. lock=port
 * applies to numbers only. frozen=yes at a block covers everything that its holder has inside. A
 * lock is removed only by a delete that gives its exact text. It survives a port.
 *
 * The engine thread calls this.
 */
#ifndef RULES_ACCESS_LOCK_RULE_H
#define RULES_ACCESS_LOCK_RULE_H

#include "model/port_order.h"
#include "rules/numbering/lineage.h"
#include "rules/validation.h"

/*
 * Check that the client may add lock=port.
 * @param at index of the change.
 * @return see validation.h.
 */
enum status lock_rule_add(struct validation *validation, struct write_set_name *name, size_t at);

/* Refuse the request of a frozen carrier. @return see validation.h. */
enum status lock_rule_actor(struct validation *validation);

/* Refuse a carrier's request that gives a name to a frozen carrier. @return see validation.h. */
enum status lock_rule_recipient(
    struct validation *validation, const struct write_set_name *name, struct blob ocn);

/* Whether the record is lock= or frozen=. Such a record survives the delete of its whole RRset or
 * name. */
bool lock_rule_is_lock(uint16_t type, struct blob rdata);

/*
 * Check that the authority has not frozen what a request changes: numbers and blocks, their whois
 * data, PINs and port codes. The authority itself is refused only if it tries to unfreeze a name
 * that inherits the freeze from its block or carrier, and so would stay frozen.
 * @return see validation.h.
 */
enum status lock_rule_check(struct validation *validation);

/* Whether a number had lock=port before the request and was not aging. */
bool lock_rule_is_port_locked(const struct write_set_name *number);

/* Whether a name itself has a lock, rather than inheriting it.
 * @param lock ATTRIBUTE_LOCK or ATTRIBUTE_FROZEN. */
bool lock_rule_has(const struct write_set_name *name, enum attribute_id lock, enum moment moment);

/* Whether the request newly sets lock=port or frozen=yes at a number. */
bool lock_rule_is_added(const struct write_set_name *number);

/* Like lock_rule_is_added, but for only one kind of lock.
 * @param lock ATTRIBUTE_LOCK or ATTRIBUTE_FROZEN. */
bool lock_rule_adds(const struct write_set_name *number, enum attribute_id lock);

/*
 * Find a freeze that covered a name before the request and no longer does, although the request
 * does not ask to end it. That happens to a number that stays behind when its block moves.
 * @param before, now the lineages of a name that keeps its carrier.
 * @return the owner at which the freeze was stored, or an empty blob if there is none.
 */
struct blob lock_rule_find_thaw(
    struct validation *validation, const struct lineage *before, const struct lineage *now);

/* Refuse the change of a block, because it causes what lock_rule_find_thaw has found. The authority
 * can force it. @return see validation.h. */
enum status lock_rule_refuse_thaw(
    struct validation *validation, const struct write_set_name *block, struct blob frozen);

/* Refuse if the authority has frozen a number or block.
 * @param at index of the change. @return see validation.h. */
enum status lock_rule_frozen(struct validation *validation, size_t at, struct blob owner);

/*
 * Check that lock=port does not prevent a carrier's port. This ignores frozen=yes, because
 * lock_rule_check has already refused the port of a frozen number.
 * @return see validation.h.
 */
enum status lock_rule_port(struct validation *validation, const struct write_set_name *name);

/*
 * Refuse the approval of an order that has a locked number, unless the request is forced. A clerk
 * could otherwise approve a thief's order like any other, without knowing of the lock.
 * @return see validation.h.
 */
enum status lock_rule_approval(struct validation *validation, const struct port_order *order);

/*
 * Refuse a carrier's request if, as a side effect, a frozen name would get another holder, or would
 * begin or cease to be an extension of a number. For example, while +4930555062* is frozen, a
 * carrier cannot assign, port or release the number +4930555062, because the frozen prefix would go
 * along with it.
 *
 * This checks only the names in the write set, so call it after reallocation_follow. By then, the
 * rules have loaded all names below a number that is new or changes hands (nesting_rule.h), and
 * the frozen ones in a block that changes hands.
 * @return see validation.h.
 */
enum status lock_rule_check_inside(struct validation *validation);

/*
 * Refuse the request if a number loses lock=port and the key's scope is less than `all`.
 * events_permit, which looks for the event `unlocked`, would miss some cases, because a port or a
 * reinstatement can remove a lock without that event.
 * @return see validation.h.
 */
enum status lock_rule_check_scope(struct validation *validation);

/*
 * Prevent a key whose scope is less than `all` from removing a lock through an open order. The
 * order's port runs later with all of the carrier's rights, so the key's scope must be enforced
 * now.
 *
 * An order that deletes a lock is refused if the number has lock=port. Clients that send all values
 * also delete locks that are not set. Such a deletion is dropped from the port, so that it cannot
 * remove a lock that is set later.
 * @param port in and out: the port that will be stored with the order.
 * @return see validation.h.
 */
enum status lock_rule_limit_order(struct validation *validation, struct request *port);

#endif
