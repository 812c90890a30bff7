/* Implements the callbacks of a view (model/view.h) on a version of the
 * in-memory zone (zone/image.h). */
#include "nameserver/image_view.h"

static enum status
get(void *arg, struct blob owner, struct arena *arena, struct node *out)
{
	const struct image_view *view = arg;

	image_get(view->version, owner, arena, out);
	return OK;
}

static bool
next_below(void *arg, struct blob subtree, struct blob after, struct owner *out)
{
	const struct image_view *view = arg;

	return image_next_below(view->version, subtree, after, out);
}

static uint32_t
prefixes(void *arg, struct tn digits)
{
	const struct image_view *view = arg;

	return image_prefixes(view->version, digits);
}

static bool
is_delegated(void *arg, struct tn digits)
{
	const struct image_view *view = arg;

	return image_is_delegated(view->version, digits);
}

static bool
is_full(void *arg, struct tn prefix)
{
	const struct image_view *view = arg;

	return image_is_full(view->version, prefix);
}

void
image_view_init(struct image_view *out, const struct image_version *version)
{
	*out = (struct image_view){
		.view = { .arg = out,
		    .get = get,
		    .next_below = next_below,
		    .prefixes = prefixes,
		    .is_delegated = is_delegated,
		    .is_full = is_full,
		    .serial = image_serial(version) },
		.version = version,
	};
}
