/*
 * A claim is an order without proof: one that is pending, or that was confirmed only because the
 * losing carrier stayed silent. Claims can be abused, so they are limited in two ways
 * (doc/guides/porting.md, "Set a deadline for answers"). A carrier may claim only so many numbers.
 * And after a subscriber has stopped a carrier's order, silence does not port that number to the
 * carrier for ORDER_DECLINED_DAYS.
 *
 * OCN._pending._registry counts the numbers that a carrier claims. It holds these varints: the
 * count in open orders; a day since 1970; and the counts in orders that closed on that day and on
 * each of the ORDER_CLAIM_DAYS before it.
 *
 * N.OCN.PERIOD._declined._registry holds the time until which silence does not port N to the
 * carrier, as 8 bytes of ms since 1970.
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

/* Count a change of an order against its gaining carrier, and refuse a new
 * claim above that carrier's limit. @param old NULL: the order is new. */
MUST_CHECK enum status claims_count(
    struct validation *validation, const struct port_order *old, const struct port_order *now);

/* Record, for each number of an order, that its subscriber has stopped the order. */
MUST_CHECK enum status claims_decline(
    struct validation *validation, const struct port_order *order);

/* Find out whether the subscriber of any number in a new order has recently stopped an order of the
 * same gaining carrier. If so, silence must not confirm the new order. */
MUST_CHECK enum status claims_is_declined(
    bool *out, struct validation *validation, const struct port_order *order);

#endif
