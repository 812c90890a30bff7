/*
 * Rules for PINs and port codes (model/pin.h).
 *
 * Only the holder of a number sets them. They become void when the number is
 * released or ported. A carrier that presents the PIN or code of another
 * carrier's number may port it. Blocks and extensions have neither.
 *
 * A port code that the subscriber created with the PIN becomes void when the
 * PIN is replaced or removed, or the number is locked. Any code becomes void
 * when the number is reinstated.
 *
 * A PIN is stored as a hash, its "verifier". Checking a PIN against it is slow, so the request
 * handler does that in advance, and puts a "PIN result" into the request. The result says which
 * verifier was used; if the PIN has changed since, the handler must check again. A port code needs
 * no such work: its result carries the code's hash, and the rules compare that.
 *
 * Wrong PINs are counted only at numbers that are held or aging; otherwise anybody could leave
 * counters at every possible number. Wrong codes are counted at the name that stores the code, and
 * only while the code is valid. A new PIN or a new holder resets both counters. Too many failed
 * attempts make the carrier wait before it may try again (attempts_rule.h).
 *
 * The engine thread calls this.
 */
#ifndef RULES_ACCESS_PIN_RULE_H
#define RULES_ACCESS_PIN_RULE_H

#include "rules/validation.h"

/*
 * Evaluate the PIN results of the request in order, and count the failed
 * attempts.
 * @return see validation.h. If a PIN has changed since it was checked, the
 * outcome is VALIDATED_STALE, and nothing is counted.
 */
enum status pin_rule_results(struct validation *validation);

/*
 * Apply a change at _pin.N or _code.N, which sets or removes the PIN or port code of the number N.
 * prescan_check must have accepted the change.
 * @return see validation.h.
 */
enum status pin_rule_change(struct validation *validation, size_t at);

/*
 * After all changes, check that only the holder has set PINs and codes. Reset
 * the failed attempts at a new PIN, and void the codes that the changes
 * invalidate.
 * @return see validation.h.
 */
enum status pin_rule_settle(struct validation *validation);

/*
 * Call this for a number whose explicit ocn= changes. It voids the number's PIN and port code
 * (pin_rule_void). If a carrier presented the correct PIN, it may also refund a failed attempt
 * (attempts_rule_port).
 * @return see validation.h.
 */
enum status pin_rule_port(struct validation *validation, struct blob number);

/*
 * Void the PIN, the port code and the counters of failed attempts of a number whose holder changes.
 * A PIN or code that this request has set remains valid.
 * @return see validation.h.
 */
enum status pin_rule_void(struct validation *validation, struct blob number);

/* Remove the port code that an order has used. @return see validation.h. */
enum status pin_rule_spend_code(struct validation *validation, struct blob number);

/*
 * Remove all private records of a number that is released.
 * @return see validation.h.
 */
enum status pin_rule_remove_all(struct validation *validation, struct blob number);

#endif
