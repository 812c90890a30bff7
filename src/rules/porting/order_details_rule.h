/*
 * Maintains the file of each port order: the private record of its claimant and of the notes on its
 * steps (model/order_details.h). Functions return as described in validation.h. The engine thread
 * calls this.
 */
#ifndef RULES_PORTING_ORDER_DETAILS_RULE_H
#define RULES_PORTING_ORDER_DETAILS_RULE_H

#include "model/order_details.h"
#include "rules/validation.h"

/*
 * Add the claimant and the note of the request's step to the order's file, and start the timers
 * that will erase the files of orders that have closed. If the step is a tick, erase the file if
 * its time has come. Call this after all changes to orders.
 */
MUST_CHECK enum status order_details_rule_apply(struct validation *validation);

#endif
