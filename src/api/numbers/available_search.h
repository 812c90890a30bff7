/* Searches for available numbers on behalf of an HTTP call, with the algorithm of
 * rules/numbering/available_numbers.h. The search may read the database on disk, so it must not run
 * on the HTTP thread. */
#ifndef API_NUMBERS_AVAILABLE_SEARCH_H
#define API_NUMBERS_AVAILABLE_SEARCH_H

#include "api/numbers/conditions.h"
#include "http/call.h"
#include "rules/numbering/available_numbers.h"

/*
 * Search for available numbers in `version`, which is the zone as it was at one moment.
 * @param out the result, which is allocated in the call's arena.
 * @param query set its `holder` only if the client may read that carrier's data, because the result
 * reveals which of the carrier's numbers have a port order or a reservation.
 * @param conditions the values that the numbers must have, or NULL. They need a holder.
 * @return the same statuses as available_numbers_find.
 */
enum status available_search(struct available_numbers *out, struct http_call *call,
    const struct image_version *version, struct available_numbers_query query,
    const struct conditions *conditions, struct reason *reason);

/* Read the parameter `closed`, with which the authority searches beyond the open pools.
 * @param query must have its prefix. If the parameter is true, it loses its holder,
 * and gets the country's only length if neither a pool nor the caller gives one.
 * @return false if the call is refused. */
bool available_search_read_closed(struct available_numbers_query *query, struct http_call *call,
    const struct image_version *version);

#endif
