/*
 * Answers e164-web's query for metrics (api/metrics.h). Gathering them involves
 * locks and file reads, so a worker does it. The handler answers even while the
 * zone is not being served.
 */
#ifndef E164D_METRICS_HANDLER_H
#define E164D_METRICS_HANDLER_H

#include "net/net.h"
#include "replica/service/service.h"

struct metrics_handler;

/* Create the handler. @param service, state (the directory) must outlive it. */
struct metrics_handler *metrics_handler_start(struct service *service,
    const char *state);

/* Free the handler. All queries must have been answered. NULL is allowed. */
void metrics_handler_stop(struct metrics_handler *handler);

/*
 * Accept a metrics query, to be answered later. Called by the query thread that
 * received it.
 * @return false if it is not a metrics query, the sender is not allowed, or the
 * queue is full. Treat it as an ordinary query then.
 */
bool metrics_handler_accept(struct metrics_handler *handler,
    const struct net_origin *origin, struct blob in);

#endif
