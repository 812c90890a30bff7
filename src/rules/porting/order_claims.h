/*
 * A claim is an order without proof: pending, or confirmed by silence. Claims
 * can be abused, so they are limited in two ways (doc/guides/porting.md,
 * "Set a deadline for answers").
 *
 *	OCN._pending._registry            the numbers that a carrier claims, as
 *	                                  varints: in open orders; a day since
 *	                                  1970; closed on it and the days before
 *	N.OCN.PERIOD._declined._registry  until when silence does not port N to
 *	                                  the carrier: 8 bytes, ms since 1970
 *
 * PERIOD counts spans of ORDER_DECLINED_DAYS, and so groups the expired names.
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

/* Remember that the subscribers of all its numbers have stopped an order. */
MUST_CHECK enum status claims_decline(
    struct validation *validation, const struct port_order *order);

/* Find out whether a subscriber of a new order has recently stopped one of the
 * same gaining carrier. */
MUST_CHECK enum status claims_is_declined(
    bool *out, struct validation *validation, const struct port_order *order);

#endif
