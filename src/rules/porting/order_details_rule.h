/*
 * Keeps the files of port orders (model/order_details.h). Functions return as
 * described in validation.h. The engine thread calls this.
 */
#ifndef RULES_PORTING_ORDER_DETAILS_RULE_H
#define RULES_PORTING_ORDER_DETAILS_RULE_H

#include "model/order_details.h"
#include "rules/validation.h"

/* After all changes to orders: file the claimant and the note of the request's
 * step, and start the timers of the orders that closed. A tick erases a file
 * that is due. */
MUST_CHECK enum status order_details_rule_apply(struct validation *validation);

#endif
