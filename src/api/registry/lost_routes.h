/*
 * Counts the numbers that depend on a carrier's default route or routing
 * number. That visits all its numbers, so the rules cannot do it.
 */
#ifndef API_REGISTRY_LOST_ROUTES_H
#define API_REGISTRY_LOST_ROUTES_H

#include "zone/image.h"

/*
 * Count the carrier's numbers that have a route now, and would have none with
 * other defaults. Any thread that may block can call this.
 * @param route, lrn the new default; "": none; NULL: it stays.
 */
uint64_t lost_routes_count(
    const struct image_version *version, const char *ocn, const char *route, const char *lrn);

#endif
