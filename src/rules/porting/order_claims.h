/*
 * A claim is an order without proof: one that is pending, or that was confirmed only because the
 * losing carrier stayed silent. Claims can be abused, so they are limited in two ways
 * (doc/reference/port-rules.md, "Consent periods"). First, each carrier has a limit on the
 * numbers that it may claim. Second, if a subscriber stops an order, then for ORDER_DECLINED_DAYS
 * silence does not port that number to the same gaining carrier.
 *
 * OCN._pending._registry counts the numbers that a carrier claims. It holds these varints:
 *
 * - the count of numbers in open orders
 * - the day on which the record was written, in days since 1970
 * - the count of numbers in orders that closed on that day
 * - one such count for each of the ORDER_CLAIM_DAYS days before it
 *
 * N.OCN.PERIOD._declined._registry holds the time until which silence does not port the number N to
 * the carrier OCN, as 8 bytes of ms since 1970.
 *
 * PERIOD is that time divided by ORDER_DECLINED_DAYS, so expired names are found together in the
 * subtrees of past periods.
 *
 * Functions return as described in validation.h. The engine thread calls this.
 */
#ifndef RULES_PORTING_ORDER_CLAIMS_H
#define RULES_PORTING_ORDER_CLAIMS_H

#include "model/port_order.h"
#include "rules/validation.h"

/* Update the gaining carrier's count of claimed numbers after an order has changed. Refuse a new
 * claim that would exceed that carrier's limit.
 * @param old the order before the change, or NULL if the order is new. */
enum status claims_count(
    struct validation *validation, const struct port_order *old, const struct port_order *now);

/* Record, for each number of an order, that its subscriber has stopped the order. */
enum status claims_decline(struct validation *validation, const struct port_order *order);

/* Find out whether the subscriber of any number in a new order has recently stopped an order of the
 * same gaining carrier. If so, silence must not confirm the new order. */
enum status claims_is_declined(
    bool *out, struct validation *validation, const struct port_order *order);

#endif
