/*
 * Maintains the file of each port order (model/order_details.h). The file is a private record of
 * the claimant, who is the customer that asks for the port, and of the notes that came with the
 * order's steps, such as its approval. Functions return as described in validation.h. The engine
 * thread calls this.
 */
#ifndef RULES_PORTING_ORDER_DETAILS_RULE_H
#define RULES_PORTING_ORDER_DETAILS_RULE_H

#include "model/order_details.h"
#include "rules/validation.h"

/*
 * Add the claimant and the note of the request's step to the order's file, and start the timers
 * that will erase the files of orders that have closed. If the step is a tick, which the leader
 * sends when a timer runs out, erase the file if it is due for that. Call this after all changes to
 * orders.
 */
enum status order_details_rule_apply(struct validation *validation);

#endif
