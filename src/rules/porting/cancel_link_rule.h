/*
 * The warning that a subscriber gets about a port order contains a cancel link. When the subscriber
 * confirms the cancellation, a registrar verifies the link, as it would a PIN, and sends a request
 * on CHANNEL_LINK. The request adds TXT "id=ID" at _port.N for each number N that is to leave the
 * order, and can do nothing else.
 *
 * Functions return as described in validation.h. The engine thread calls them.
 */
#ifndef RULES_PORTING_CANCEL_LINK_RULE_H
#define RULES_PORTING_CANCEL_LINK_RULE_H

#include "model/port_order.h"
#include "rules/validation.h"

/* Note in a new order the current version of the registry's secrets (model/secrets.h). The order's
 * cancel links will be made with that version. */
enum status cancel_link_rule_prepare(struct validation *validation, struct port_order *order);

/* Apply a request on CHANNEL_LINK: take the numbers that it names out of their order. This is
 * refused if the order is closed, or if links can no longer cancel it. */
enum status cancel_link_rule_apply(struct validation *validation);

#endif
