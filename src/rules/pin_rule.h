/*
 * PINs and port codes of numbers (model/pin.h).
 *
 * Only the holder of a number sets them. They end when the number is released
 * or gets another holder. A carrier that shows the PIN or code of another's
 * number may port it. A block can have a port code, but no PIN.
 *
 * A port code that the subscriber made with the PIN ends when the PIN is
 * replaced or removed, or the number is locked. Any code ends when the number
 * is reinstated.
 *
 * The channel checks a PIN against its verifier, because that takes long, and
 * sends a verdict. The verdict names the verifier that was checked; if the PIN
 * has changed since, the channel must check again. A port code needs no such
 * work: the verdict has its hash, and the judge compares.
 *
 * Wrong PINs are counted at numbers that somebody holds: otherwise anybody
 * could leave counts at every possible number. Wrong codes are counted beside
 * the code, as long as it is good. Both counts end with a new PIN or another
 * holder. After too many the OCN has to wait (rules/attempts_rule.h).
 *
 * The engine thread calls this.
 */
#ifndef RULES_PIN_RULE_H
#define RULES_PIN_RULE_H

#include "rules/validation.h"

/*
 * Take the verdicts of the request one after another, and count the wrong ones.
 * @return see validation.h. If a PIN has changed since it was checked, the
 * outcome is VALIDATED_STALE, and nothing is counted.
 */
MUST_CHECK enum status pin_rule_verdicts(struct validation *validation);

/*
 * Apply a change at _pin.N or _code.N. prescan_check has passed it.
 * @return see validation.h.
 */
MUST_CHECK enum status pin_rule_change(struct validation *validation,
    size_t at);

/*
 * After all changes: check that the holder has set the PINs and codes. A new
 * PIN ends the counters of wrong ones. Void the codes that the changes end.
 * @return see validation.h.
 */
MUST_CHECK enum status pin_rule_check(struct validation *validation);

/*
 * A number gets another holder with an ocn= of its own: pin_rule_void, and
 * attempts_rule_port if its PIN was shown.
 * @return see validation.h.
 */
MUST_CHECK enum status pin_rule_port(struct validation *validation,
    struct blob number);

/*
 * Void the PIN, the port code and the counters of a number that gets another
 * holder. What this request sets stays.
 * @return see validation.h.
 */
MUST_CHECK enum status pin_rule_void(struct validation *validation,
    struct blob number);

/*
 * Remove all private records of a number that is released.
 * @return see validation.h.
 */
MUST_CHECK enum status pin_rule_forget(struct validation *validation,
    struct blob number);

#endif
