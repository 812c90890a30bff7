/* Reads public names from the zone in memory, and private ones from the database on disk. */
#include "api/numbers/service_view.h"

#include "replica/service/service.h"
#include "zone/held_walk.h"

static enum status
view_get(void *arg, struct blob owner, struct arena *arena, struct node *out)
{
	const struct service_view *view = arg;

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
	const struct service_view *view = arg;
	struct private_walk walk = { each, each_arg };
	struct reason reason;

	return service_walk(view->service, subtree, visit_private, &walk, &reason);
}

static enum status
view_walk_held(void *arg, struct held_walk *walk,
    enum status (*each)(void *each_arg, struct blob owner), void *each_arg)
{
	const struct service_view *view = arg;

	return held_walk_run(walk, view->image.version, each, each_arg, NULL, NULL);
}

void
service_view_init(
    struct service_view *out, struct service *service, const struct image_version *version)
{
	out->service = service;
	image_view_init(&out->image, version);
	out->image.view.get = view_get;
	out->image.view.walk_private = view_walk_private;
	out->image.view.walk_held = view_walk_held;
}
