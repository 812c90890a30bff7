/*
 * The life of a port order (doc/guides/porting.md):
 *
 *	pending --approve, silence--> confirmed --due, activate--> completed
 *	   |                                 `-> canceled, failed, expired
 *	   `-> rejected, canceled, failed, expired
 *
 * An order with a proof, such as the subscriber's PIN, starts as confirmed. If it is also due and
 * needs no manual activation, it is carried out at once, and no order is stored. Any other order
 * stores its port as a request of the gaining carrier. That request runs through the ordinary rules
 * twice: as a check when the order is made, and when the order completes.
 *
 * The engine thread calls this.
 */
#ifndef RULES_PORTING_ORDER_RULE_H
#define RULES_PORTING_ORDER_RULE_H

#include "rules/validation.h"

/* A callback that runs the rest of a validation, and so applies the changes of its request. */
typedef enum status apply_fn(struct validation *validation);

/*
 * If the request places an order or acts on one (order_command.h), carry that out. Whether or not
 * it does, finish the validation by calling `apply`.
 * @return see validation.h.
 */
enum status order_rule_apply(struct validation *validation, apply_fn *apply);

#endif
