/*
 * Gives the search for available numbers a view of the zone and the store.
 */
#include "api/numbers/available_search.h"

#include "model/zone_prefix.h"
#include "nameserver/image_view.h"

struct full_view {
	struct image_view image; /* first member */
	struct service *service;
};

/* Private names come from the store; the search reads them in own blocks. */
static enum status
view_get(void *arg, struct blob owner, struct arena *arena, struct node *out)
{
	const struct full_view *view = arg;

	if (owner_scope(owner) != SCOPE_PUBLIC)
		return service_get(view->service, owner, arena, out);
	image_get(view->image.version, owner, arena, out);
	return OK;
}

struct private_walk {
	enum status (*each)(void *arg, struct blob owner);
	void *arg;
};

static enum status
visit_private(void *arg, struct blob owner, const struct node *node)
{
	const struct private_walk *walk = arg;

	(void)node;
	return walk->each(walk->arg, owner);
}

static enum status
view_walk_private(void *arg, struct blob subtree,
    enum status (*each)(void *each_arg, struct blob owner), void *each_arg)
{
	const struct full_view *view = arg;
	struct private_walk walk = { each, each_arg };
	struct reason reason;

	return service_walk(view->service, subtree, visit_private, &walk, &reason);
}

enum status
available_search(struct available_numbers *out, struct http_call *call,
    const struct image_version *version, struct available_numbers_query query,
    struct reason *reason)
{
	struct full_view view = { .service = call->service };
	const struct tn own = zone_prefix(&engine_identity(call->service->engine)->zone);
	struct arena work;

	/* a pool may be wider than the zone */
	if (tn_count(query.prefix) > 0 && tn_is_prefix(query.prefix, own))
		query.prefix = own;
	image_view_init(&view.image, version);
	view.image.view.get = view_get;
	view.image.view.walk_private = view_walk_private;
	arena_init(&work);
	const enum status status =
	    available_numbers_find(out, &call->arena, &work, &view.image.view, &query, reason);
	arena_fini(&work);
	return status;
}
