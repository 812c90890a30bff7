/*
 * Finds the open port orders that would bring back a route or routing number which a command with
 * --where replaces. The values of an order cannot be edited, so the command only reports them.
 */
#ifndef E164CTL_CLIENT_STALE_ORDERS_H
#define E164CTL_CLIENT_STALE_ORDERS_H

#include "e164ctl/client/rest.h"

/*
 * Find the carrier's incoming orders whose values meet all conditions. No call is made unless the
 * body changes a route or routing number that the conditions select by.
 * @param conditions as from conditions_read. @param body the body of the command's calls.
 * @param orders an array, which gains a line of text for each order.
 * @return false if the orders could not be read, after printing the error.
 */
bool stale_orders_find(
    const struct tool *tool, json_t *conditions, const json_t *body, json_t *orders);

/* Print the orders that stale_orders_find has found, if any, with the remedy. */
void stale_orders_print(const json_t *orders);

#endif
