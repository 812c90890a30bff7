/*
 * Counts failed attempts with PINs and port codes. "The OCN" here is the carrier that sends the
 * request. Too many failures put that OCN into backoff: it must wait before it may try again
 * (model/failed_attempts.h). Only an OCN's own attempts count against it; otherwise one carrier
 * could block all others from porting a number.
 *
 * A wrong PIN counts twice: at its number, and for the OCN across all numbers,
 * so that nobody can try a weak PIN everywhere. A wrong port code counts only
 * at its number, because a random code cannot be guessed. A carrier in PIN
 * backoff can therefore still port with codes.
 *
 * A range of numbers can share one PIN, so a guesser could get a fresh allowance at each of them.
 * To prevent that, a wrong PIN also counts at its verifier, the stored hash that those numbers
 * share. While the OCN is in backoff there, even the correct PIN is treated as wrong, because any
 * other answer would reveal which numbers belong together.
 *
 * The counters are committed even if the request is refused; otherwise guessing
 * would cost nothing. The engine thread calls this.
 */
#ifndef RULES_ACCESS_ATTEMPTS_RULE_H
#define RULES_ACCESS_ATTEMPTS_RULE_H

#include "rules/validation.h"

/*
 * Refuse a PIN or port code, correct or not, if the OCN is in backoff.
 * @param attempts the name with the counters of the number or of its port code.
 * @return see validation.h.
 */
enum status attempts_rule_backoff(struct validation *validation, const struct pin_result *result,
    struct write_set_name *attempts);

/*
 * Update the OCN's counter at the verifier of a PIN: count a wrong PIN, or reset the counter after
 * a correct one. This does nothing for a port code.
 * @param is_barred out: the OCN is in backoff at the verifier, so the caller must treat the PIN as
 * wrong.
 * @return see validation.h.
 */
enum status attempts_rule_shared(
    bool *is_barred, struct validation *validation, const struct pin_result *result);

/*
 * Delete the counters at the verifier of a number's old PIN. Call this when the PIN is replaced or
 * removed.
 * @param pin the private name that stores the number's PIN (pin_owner).
 * @return see validation.h.
 */
enum status attempts_rule_forget(struct validation *validation, const struct write_set_name *pin);

/* Call this for a correct PIN or port code. It resets the OCN's counter at this number.
 * @return see validation.h. */
enum status attempts_rule_right(struct validation *validation, struct write_set_name *attempts);

/* Count a wrong PIN or port code, and refuse the request.
 * @return ERR_REFUSED; see validation.h. */
enum status attempts_rule_wrong(struct validation *validation, const struct pin_result *result,
    struct write_set_name *attempts);

/*
 * Refuse the wrong PIN of a client that has no key, and report it to the number's holder at most
 * once an hour. The report gives the number of PINs that the request presents as the number of
 * attempts. There is no backoff here, because the handlers count the attempts of each client
 * (subscriber_queue.h).
 * @return ERR_REFUSED; see validation.h.
 */
enum status attempts_rule_unauthenticated(struct validation *validation,
    const struct pin_result *result, struct write_set_name *attempts);

/*
 * Call this when the OCN ports a number with its PIN. If the OCN gave a wrong PIN for that number
 * today, one failed attempt is refunded to its daily allowance (guesses_refund).
 *
 * The refund needs a successful port, and not just the correct PIN. A request that is refused does
 * not reset the counter at the number, so repeating it would refund the same attempt again and
 * again.
 * @return see validation.h.
 */
enum status attempts_rule_port(struct validation *validation, struct blob number);

/* Whether the OCN was already in backoff for this number's PIN before the
 * request. @return see validation.h. */
enum status attempts_rule_was_in_backoff(
    bool *out, struct validation *validation, struct blob number);

/* Refuse a wrong PIN or port code. @return ERR_REFUSED. */
enum status attempts_rule_refuse(struct validation *validation, const struct pin_result *result);

#endif
