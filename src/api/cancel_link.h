/*
 * The link in the warning about a port order lets a contact take its numbers
 * out of that order (doc/subscribers.md). Only the contacts at the time of the
 * order count: later ones may be the losing carrier's, or a thief's.
 */
#ifndef API_CANCEL_LINK_H
#define API_CANCEL_LINK_H

#include "api/history.h"

/* Add `cancel_tokens` to the object of an event, if the caller is the operator
 * and the event's order has links. On a worker.
 * @return as history_values_add. */
MUST_CHECK enum status cancel_link_add_tokens(struct history_values *values,
    json_t *event, const struct event_item *item);

#endif
