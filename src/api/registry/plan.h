/*
 * What other routes need from those of pools and carriers.
 */
#ifndef API_REGISTRY_PLAN_H
#define API_REGISTRY_PLAN_H

#include "http/call.h"

/* If the registry does not know a carrier, make the call's change create it,
 * with its OCN as its name, and warn of that. */
void carrier_create_if_unknown(struct http_call *call, const char *ocn);

#endif
