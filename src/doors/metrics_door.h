/*
 * Answers the query of e164-web for metrics (health/metrics.h). They
 * are read under locks and from files, so a worker gathers them. The door also
 * answers while the zone is not served.
 */
#ifndef DOORS_METRICS_DOOR_H
#define DOORS_METRICS_DOOR_H

#include "net/net.h"
#include "service/service.h"

struct metrics_door;

/* Create the door. @param service, state (the directory) must outlive it. */
struct metrics_door *metrics_door_start(struct service *service,
    const char *state);

/* Free the door. All queries must have been answered. NULL is allowed. */
void metrics_door_stop(struct metrics_door *door);

/*
 * Answer a message later. Called by the query thread that has it.
 * @return false: it is another message, its sender may not ask, or too many
 * wait. Treat it as any other query.
 */
bool metrics_door_take(struct metrics_door *door,
    const struct net_origin *origin, struct blob in);

#endif
