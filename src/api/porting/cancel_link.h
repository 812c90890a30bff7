/*
 * When a number is ordered for a port, its contacts (e-mail addresses or telephone numbers) get a
 * warning. The warning has a *cancel link*, which takes that contact's numbers out of the order
 * (doc/guides/subscribers.md).
 *
 * Only those who were contacts when the order was placed, or in the CONTACT_DAYS before, get a
 * link. A contact that was added later may be the losing carrier's, or a thief's.
 */
#ifndef API_PORTING_CANCEL_LINK_H
#define API_PORTING_CANCEL_LINK_H

#include "api/history/history.h"

/* Add `cancel_tokens` to the JSON object of an event, if links can cancel its order. The caller
 * must ensure that only the operator sees them.
 * @param encoded the event's order, or empty. */
void cancel_link_add_tokens(const struct http_call *call, json_t *event, struct blob encoded,
    const struct recipients *recipients);

#endif
