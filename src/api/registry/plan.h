/*
 * Lets other routes of the API create a carrier. The routes of pools and carriers are in plan.c.
 */
#ifndef API_REGISTRY_PLAN_H
#define API_REGISTRY_PLAN_H

#include "http/call.h"

/* If the registry does not know a carrier, extend the call's change so that it creates the carrier,
 * and add a warning to the answer. The new carrier has its OCN as its name. */
void carrier_create_if_unknown(struct http_call *call, const char *ocn);

#endif
