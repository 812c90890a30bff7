/*
 * Runs the search for available numbers. The search reads public records from the zone in memory,
 * and private ones from the database on disk (service_view.h).
 */
#include "api/numbers/available_search.h"

#include "api/numbers/service_view.h"
#include "model/zone_prefix.h"
#include "replica/service/service.h"

enum status
available_search(struct available_numbers *out, struct http_call *call,
    const struct image_version *version, struct available_numbers_query query,
    struct reason *reason)
{
	struct service_view view;
	const struct tn own = zone_prefix(&call->serving->apex);
	struct arena work;

	/* A pool may be wider than the zone, so narrow the search to the zone's own prefix. */
	if (tn_count(query.prefix) > 0 && tn_is_prefix(query.prefix, own))
		query.prefix = own;
	service_view_init(&view, call->service, version);
	arena_init(&work);
	const enum status status =
	    available_numbers_find(out, &call->arena, &work, &view.image.view, &query, reason);
	arena_fini(&work);
	return status;
}
