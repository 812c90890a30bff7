/*
 * A request on CHANNEL_LINK comes from a subscriber who has confirmed the
 * cancel link of a warning. The registrar that took the call has verified the
 * link, as it verifies a PIN. The request adds TXT "id=ID" at _port.N for each
 * number that is to leave the order, and can do nothing else.
 *
 * Functions return as described in validation.h. The engine thread calls them.
 */
#ifndef RULES_PORTING_CANCEL_LINK_RULE_H
#define RULES_PORTING_CANCEL_LINK_RULE_H

#include "model/port_order.h"
#include "rules/validation.h"

/* Give a new order the version of the secrets that its links will use. */
MUST_CHECK enum status cancel_link_rule_prepare(
    struct validation *validation, struct port_order *order);

/* Take the numbers of such a request out of their order. */
MUST_CHECK enum status cancel_link_rule_apply(struct validation *validation);

#endif
