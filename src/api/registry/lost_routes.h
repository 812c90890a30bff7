/*
 * Counts the numbers that depend on a carrier's default route or routing number. The count visits
 * all of the carrier's numbers, which is too much work to do while a request is validated.
 */
#ifndef API_REGISTRY_LOST_ROUTES_H
#define API_REGISTRY_LOST_ROUTES_H

#include "zone/image.h"

/*
 * Count the carrier's numbers that have a route now, and would have none with new defaults. Any
 * thread that may block can call this.
 * @param route, lrn the new defaults; "" removes a default, and NULL keeps the present one.
 */
uint64_t lost_routes_count(
    const struct image_version *version, const char *ocn, const char *route, const char *lrn);

#endif
