/* Gives the API's routes access to the open port orders. It reads the disk, so use it on a
 * worker. */
#ifndef API_PORTING_PORT_SOURCE_H
#define API_PORTING_PORT_SOURCE_H

#include "http/call.h"
#include "model/port_order.h"

/* Make a source for order_load and similar functions. It reads the open orders from the present
 * state, into the call's arena. */
struct order_source port_source(struct http_call *call);

/* Like port_source, outside a call. */
struct order_source port_source_of(struct service *service, struct arena *arena);

#endif
