/*
 * The life of a port order (doc/guides/porting.md):
 *
 *	pending --approve, silence--> confirmed --due, activate--> completed
 *	   |                                 `-> canceled, failed, expired
 *	   `-> rejected, canceled, failed, expired
 *
 * An order with a proof starts as confirmed. If it is also due, it is an
 * ordinary port, and nothing is stored. Any other order stores its port as a
 * request of the gaining carrier. That request runs through the ordinary rules
 * twice: as a check when the order is made, and when the order completes.
 *
 * The engine thread calls this.
 */
#ifndef RULES_PORTING_ORDER_RULE_H
#define RULES_PORTING_ORDER_RULE_H

#include "rules/validation.h"

/* The remaining steps of a validation, which apply its request's changes. */
typedef enum status apply_fn(struct validation *validation);

/*
 * Carry out the request's step of an order (order_command.h), if it has one,
 * and finish the validation.
 * @return see validation.h.
 */
MUST_CHECK enum status order_rule_apply(struct validation *validation, apply_fn *apply);

#endif
