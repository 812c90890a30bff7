/* Runs the rules' search for available numbers on behalf of a call. The search may read the store,
 * so it must not run on the HTTP thread. */
#ifndef API_NUMBERS_AVAILABLE_SEARCH_H
#define API_NUMBERS_AVAILABLE_SEARCH_H

#include "http/call.h"
#include "rules/numbering/available_numbers.h"

/*
 * Search one version of the zone.
 * @param out in the call's arena.
 * @param query set its `holder` only if the client may read that carrier's data, because the result
 * reveals which of the carrier's numbers have a port order.
 * @return as available_numbers_find.
 */
MUST_CHECK enum status available_search(struct available_numbers *out, struct http_call *call,
    const struct image_version *version, struct available_numbers_query query,
    struct reason *reason);

#endif
