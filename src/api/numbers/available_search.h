/*
 * Searches available numbers for a call, with the rules' own search. It may
 * read the store, so it must not run on the HTTP thread.
 */
#ifndef API_NUMBERS_AVAILABLE_SEARCH_H
#define API_NUMBERS_AVAILABLE_SEARCH_H

#include "http/call.h"
#include "rules/numbering/available_numbers.h"

/*
 * Search one version of the zone.
 * @param out in the call's arena.
 * @param query the caller must be allowed to read its holder's data, because the result
 * reveals which of that carrier's numbers have a port order.
 * @return as available_numbers_find.
 */
MUST_CHECK enum status available_search(struct available_numbers *out, struct http_call *call,
    const struct image_version *version, struct available_numbers_query query,
    struct reason *reason);

#endif
