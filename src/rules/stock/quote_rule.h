/*
 * The rules for a carrier's reservations (model/quote.h):
 *
 * - Only a free number of the carrier's block can be reserved, and not while it is ordered.
 * - While a reservation counts, the number is neither assigned to that carrier nor reserved for
 *   another quote, unless the request deletes the exact reserved-for=. Ports, syncs and undos are
 *   never held up.
 * - reserved-until= goes with the reserved-for= that it was given for.
 * - The registry's own requests delete only reservations that no longer count.
 *
 * No error text has a quote's text, because it may name a prospect, and refusals are logged. These
 * functions return as described in validation.h. The engine thread calls this.
 */
#ifndef RULES_STOCK_QUOTE_RULE_H
#define RULES_STOCK_QUOTE_RULE_H

#include "rules/validation.h"

/* Check the reservations that the request changes, and the numbers that it assigns. Call this once
 * the numbers are final. */
enum status quote_rule_apply(struct validation *validation);

/* Find the quote for which a number's holder had reserved it before the request.
 * @param text out: empty if no reservation counted. */
enum status quote_rule_find(
    struct blob *text, struct validation *validation, struct write_set_name *number);

#endif
