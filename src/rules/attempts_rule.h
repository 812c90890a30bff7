/*
 * Wrong PINs and port codes: they are counted, and after too many the OCN has
 * to wait (model/failed_attempts.h). Its own wrong ones count, never those of
 * others: otherwise one carrier could keep all others from porting a number.
 *
 * A wrong PIN counts twice: at its number, and for the OCN at all numbers, so
 * that nobody can try a popular PIN everywhere. Wrong port codes count at their
 * number only, as nobody guesses a random code. So a carrier that has to wait
 * with PINs can still port with codes.
 *
 * The counts are kept even if the request is refused: otherwise guessing would
 * be free. The engine thread calls this.
 */
#ifndef RULES_ATTEMPTS_RULE_H
#define RULES_ATTEMPTS_RULE_H

#include "rules/validation.h"

/*
 * Refuse a PIN or port code, right or wrong, if the OCN has to wait.
 * @param tries the name that has the counts of the number, or its port code.
 * @return see validation.h.
 */
MUST_CHECK enum status attempts_rule_wait(struct validation *validation,
    const struct pin_verdict *verdict, struct write_set_name *attempts);

/* The PIN or port code is right: forget the OCN's wrong ones at this number.
 * @return see validation.h. */
MUST_CHECK enum status attempts_rule_right(struct validation *validation,
    struct write_set_name *attempts);

/* It is wrong: count that.
 * @return ERR_REFUSED; see validation.h. */
MUST_CHECK enum status attempts_rule_wrong(struct validation *validation,
    const struct pin_verdict *verdict, struct write_set_name *attempts);

/* Clients without a key gave wrong PINs, one for each verdict of the request.
 * The holder hears of it once an hour. Nobody has to wait here: the channels
 * count for each client (channels/subscriber_queue.h).
 * @return ERR_REFUSED; see validation.h. */
MUST_CHECK enum status attempts_rule_outside(struct validation *validation,
    const struct pin_verdict *verdict, struct write_set_name *attempts);

/* The OCN ports a number with its PIN: see guesses_refund. A right PIN alone is
 * not enough: if its request were refused, the count at the number would stay,
 * and could be refunded again. @return see validation.h. */
MUST_CHECK enum status attempts_rule_port(struct validation *validation,
    struct blob number);

/* Whether the OCN had to wait already before this request, for the PIN of this
 * number. @return see validation.h. */
MUST_CHECK enum status attempts_rule_had_to_wait(bool *out,
    struct validation *validation, struct blob number);

/* Refuse a wrong PIN or port code. @return ERR_REFUSED. */
MUST_CHECK enum status attempts_rule_refuse(struct validation *validation,
    const struct pin_verdict *verdict);

#endif
