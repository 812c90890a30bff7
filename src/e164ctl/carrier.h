/*
 * Sends an order as a DNS UPDATE, and prints the result.
 */
#ifndef E164CTL_CARRIER_H
#define E164CTL_CARRIER_H

#include "e164ctl/order.h"

#define SUBSCRIBER_WRONG_PIN                                                   \
	"the PIN is wrong, or has fewer than 10 characters; your carrier can " \
	"set a new one"

/* Make the changes of `my`, with the PIN and no key. @return the exit code. */
int run_subscriber_order(const struct tool *tool, const struct order *order);

#endif
