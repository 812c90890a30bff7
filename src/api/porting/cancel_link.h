/*
 * The link in the warning about a port order lets a contact take its numbers
 * out of that order (doc/guides/subscribers.md). Only the contacts at the time of the
 * order count: later ones may be the losing carrier's, or a thief's.
 */
#ifndef API_PORTING_CANCEL_LINK_H
#define API_PORTING_CANCEL_LINK_H

#include "api/history/history.h"

/* Add `cancel_tokens` to the object of an event, if its order has links. Only
 * the operator may see them. @param encoded the event's order, or empty. */
void cancel_link_add_tokens(const struct http_call *call, json_t *event, struct blob encoded,
    const struct recipients *recipients);

#endif
