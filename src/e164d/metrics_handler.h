/*
 * Answers the query of e164-web for metrics (api/metrics.h). They
 * are read under locks and from files, so a worker gathers them. The handler
 * also answers while the zone is not served.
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
 * Answer a message later. Called by the query thread that has it.
 * @return false: it is another message, its sender may not ask, or too many
 * wait. Treat it as any other query.
 */
bool metrics_handler_accept(struct metrics_handler *handler,
    const struct net_origin *origin, struct blob in);

#endif
