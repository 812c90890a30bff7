/*
 * Runs the search for available numbers. The search reads public records from the zone in memory,
 * and private ones from the database on disk (service_view.h).
 */
#include "api/numbers/available_search.h"

#include "api/numbers/private_table.h"
#include "api/numbers/service_view.h"
#include "model/zone_prefix.h"
#include "replica/service/service.h"

struct reservations {
	struct private_table table;
	struct blob ocn;
};

static bool
has_reservation(void *arg, struct tn prefix)
{
	const struct reservations *reservations = arg;

	return private_table_has_reservation(&reservations->table, reservations->ocn, prefix);
}

enum status
available_search(struct available_numbers *out, struct http_call *call,
    const struct image_version *version, struct available_numbers_query query,
    struct reason *reason)
{
	struct service_view view;
	const struct tn own = zone_prefix(&call->serving->apex);
	struct reservations reservations;
	enum status status = OK;
	struct arena work;

	/* A pool may be wider than the zone, so narrow the search to the zone's own prefix. */
	if (tn_count(query.prefix) > 0 && tn_is_prefix(query.prefix, own))
		query.prefix = own;
	if (query.holder != NULL) {
		reservations.ocn = blob_of_text(query.holder);
		status = private_table_load(&reservations.table, call, query.holder, query.prefix);
		query.has_reservation = has_reservation;
		query.arg = &reservations;
	}
	*out = (struct available_numbers){ .n = 0 };
	if (status != OK)
		return status;
	service_view_init(&view, call->service, version);
	arena_init(&work);
	status = available_numbers_find(out, &call->arena, &work, &view.image.view, &query, reason);
	arena_fini(&work);
	return status;
}
